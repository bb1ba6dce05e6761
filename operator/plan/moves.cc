// Slots follow the number of primaries. Each plan looks at who owns what now and at what is asked for now, and orders
// the next few moves; so a change of mind needs nothing of its own, and neither does an operator that takes over
// half-way.
#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "operator/plan/behaviours.h"
#include "operator/plan/capacity.h"
#include "operator/plan/division.h"
#include "operator/plan/move_orders.h"

namespace guccho::ops {
namespace {

struct Obstacle {
  Hold hold;
  bool passes = false;  // by itself, since a node is only starting or filling itself
};

SlotSet set_of(const std::vector<SlotRange>& ranges) {
  SlotSet set;
  for (const SlotRange& range : ranges) set.insert(range);
  return set;
}

Hold no_room(const Member& taker, uint64_t coming, const Room& room, std::string_view more) {
  const uint64_t own = taker.status->used_memory;
  return {kNotEnoughMemory,
          fmt::format("{} would hold {}: {} of its own and {} from other shards. Its shard has room for {}{}",
                      taker.str(), mib_text(own + coming), mib_text(own), mib_text(coming), room.str(), more)};
}

// Returns how many more moves may begin. A stuck move does not count, or it would hold up all other shards.
int free_moves(const Picture& picture, const Draft& draft) {
  const int asked = picture.desired.spec.slot_moves.max_parallel;
  const auto running = std::ranges::count_if(picture.members, [&](const Member& member) {
    return member.running_migration() != nullptr && !draft.in_stuck_move.contains(member.id);
  });
  return (asked != 0 ? asked : std::max(4, picture.shards / 10)) - static_cast<int>(running);
}

// Until a successor has them, those slots are in no party, and so seem to need no move.
bool former_node_owns_slots(const Picture& picture) {
  return std::ranges::any_of(picture.memory.nodes, [&](const NodeSummary& node) {
    return picture.by_id(node.id) == nullptr && picture.owns_slots(node.id);
  });
}

class Mover {
 public:
  Mover(const Picture& picture, Draft& draft, UnixMillis now)
      : picture_(picture), draft_(draft), now_(now), division_(picture, draft.receivers) {
    leaving_ = std::ranges::any_of(parties_, [&](const Party& p) { return p.shard >= picture.desired.spec.primaries; });
    runs_ = std::ranges::any_of(parties_, [](const Party& p) { return p.member && p.member->running_migration(); });
  }

  void plan() {
    const int left = division_.slots_left();
    draft_.slots_to_move = slots_to_show(left);
    // While a migration runs, its keys count at both ends.
    const std::optional<Hold> full = leaving_ && !runs_ ? too_full_at_the_end() : std::nullopt;
    const Party* unweighed = division_.unweighed();
    if (full) {
      draft_.scale_in_blocked = full;
    } else {
      finish_open();
      if (unweighed == nullptr) order_moves();
      if (auto obstacle = unweighed != nullptr ? unfit(*unweighed) : std::nullopt) note(std::move(*obstacle));
    }
    cancel_outdated_orders();
    if (unweighed == nullptr) drop_needless_orders();
    draft_.divided = left == 0 && unweighed == nullptr && !runs_ && open_.empty() && picture_.views_equal &&
                     !former_node_owns_slots(picture_);
    if (!draft_.divided) report(left);
  }

 private:
  bool by_memory() const { return picture_.desired.spec.slot_moves.balance_by == BalanceBy::kMemory; }
  int slots_to_show(int left) const;
  void finish_open();
  void order_moves();
  SlotSet next_order(const Party& giver, const Party& taker) const;
  void order(const Member& source, const Member& target, const SlotSet& slots);
  int slots_wanted_by(const MoveOrder& order) const;
  void cancel_outdated_orders();
  void drop_needless_orders();
  std::optional<Hold> too_full_at_the_end() const;
  std::optional<Hold> too_full_with(const Member& giver, const Member& taker, const SlotSet& slots) const;
  bool idle(const Member& member) const { return !picture_.migrates(member.id) && !busy_.contains(member.id); }
  bool may_order(const Member& source, const Member& target) const {
    return free_moves_ > 0 && idle(source) && idle(target) && !must_pause(draft_, source.id, target.id, now_);
  }
  std::optional<Obstacle> unfit(const Party& party) const;
  std::optional<Obstacle> unfit_to_take(const Party& party) const;
  std::optional<Obstacle> missing_replicas(const Member& primary) const;
  Obstacle nobody_in(int shard) const;
  void note(Obstacle obstacle) {
    if (!obstacle_) obstacle_ = std::move(obstacle);
  }
  std::optional<Hold> blocker() const;
  void report(int left);

