// Intersection, union and difference of sets: replied, counted, or stored under a key.
#include <algorithm>
#include <functional>
#include <string>
#include <unordered_set>
#include <utility>
#include <vector>

#include "node/commands/difference.h"
#include "node/commands/ranges.h"
#include "node/commands/room.h"
#include "node/commands/text.h"
#include "node/store/name_hash.h"
#include "node/types/set/commands/handlers.h"
#include "node/types/set/commands/set_support.h"
#include "node/types/set/intset.h"

namespace guccho::commands {
namespace {

using store::Entry;
using store::KeyRef;
using store::SetValue;
using store::SetView;

using Names = std::span<const std::string_view>;
using Sets = std::vector<SetView>;
using Member = store::ListpackElement;
// Answers false to end the walk. Views that it is given are valid during the call only.
using Take = std::function<bool(const Member& member)>;
using Combine = void (*)(const Sets& sets, const Take& take);

// The sets at these keys, missing ones as empty; nothing after a WRONGTYPE reply.
std::optional<Sets> find_sets(Context& c, Names names) {
  Sets sets;
  sets.reserve(names.size());
  for (const std::string_view name : names) {
    const Entry* entry = c.find_for_read(c.key_named(name));
    if (!is_set_or_missing(c, entry)) return std::nullopt;
    sets.emplace_back(entry);
  }
  return sets;
}

// The members of the smallest that all others have; those most likely to lack one are asked first.
void intersect(const Sets& sets, const Take& take) {
  Sets sorted = sets;
  std::ranges::stable_sort(sorted, {}, [](const SetView& set) { return set.size(); });
  if (sorted[0].size() == 0) return;
  sorted[0].for_each_element([&](const Member& member) {
    const bool in_all =
        std::all_of(sorted.begin() + 1, sorted.end(), [&](const SetView& set) { return set.contains(member); });
    return in_all ? take(member) : true;
  });
}

// The members of the first that no other has.
void subtract(const Sets& sets, const Take& take) {
  Sets others(sets.begin() + 1, sets.end());
  SubtractedMembers subtracted;
  store::IntText scratch;
  SubtractedMembers::walk_small_inputs(others, sets[0].size(), [&](const SetView& small) {
    small.for_each_element([&](const Member& member) {
      if (sets[0].contains(member)) subtracted.add(member.text(scratch));
      return true;
    });
  });
  sets[0].for_each_element([&](const Member& member) {
    if (!subtracted.is_empty() && subtracted.contains(member.text(scratch))) return true;
    return std::ranges::any_of(others, [&](const SetView& set) { return set.contains(member); }) || take(member);
  });
}

constexpr size_t kFewSets = 3;

// Of few sets, each member of a later one is looked up in the earlier ones; of many, what was taken is remembered.
void unite(const Sets& sets, const Take& take) {
  std::unordered_set<std::string, store::NameHash> taken;
  const bool few = sets.size() <= kFewSets;
  store::IntText scratch;
  bool more = true;
  for (size_t i = 0; i < sets.size() && more; ++i) {
    sets[i].for_each_element([&](const Member& member) {
      const auto has = [&](const SetView& set) { return set.contains(member); };
      const bool known = few ? std::any_of(sets.begin(), sets.begin() + static_cast<ptrdiff_t>(i), has)
                             : !taken.emplace(member.text(scratch)).second;
      return more = known || take(member);
    });
  }
}

// Gives `take` the text of each member of the result.
template <class TakeText>
void for_each_text(const Sets& sets, Combine combine, const TakeText& take) {
  store::IntText scratch;
  combine(sets, [&](const Member& member) { return take(member.text(scratch)); });
}

void reply(Context& c, Names names, Combine combine) {
  const auto sets = find_sets(c, names);
  if (!sets) return;
  RoomMeter room(c);
  const size_t mark = c.reply.begin_deferred();
  size_t count = 0;
  for_each_text(*sets, combine, [&](std::string_view member) {
    if (!room.add(kReplyCopies * (member.size() + kReplyOverhead))) return false;
    c.reply.bulk(member);
    ++count;
    return true;
  });
  if (!room.refused()) c.reply.end_set(mark, count);
}

// Whether the result fits; false after the error reply. The result is measured only when all the sets together would not
// fit. The result is gathered before it is stored, and a union of many sets holds each member once more.
bool check_room_for_result(Context& c, Names names, const Sets& sets, Combine combine) {
  if (!has_memory_limit(c)) return true;
  const size_t copies = 2 + size_t{combine == unite && sets.size() > kFewSets};
  uint64_t bound = 0;
  for (size_t i = 0; i < sets.size(); ++i) {
    const KeyRef key = c.key_named(names[i]);
    if (sets[i].size() > 0) bound += c.data(key).memory_usage(*c.data(key).find(key)) + sets[i].size() * kElementOverhead;
  }
  if (fits(c, copies * bound)) return true;
  RoomMeter room(c);
  for_each_text(sets, combine, [&](std::string_view member) { return room.add(copies * (member.size() + kElementOverhead)); });
  return !room.refused();
}

// These two replace the key by the result, and return its size.
size_t store_integers(store::Keyspace& data, const KeyRef& key, const Sets& sets, Combine combine) {
  std::vector<int64_t> values;
  size_t sorted = 0;
  // A union gives an ascending run for each set.
  const auto merge_run = [&] { std::ranges::inplace_merge(values, values.begin() + static_cast<ptrdiff_t>(std::exchange(sorted, values.size()))); };
  combine(sets, [&](const Member& member) {
    if (!values.empty() && *member.integer < values.back()) merge_run();
    values.push_back(*member.integer);
    return true;
  });
  merge_run();
  data.erase(key);
  if (!values.empty()) store::adopt_intset(data, key, store::Intset::pack(values));
  return values.size();
}

// The result is counted first. Tables give their members in the order of their hashes, in which a growing table would
// have to move them many times.
size_t store_members(store::Keyspace& data, const KeyRef& key, const Sets& sets, Combine combine) {
  std::string bytes;
  std::vector<uint32_t> sizes;
  for_each_text(sets, combine, [&](std::string_view member) {
    bytes += member;
    sizes.push_back(static_cast<uint32_t>(member.size()));
    return true;
  });
  data.erase(key);
  SetValue result(data, key, nullptr);
  result.reserve(sizes.size());
  for (std::string_view rest = bytes; const uint32_t size : sizes) {
    result.add(rest.substr(0, size));
    rest.remove_prefix(size);
  }
  return sizes.size();
}

// The result takes the place of whatever is at argument 1.
void store(Context& c, Combine combine, std::string_view event) {
  const KeyRef key = c.key(1);
  const Names names = c.args.subspan(2);
  const auto sets = find_sets(c, names);
  if (!sets) return;
  if (!check_room_for_result(c, names, *sets, combine)) return;
  const bool replaces = c.find_for_write(key) != nullptr;
  const auto has_integers = [](const SetView& set) { return set.intset() || set.size() == 0; };
  const bool is_of_integers = sets->size() <= kFewSets && std::ranges::all_of(*sets, has_integers);
  const size_t size = (is_of_integers ? store_integers : store_members)(c.data(key), key, *sets, combine);
  if (size > 0) {
    if (!replaces) c.created(key.bytes);
    c.changed(key.bytes, config::kNotifySet, event);
  } else if (replaces) {
    c.changed(key.bytes, config::kNotifyGeneric, "del");
  }
  c.reply.integer(static_cast<int64_t>(size));
}

}  // namespace

namespace handlers {

void smembers(Context& c) {
  Entry* entry = c.find_for_read(c.key(1));
  if (!is_set_or_missing(c, entry)) return;
  const SetView set(entry);
  c.reply.set(set.size());
  set.for_each([&](std::string_view member) { c.reply.bulk(member); });
}

void sinter(Context& c) {
  reply(c, c.args.subspan(1), intersect);
}
void sunion(Context& c) {
  reply(c, c.args.subspan(1), unite);
}
void sdiff(Context& c) {
  reply(c, c.args.subspan(1), subtract);
}

void sinterstore(Context& c) {
  store(c, intersect, "sinterstore");
}
void sunionstore(Context& c) {
  store(c, unite, "sunionstore");
}
void sdiffstore(Context& c) {
  store(c, subtract, "sdiffstore");
}

void sintercard(Context& c) {
  const auto keys = read_at_least(c, c.arg(1), 1, "ERR numkeys should be greater than 0");
  if (!keys) return;
  if (static_cast<size_t>(*keys) > c.argc() - 2) {
    return c.reply.error("ERR Number of keys can't be greater than number of args");
  }
  const size_t end = 2 + static_cast<size_t>(*keys);
  int64_t limit = 0;  // none
  for (size_t i = end; i < c.argc(); i += 2) {
    if (i + 1 == c.argc() || !equals_ignore_case("limit", c.arg(i))) return c.syntax_error();
    const auto number = read_at_least(c, c.arg(i + 1), 0, "ERR LIMIT can't be negative");
    if (!number) return;
    limit = *number;
  }
  const auto sets = find_sets(c, c.args.subspan(2, end - 2));
  if (!sets) return;
  int64_t count = 0;
  intersect(*sets, [&](const Member&) { return ++count != limit; });
  c.reply.integer(count);
}

}  // namespace handlers
}  // namespace guccho::commands
