// Follows the orders to move slots by their sources' answers. status.moves.orders is the memory.
#include "operator/plan/move_orders.h"

#include <fmt/format.h>

#include <algorithm>

#include "node/base/crc.h"
#include "node/base/encoding.h"
#include "operator/model/render.h"

namespace guccho::ops {
namespace {

// A switch costs a round of votes and some disk syncs, and a failure or a cancel wastes the whole copy. This size takes
// about two seconds at 1 Gbit/s.
constexpr uint64_t kOrderBytes = uint64_t{256} << 20;
// Under a rate limit the status still shows progress this often.
constexpr uint64_t kOrderSeconds = 10;

constexpr Millis kFirstPause{500};
constexpr Millis kLongestPause = std::chrono::minutes(5);
constexpr Millis kUsualWait{10'000};
// After this time a restart or a hand-over may break the order off, since that may be the cure.
constexpr Millis kLongWait = std::chrono::minutes(1);

constexpr size_t kIdLength = 16;
constexpr size_t kLongestText = 500;

Millis pause_after(int failures) {
  return std::min(kLongestPause, kFirstPause * (1 << std::clamp(failures - 1, 0, 16)));
}

// A node's text may quote a user's key. The result is one short line of UTF-8, with places for the node IDs.
std::string readable(const Picture& picture, std::string_view told) {
  std::string text = printable(cut_at_character(told, kLongestText));
  const auto name = [&](const NodeId& id) {
    for (size_t at = text.find(id.view()); at != std::string::npos;) {
      const std::string place = picture.words.node(id);
      text.replace(at, id.view().size(), place);
      at = text.find(id.view(), at + place.size());
    }
  };
  for (const auto& [place, node] : picture.observed.nodes) name(node.id);
  for (const NodeSummary& node : picture.memory.nodes) name(node.id);
  return text;
}

MoveOrder& entry_for(Draft& draft, const NodeId& source, const NodeId& target) {
  for (MoveOrder& order : draft.move_orders) {
    if (order.source == source && order.target == target) return order;
  }
  return draft.move_orders.emplace_back(MoveOrder{.source = source, .target = target});
}

void forget_failures(MoveOrder& order) {
  order.failures = 0;
  order.reason.clear();
  order.retry_at.reset();
}

void count_failure(const Picture& picture, std::string_view reason, UnixMillis now, MoveOrder& order) {
  order.failures = std::min(order.failures + 1, MoveOrder::kMostFailures);
  order.reason = readable(picture, reason);
  order.retry_at = now + pause_after(order.failures);
}

void follow(const Picture& picture, UnixMillis now, MoveOrder& order) {
  // An order of an earlier spec may have ended by a cancel.
  const bool current = order.generation == picture.desired.generation;
  if (!current) forget_failures(order);
  const Member* source = picture.by_id(order.source);
  if (source == nullptr || order.id.empty()) return;
  if (const Migration* running = running_migration_of(picture, order)) {
    order.waiting_since = running->waits_for.empty() ? std::nullopt : std::optional(order.waiting_since.value_or(now));
    return;
  }
  const std::optional<Migration>& last = source->status->migration;
  const auto refusal = picture.observed.refused_moves.find(order.source);
  if (last && last->id == order.id) {
    if (last->state == Migration::State::kDone || last->slots_moved > 0) forget_failures(order);
    if (last->state == Migration::State::kRolledBack && current) count_failure(picture, last->reason, now, order);
  } else if (refusal != picture.observed.refused_moves.end() && refusal->second.id == order.id && current) {
    count_failure(picture, refusal->second.reason, now, order);
  }
  order.id.clear();
  order.waiting_since.reset();
}

// The status may have been written before the order was given, or a person gave it.
void adopt_running_orders(const Picture& picture, Draft& draft) {
  for (const Member& source : picture.members) {
    const Migration* running = source.running_migration();
    if (running == nullptr) continue;
    MoveOrder& order = entry_for(draft, source.id, running->target);
    if (order.id == running->id) continue;
    order.id = running->id;
    order.bytes_per_second = wanted_rate(picture);
    order.waiting_since.reset();
  }
}

bool has_waited(const MoveOrder& order, Millis time, UnixMillis now) {
  return order.waiting_since && now - *order.waiting_since >= time;
}

std::string move_text(const Picture& picture, const MoveOrder& order) {
  return fmt::format("the move from {} to {}", picture.words.node(order.source), picture.words.node(order.target));
}

}  // namespace

void follow_move_orders(const Picture& picture, Draft& draft, UnixMillis now) {
  if (!picture.reshaping) return;
  adopt_running_orders(picture, draft);
  for (MoveOrder& order : draft.move_orders) {
    follow(picture, now, order);
    if (has_waited(order, kLongWait, now)) draft.in_stuck_move.insert({order.source, order.target});
  }
  std::erase_if(draft.move_orders, [](const MoveOrder& order) { return order.id.empty() && order.failures == 0; });
}

uint64_t wanted_rate(const Picture& picture) {
  const std::string& quantity = picture.desired.spec.slot_moves.bytes_per_second;
  return static_cast<uint64_t>((quantity_millis(quantity) + 999) / 1000);
}

uint64_t order_limit(const Picture& picture, const Member& target) {
  // Before each switch, the target and its replicas write a whole snapshot.
  if (target.status->persistence == to_string(PersistenceMode::kSnapshot)) return UINT64_MAX;
  const uint64_t rate = wanted_rate(picture);
  return rate == 0 ? kOrderBytes : std::min(kOrderBytes, rate * kOrderSeconds);
}

void order_move(const Picture& picture, const Member& source, const Member& target, const SlotSet& slots,
                Draft& draft) {
  // The same order again, as after a lost answer, has the same name; one that follows another migration has a new one.
  const NodeStatus& status = *source.status;
  const std::string text = fmt::format("{} {} {} {}", status.process, status.migration ? status.migration->id : "",
                                       target.id.view(), slots.str());
  MoveOrder& order = entry_for(draft, source.id, target.id);
  order.id = fmt::format("{:0{}x}", crc64(0, text), kIdLength);
  order.generation = picture.desired.generation;
  order.bytes_per_second = wanted_rate(picture);
  order.retry_at.reset();
  draft.add(MoveSlots{source.at(), target.at(), slots.ranges(), order.id, order.bytes_per_second});
}

bool must_pause(const Draft& draft, const NodeId& source, const NodeId& target, UnixMillis now) {
  return std::ranges::any_of(draft.move_orders, [&](const MoveOrder& order) {
    // A later time comes from a clock that was wrong.
    return order.source == source && order.target == target && order.retry_at && now < *order.retry_at &&
           *order.retry_at <= now + kLongestPause;
  });
}

const Migration* running_migration_of(const Picture& picture, const MoveOrder& order) {
  const Member* source = picture.by_id(order.source);
  const Migration* running = source != nullptr ? source->running_migration() : nullptr;
  return running != nullptr && running->id == order.id ? running : nullptr;
}

bool is_operators(const MoveOrder& order) {
  return order.id.size() == kIdLength && order.id.find_first_not_of("0123456789abcdef") == std::string::npos;
}

std::optional<Hold> failure_of(const Picture& picture, const MoveOrder& order) {
  if (order.failures == 0) return std::nullopt;
  const std::string times = order.failures == 1 ? "once" : fmt::format("{} times", order.failures);
  return Hold{"MoveFailed", fmt::format("{} has failed {}: {}", move_text(picture, order), times, order.reason)};
}

std::optional<Hold> wait_of(const Picture& picture, const MoveOrder& order, UnixMillis now) {
  const Migration* running = running_migration_of(picture, order);
  if (running == nullptr || !has_waited(order, kUsualWait, now)) return std::nullopt;
  return Hold{"MoveWaits",
              fmt::format("{} waits: {}", move_text(picture, order), readable(picture, running->waits_for))};
}

}  // namespace guccho::ops
