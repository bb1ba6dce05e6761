// Slots follow the number of primaries. Each plan looks at who owns what now and at what is asked for now, and orders
// the next few moves; so a change of mind needs nothing of its own, and neither does an operator that takes over
// half-way.
#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <tuple>

#include "node/base/crc.h"
#include "operator/plan/behaviours.h"
#include "operator/plan/capacity.h"
#include "operator/plan/layout.h"

namespace guccho::ops {
namespace {

// What one order moves at most. Nothing calls a migration back, so that it is small enough to end within seconds: 64
// MiB at a fifth of a network of 1 Gbit/s, and each group of slots costs its new owner a write to disk.
constexpr size_t kMostSlots = 512;
constexpr uint64_t kMostBytes = uint64_t{64} << 20;

// Who takes part in the division: the primary of each shard that stays, and whoever else of ours owns slots.
struct Party {
  int shard = 0;
  const Member* member = nullptr;  // null: nobody there can take slots yet
  bool stays = false;
  int owned = 0;
  int size = 0;  // once the migration that runs has ended
  int goal = 0;
};

struct Obstacle {
  Hold hold;
  bool passes = false;  // by itself, since a node is only starting or filling itself
};

SlotSet set_of(const std::vector<SlotRange>& ranges) {
  SlotSet set;
  for (const SlotRange& range : ranges) set.insert(range);
  return set;
}

class Mover {
 public:
  Mover(const Picture& picture, Draft& draft) : picture_(picture), draft_(draft) {}

  void plan() {
    list_parties();
    set_goals();
    int left = 0;
    for (const Party& party : parties_) left += std::max(0, party.owned - party.goal);
    draft_.slots_to_move = left;
    const std::optional<Hold> full =
        leaving_ ? too_full_for(picture_, picture_.desired.spec.primaries) : std::optional<Hold>();
    if (full) {
      draft_.scale_in_blocked = full;
    } else {
      finish_open();
      order_moves();
    }
    draft_.divided = left == 0 && !runs_ && open_.empty() && picture_.views_equal;
    if (!draft_.divided) report(left);
  }

 private:
  void list_parties();
  void set_goals();
  void finish_open();
  void order_moves();
  void order(const Member& source, const Member& target, const SlotSet& slots);
  SlotSet choose(const Party& giver, const Party& taker) const;
  bool idle(const Member& member) const { return !picture_.migrates(member.id) && !busy_.contains(member.id); }
  std::optional<Obstacle> unfit(const Party& party) const;
  std::optional<Obstacle> unfit_to_take(const Party& party) const;
  std::optional<Obstacle> missing_replicas(const Member& primary) const;
  Obstacle nobody_in(int shard) const;
  void note(Obstacle obstacle) {
    if (!obstacle_) obstacle_ = std::move(obstacle);
  }
  void report(int left);

