// A member is a replica that a roster lists with its present boot ID (docs/internals/in-sync-replicas.md).
#include "node/cluster/queries/roster_checks.h"

#include <fmt/core.h>

#include "node/cluster/acceptor/acceptor.h"
#include "node/cluster/acceptor/in_sync_sets.h"
#include "node/cluster/copy/local_copy.h"
#include "node/cluster/state/service_state.h"

namespace guccho::cluster {

std::optional<std::vector<NodeId>> RosterChecks::shown_members() const {
  if (self_->is_primary()) return members_.opened ? std::optional(members_.confirmed_members) : std::nullopt;
  const bus::Roster* roster =
      self_->primary != nullptr ? acceptor_->in_sync_sets().binding(self_->primary->id) : nullptr;
  if (roster == nullptr) return std::nullopt;
  std::vector<NodeId> members;
  for (const bus::Roster::Entry& member : acceptor_->in_sync_sets().members_of(roster->primary)) {
    if (member.node != self_->id || is_member()) members.push_back(member.node);
  }
  return members;
}

bool RosterChecks::is_member() const {
  const bus::Roster::Entry self{self_->id, copy_->replication().boot};
  return self_->primary != nullptr &&
         std::ranges::count(acceptor_->in_sync_sets().members_of(self_->primary->id), self) != 0;
}

bool RosterChecks::is_non_member() const {
  return self_->primary != nullptr && acceptor_->in_sync_sets().binding(self_->primary->id) != nullptr && !is_member();
}

bus::Standing RosterChecks::own_standing() const {
  if (!is_member() && !is_non_member()) return {};
  return {.boot = copy_->replication().boot, .accepts_loss = manual_.accepts_loss};
}

bus::Roster::Entry RosterChecks::primary_as_member() const {
  const Node& primary = *self_->primary;
  const bus::GenerationInfo& told = primary.generation;
  const bool is_whole = told.keeps_roster && !told.awaiting_takeover && told.boot != 0;
  return {primary.id, is_whole ? told.boot : InSyncSets::kNoBoot};
}

OrRefusal<void> RosterChecks::check_promise(std::string_view order, std::string_view way_out) const {
  const Node& primary = self_->primary != nullptr ? *self_->primary : *self_;
  if (!config_.acknowledge_replica && acceptor_->in_sync_sets().binding(primary.id) == nullptr) return {};
  return refuse(
      Refusal::Kind::kMayLoseWrites,
      fmt::format("ERR {} could lose acknowledged writes, and 'acknowledge replica' is set. {}", order, way_out));
}

}  // namespace guccho::cluster
