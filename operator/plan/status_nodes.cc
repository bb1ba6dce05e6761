// The nodes in the status: the planner's memory of which node ran where, with which data, and why it ended.
#include <algorithm>
#include <set>

#include "node/timelines/history_text.h"
#include "operator/plan/behaviours.h"
#include "operator/plan/capacity.h"

namespace guccho::ops {
namespace {

// A replica whose primary is silent keeps what was last said of it: its link is down because of the primary, and
// whether it held everything is what a take-over asks.
bool in_sync_of(const Picture& picture, const Member& member) {
  if (member.status->role == Role::kPrimary) return !member.status->awaiting_data;
  const Member* primary = picture.by_id(member.status->primary);
  const bool primary_has_its_data = primary != nullptr && !primary->status->awaiting_data;
  return primary_has_its_data ? member.status->in_sync : was_in_sync(picture, member);
}

// The count of a former owner stays until it is a replica in sync, since it measures what may have been lost.
uint64_t keys_of(const Picture& picture, const Member& member) {
  const NodeStatus& status = *member.status;
  if (status.role == Role::kReplica ? status.in_sync : member.has_loaded() && !status.awaiting_data) {
    return picture.owns_slots(member.id) ? status.keys : 0;
  }
  const NodeSummary* before = picture.remembered(member.id);
  return before != nullptr ? before->keys : 0;
}

// The value stays while a restarted node neither serves nor follows yet, since its files are compared with it.
std::string last_write_of(const Picture& picture, const Member& member) {
  const NodeStatus& status = *member.status;
  const bool has_files = picture.desired.spec.persistence.mode != PersistenceMode::kNone;
  const bool is_replica = status.role == Role::kReplica;
  if (is_replica ? !has_files : !picture.owns_slots(member.id)) return "";
  if (is_replica ? !status.in_sync : !status.cluster_ok) {
    const NodeSummary* before = picture.remembered(member.id);
    return before != nullptr && (!is_replica || before->role == Role::kReplica) ? before->last_write : "";
  }
  const ReplOffset write = status.history.last_write;
  if (write == ReplOffset()) return "";
  // A timeline that begins after the write is left out, since the next restart may replace it.
  timelines::TimelineHistory history = status.history.ending_at(ReplOffset(write.value - 1)).last_timelines(1);
  history.end = history.last_write = write;
  return history.is_known() ? timelines::print_history(history) : "";
}

bool maxmemory_lowered_at(const Picture& picture, const Draft& draft, const Member& member) {
  const auto changed = draft.maxmemory_lowered.find(member.id);
  return changed != draft.maxmemory_lowered.end() ? changed->second : has_lowered_maxmemory(picture, member);
}

// Why this plan ends the run in this place; empty: it does not.
std::string ending_at(const Draft& draft, InstanceId place) {
  for (const Step& step : draft.steps) {
    const auto* restart = std::get_if<Restart>(&step);
    if (restart != nullptr && restart->at.place == place && restart->why != Restart::Why::kCannotRun) return "Rollout";
    const auto* release = std::get_if<ReplaceVolume>(&step);
    if (release == nullptr || release->at.place != place) continue;
    const Replacement* replacement = replacement_in(draft.replacements, place.shard);
    return replacement != nullptr && replacement->why == Replacement::Why::kPlacement ? "Moved" : "PodReplaced";
  }
  return "";
}

// The same node, or else the last one in its place.
const NodeSummary* predecessor_of(const Picture& picture, const Member& member) {
  const NodeSummary* found = picture.remembered(member.id);
  if (found != nullptr) return found;
  for (const NodeSummary& node : picture.memory.nodes) {
    if (node.instance == member.place) found = &node;
  }
  return found;
}

void note_runs(const Picture& picture, const Draft& draft, const Member& member, UnixMillis now, NodeSummary& out) {
  const NodeSummary* before = predecessor_of(picture, member);
  out.ending = ending_at(draft, member.place);
  if (before == nullptr) return;
  out.last_end = before->last_end;
  if (before->run == out.run || before->run.value.empty()) {
    if (out.ending.empty()) out.ending = before->ending;
    out.restart_due = before->restart_due;
    return;
  }
  const std::string& told = member.instance->last_end;
  const char* const otherwise = picture.observed.world.has_pods ? "PodReplaced" : "Ended";
  out.last_end = LastEnd{.reason = !told.empty()             ? told
                                   : !before->ending.empty() ? before->ending
                                                             : otherwise,
                         .at = now,
                         .restarts = (before->last_end ? before->last_end->restarts : 0) + 1};
}

NodeSummary summary_of(const Picture& picture, const Draft& draft, const Member& member, UnixMillis now) {
  const NodeSummary* before = picture.remembered(member.id);
  // While it waits for the node that has its data, its own generation stays.
  const bool keep = member.status->awaiting_data && before != nullptr;
  NodeSummary out;
  out.id = member.id;
  out.instance = member.place;
  out.role = member.status->role;
  if (picture.owns_slots(member.id)) out.slots = picture.slots_of(member.id).str();
  out.in_sync = in_sync_of(picture, member);
  out.member = member.status->is_member();
  if (const auto& members = member.status->members; members && picture.owns_slots(member.id)) {
    out.copies = 1 + static_cast<int>(members->size());
  }
  out.generation = keep ? before->generation : member.status->generation;
  out.keys = keys_of(picture, member);
  out.last_write = last_write_of(picture, member);
  out.has_set_aside = std::ranges::count(member.status->set_aside, false, &SetAsideFile::is_tail) != 0;
  if (member.status->last_loss) out.last_loss = member.status->last_loss->at;
  out.maxmemory_lowered = maxmemory_lowered_at(picture, draft, member);
  if (const Instance* instance = member.instance) {
    out.zone = instance->zone;
    out.run = instance->incarnation;
    out.machine = instance->host_name;
    out.boot = instance->boot;
    out.volume = instance->volume;
    note_runs(picture, draft, member, now, out);
  }
  return out;
}

// A node of an earlier round stays while it is silent, while a node knows it, or while its storage is there.
std::optional<NodeSummary> kept_of(const Picture& picture, NodeSummary old, bool all_heard, UnixMillis now) {
  const Member* place = picture.at(old.instance);
  const bool place_is_its = place != nullptr && place->instance != nullptr && !place->answers();
  const auto& left = picture.observed.world.left_storage;
  const bool stored = place == nullptr && std::ranges::find(left, old.instance, &StorageInfo::place) != left.end();
  const auto death = death_of(picture, old.id);
  const bool may_serve = !death && !old.slots.empty();
  // A silent node may know it, so nothing is dropped before all have answered.
  if (all_heard && !place_is_its && !picture.is_in_any_view(old.id) && !stored && !may_serve) return std::nullopt;
  if (death) {
    old.run = death->proof.incarnation;
    if (!old.end_noticed) old.end_noticed = now;
    // Stays proven, also when the world forgets it.
    if (is_final(death->proof.evidence)) old.ended = death->proof.evidence;
  }
  // The others say which slots it has: it may have lost them since.
  if (picture.owns_slots(old.id)) {
    old.slots = picture.slots_of(old.id).str();
  } else if (picture.unowned().empty()) {
    old.slots.clear();
  }
  // Only a node that answers vouches for these.
  old.is_silent = true;
  old.copies.reset();
  old.member = false;
  return old;
}

}  // namespace

std::vector<NodeSummary> nodes_of(const Picture& picture, const Draft& draft, UnixMillis now) {
  std::vector<NodeSummary> nodes;
  const bool all_heard = first_unheard(picture).empty();
  for (const NodeSummary& old : picture.memory.nodes) {
    if (picture.by_id(old.id) != nullptr) continue;
    if (auto kept = kept_of(picture, old, all_heard, now)) nodes.push_back(std::move(*kept));
  }
  std::set<NodeId> listed;
  for (const Member& member : picture.members) {
    if (member.answers() && listed.insert(member.id).second) nodes.push_back(summary_of(picture, draft, member, now));
  }
  if (picture.restart_is_new() && picture.formed_before) {
    for (NodeSummary& node : nodes) {
      const NodeSummary* before = picture.remembered(node.id);
      node.restart_due = before != nullptr && before->run == node.run;
    }
  }
  std::ranges::stable_sort(nodes, {}, &NodeSummary::instance);
  return nodes;
}

std::vector<NodeId> forgotten_nodes_of(const Picture& picture, const std::vector<NodeSummary>& nodes) {
  constexpr size_t kMostForgotten = 100;
  if (picture.desired.spec.persistence.mode == PersistenceMode::kNone) return {};
  std::vector<NodeId> forgotten;
  for (const NodeSummary& old : picture.memory.nodes) forgotten.push_back(old.id);
  forgotten.insert(forgotten.end(), picture.memory.forgotten_nodes.begin(), picture.memory.forgotten_nodes.end());
  std::set<NodeId> listed;
  for (const NodeSummary& node : nodes) listed.insert(node.id);
  std::erase_if(forgotten, [&](const NodeId& id) { return listed.contains(id); });
  forgotten.resize(std::min(forgotten.size(), kMostForgotten));
  return forgotten;
}

}  // namespace guccho::ops
