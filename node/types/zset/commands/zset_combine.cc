// Unions, intersections and differences of sorted sets: replied, counted or stored.
#include <algorithm>
#include <cmath>
#include <deque>
#include <functional>
#include <string>
#include <vector>

#include "node/commands/difference.h"
#include "node/commands/numbers.h"
#include "node/commands/replicated.h"
#include "node/commands/room.h"
#include "node/commands/text.h"
#include "node/store/distinct_names.h"
#include "node/store/keyspace.h"
#include "node/types/set/set_value.h"
#include "node/types/zset/commands/handlers.h"
#include "node/types/zset/commands/zset_support.h"

namespace guccho::commands {
namespace {

using store::Entry;
using store::KeyRef;
using store::ScoredMember;

enum class Algebra : uint8_t { kUnion, kIntersection, kDifference };
enum class Aggregate : uint8_t { kSum, kMin, kMax, kCount };

// For RoomMeter, which sees the memory that is taken already: the bytes by which one member makes the tables and lists
// grow in a leap, and enough for a text so that the meter asks in time.
constexpr size_t kFoundGrowth = 2 * sizeof(ScoredMember);
constexpr size_t kTextGrowth = sizeof(std::string);

// One of the keys that are combined: a sorted set, or a set, whose members have the score 1. A missing key is empty.
class Input {
 public:
  Input(const Entry* entry, std::deque<std::string>& texts)
      : zset_(is_set(entry) ? nullptr : entry), set_(is_set(entry) ? entry : nullptr), texts_(&texts) {}

  // Whether a value of this type can be combined with others.
  static bool takes(store::Type type) { return type == store::Type::kZset || type == store::Type::kSet; }

  // The other one of the two is empty.
  size_t size() const { return zset_.size() + set_.size(); }
  std::optional<double> score(std::string_view member) const {
    if (set_.contains(member)) return 1;
    return zset_.score(member);
  }
  // Until `visit` answers false. The members last as long as the command: what is printed is kept in `texts`.
  // It also ends when `room` refuses such a text.
  void for_each(RoomMeter& room, const std::function<bool(std::string_view member, double score)>& visit) const {
    for (store::ZsetCursor at = zset_.at(0); at.valid(); at.next()) {
      if (at.printed() && !room.add(kTextGrowth)) return;
      const std::string_view member = at.printed() ? texts_->emplace_back(at.member()) : at.member();
      if (!visit(member, at.score())) return;
    }
    set_.for_each_while([&](std::string_view member) {
      if (!set_.is_table() && !room.add(kTextGrowth)) return false;
      return visit(set_.is_table() ? member : std::string_view(texts_->emplace_back(member)), 1);
    });
  }

  double weight = 1;

 private:
  static bool is_set(const Entry* entry) { return entry != nullptr && entry->type() == store::Type::kSet; }