  const Picture& picture_;
  Draft& draft_;
  const UnixMillis now_;
  const Division division_;
  const std::vector<Party>& parties_ = division_.parties();
  int free_moves_ = free_moves(picture_, draft_);
  std::set<NodeId> busy_;  // with an order of this plan
  SlotSet open_;           // slots that an earlier migration left open
  bool leaving_ = false;   // slots of a shard that is not asked for
  bool runs_ = false;      // a migration, or one is ordered
  std::optional<Obstacle> obstacle_;
};

// The count of a division by memory changes with every write. The status gets a new one only when slots have moved.
int Mover::slots_to_show(int left) const {
  const RedisClusterStatus& memory = picture_.memory;
  if (!by_memory() || !memory.moves) return left;
  if (division_.unweighed() != nullptr) return memory.moves->slots_left;
  if (memory.moves->slots_left == 0 || memory.observed_generation != picture_.desired.generation) return left;
  const bool none_moved = std::ranges::all_of(parties_, [&](const Party& party) {
    const NodeSummary* before = party.member != nullptr ? picture_.remembered(party.member->id) : nullptr;
    return party.slots.str() == (before != nullptr ? before->slots : "");
  });
  return none_moved ? memory.moves->slots_left : left;
}

// A slot that is open has keys in two places, so that it comes before all others: to where it was on its way.
void Mover::finish_open() {
  for (const Member& target : picture_.members) {
    if (!target.answers() || target.is_going() || picture_.migrates(target.id)) continue;
    SlotSet importing = set_of(target.status->importing);
    importing -= picture_.slots_of(target.id);
    if (importing.empty() || target.status->role != Role::kPrimary) continue;
    open_ |= importing;
    for (const Party& party : parties_) {
      if (!party.member || party.member == &target) continue;
      SlotSet slots = importing;
      slots &= picture_.slots_of(party.member->id);
      if (slots.empty() || !may_order(*party.member, target)) continue;
      if (auto obstacle = unfit(party)) {
        note(std::move(*obstacle));
      } else {
        order(*party.member, target, slots);
      }
    }
  }
}

void Mover::order_moves() {
  const std::vector<const Party*> takers = division_.takers();
  for (const Party* giver : division_.givers()) {
    if (auto obstacle = unfit(*giver)) {
      note(std::move(*obstacle));
      continue;
    }
    if (free_moves_ <= 0 || !idle(*giver->member)) continue;
    for (const Party* taker : takers) {
      if (auto obstacle = unfit_to_take(*taker)) {
        note(std::move(*obstacle));
        continue;
      }
      if (!may_order(*giver->member, *taker->member)) continue;
      const SlotSet slots = next_order(*giver, *taker);
      if (slots.empty()) continue;
      if (auto full = too_full_with(*giver->member, *taker->member, slots)) {
        note({std::move(*full), false});
        continue;
      }
      order(*giver->member, *taker->member, slots);
      break;
    }
  }
}

// The most slots that keep to the order's limit and to the target's room, and at least one.
SlotSet Mover::next_order(const Party& giver, const Party& taker) const {
  const uint64_t limit = order_limit(picture_, *taker.member);
  SlotSet slots = division_.choose(giver, taker, open_, kSlotCount);
  if (slots.empty()) return slots;
  const uint64_t room = room_of_shard(picture_, *taker.member).bytes();
  const uint64_t most_bytes = std::min(limit, room - std::min(room, taker.member->status->used_memory));
  if (bytes_in(*giver.member, slots) <= most_bytes) return slots;
  size_t fitting = 1;
  for (size_t too_many = slots.size(); fitting + 1 < too_many;) {
    const size_t count = (fitting + too_many) / 2;
    const bool fits = bytes_in(*giver.member, division_.choose(giver, taker, open_, count)) <= most_bytes;
    (fits ? fitting : too_many) = count;
  }
  return division_.choose(giver, taker, open_, fitting);
}

void Mover::order(const Member& source, const Member& target, const SlotSet& slots) {
  order_move(picture_, source, target, slots, draft_);
  std::vector<int>& receivers = draft_.receivers;
  if (by_memory() && std::ranges::count(receivers, target.place.shard) == 0) {
    receivers.insert(std::ranges::upper_bound(receivers, target.place.shard), target.place.shard);
  }
  --free_moves_;
  busy_.insert(source.id);
  busy_.insert(target.id);
  runs_ = true;
}

// How many slots the division could move between the nodes of this order.
int Mover::slots_wanted_by(const MoveOrder& order) const {
  const Party* source = division_.party_of(order.source);
  const Party* target = division_.party_of(order.target);
  if (source == nullptr || target == nullptr) return 0;
  return std::max(0, std::min(source->owned - source->goal, target->goal - target->owned));
}

// An order of an earlier spec goes on unless most of its slots would have to come back, or it copies at another rate.
void Mover::cancel_outdated_orders() {
  for (const MoveOrder& order : draft_.move_orders) {
    const Migration* running = running_migration_of(picture_, order);
    if (running == nullptr || order.generation == picture_.desired.generation || !is_operators(order)) continue;
    const Member& source = *picture_.by_id(order.source);
    const Party* target = division_.party_of(order.target);
    const bool judged = division_.unweighed() == nullptr || target == nullptr || !target->stays;
    const bool unwanted = judged && slots_wanted_by(order) * 2 < running->slots_left();
    const bool other_rate = order.bytes_per_second != wanted_rate(picture_) && running->waits_for.empty();
    if (unwanted || other_rate) {
      draft_.add(CancelMove{source.at(), order.target, order.id});
    }
  }
}

// A failure matters no more once its nodes have no slots to exchange, as after a failover.
void Mover::drop_needless_orders() {
  std::erase_if(draft_.move_orders, [&](const MoveOrder& order) {
    if (division_.party_of(order.source) == nullptr) return true;
    return order.id.empty() && slots_wanted_by(order) == 0 && open_.empty();
  });
}

// A scale-in that cannot end does not begin.
std::optional<Hold> Mover::too_full_at_the_end() const {
  std::vector<uint64_t> coming;
  for (size_t i = 0; i < parties_.size(); ++i) {
    const Party& party = parties_[i];
    if (party.size >= party.goal || !party.member || !party.member->answers()) continue;
    const Room room = room_of_shard(picture_, *party.member);
    if (room.bytes() == UINT64_MAX) continue;
    if (coming.empty()) coming = division_.bytes_to_come();
    if (coming[i] == 0 || party.member->status->used_memory + coming[i] <= room.planned_bytes()) continue;
    return no_room(*party.member, coming[i], room,
                   fmt::format(", and a change may fill {} of that", mib_text(room.planned_bytes())));
  }
  return std::nullopt;
}

// No order makes its target evict keys or refuse writes, whatever the slots move for.
std::optional<Hold> Mover::too_full_with(const Member& giver, const Member& taker, const SlotSet& slots) const {
  const Room room = room_of_shard(picture_, taker);
  const uint64_t coming = bytes_in(giver, slots);
  if (coming == 0 || taker.status->used_memory + coming <= room.bytes()) return std::nullopt;
  return no_room(taker, coming, room, "");
}

// Why this node can neither give nor take slots now.
std::optional<Obstacle> Mover::unfit(const Party& party) const {
  if (!party.member) return nobody_in(party.shard);
  const Member& member = *party.member;
  const auto because = [&](const char* name, const char* why, bool passes) {
    return Obstacle{{name, fmt::format("{} {}", member.str(), why)}, passes};
  };
  if (!member.answers()) return because("NodeSilent", "does not answer", false);
  if (member.status->loading) return because("NodeLoading", "is loading its data", true);
  if (member.is_going()) return because("RoleChanges", "is terminating", true);
  if (member.status->awaiting_data) return because("WithoutData", "waits for a replica to take over", false);
  if (member.status->role != Role::kPrimary) return because("RoleChanges", "is becoming a replica", true);
  // Its place goes, since fewer replicas are asked for or the world takes it away. Its role moves first.
  // A primary without slots can hand no role over, so it takes its first slots before that.
  const bool needs_first_slots = !picture_.owns_slots(member.id) && !picture_.followers(member.id).empty();
  if ((!member.wanted && party.stays && !needs_first_slots) || (member.instance && member.instance->evicting))
    return because("RoleChanges", "hands its role to a replica that stays", true);
  return std::nullopt;
}

std::optional<Obstacle> Mover::unfit_to_take(const Party& party) const {
  if (auto obstacle = unfit(party)) return obstacle;
  const Member& member = *party.member;
  if (member.joining) {
    for (const Member& other : picture_.members) {
      if (!other.wanted || other.joining || !other.answers()) continue;
      if (picture_.knows(other, member) && picture_.knows(member, other)) continue;
      return Obstacle{{"NotAcquainted", fmt::format("{} and {} do not know each other yet", other.str(), member.str())},
                      true};
    }
    // Its first slots may make it a voter, and a voter elects no successor of a primary that it does not know.
    for (const auto& [owner, slots] : picture_.owned()) {
      if (owner == member.id || picture_.seen_by(member, owner) != nullptr) continue;
      return Obstacle{
          {"NotAcquainted", fmt::format("{} does not know {} yet", member.str(), picture_.words.node(owner))}, true};
    }
  }
  if (member.joining && picture_.observed.settings.shards_without_address.contains(member.place.shard)) {
    return Obstacle{{"NoAddress", fmt::format("a listener has no address for shard {} yet", member.place.shard)}, true};
  }
  return missing_replicas(member);
}

// A new shard has all its replicas before it has data; another one has at least one that could take over.
std::optional<Obstacle> Mover::missing_replicas(const Member& primary) const {
  int in_sync = 0;
  for (const Member* follower : picture_.followers(primary.id)) {
    in_sync += follower->place.shard == primary.place.shard && follower->usable() && follower->status->in_sync;
  }
  const int replicas = picture_.size - 1;
  if (in_sync >= (primary.joining ? replicas : std::min(replicas, 1))) return std::nullopt;
  for (const Member& member : picture_.members) {
    if (member.place.shard != primary.place.shard || !member.wanted || &member == &primary) continue;
    if (!member.answers()) return nobody_in(primary.place.shard);
  }
  return Obstacle{
      {"NoSyncedReplica", fmt::format("{} of {} replicas of {} are in sync", in_sync, replicas, primary.str())},
      primary.joining};
}

// The first place of the shard from which nobody answers who could serve.
Obstacle Mover::nobody_in(int shard) const {
  for (const Member& member : picture_.members) {
    if (member.place.shard != shard || member.usable()) continue;
    if (member.is_going()) return {{"NotThereYet", member.str() + " is terminating"}, true};
    if (member.answers()) return {{"NodeLoading", member.str() + " is loading its data"}, true};
    if (!member.instance) return {{"NotThereYet", member.str() + " does not exist yet"}, true};
    const Life& life = member.instance->life;
    const bool starts =
        member.joining && !std::holds_alternative<Gone>(life) && !std::holds_alternative<UnknownLife>(life);
    return {{"NodeSilent", fmt::format("{} does not answer ({})", member.str(), describe(life))}, starts};
  }
  return {{"NotThereYet", fmt::format("shard {} has no primary yet", shard)}, true};
}

// A failure counts also during the next attempt, so that the condition keeps its age.
std::optional<Hold> Mover::blocker() const {
  if (!runs_ && obstacle_ && !obstacle_->passes) return obstacle_->hold;
  for (const MoveOrder& order : draft_.move_orders) {
    if (auto wait = wait_of(picture_, order, now_)) return wait;
  }
  const auto worst = std::ranges::max_element(draft_.move_orders, {}, &MoveOrder::failures);
  return worst == draft_.move_orders.end() ? std::nullopt : failure_of(picture_, *worst);
}

void Mover::report(int left) {
  const int asked = picture_.desired.spec.primaries;
  const bool grows = std::ranges::any_of(parties_, [](const Party& p) { return p.stays && p.owned == 0; }) ||
                     (picture_.memory.shards < asked && !leaving_);
  const char* reason = leaving_ ? "ScalingIn" : grows ? "ScalingOut" : "Rebalancing";
  // How many, status.moves tells: this text changes only with what is done.
  std::string message = left > 0         ? "slots move to other shards"
                        : !open_.empty() ? fmt::format("slots {} are open", open_.str())
                                         : "the nodes are yet to agree who owns each slot";
  if (const std::optional<Hold> blocked = blocker()) {
    message = "slots wait: " + blocked->message;
    std::optional<Hold>& condition = leaving_ ? draft_.scale_in_blocked
                                     : grows  ? draft_.scale_out_blocked
                                              : draft_.rebalance_blocked;
    if (!condition) condition = blocked;
  } else if (!runs_ && obstacle_) {
    message = "slots wait: " + obstacle_->hold.message;
  }
  draft_.scaling = Hold{reason, std::move(message)};
}

}  // namespace

void move_slots(const Picture& picture, Draft& draft, UnixMillis now) {
  // A place that is not seen may hold slots, and slots without an owner get one first.
  if (!picture.reshaping || !picture.observed.world.complete || !picture.unowned().empty()) return;
  Mover(picture, draft, now).plan();
}

}  // namespace guccho::ops
