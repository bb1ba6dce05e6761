// Files that are marked as complete can still be old, if the volume was restored from a snapshot. So a primary asks its
// replicas before it serves such files. A node also adopts its role and slots from peers that know newer ones.
#include <fmt/core.h>

#include "node/cluster/acceptor/acceptor.h"
#include "node/cluster/availability/availability.h"
#include "node/cluster/copy/local_copy.h"
#include "node/cluster/election/election.h"
#include "node/cluster/failover/manual_failover.h"
#include "node/cluster/failures/failure_detector.h"
#include "node/cluster/gossip/gossip.h"
#include "node/cluster/incarnations/incarnations.h"
#include "node/cluster/ownership/slot_ownership.h"
#include "node/cluster/recovery/recovery.h"
#include "node/timelines/comparison.h"

namespace guccho::cluster {
namespace {

// True if a replica's `copy` includes the last timeline in `files`, which this primary began at its restart. The
// replica has then synced since the restart, and holds nothing that this primary lacks.
bool has_synced_since_restart(const TimelineHistory& copy, const TimelineHistory& files) {
  return std::ranges::count(copy.timelines, files.timelines.back().name, &timelines::Timeline::name) != 0;
}

}  // namespace

Recovery::CompleteFiles* Recovery::complete_files() {
  if (auto* asking = std::get_if<AskingReplicas>(&state_)) return asking;
  return std::get_if<HearingLateReplicas>(&state_);
}

void Recovery::set_asking(bool is_asking) {
  if (is_asking == is_asking_replicas()) return;
  CompleteFiles files = std::move(*complete_files());
  if (is_asking) {
    state_ = AskingReplicas{std::move(files)};
  } else {
    state_ = HearingLateReplicas{std::move(files)};
  }
  step_->changed(Urgency::kNow);
}

// True if the replica has every write in the files, plus later writes from before this primary restarted.
bool Recovery::continues_files(const Node& replica, const TimelineHistory& files) const {
  const TimelineHistory& copy = replica.told.copy;
  return !has_synced_since_restart(copy, files) &&
         timelines::compare(copy, files).relation == timelines::Relation::kContains &&
         timelines::bytes_only_in(copy, files) > 0;
}

bool Recovery::beats_files(const Node& replica, const TimelineHistory& files) const {
  const TimelineHistory& copy = replica.told.copy;
  // A replica that has synced since the restart cannot win, even if it is ahead of the files. Its extra writes come
  // from this primary, which can write for a slot move before it serves clients.
  if (has_synced_since_restart(copy, files)) return false;
  if (copy_->origin_of(files, *self_) == Origin::kForeign)
    return copy_->origin_of(copy, *self_) == Origin::kShard && copy.last_write > ReplOffset();
  if (continues_files(replica, files) || timelines::is_far_ahead(copy, files)) return true;
  // If the replica and the files have diverged, the replica can win only in a shard without an in-sync set. In a shard
  // with a set, the writes that only the replica has were never acknowledged.
  return acceptor_->in_sync_sets().binding(self_->id) == nullptr && timelines::rank(copy, files) > 0 &&
         timelines::bytes_only_in(copy, files) > 0;
}

bool Recovery::owes_answer(const Node& replica, Instant deadline) const {
  const bool has_read_marks = replica.told.is_loading && replica.told.copy.is_known();
  if (replica.generation_heard || has_read_marks || replica.is_other_server()) return false;
  // A replica sends its timeline history in its second heartbeat, never in its first. So if the first heartbeat has
  // just arrived, wait for the second, even past the deadline.
  const bool is_about_to_answer = replica.is_guccho() && replica.told_at == Instant() &&
                                  now() - failures_->heard_at(replica) < config_.node_timeout;
  return now() < deadline || is_about_to_answer;
}

// Reports a loss. Called when this primary already serves its files, and then hears that a replica has writes that the
// files lack. The replica will save those writes to a separate file before its full sync.
void Recovery::report_late_answer(const Node& replica, const TimelineHistory& files) {
  const auto bytes = static_cast<uint64_t>(timelines::bytes_only_in(replica.told.copy, files));
  step_->log(LogLevel::kWarning,
             fmt::format("DataLost: the files of this primary lacked {} bytes of writes that replica {} has.", bytes,
                         replica.id.view()));
  copy_->record_loss(DataLoss::Kind::kRestartedFromFiles, bytes);
  state_ = Settled{};
  step_->changed(Urgency::kNow);
}

void Recovery::await_better_copy(TimelineHistory files) {
  step_->mark(Mark::kFilesOutdated);
  copy_->note_outdated(self_->config_epoch);
  copy_->disown();
  step_->changed(Urgency::kNow);
  const ReplOffset end = files.end;
  state_ = AwaitingTakeover{.files = OlderCopy{.history = std::move(files), .offset = end, .looked_complete = true},
                            .since = now()};
  tick();
}

void Recovery::review() {
  CompleteFiles* files = complete_files();
  if (files == nullptr) return;
  if (!self_->is_primary()) {
    set_asking(false);
    return reset();
  }
  if (incarnations_->is_duplicate()) files->since = now();
  if (acceptor_->has_old_state() && !availability_->served_until()) {
    step_->log(LogLevel::kWarning,
               "FilesOutdated: the voters know a later in-sync set of this primary than its files do. This primary "
               "serves nothing, and waits for those replicas.");
    return await_better_copy(files->history);
  }
  const Instant deadline = files->since + config_.node_timeout;
  bool waits = false;
  for (const Node* replica : self_->replicas) {
    if (availability_->served_until()) {
      if (!replica->told.is_loading && continues_files(*replica, files->history))
        return report_late_answer(*replica, files->history);
    } else if (!beats_files(*replica, files->history)) {
      waits |= owes_answer(*replica, deadline);
    } else if (replica->told.is_loading) {
      // A replica that is still loading can report more writes than it has. Wait for the load to end, unless the
      // replica falls silent.
      waits |= now() - failures_->heard_at(*replica) < config_.node_timeout;
    } else {
      step_->log(LogLevel::kWarning, fmt::format("FilesOutdated: replica {} has writes that the files of this primary "
                                                 "lack. This primary serves nothing, and hands its role over.",
                                                 replica->id.view()));
      return await_better_copy(files->history);
    }
  }
  set_asking(waits);
  if (waits) step_->wake_at(deadline);
}

// Makes this node a primary again, marks its copy as outdated, and waits for its best replica to take over.
//
// Suppose that this node won an election, and its volume was later restored from a snapshot taken before the win. This
// node then starts as a replica, while its peers still list it as a primary. A winner saves its win before it tells any
// peer. So if the peers know of a win that the files do not show, the files are old.
void Recovery::resume_forgotten_role(const bus::UpdateBody& told) {
  if (!copy_->is_loaded() || copy_->replication().full_sync || told.slots == nullptr || told.slots->empty()) return;
  if (slots_->has_newer_owner(*told.slots, told.config_epoch)) return;
  step_->mark(Mark::kRoleResumed);
  step_->log(LogLevel::kWarning,
             fmt::format("FilesOutdated: this node became a primary in epoch {}, and its files are older.",
                         told.config_epoch.value));
  copy_->inherit_root();
  nodes_->make_primary(*self_);
  slots_->resume(told);
  election_->cancel();
  manual_failover_->end();
  copy_->note_outdated(told.config_epoch);
  on_loaded(
      {.outcome = copy_->held().source.is_null() ? DatasetLoaded::Outcome::kNothing : DatasetLoaded::Outcome::kPartial,
       .offset = copy_->replication().offset,
       .outdated = true,
       .history = copy_->history()});
  step_->emit(PromoteSelf{.reason = "its peers list it as a primary"});
  gossip_->broadcast_pong();
}

// Adopts the slots that the peers list for this primary, so that the replica that takes over inherits all of them.
void Recovery::resume_forgotten_slots(const bus::UpdateBody& told) {
  if (availability_->served_until() || told.slots == nullptr || told.slots->empty()) return;
  step_->log(LogLevel::kWarning, fmt::format("FilesOutdated: this node has reached epoch {}, and its files are older.",
                                             told.config_epoch.value));
  slots_->resume(told);
  copy_->note_outdated(told.config_epoch);
  if (copy_->is_loaded() && !is_awaiting_takeover()) {
    // Compare the replicas with the history as this node loaded it. Suppose that this node has since learned that it
    // lost some slots, and has deleted their keys. The deletions are logged as writes, so the current history has
    // grown. A replica that is ahead of the files might then no longer seem to be ahead.
    await_better_copy(complete_files() != nullptr ? complete_files()->history : copy_->history());
  }
  gossip_->broadcast_pong();
}

}  // namespace guccho::cluster
