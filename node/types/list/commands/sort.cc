// SORT and SORT_RO: the elements of a list, set or sorted set by their own value or by that of other keys, replied or
// stored as a list.
//
// BY and GET make names of further keys out of a pattern and each element. Redis 7.2 refuses them in cluster mode,
// later versions take those whose names all have the hash tag of the sorted key: so do we. A client that takes a
// cluster for one server may use any pattern.
#include <algorithm>
#include <cerrno>
#include <cmath>
#include <cstdlib>
#include <cstring>
#include <deque>
#include <string>
#include <vector>

#include "node/base/real.h"
#include "node/commands/numbers.h"
#include "node/commands/permission.h"
#include "node/commands/ranges.h"
#include "node/commands/replicated.h"
#include "node/commands/room.h"
#include "node/commands/text.h"
#include "node/types/hash/commands/hash_fields.h"
#include "node/types/hash/hash_value.h"
#include "node/types/list/commands/handlers.h"
#include "node/types/list/commands/list_ends.h"
#include "node/types/list/list_value.h"
#include "node/types/set/set_value.h"
#include "node/types/string/string_value.h"
#include "node/types/zset/zset_value.h"

namespace guccho::commands {
namespace {

using store::Entry;
using store::KeyRef;

struct SortOptions {
  bool descending = false;
  bool alpha = false;
  bool sorted = true;  // not with a BY without '*'
  int64_t limit_start = 0;
  int64_t limit_count = -1;
  std::optional<std::string_view> by;  // a pattern with '*'
  std::vector<std::string_view> get;
  std::optional<std::string_view> store;
};

struct Item {
  std::string_view text;
  double score = 0;
  std::optional<std::string> weight;  // ALPHA: what is compared, where it is not the text
};

// Sorting moves these, and reads an item only where scores are equal.
struct Ranked {
  double score;
  const Item* item;
};

// Whether every name that the pattern can make is in the slot: its hash tag ends before anything is put in.
bool stays_in_slot(std::string_view pattern, Slot slot) {
  const size_t star = pattern.find('*');
  if (star == std::string_view::npos) return key_slot(pattern) == slot;
  const size_t open = pattern.find('{');
  const size_t close = open == std::string_view::npos ? open : pattern.find('}', open);
  if (close == std::string_view::npos || close == open + 1 || close > star) return false;
  return key_slot(pattern) == slot;
}

// Which keys a pattern names is not known beforehand, so its user must be allowed to read all. False after an error
// reply.
bool may_follow(Context& c, std::string_view option, std::string_view pattern) {
  if (!pattern.contains('*') || !c.caller.user) return true;
  if (check_permission(*c.caller.user, c.spec, c.args, /*reads_any_key=*/true)) return true;
  c.reply.error("ERR " + std::string(option) + " option of SORT denied due to insufficient ACL permissions.");
  return false;
}

// The options; nothing after an error reply.
std::optional<SortOptions> parse_options(Context& c, bool may_store) {
  SortOptions options;
  for (size_t i = 2; i < c.argc(); ++i) {
    const size_t left = c.argc() - i - 1;
    const auto is = [&](std::string_view word, size_t values) {
      return left >= values && equals_ignore_case(word, c.arg(i));
    };
    if (is("asc", 0)) {
      options.descending = false;
    } else if (is("desc", 0)) {
      options.descending = true;
    } else if (is("alpha", 0)) {
      options.alpha = true;
    } else if (is("limit", 2)) {
      const auto start = parse_integer(c.arg(i + 1));
      const auto count = start ? parse_integer(c.arg(i + 2)) : std::nullopt;
      if (!count) {
        c.not_an_integer();
        return std::nullopt;
      }
      options.limit_start = *start;
      options.limit_count = *count;
      i += 2;
    } else if (may_store && is("store", 1)) {
      options.store = c.arg(++i);
    } else if (is("by", 1)) {
      const std::string_view pattern = c.arg(++i);
      options.by.reset();
      if (pattern.find('*') == std::string_view::npos) {
        options.sorted = false;
      } else if (c.caller.reach < Reach::kAll && !stays_in_slot(pattern, c.slot)) {
        c.reply.error("ERR BY option of SORT denied in Cluster mode.");
        return std::nullopt;
      } else {
        if (!may_follow(c, "BY", pattern)) return std::nullopt;
        options.by = pattern;
      }
    } else if (is("get", 1)) {
      const std::string_view pattern = c.arg(++i);
      if (pattern != "#" && c.caller.reach < Reach::kAll && !stays_in_slot(pattern, c.slot)) {
        c.reply.error("ERR GET option of SORT denied in Cluster mode.");
        return std::nullopt;
      }
      if (!may_follow(c, "GET", pattern)) return std::nullopt;
      options.get.push_back(pattern);
    } else {
      c.syntax_error();
      return std::nullopt;
    }
  }
  return options;
}

// One SORT under way.
class Sorter {
 public:
  Sorter(Context& c, const SortOptions& options) : c_(c), options_(options), room_(std::in_place, c) {}