  store::ZsetView zset_;
  store::SetView set_;
  std::deque<std::string>* texts_;
};

struct CombineRequest {
  Algebra operation = Algebra::kUnion;
  size_t count_at = 1;  // the argument with the number of keys
  bool store = false;   // into the key of argument 1
  bool count_only = false;
  std::vector<Input> inputs;
  std::deque<std::string> texts;
  Aggregate aggregate = Aggregate::kSum;
  bool with_scores = false;
  size_t limit = 0;  // of what is counted; 0: none
};

// Where both infinities meet the sum is zero.
double combined(double a, double b, Aggregate aggregate) {
  if (aggregate == Aggregate::kMin) return b < a ? b : a;
  if (aggregate == Aggregate::kMax) return b > a ? b : a;
  return std::isnan(a + b) ? 0 : a + b;
}

// COUNT adds up the weights of the inputs that have a member.
double counted(double score, Aggregate aggregate) {
  return aggregate == Aggregate::kCount ? 1 : score;
}

double weighted(const Input& input, double score, Aggregate aggregate) {
  const double product = input.weight * counted(score, aggregate);
  return std::isnan(product) ? 0 : product;
}

// ---- arguments ----

// The keys; false after an error reply.
bool read_inputs(Context& c, CombineRequest& request) {
  const auto count = parse_integer(c.arg(request.count_at));
  if (!count) {
    c.not_an_integer();
    return false;
  }
  if (*count < 1) {
    c.reply.error("ERR at least 1 input key is needed for '" + std::string(c.spec.full_name) + "' command");
    return false;
  }
  const size_t left = c.argc() - request.count_at - 1;
  if (static_cast<uint64_t>(*count) > left) {
    c.syntax_error();
    return false;
  }
  request.inputs.reserve(static_cast<size_t>(*count));
  for (size_t i = 0; i < static_cast<size_t>(*count); ++i) {
    const KeyRef key = c.key(request.count_at + 1 + i);
    const Entry* entry = c.find_for_read(key);
    if (entry != nullptr && !Input::takes(entry->type())) {
      c.wrong_type();
      return false;
    }
    request.inputs.emplace_back(entry, request.texts);
  }
  return true;
}

// WEIGHTS and its numbers from argument `i` on; false after an error reply.
bool read_weights(Context& c, CombineRequest& request, size_t i) {
  for (Input& input : request.inputs) {
    const auto weight = parse_double(c.arg(i++));
    if (!weight) {
      c.reply.error("ERR weight value is not a float");
      return false;
    }
    input.weight = *weight;
  }
  return true;
}

bool parse_aggregate(std::string_view word, Aggregate& aggregate) {
  if (equals_ignore_case("sum", word)) {
    aggregate = Aggregate::kSum;
  } else if (equals_ignore_case("min", word)) {
    aggregate = Aggregate::kMin;
  } else if (equals_ignore_case("max", word)) {
    aggregate = Aggregate::kMax;
  } else if (equals_ignore_case("count", word)) {
    aggregate = Aggregate::kCount;
  } else {
    return false;
  }
  return true;
}

// What follows the keys; false after an error reply.
bool parse_combine_options(Context& c, CombineRequest& request) {
  const size_t keys = request.inputs.size();
  const bool scored = request.operation != Algebra::kDifference && !request.count_only;
  for (size_t i = request.count_at + 1 + keys; i < c.argc();) {
    const std::string_view option = c.arg(i);
    const size_t left = c.argc() - i;
    if (scored && left >= keys + 1 && equals_ignore_case("weights", option)) {
      if (!read_weights(c, request, i + 1)) return false;
      i += keys + 1;
    } else if (scored && left >= 2 && equals_ignore_case("aggregate", option)) {
      if (!parse_aggregate(c.arg(i + 1), request.aggregate)) {
        c.syntax_error();
        return false;
      }
      i += 2;
    } else if (!request.store && !request.count_only && equals_ignore_case("withscores", option)) {
      request.with_scores = true;
      ++i;
    } else if (request.count_only && left >= 2 && equals_ignore_case("limit", option)) {
      const auto limit = parse_integer(c.arg(i + 1));
      if (!limit || *limit < 0) {
        c.reply.error("ERR LIMIT can't be negative");
        return false;
      }
      request.limit = static_cast<size_t>(*limit);
      i += 2;
    } else {
      c.syntax_error();
      return false;
    }
  }
  return true;
}

// ---- results ----

using Found = std::vector<ScoredMember>;

void unite(const CombineRequest& request, RoomMeter& room, Found& found) {
  constexpr size_t kOfNames = 4 * sizeof(uint64_t);
  const size_t least = request.inputs.back().size();
  if (!room.add(least * (kOfNames + sizeof(ScoredMember)))) return;
  store::DistinctNames names(least);
  found.reserve(least);
  for (const Input& input : request.inputs) {
    input.for_each(room, [&](std::string_view member, double raw) {
      const double score = weighted(input, raw, request.aggregate);
      const size_t index = names.index_of(member, [&found](size_t i) { return found[i].member; });
      if (index < found.size()) {
        found[index].score = combined(found[index].score, score, request.aggregate);
        return true;
      }
      found.push_back({score, member});
      return room.add(kFoundGrowth + kOfNames);
    });
    if (room.refused()) return;
  }
}

// Calls `visit` for each member that all inputs have, until it answers false; the inputs are in the order of size.
void intersect(const CombineRequest& request, RoomMeter& room, const std::function<bool(std::string_view, double)>& visit) {
  const std::span<const Input> inputs = request.inputs;
  if (inputs[0].size() == 0) return;
  inputs[0].for_each(room, [&](std::string_view member, double raw) {
    double score = weighted(inputs[0], raw, request.aggregate);
    for (const Input& other : inputs.subspan(1)) {
      const auto others = other.score(member);
      if (!others) return true;
      score = combined(score, counted(*others, request.aggregate) * other.weight, request.aggregate);
    }
    return visit(member, score);
  });
}

void subtract(const CombineRequest& request, RoomMeter& room, Found& found) {
  const Input& first = request.inputs.front();
  std::vector<Input> others(request.inputs.begin() + 1, request.inputs.end());
  SubtractedMembers subtracted;
  SubtractedMembers::walk_small_inputs(others, first.size(), [&](const Input& small) {
    small.for_each(room, [&](std::string_view member, double) {
      if (first.score(member)) subtracted.add(member);
      return true;
    });
  });
  first.for_each(room, [&](std::string_view member, double score) {
    const auto has_member = [member](const Input& other) { return other.score(member).has_value(); };
    const bool elsewhere = subtracted.contains(member) || std::ranges::any_of(others, has_member);
    if (!elsewhere) found.push_back({score, member});
    return elsewhere || room.add(kFoundGrowth);
  });
}

void reply_count(Context& c, const CombineRequest& request, RoomMeter& room) {
  size_t count = 0;
  intersect(request, room, [&](std::string_view, double) { return ++count != request.limit; });
  if (!room.refused()) c.reply.integer(static_cast<int64_t>(count));
}

std::string_view stored_event(Algebra operation) {
  switch (operation) {
    case Algebra::kUnion:
      return "zunionstore";
    case Algebra::kIntersection:
      return "zinterstore";
    case Algebra::kDifference:
      break;
  }
  return "zdiffstore";
}

void combine(Context& c, CombineRequest&& request) {
  if (!read_inputs(c, request) || !parse_combine_options(c, request)) return;
  // The smallest first, also because sums of floating point depend on the order; a difference has an order of its own.
  if (request.operation != Algebra::kDifference) {
    std::ranges::stable_sort(request.inputs, {}, &Input::size);
  }
  RoomMeter room(c);
  if (request.count_only) return reply_count(c, request, room);
  Found found;
  switch (request.operation) {
    case Algebra::kUnion:
      unite(request, room, found);
      break;
    case Algebra::kIntersection:
      intersect(request, room, [&](std::string_view member, double score) {
        found.push_back({score, member});
        return room.add(kFoundGrowth);
      });
      break;
    case Algebra::kDifference:
      subtract(request, room, found);
  }
  if (room.refused()) return;
  // The members come in sorted stretches, which can make a quicksort slow.
  if (!std::ranges::is_sorted(found, std::less())) std::ranges::stable_sort(found, std::less());
  request.store ? store_members(c, c.key(1), found, stored_event(request.operation))
                : reply_members(c, found, request.with_scores);
  // Older replicas lack that word.
  if (request.store && request.aggregate == Aggregate::kCount) replicate_stored(c, c.key(1));
}

}  // namespace

namespace handlers {

void zunion(Context& c) {
  combine(c, {.operation = Algebra::kUnion});
}
void zinter(Context& c) {
  combine(c, {.operation = Algebra::kIntersection});
}
void zdiff(Context& c) {
  combine(c, {.operation = Algebra::kDifference});
}
void zintercard(Context& c) {
  combine(c, {.operation = Algebra::kIntersection, .count_only = true});
}
void zunionstore(Context& c) {
  combine(c, {.operation = Algebra::kUnion, .count_at = 2, .store = true});
}
void zinterstore(Context& c) {
  combine(c, {.operation = Algebra::kIntersection, .count_at = 2, .store = true});
}
void zdiffstore(Context& c) {
  combine(c, {.operation = Algebra::kDifference, .count_at = 2, .store = true});
}

}  // namespace handlers
}  // namespace guccho::commands
