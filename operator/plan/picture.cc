// Building the picture.
#include "operator/plan/picture.h"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <set>
#include <unordered_map>
#include <utility>

namespace guccho::ops {
namespace {

// Number of shards whose places hold a slot owner, counted up to the highest such shard.
int shards_with_slots(const Observed& observed, const RedisClusterStatus& memory) {
  int shards = 0;
  std::set<NodeId> answered;
  for (const auto& [place, status] : observed.nodes) {
    answered.insert(status.id);
    if (!status.slots.empty()) shards = std::max(shards, place.shard + 1);
  }
  for (const NodeSummary& node : memory.nodes) {
    if (!node.slots.empty() && !answered.contains(node.id)) shards = std::max(shards, node.instance.shard + 1);
  }
  return shards;
}

// The slots that have an owner in this node's view.
SlotSet assigned_for(const NodeStatus& viewer) {
  SlotSet seen = SlotSet::of(viewer.slots);
  for (const PeerView* peer : viewer.peers.entries()) {
    for (const SlotRange& range : peer->slots) seen.insert(range);
  }
  return seen;
}

// Whether each slot has an owner in some view.
bool all_assigned(const Observed& observed) {
  SlotSet seen;
  return std::ranges::any_of(observed.nodes,
                             [&](const auto& node) { return (seen |= assigned_for(node.second)).size() == kSlotCount; });
}

}  // namespace

Picture::Picture(const Observed& observed_in, const RedisCluster& desired_in)
    : observed(observed_in), desired(desired_in), memory(desired_in.status), words(observed_in, desired_in) {
  const Condition* formed = memory.condition("ClusterFormed");
  formed_before = formed && formed->status == ConditionStatus::kTrue;
  shards = shards_to_have();
  size = desired.spec.shard_size();
  if (!formed_before) take_in_earlier_nodes();
  await_successors();
  reshaping = shall_reshape();
  for (const NodeSummary& node : memory.nodes) remembered_.emplace(node.id, &node);
  place_members();
  index_views();
  claim_slots();
  mark_new_shards();
  all_wanted_answer = silence_among(/*needed=*/true).empty();
  compare_views();
}

// A formation that began is finished with the count that it began with, also when another count is asked for by then:
// the ranges of two layouts overlap. So is one that a loss of data makes necessary.
int Picture::shards_to_have() const {
  const int now = shards_with_slots(observed, memory);
  const int asked = desired.spec.primaries;
  const bool assigned = all_assigned(observed);
  // Slots without an owner get one before other shards come.
  if (formed_before) return std::max(now, assigned ? asked : std::min(asked, memory.shards));
  // Formed already, but the status was lost or tells of a loss.
  if (now > 0 && assigned) return now;
  return std::max(now, memory.shards > 0 ? memory.shards : asked);
}

// Nodes that start from retained storage may know owners of slots that have no place in the spec. Every place with
// storage starts then, and the cluster takes the spec's shape once it is whole.
void Picture::take_in_earlier_nodes() {
  std::set<NodeId> answered;
  for (const auto& [place, status] : observed.nodes) answered.insert(status.id);
  const auto is_missing_owner = [&](const PeerView* peer) { return !peer->slots.empty() && !answered.contains(peer->id); };
  if (std::ranges::none_of(distinct_peers(observed.nodes), is_missing_owner)) return;
  std::vector<InstanceId> places = observed.world.unused_claims;
  for (const Instance& instance : observed.world.instances) places.push_back(instance.id);
  for (const InstanceId place : places) {
    if (!is_starting(memory) && observed.world.foreign_claims.contains(place)) continue;
    shards = std::max(shards, place.shard + 1);
    size = std::max(size, place.ordinal + 1);
  }
}

// No StatefulSet brings a successor's pod back. So the place of one that was a primary stays wanted until it answers.
void Picture::await_successors() {
  const World& world = observed.world;
  for (const NodeSummary& node : memory.nodes) {
    const InstanceId place = node.instance;
    if (!world.has_pods || node.slots.empty() || place.ordinal != size || observed.nodes.contains(place)) continue;
    const Instance* pod = world.find(place);
    if (pod != nullptr ? pod->is_successor : std::ranges::contains(world.left_storage, place, &StorageInfo::place))
      awaited_successors_.insert(place.shard);
  }
}

// What is and what is asked for decide, never the direction of an earlier change. An uneven division that nobody asked
// to change is left alone: an administrator may have made it.
bool Picture::shall_reshape() const {
  if (!formed_before) return false;
  const RedisCluster& d = desired;
  const bool rebalance = !d.rebalance.empty() && d.rebalance != memory.rebalanced;
  return memory.moves || rebalance || memory.shards != d.spec.primaries || shards > d.spec.primaries;
}

void Picture::place_members() {
  std::set<InstanceId> places;
  for (int shard = 0; shard < shards; ++shard) {
    for (int ordinal = 0; ordinal < size_of(shard); ++ordinal) places.insert({shard, ordinal});
  }
  for (const Instance& instance : observed.world.instances) places.insert(instance.id);

  std::set<NodeId> answered;
  for (const auto& [place, status] : observed.nodes) answered.insert(status.id);
  for (const InstanceId place : places) {
    Member member{.place = place, .instance = observed.world.find(place), .status = nullptr, .id = {}, .wanted = false};
    member.wanted = place.shard < shards && place.ordinal < size_of(place.shard);
    member.name = words.place(place);
    if (const auto it = observed.nodes.find(place); it != observed.nodes.end()) {
      member.status = &it->second;
      member.id = it->second.id;
    } else {
      // The newest entry of the place is the last one.
      for (const NodeSummary& node : memory.nodes) {
        if (node.instance == place && !answered.contains(node.id)) member.id = node.id;
      }
    }
    members.push_back(member);
  }
  for (const Member& member : members) {
    if (!member.answers()) continue;
    by_id_.emplace(member.id, &member);
    if (member.status->role == Role::kReplica) followers_[member.status->primary].push_back(&member);
    const Migration* migration = member.running_migration();
    if (!migration) continue;
    migrating_.insert(member.id);
    migrating_.insert(migration->target);
  }
}

void Picture::index_views() {
  std::vector<Sights::Party> parties;
  parties.reserve(members.size() + memory.nodes.size());
  for (const Member& member : members) parties.push_back({member.id, member.status});
  for (const NodeSummary& node : memory.nodes) parties.push_back({node.id, nullptr});
  sights_ = Sights(parties);
  for (const PeerView* peer : distinct_peers(observed.nodes)) {
    in_any_view_.insert(peer->id);
    if (peer->role == Role::kReplica) seen_following_.try_emplace(peer->primary, peer);
    if (!by_id_.contains(peer->id)) unheard_peers_.push_back(peer);
  }
}

void Picture::claim_slots() {
  struct Claim {
    ConfigEpoch epoch;
    NodeId id;
    const std::vector<SlotRange>* slots;
  };
  std::vector<Claim> claims;
  for (const Member& member : members) {
    if (member.answers()) claims.push_back({member.status->config_epoch, member.id, &member.status->slots});
  }
  std::unordered_map<NodeId, const PeerView*> last_claims;
  // A node that answers reports its own slots. A peer's older view must not return lost slots to that node.
  for (const PeerView* peer : unheard_peers_) {
    if (peer->slots.empty()) continue;
    const PeerView* last = std::exchange(last_claims[peer->id], peer);
    const bool repeats = last && last->config_epoch == peer->config_epoch && last->slots == peer->slots;
    if (!repeats) claims.push_back({peer->config_epoch, peer->id, &peer->slots});
  }
  std::ranges::stable_sort(claims, std::greater(), &Claim::epoch);
  unowned_.insert(SlotRange{Slot(0), Slot(kSlotCount - 1)});
  for (const Claim& claim : claims) {
    SlotSet won = SlotSet::of(*claim.slots);
    won &= unowned_;
    if (won.empty()) continue;
    owned_[claim.id] |= won;
    unowned_ -= won;
  }
  if (!unowned_.empty()) claim_arrived(unowned_);
  any_slot_owned = !owned_.empty();
}

// The nodes are not asked at the same moment: the target of a migration may have answered before a slot arrived, and
// its source after it left. The source knows who has it.
void Picture::claim_arrived(SlotSet& free) {
  for (const Member& source : members) {
    if (!source.answers() || !source.status->migration) continue;
    const PeerView* target = seen_by(source, source.status->migration->target);
    if (!target) continue;
    SlotSet arrived = SlotSet::of(target->slots);
    arrived &= free;
    if (arrived.empty()) continue;
    owned_[target->id] |= arrived;
    free -= arrived;
  }
}

void Picture::mark_new_shards() {
  if (!reshaping || !unowned_.empty()) return;
  std::set<int> empty;
  for (int shard = 0; shard < std::min(shards, desired.spec.primaries); ++shard) empty.insert(shard);
  for (const Member& member : members) {
    if (owns_slots(member.id)) empty.erase(member.place.shard);
  }
  for (const int shard : empty) {
    if (head_of(shard)) continue;
    const auto follows_another = [&](const Member& member) {
      if (member.place.shard != shard || !member.answers() || member.status->role != Role::kReplica) return false;
      return owns_slots(member.status->primary);
    };
    // What is left of removed places would come back as it was.
    const auto left_over = [&](const StorageInfo& storage) {
      return storage.place.shard == shard &&
             std::ranges::find(memory.nodes, storage.place, &NodeSummary::instance) != memory.nodes.end();
    };
    if (std::ranges::any_of(members, follows_another) || std::ranges::any_of(observed.world.left_storage, left_over)) {
      remade_.insert(shard);
    }
  }
  for (Member& member : members) {
    member.joining = member.wanted && empty.contains(member.place.shard);
    if (remade_.contains(member.place.shard)) member.wanted = member.joining = false;
  }
}

// Whom the others of a shard without slots shall follow: the primary that most follow already.
const Member* Picture::head_of(int shard) const {
  const Member* best = nullptr;
  size_t most = 0;
  for (const Member& member : members_of(shard)) {
    if (!member.usable() || member.status->role != Role::kPrimary) continue;
    const size_t count = followers(member.id).size();
    if (!best || count > most) best = &member;
    most = std::max(most, count);
  }
  return best;
}

void Picture::compare_views() {
  std::unordered_map<NodeId, std::vector<SlotRange>> ranges_of;
  SlotSet with_owner;
  for (const auto& [id, slots] : owned_) {
    ranges_of.emplace(id, slots.ranges());
    with_owner |= slots;
  }
  std::unordered_map<PeerGroup, size_t> owners_in;  // of the groups that agree
  views_equal = true;
  views_agree = true;
  for (const Member& viewer : members) {
    if (!viewer.answers() || !viewer.wanted) continue;
    // A newcomer serves nobody yet, and need not have heard of every owner.
    if (viewer.joining || (viewer.status->role == Role::kPrimary && !owns_slots(viewer.id))) continue;
    size_t owners = 0;
    const auto agrees = [&](const NodeId& id, const std::vector<SlotRange>& ranges) {
      if (ranges.empty()) return true;  // an owner that is seen without slots is missing from the count
      const auto owned = ranges_of.find(id);
      ++owners;
      return owned != ranges_of.end() && (ranges == owned->second || SlotSet::of(ranges) == slots_of(id));
    };
    const auto agrees_on = [&](const PeerView& peer) { return agrees(peer.id, peer.slots); };
    const auto agrees_on_group = [&](const PeerGroup& group) {
      if (const auto checked = owners_in.find(group); checked != owners_in.end()) {
        owners += checked->second;
        return true;
      }
      const size_t before = owners;
      if (!std::ranges::all_of(*group, agrees_on)) return false;
      owners_in.emplace(group, owners - before);
      return true;
    };
    if (agrees(viewer.id, viewer.status->slots) && std::ranges::all_of(viewer.status->peers.groups(), agrees_on_group) &&
        owners == owned_.size()) {
      continue;
    }
    views_equal = false;
    SlotSet unseen = with_owner;
    views_agree = reshaping && (unseen -= assigned_for(*viewer.status)).empty();
    if (!views_agree) return;
  }
}

std::span<const Member> Picture::members_of(int shard) const {
  return std::ranges::equal_range(members, shard, {}, [](const Member& member) { return member.place.shard; });
}

const Member* Picture::at(InstanceId place) const {
  const auto it = std::ranges::lower_bound(members, place, {}, &Member::place);
  return it == members.end() || it->place != place || (!it->instance && !it->wanted) ? nullptr : &*it;
}

const Member* Picture::by_id(const NodeId& id) const {
  const auto it = by_id_.find(id);
  return it == by_id_.end() ? nullptr : it->second;
}

const Member* Picture::primary_of(int shard) const {
  const Member* best = nullptr;
  for (const Member& member : members_of(shard)) {
    if (!owns_slots(member.id)) continue;
    if (!best || slots_of(member.id).size() > slots_of(best->id).size()) best = &member;
  }
  return !best && reshaping && unowned_.empty() ? head_of(shard) : best;
}

const SlotSet& Picture::slots_of(const NodeId& id) const {
  static const SlotSet kNone;
  const auto it = owned_.find(id);
  return it == owned_.end() ? kNone : it->second;
}

std::vector<SlotSet> Picture::slots_of_shards() const {
  std::vector<SlotSet> out(static_cast<size_t>(shards));
  for (const Member& member : members) {
    if (member.place.shard < shards) out[static_cast<size_t>(member.place.shard)] |= slots_of(member.id);
  }
  return out;
}

const PeerView* Picture::seen_by(const Member& viewer, const NodeId& id) const {
  if (const auto other = sights_.find(id)) return sights_.of(index(viewer), *other);
  const auto unheard = sights_.unheard(index(viewer));
  const auto found = std::ranges::find(unheard, id, &PeerView::id);
  return found == unheard.end() ? nullptr : *found;
}

const PeerView* Picture::seen_following(const NodeId& id) const {
  const auto it = seen_following_.find(id);
  return it == seen_following_.end() ? nullptr : it->second;
}

std::vector<const Member*> Picture::followers(const NodeId& id) const {
  const auto it = followers_.find(id);
  return it == followers_.end() ? std::vector<const Member*>() : it->second;
}

std::vector<const Member*> Picture::knowing(const NodeId& id) const {
  const auto other = sights_.find(id);
  std::vector<const Member*> out;
  for (const Member& member : members) {
    if (!member.answers() || member.id == id) continue;
    if ((other ? sights_.of(index(member), *other) : seen_by(member, id)) != nullptr) out.push_back(&member);
  }
  return out;
}

const NodeSummary* Picture::remembered(const NodeId& id) const {
  const auto it = remembered_.find(id);
  return it == remembered_.end() ? nullptr : it->second;
}

bool Picture::restart_asked(const Member& member) const {
  if (member.instance == nullptr || member.instance->absent) return false;
  if (member.instance->restart_asked) return true;
  const NodeSummary* before = remembered(member.id);
  if (before == nullptr || before->run != member.instance->incarnation) return false;
  return before->restart_due || (restart_is_new() && formed_before);
}

std::string Picture::first_silence() const {
  std::string silence = silence_among(/*needed=*/true);
  return silence.empty() ? silence_among(/*needed=*/false) : silence;
}

std::string Picture::silence_among(bool needed) const {
  if (!observed.world.complete) return "the operator has no complete list of the nodes";
  for (const Member& member : members) {
    if ((member.wanted && !member.joining) != needed) continue;
    if (!member.instance) {
      if (!member.wanted) continue;
      return member.str() + " does not exist yet";
    }
    const Life& life = member.instance->life;
    // Whoever never ran knows nothing either.
    const bool has_ended = std::ranges::count(observed.world.ended, member.id, &EndedRun::node) != 0;
    const bool never_ran = std::holds_alternative<Pending>(life) && (member.id.is_null() || has_ended);
    if (!member.wanted && (std::holds_alternative<Gone>(life) || never_ran)) continue;
    if (!member.answers()) return fmt::format("{} does not answer ({})", member.str(), words.life(*member.instance));
    if (member.status->loading) return member.str() + " is loading its data";
  }
  return "";
}

}  // namespace guccho::ops