  const Picture& picture_;
  Draft& draft_;
  std::vector<Party> parties_;
  std::set<NodeId> busy_;  // with an order of this plan
  SlotSet open_;           // slots that an earlier migration left open
  bool leaving_ = false;   // slots of a shard that is not asked for
  bool runs_ = false;      // a migration, or one is ordered
  std::optional<Obstacle> obstacle_;
};

void Mover::list_parties() {
  const int asked = picture_.desired.spec.primaries;
  std::set<const Member*> staying;
  for (int shard = 0; shard < asked; ++shard) {
    const Member* primary = picture_.primary_of(shard);
    parties_.push_back({.shard = shard, .member = primary, .stays = true});
    staying.insert(primary);
  }
  for (const Member& member : picture_.members) {
    if (!picture_.owns_slots(member.id) || staying.contains(&member)) continue;
    parties_.push_back({.shard = member.place.shard, .member = &member});
    leaving_ = leaving_ || member.place.shard >= asked;
  }
  for (Party& party : parties_) {
    if (party.member) party.owned = static_cast<int>(picture_.slots_of(party.member->id).size());
    party.size = party.owned;
  }
}

void Mover::set_goals() {
  const auto party_of = [&](const NodeId& id) {
    return std::ranges::find_if(parties_, [&](const Party& party) { return party.member && party.member->id == id; });
  };
  for (Party& source : parties_) {
    if (!source.member || !source.member->answers()) continue;
    const auto& migration = source.member->status->migration;
    if (!migration || migration->state != Migration::State::kRunning) continue;
    runs_ = true;
    const int moving = static_cast<int>(migration->slots_total) - static_cast<int>(migration->slots_moved);
    const int arriving = std::clamp(moving, 0, source.owned);
    const auto target = party_of(migration->target);
    if (target == parties_.end()) continue;
    source.size -= arriving;
    target->size += arriving;
  }
  std::vector<int> sizes;
  int total = 0;
  for (const Party& party : parties_) {
    total += party.size;
    if (party.stays) sizes.push_back(party.size);  // these come first
  }
  const std::vector<int> goals = even_sizes(sizes, total);
  for (size_t i = 0; i < goals.size(); ++i) parties_[i].goal = goals[i];
}

// A slot that is open has keys in two places, so that it comes before all others: to where it was on its way.
void Mover::finish_open() {
  for (const Member& target : picture_.members) {
    if (!target.answers() || picture_.migrates(target.id)) continue;
    SlotSet importing = set_of(target.status->importing);
    importing -= picture_.slots_of(target.id);
    if (importing.empty() || target.status->role != Role::kPrimary) continue;
    open_ |= importing;
    for (const Party& party : parties_) {
      if (!party.member || party.member == &target) continue;
      SlotSet slots = importing;
      slots &= picture_.slots_of(party.member->id);
      if (slots.empty() || !idle(target) || !idle(*party.member)) continue;
      if (auto obstacle = unfit(party)) {
        note(std::move(*obstacle));
      } else {
        order(*party.member, target, slots);
      }
    }
  }
}

void Mover::order_moves() {
  std::vector<const Party*> givers, takers;
  for (const Party& party : parties_) {
    if (party.size > party.goal) givers.push_back(&party);
    if (party.size < party.goal) takers.push_back(&party);
  }
  // The highest shard that leaves is emptied first, since shards are removed from the highest; then who has most to
  // give.
  std::ranges::sort(givers, {}, [](const Party* p) {
    return std::tuple(p->stays, p->stays ? 0 : -p->shard, p->goal - p->size, p->shard);
  });
  std::ranges::sort(takers, {}, [](const Party* p) { return std::tuple(p->size - p->goal, p->shard); });
  for (const Party* giver : givers) {
    if (auto obstacle = unfit(*giver)) {
      note(std::move(*obstacle));
      continue;
    }
    if (!idle(*giver->member)) continue;
    for (const Party* taker : takers) {
      if (auto obstacle = unfit_to_take(*taker)) {
        note(std::move(*obstacle));
        continue;
      }
      if (!idle(*taker->member)) continue;
      const SlotSet slots = choose(*giver, *taker);
      if (slots.empty()) continue;
      order(*giver->member, *taker->member, slots);
      break;
    }
  }
}

void Mover::order(const Member& source, const Member& target, const SlotSet& slots) {
  // The same order again, as after a lost answer, has the same name; one that follows another migration has a new one.
  const NodeStatus& status = *source.status;
  const std::string text = fmt::format("{} {} {} {}", status.process, status.migration ? status.migration->id : "",
                                       target.id.view(), slots.str());
  draft_.add(MoveSlots{source.at(), target.at(), slots.ranges(), fmt::format("{:016x}", crc64(0, text))});
  busy_.insert(source.id);
  busy_.insert(target.id);
  runs_ = true;
}

// The giver keeps its lowest slots.
SlotSet Mover::choose(const Party& giver, const Party& taker) const {
  SlotSet movable = picture_.slots_of(giver.member->id);
  const uint64_t bytes_each = std::max<uint64_t>(1, giver.member->status->used_memory / movable.size());
  const size_t count = std::min({static_cast<size_t>(taker.goal - taker.size), kMostSlots,
                                 static_cast<size_t>(std::max<uint64_t>(1, kMostBytes / bytes_each))});
  movable -= open_;
  int kept = static_cast<int>(movable.size()) - (giver.size - giver.goal);
  SlotSet spare;
  movable.for_each([&](Slot slot) {
    if (kept-- <= 0) spare.insert(slot);
  });
  SlotSet takers;
  for (const Party& party : parties_) {
    if (party.member && party.size < party.goal) takers |= picture_.slots_of(party.member->id);
  }
  return next_slots(spare, count, picture_.slots_of(taker.member->id), takers);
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
  if (member.status->awaiting_data) return because("WithoutData", "waits for a replica to take over", false);
  if (member.status->role != Role::kPrimary) return because("RoleChanges", "is becoming a replica", true);
  // Its place goes, since fewer replicas are asked for or the world takes it away. Its role moves first.
  if ((!member.wanted && party.stays) || (member.instance && member.instance->evicting))
    return because("RoleChanges", "hands its role to a replica that stays", true);
  return std::nullopt;
}

std::optional<Obstacle> Mover::unfit_to_take(const Party& party) const {
  if (auto obstacle = unfit(party)) return obstacle;
  const Member& member = *party.member;
  if (member.joining) {
    for (const Member& other : picture_.members) {
      if (!other.wanted || other.joining || !other.answers()) continue;
      if (Picture::knows(other, member.id) && Picture::knows(member, other.id)) continue;
      return Obstacle{{"NotAcquainted", fmt::format("{} and {} do not know each other yet", other.str(), member.str())},
                      true};
    }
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
    if (member.answers()) return {{"NodeLoading", member.str() + " is loading its data"}, true};
    if (!member.instance) return {{"NotThereYet", member.str() + " does not exist yet"}, true};
    const Life& life = member.instance->life;
    const bool starts =
        member.joining && !std::holds_alternative<Gone>(life) && !std::holds_alternative<UnknownLife>(life);
    return {{"NodeSilent", fmt::format("{} does not answer ({})", member.str(), describe(life))}, starts};
  }
  return {{"NotThereYet", fmt::format("shard {} has no primary yet", shard)}, true};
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
  if (!runs_ && obstacle_) {
    message = "slots wait: " + obstacle_->hold.message;
    if (!obstacle_->passes) {
      if (leaving_) {
        draft_.scale_in_blocked = obstacle_->hold;
      } else if (grows) {
        draft_.scale_out_blocked = obstacle_->hold;
      } else {
        draft_.hold(obstacle_->hold.name, obstacle_->hold.message);
      }
    }
  }
  draft_.scaling = Hold{reason, std::move(message)};
}

}  // namespace

void move_slots(const Picture& picture, Draft& draft) {
  // A place that is not seen may hold slots, and slots without an owner get one first.
  if (!picture.reshaping || !picture.observed.world.complete || !picture.unowned().empty()) return;
  Mover(picture, draft).plan();
}

}  // namespace guccho::ops