  // Whether a step has replied that the node has no room. The sort ends then.
  bool refused() const { return room_->refused(); }

  void load(const Entry* entry);
  // False when an element is no number.
  bool sort();
  void reply();
  void store(const KeyRef& key);

 private:
  bool look_up(std::string_view pattern, std::string_view element, std::string& out);
  bool reserve(size_t items);
  bool copy(std::string_view text, std::string& out);
  bool weigh(Item& item);
  int compare_weights(const Item& a, const Item& b) const;
  IndexRange limited(size_t size) const;
  void keep_in_order(IndexRange range);
  std::vector<std::string_view> output() const;

  Context& c_;
  const SortOptions& options_;
  std::optional<RoomMeter> room_;
  std::vector<Item> items_;
  bool is_limited_ = false;  // the items are what LIMIT leaves
  std::vector<Ranked> sorted_;  // what LIMIT leaves after a sort
  std::deque<store::IntText> integers_;
};

bool Sorter::reserve(size_t items) {
  // Sorting takes half as much again.
  if (!room_->add(items * (sizeof(Item) + sizeof(Item) / 2))) return false;
  items_.reserve(items);
  return true;
}

// Each element may name the same large value.
bool Sorter::copy(std::string_view text, std::string& out) {
  if (!room_->add(kReplyCopies * text.size())) return false;
  out = text;
  return true;
}

// Elements that lie in the value are viewed there, integers are printed. Of a list that stays in its order only what
// LIMIT leaves is read.
void Sorter::load(const Entry* entry) {
  if (entry == nullptr) return;
  if (entry->type() == store::Type::kList) {
    const store::ListView list(*entry);
    const bool backwards = !options_.sorted && options_.descending;
    IndexRange range{0, list.size()};
    if (!options_.sorted) {
      range = limited(list.size());
      is_limited_ = true;
    }
    if (!reserve(range.count)) return;
    store::ListCursor at;
    if (range.count > 0) at = list.at(backwards ? list.size() - 1 - range.first : range.first);
    for (size_t i = 0; i < range.count; ++i, backwards ? at.previous() : at.next()) {
      const store::ListpackElement element = at.element();
      items_.push_back({.text = element.integer ? element.text(integers_.emplace_back()) : element.bytes});
    }
  } else if (entry->type() == store::Type::kZset) {
    const store::ZsetView zset(entry);
    const bool backwards = !options_.sorted && options_.descending;
    IndexRange range{0, zset.size()};
    if (!options_.sorted) {
      range = limited(zset.size());
      is_limited_ = true;
    }
    if (range.count == 0 || !reserve(range.count)) return;
    store::ZsetCursor at = zset.at(backwards ? zset.size() - 1 - range.first : range.first);
    for (size_t i = 0; i < range.count; ++i, backwards ? at.previous() : at.next()) {
      std::string_view member = at.member();
      // Printed integers last as long as the cursor stays.
      if (at.printed()) member = store::print_integer(parse_integer(member).value(), integers_.emplace_back());
      items_.push_back({.text = member});
    }
  } else {
    const store::SetView set(entry);
    if (!reserve(set.size())) return;
    set.for_each([&](std::string_view member) {
      if (!set.is_table() && member.size() <= sizeof(store::IntText)) {  // it may be printed
        char* const kept = integers_.emplace_back().data();
        member = {kept, std::ranges::copy(member, kept).out};
      }
      items_.push_back({.text = member});
    });
  }
}

// The value that a pattern means for an element: a string, or a field of a hash behind "->"; false when there is none,
// or no room for it.
bool Sorter::look_up(std::string_view pattern, std::string_view element, std::string& out) {
  if (pattern == "#") return copy(element, out);
  const size_t star = pattern.find('*');
  if (star == std::string_view::npos) return false;
  std::string_view behind = pattern.substr(star + 1);
  std::optional<std::string_view> field;
  const size_t arrow = behind.find("->");
  if (arrow != std::string_view::npos && arrow + 2 < behind.size()) {
    field = behind.substr(arrow + 2);
    behind = behind.substr(0, arrow);
  }
  std::string name(pattern.substr(0, star));
  name += element;
  name += behind;
  const KeyRef key = c_.key_named(name);
  Entry* entry = c_.find_for_read(key);
  if (entry == nullptr) return false;
  store::IntText scratch;
  if (field) {
    if (entry->type() != store::Type::kHash) return false;
    const auto value = open_hash(c_, key, entry).get(*field, scratch);
    return value && copy(*value, out);
  }
  if (entry->type() != store::Type::kString) return false;
  return copy(store::string_bytes(*entry, scratch), out);
}

// As strtod reads the text up to its first zero byte; what is empty is 0.
std::optional<double> parse_score(const std::string& text) {
  if (const auto integer = parse_integer(text)) return static_cast<double>(*integer);
  char* end = nullptr;
  errno = 0;
  const double score = std::strtod(text.c_str(), &end);
  if (*end != '\0' || errno == ERANGE || std::isnan(score)) return std::nullopt;
  return score;
}

// Gives the item what it is compared by; false when that should be a number and is none.
bool Sorter::weigh(Item& item) {
  if (const auto integer = options_.by || options_.alpha ? std::nullopt : parse_integer(item.text)) {
    item.score = static_cast<double>(*integer);
    return true;
  }
  std::string weight;
  if (options_.by) {
    if (!look_up(*options_.by, item.text, weight)) return true;
  } else if (!copy(item.text, weight)) {
    return true;
  }
  if (options_.alpha) {
    item.weight = std::move(weight);
    return true;
  }
  const auto score = parse_score(weight);
  if (score) item.score = *score;
  return score.has_value();
}

// A stored result must not depend on this machine's locale.
int Sorter::compare_weights(const Item& a, const Item& b) const {
  if (!options_.alpha) {
    if (a.score != b.score) return a.score > b.score ? 1 : -1;
    return a.text.compare(b.text);
  }
  if (!a.weight || !b.weight) return a.weight.has_value() - b.weight.has_value();
  return options_.store ? a.weight->compare(*b.weight) : std::strcoll(a.weight->c_str(), b.weight->c_str());
}

bool Sorter::sort() {
  if (!options_.sorted || refused()) return true;
  bool numbers = true;
  for (Item& item : items_) {
    numbers = weigh(item) && numbers;
    if (refused()) return true;
  }
  if (!numbers) return false;
  keep_in_order(limited(items_.size()));
  // The memory of the sort is resident now, so the result asks only for its own.
  room_.emplace(c_);
  return true;
}

// Only the range is sorted. Items of equal weight keep their order.
void Sorter::keep_in_order(IndexRange range) {
  sorted_.reserve(items_.size());
  for (const Item& item : items_) sorted_.push_back({options_.descending ? -item.score : item.score, &item});
  const auto before = [this](const Ranked& a, const Ranked& b) {
    if (a.score != b.score) return a.score < b.score;
    const int order = compare_weights(*a.item, *b.item);
    return order == 0 ? a.item < b.item : (order > 0) == options_.descending;
  };
  const auto begin = sorted_.begin() + static_cast<ptrdiff_t>(range.first);
  const auto end = begin + static_cast<ptrdiff_t>(range.count);
  std::nth_element(sorted_.begin(), end, sorted_.end(), before);
  if (range.first != 0) std::nth_element(sorted_.begin(), begin, end, before);
  std::sort(begin, end, before);
  sorted_.erase(end, sorted_.end());
  sorted_.erase(sorted_.begin(), sorted_.begin() + static_cast<ptrdiff_t>(range.first));
}

// What LIMIT leaves of so many.
IndexRange Sorter::limited(size_t size) const {
  const auto length = static_cast<int64_t>(size);
  const int64_t start = std::clamp<int64_t>(options_.limit_start, 0, length);
  const int64_t count = options_.limit_count < 0 ? length : options_.limit_count;
  return {static_cast<size_t>(start), static_cast<size_t>(std::min(count, length - start))};
}

std::vector<std::string_view> Sorter::output() const {
  const IndexRange range = is_limited_ ? IndexRange{0, items_.size()} : limited(items_.size());
  std::vector<std::string_view> texts(range.count);
  for (size_t i = 0; i < texts.size(); ++i) texts[i] = (options_.sorted ? *sorted_[i].item : items_[range.first + i]).text;
  return texts;
}

void Sorter::reply() {
  const auto items = output();
  if (options_.get.empty()) {
    c_.reply.array(items.size());
    for (const std::string_view item : items) {
      if (!room_->add(kReplyCopies * (item.size() + kReplyOverhead))) return;
      c_.reply.bulk(item);
    }
    return;
  }
  c_.reply.array(items.size() * options_.get.size());
  std::string value;
  for (const std::string_view item : items) {
    for (const std::string_view pattern : options_.get) {
      const bool found = look_up(pattern, item, value);
      if (!room_->add(kReplyCopies * kReplyOverhead)) return;
      found ? c_.reply.bulk(value) : c_.reply.null();
    }
  }
}

// Copied first: the key may be what was sorted.
void Sorter::store(const KeyRef& key) {
  std::vector<std::string> texts;
  for (const std::string_view item : output()) {
    if (!room_->add(std::max<size_t>(options_.get.size(), 1) * sizeof(std::string))) return;
    if (options_.get.empty() && !copy(item, texts.emplace_back())) return;
    for (const std::string_view pattern : options_.get) {
      if (!look_up(pattern, item, texts.emplace_back())) texts.back().clear();
    }
  }
  if (refused()) return;
  // Valkey reads fewer texts as numbers than strtod does.
  const auto is_unusual = [](const Item& item) { return !parse_real(item.text); };
  // Redis 7.0 refuses patterns in a cluster, also from its primary.
  const bool as_result = !options_.get.empty() || checks_rights_itself(c_.spec, c_.args) ||
                         (!options_.alpha && std::ranges::any_of(items_, is_unusual));
  const bool replaces = c_.find_for_write(key) != nullptr;
  c_.data(key).erase(key);
  if (!texts.empty()) {
    store::ListLoader list(c_.data(key), key);
    for (const std::string& text : texts) list.add(text);
    list.finish();
    if (!replaces) c_.created(key.bytes);
    c_.changed(key.bytes, config::kNotifyList, "sortstore");
  } else if (replaces) {
    c_.changed(key.bytes, config::kNotifyGeneric, "del");
  }
  if (as_result) replicate_stored(c_, key);
  c_.reply.integer(static_cast<int64_t>(texts.size()));
}

// The one place that knows which types can be sorted.
bool can_be_sorted(const Entry& entry) {
  return entry.type() == store::Type::kList || entry.type() == store::Type::kSet ||
         entry.type() == store::Type::kZset;
}

void sort(Context& c, bool may_store) {
  auto options = parse_options(c, may_store);
  if (!options) return;
  const Entry* entry = c.find_for_read(c.key(1));
  if (entry != nullptr && !can_be_sorted(*entry)) return c.wrong_type();
  // A set has no order of its own. A stored result, and one that a script sees, must be the same on every node.
  const bool needs_order = options->store || c.caller.in_script;
  if (entry != nullptr && entry->type() == store::Type::kSet && !options->sorted && needs_order) {
    options->sorted = true;
    options->alpha = true;
  }
  Sorter sorter(c, *options);
  sorter.load(entry);
  if (!sorter.sort()) return c.reply.error("ERR One or more scores can't be converted into double");
  if (sorter.refused()) return;
  options->store ? sorter.store(c.key_named(*options->store)) : sorter.reply();
}

}  // namespace

bool sort_reaches_beyond_slot(std::span<const std::string_view> args) {
  for (size_t i = 2; i + 1 < args.size(); ++i) {
    const std::string_view pattern = args[i + 1];
    const bool names_keys = (equals_ignore_case("by", args[i]) && pattern.contains('*')) ||
                            (equals_ignore_case("get", args[i]) && pattern != "#");
    if (names_keys && !stays_in_slot(pattern, key_slot(args[1]))) return true;
  }
  return false;
}

void handlers::sort(Context& c) {
  commands::sort(c, true);
}
void handlers::sort_ro(Context& c) {
  commands::sort(c, false);
}

}  // namespace guccho::commands
