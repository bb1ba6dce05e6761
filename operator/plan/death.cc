// Proof of death, put together from what the world says and what the status remembers.
#include "operator/plan/death.h"

#include <algorithm>

namespace guccho::ops {
namespace {

bool proves_loss(Evidence evidence) {
  return evidence == Evidence::kStorageDeleted || evidence == Evidence::kMachineDeleted;
}

// Proof that the remembered run ended; the kind that says most, since a later one may add that the data is gone.
std::optional<ProofOfDeath> end_of(const Picture& picture, const NodeSummary& node) {
  std::optional<ProofOfDeath> found;
  const auto add = [&](const Incarnation& run, Evidence evidence) {
    if (!found || (proves_loss(evidence) && !proves_loss(found->evidence))) found = {node.id, run, evidence};
  };
  if (node.ended && is_final(*node.ended)) add(node.run, *node.ended);
  for (const EndedRun& ended : picture.observed.world.ended) {
    // A status of the first release names no runs: there the world judges by the node.
    if (ended.node == node.id && (node.run.value.empty() || ended.incarnation == node.run)) {
      add(ended.incarnation, ended.evidence);
    }
  }
  const Member* home = picture.at(node.instance);
  if (home && home->instance && !home->answers()) {
    const Gone* gone = std::get_if<Gone>(&home->instance->life);
    const bool its_run = node.run.value.empty() ? home->id == node.id : home->instance->incarnation == node.run;
    if (gone && its_run) add(home->instance->incarnation, gone->evidence);
  }
  return found;
}

// A later run in its place that says nothing yet.
bool may_be_back(const Member* home, const Incarnation& ended) {
  if (!home || !home->instance || home->answers() || home->instance->incarnation == ended) return false;
  const Life& life = home->instance->life;
  return !std::holds_alternative<Gone>(life) && !std::holds_alternative<Pending>(life);
}

}  // namespace

bool is_final(Evidence evidence) {
  return evidence != Evidence::kContainerTerminated;
}

bool was_in_sync(const Picture& picture, const Member& follower) {
  if (follower.status->members && follower.status->role == Role::kReplica) return follower.status->is_member();
  if (follower.status->in_sync) return true;
  const NodeSummary* before = picture.remembered(follower.id);
  if (!before || before->role != Role::kReplica || !before->in_sync) return false;
  const bool restarted = follower.instance && before->run != follower.instance->incarnation;
  // A full sync that failed leaves a replica without data too.
  const bool holds_data =
      (follower.status->keys != 0 || follower.status->generation.value != 0) && !follower.status->has_foreign_copy;
  // Without files, whatever a restarted replica holds came from a sync since its start.
  return holds_data && (!restarted || picture.desired.spec.persistence.mode == PersistenceMode::kNone);
}

std::optional<Death> death_of(const Picture& picture, const NodeId& id) {
  if (const Member* self = picture.by_id(id)) {
    if (!self->status->awaiting_data) return std::nullopt;
    return Death{{id, Incarnation{self->status->process}, Evidence::kProcessReaped}, true};
  }
  const NodeSummary* before = picture.remembered(id);
  if (!before) return std::nullopt;
  const auto end = end_of(picture, *before);
  if (!end || may_be_back(picture.at(before->instance), end->incarnation)) return std::nullopt;
  const auto is_presumed = [&](const EndedRun& run) { return run.node == id && run.presumed; };
  return Death{*end, proves_loss(end->evidence), std::ranges::any_of(picture.observed.world.ended, is_presumed)};
}

std::string first_unheard(const Picture& picture) {
  if (std::string silence = picture.first_silence(); !silence.empty()) return silence;
  for (const NodeSummary& node : picture.memory.nodes) {
    if (picture.by_id(node.id)) continue;
    const Member* place = picture.at(node.instance);
    // In its own place it is either heard or counted above, or that place's process has ended.
    if (place && place->instance && !place->answers()) continue;
    if (node.slots.empty() && !picture.is_in_any_view(node.id)) continue;
    if (end_of(picture, node)) continue;
    return picture.words.node(node.id) + " does not answer, and nothing proves that it ended";
  }
  return "";
}

}  // namespace guccho::ops
