// A node that begins to serve less than its shard held records the loss, and the operator reports it as DataLost.
//
// With `acknowledge primary`, a replica that was linked to its primary until the failure may lack the last writes
// without an alarm. Each vote tells how far the primary had got when the voter last heard it. A winner that lacks those
// writes was cut off if its link was already silent then, or led to another process with the primary's node ID.
#include "node/cluster/roles/lost_writes.h"

#include <fmt/core.h>

#include "node/cluster/failures/failure_detector.h"
#include "node/cluster/files/state_files.h"
#include "node/cluster/persisted.h"
#include "node/cluster/queries/copy.h"
#include "node/cluster/queries/roster_checks.h"
#include "node/cluster/state/node_facts.h"
#include "node/timelines/comparison.h"

namespace guccho::cluster {
namespace {

// A heartbeat that arrives sooner after the replication link broke may have left before that.
constexpr Millis kHeartbeatInFlight{500};
// While the link is up, the runtime's last report of it may be this old.
constexpr Millis kOldestReport{300};

// Each process logs on a timeline of its own, so this tells whether the replica has followed that process.
bool has_last_timeline_of(const TimelineHistory& primary, const TimelineHistory& replica) {
  return std::ranges::count(replica.timelines, primary.timelines.back().name, &timelines::Timeline::name) != 0;
}

}  // namespace

int64_t LostWrites::bytes_missed_while_cut_off(const PrimarySighting& sighting) const {
  const int64_t missed = timelines::bytes_only_in(sighting.history, data_.history);
  if (missed == 0 || !has_last_timeline_of(sighting.history, data_.history)) return missed;
  if (data_.linked_until && sighting.at - *data_.linked_until < kHeartbeatInFlight) return 0;
  const bool was_heard_here = sighting.at - failures_->heard_at(*self_->primary) < config_.node_timeout;
  if (data_.replication.link_up && was_heard_here && now() - sighting.at < kOldestReport) return 0;
  return missed;
}

// A sibling that kept running is left out, since its heartbeat may only be newer than the runtime's last report.
int64_t LostWrites::bytes_only_in_stopped_sibling(const Node& sibling, const Node& primary) const {
  const bool has_stopped = sibling.has(bus::kFlagPfail | bus::kFlagFail) || sibling.generation.held_partial;
  if (&sibling == self_ || !has_stopped || sibling.told.is_loading || !copies_.is_ahead(sibling, primary.id, *self_))
    return 0;
  if (timelines::compare(sibling.told.copy, data_.history).has_common_past()) {
    return timelines::bytes_only_in(sibling.told.copy, data_.history);
  }
  return sibling.offset.value - data_.replication.offset.value;
}

int64_t LostWrites::missed_bytes_of(const Node& primary) const {
  int64_t missed = std::max<int64_t>(data_.primary_reached.value - data_.replication.offset.value, 0);
  for (const Node* sibling : primary.replicas) {
    missed = std::max(missed, bytes_only_in_stopped_sibling(*sibling, primary));
  }
  if (!primary.told.is_loading) {
    missed = std::max(missed, bytes_missed_while_cut_off({primary.told.copy, primary.told_at}));
  }
  for (const PrimarySighting& sighting : data_.sightings)
    missed = std::max(missed, bytes_missed_while_cut_off(sighting));
  return missed;
}

// A copy from files may lack the last writes, unless it has all that the primary's complete files have.
bool LostWrites::may_be_outdated(const Node& primary) const {
  const TimelineHistory& files = primary.told.copy;
  const bool has_their_writes =
      timelines::compare(data_.history, files).has_common_past() && timelines::bytes_only_in(files, data_.history) == 0;
  return data_.held_partial && !(primary.told.has_complete_files && has_their_writes);
}

void LostWrites::note_primary_offset(const Node& sender) {
  if (&sender != self_->primary || data_.replication.link_up || sender.generation.awaiting_takeover) return;
  if (data_.replication.down_since && now() - *data_.replication.down_since < kHeartbeatInFlight) return;
  if (timelines::compare(sender.told.copy, data_.history).has_common_past()) return;
  data_.primary_reached = std::max(data_.primary_reached, sender.offset);
}

void LostWrites::record_loss(DataLoss::Kind kind, uint64_t missed_bytes) {
  own_.loss = {.kind = kind, .at = step_->wall, .missed_bytes = missed_bytes};
  files_->save_state_file();
}

void LostWrites::record_loss_by_promotion(const Node& primary) {
  if (roster_checks_.is_member() && !data_.replication.diverged && !own_.outdated) return;
  // A former primary without keys may follow a shard that has none either.
  const bool is_foreign =
      origin_of(data_.history, primary) == Origin::kForeign && primary.told.copy.last_write > ReplOffset();
  if ((own_.held.source != self_->id || is_foreign) && copies_.holds_nothing_of(primary) &&
      !data_.replication.link_up) {
    step_->log(LogLevel::kWarning, "DataLost: this replica takes over without a copy of its primary's data.");
    return record_loss(DataLoss::Kind::kPromotedEmpty);
  }
  const int64_t missed = missed_bytes_of(primary);
  const bool never_followed = own_.held.source == self_->id && primary.failed();
  if (missed == 0 && !never_followed && !may_be_outdated(primary) && !data_.replication.diverged &&
      !roster_checks_.is_non_member() && !own_.outdated)
    return;
  step_->log(LogLevel::kWarning, fmt::format("DataLost: this replica was not in sync and takes over: it {}.",
                                             missed == 0 ? "may lack the last writes"
                                                         : fmt::format("lacks at least {} bytes of writes", missed)));
  record_loss(DataLoss::Kind::kPromotedOutOfSync, static_cast<uint64_t>(missed));
}

}  // namespace guccho::cluster
