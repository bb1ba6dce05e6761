// A node that begins to serve less than its shard held records the loss, and the operator reports it as DataLost.
//
// With the setting `acknowledge primary`, a primary acknowledges a write without waiting for a replica. A crash can
// then lose the writes that were still on their way to the replica. That is expected, and is not reported.
//
// Now suppose that the replication link broke earlier, and the primary kept taking writes until it crashed. That loss
// must be reported, but the replica may have heard nothing of those writes. So each vote tells the replica how far the
// primary's log reached in the primary's last heartbeat to the voter, and how old that heartbeat is. The replica counts
// as *cut off* if it lacks writes of that log, and its link was already silent at that heartbeat.
#include <fmt/core.h>

#include "node/cluster/copy/local_copy.h"
#include "node/cluster/failures/failure_detector.h"
#include "node/cluster/files/state_files.h"
#include "node/cluster/in_sync/in_sync_replicas.h"
#include "node/timelines/comparison.h"

namespace guccho::cluster {
namespace {

// A heartbeat that arrives this soon after the replication link broke may have been sent before the break.
constexpr Millis kHeartbeatInFlight{500};
// While the replication link is up, the runtime's last report about the link may be this old.
constexpr Millis kOldestReport{300};

}  // namespace

void LocalCopy::record_loss(DataLoss::Kind kind, uint64_t missed_bytes) {
  loss_ = {.kind = kind, .at = step_->wall, .missed_bytes = missed_bytes};
  files_->save_state_file();
}

void LocalCopy::note_primary_offset() {
  if (replication_.link_up || replication_.down_since > now() - kHeartbeatInFlight) return;
  if (timelines::compare(self_->primary->told.copy, history_).has_common_past()) return;
  primary_reached_ = std::max(primary_reached_, self_->primary->offset);
}

int64_t LocalCopy::bytes_missed_while_cut_off(const Sighting& sighting) const {
  const int64_t missed = timelines::bytes_only_in(sighting.history, history_);
  if (missed == 0) return 0;
  // The primary begins a new timeline each time it starts. If this replica lacks the newest timeline in `sighting`, it
  // has not synced since the primary began that timeline. So this replica was cut off.
  if (std::ranges::count(history_.timelines, sighting.history.timelines.back().name, &timelines::Timeline::name) == 0)
    return missed;
  if (linked_until_ > sighting.at - kHeartbeatInFlight) return 0;
  const bool was_heard_here = sighting.at - failures_->heard_at(*self_->primary) < config_.node_timeout;
  return replication_.link_up && was_heard_here && now() - sighting.at < kOldestReport ? 0 : missed;
}

// Returns how many bytes of writes `sibling` (a replica of the same primary) has that this replica lacks. Returns 0 if
// the sibling is still replicating: it may seem ahead only because its offset was read later than this replica's.
int64_t LocalCopy::bytes_only_in_stopped_sibling(const Node& sibling) const {
  const bool has_stopped = sibling.has(kUnreachable) || sibling.generation.held_partial;
  if (&sibling == self_ || !has_stopped || sibling.told.is_loading || !is_ahead(sibling, self_->primary->id, *self_))
    return 0;
  if (timelines::compare(sibling.told.copy, history_).has_common_past())
    return timelines::bytes_only_in(sibling.told.copy, history_);
  return sibling.offset.value - replication_.offset.value;
}

int64_t LocalCopy::missed_bytes() const {
  const Node& primary = *self_->primary;
  int64_t missed = std::max<int64_t>(primary_reached_.value - replication_.offset.value, 0);
  for (const Node* sibling : primary.replicas) missed = std::max(missed, bytes_only_in_stopped_sibling(*sibling));
  if (!primary.told.is_loading)
    missed = std::max(missed, bytes_missed_while_cut_off({primary.told.copy, primary.told_at}));
  for (const Sighting& sighting : sightings_) missed = std::max(missed, bytes_missed_while_cut_off(sighting));
  return missed;
}

bool LocalCopy::may_lack_last_writes() const {
  const Node& primary = *self_->primary;
  // True if the primary has restarted from files that were marked as holding every acknowledged write, and this node
  // has every write in those files.
  const bool has_its_files = primary.told.has_complete_files &&
                             timelines::compare(history_, primary.told.copy).has_common_past() &&
                             timelines::bytes_only_in(primary.told.copy, history_) == 0;
  const bool never_followed = held_.source == self_->id && primary.failed();
  // A partial copy was loaded from this node's own files and has not synced since. Such a copy may lack the writes that
  // the primary took while this node was down, unless the primary's files show that nothing is missing.
  return ((is_partial_ || in_sync_->is_left_out()) && !has_its_files) || never_followed || replication_.diverged ||
         is_outdated();
}

void LocalCopy::record_loss_by_promotion(Mandate mandate) {
  const Node& primary = *self_->primary;
  const bool may_be_dropped = in_sync_->is_in_sync() && mandate == Mandate::kOrder;
  if (in_sync_->is_in_sync() && !may_be_dropped && !replication_.diverged && !is_outdated()) return;
  // True if the primary has written data, and this node's copy is unrelated to that data (began on another timeline).
  const bool is_foreign =
      origin_of(history_, primary) == Origin::kForeign && primary.told.copy.last_write > ReplOffset();
  // Report a takeover without any of the primary's data. A former primary that still holds its own data is exempt,
  // since holds_nothing_of() is also true if that data simply has no keys. The exemption does not cover unrelated data.
  if ((held_.source != self_->id || is_foreign) && holds_nothing_of(primary) && !replication_.link_up) {
    step_->log(LogLevel::kWarning, "DataLost: this replica takes over without a copy of its primary's data.");
    return record_loss(DataLoss::Kind::kPromotedEmpty);
  }
  const int64_t missed = missed_bytes();
  if (missed == 0 && !may_be_dropped && !may_lack_last_writes()) return;
  step_->log(LogLevel::kWarning, fmt::format("DataLost: this replica was not in sync and takes over: it {}.",
                                             missed == 0 ? "may lack the last writes"
                                                         : fmt::format("lacks at least {} bytes of writes", missed)));
  record_loss(DataLoss::Kind::kPromotedOutOfSync, static_cast<uint64_t>(missed));
}

}  // namespace guccho::cluster
