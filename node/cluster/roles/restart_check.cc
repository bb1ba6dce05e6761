// A primary that starts from complete files asks its replicas before it serves, because its volume may have returned
// from a snapshot. It hands its role to a replica that has writes which the files lack.
#include "node/cluster/roles/restart_check.h"

#include <fmt/core.h>

#include "node/cluster/acceptor/acceptor.h"
#include "node/cluster/failures/failure_detector.h"
#include "node/cluster/files/state_files.h"
#include "node/cluster/gossip/gossip.h"
#include "node/cluster/incarnations/incarnations.h"
#include "node/cluster/persisted.h"
#include "node/cluster/roles/lost_writes.h"
#include "node/cluster/roles/manual_failover.h"
#include "node/cluster/roles/outdated_copy.h"
#include "node/cluster/roles/recovery.h"
#include "node/cluster/state/candidacy.h"
#include "node/cluster/state/local_data.h"
#include "node/cluster/state/node_facts.h"
#include "node/cluster/state/service_state.h"
#include "node/cluster/state/slot_owners.h"
#include "node/timelines/comparison.h"

namespace guccho::cluster {
namespace {

bool has_answered(const Node& replica) {
  const bool has_read_marks = replica.told.is_loading && replica.told.copy.is_known();
  return replica.generation_heard || has_read_marks || replica.is_redis();
}

}  // namespace

// The last timeline of the files' history began with this start. A replica that has it got those writes from here.
bool RestartChecks::continues_files(const Node& replica) const {
  const TimelineName own = data_.restart.files.timelines.back().name;
  if (std::ranges::count(replica.told.copy.timelines, own, &timelines::Timeline::name) != 0) return false;
  return timelines::compare(replica.told.copy, data_.restart.files).relation == timelines::Relation::kContains &&
         timelines::bytes_only_in(replica.told.copy, data_.restart.files) > 0;
}

// Where a roster binds, the tail of a diverged copy has no acknowledged write.
bool RestartChecks::beats_files(const Node& replica) const {
  const TimelineHistory& copy = replica.told.copy;
  if (origin_of(data_.restart.files, *self_) == Origin::kForeign) {
    return origin_of(copy, *self_) == Origin::kShard && copy.last_write > ReplOffset();
  }
  if (continues_files(replica) || timelines::is_far_ahead(copy, data_.restart.files)) return true;
  return acceptor_->in_sync_sets().binding(self_->id) == nullptr && timelines::rank(copy, data_.restart.files) > 0 &&
         timelines::bytes_only_in(copy, data_.restart.files) > 0;
}

// The first heartbeat of a process has no history, since it does not know yet what its peer runs.
bool RestartChecks::is_about_to_answer(const Node& replica) const {
  return replica.version.knows_histories() && replica.told_at == Instant() &&
         now() - failures_->heard_at(replica) < config_.node_timeout;
}

// The replica was silent at the start. Its full sync sets the missing writes aside.
void RestartChecks::report_late_answer(const Node& replica) {
  const auto bytes = static_cast<uint64_t>(timelines::bytes_only_in(replica.told.copy, data_.restart.files));
  step_->log(LogLevel::kWarning,
             fmt::format("DataLost: the files of this primary lacked {} bytes of writes that replica {} has.", bytes,
                         replica.id.view()));
  lost_writes_.record_loss(DataLoss::Kind::kRestartedFromFiles, bytes);
  data_.restart = {};
  step_->changed(Urgency::kNow);
}

// The source of a move may have a greater epoch by now, but it does not claim the moved slots any more.
bool RestartChecks::has_newer_owner(Slot slot, ConfigEpoch epoch) const {
  const Node* owner = slots_.owner(slot);
  return owner != nullptr && owner->config_epoch >= epoch && !slots_.is_unclaimed(slot);
}

void RestartChecks::set_waiting(bool waits) {
  if (std::exchange(data_.restart.waits, waits) != waits) step_->changed(Urgency::kNow);
}

// An epoch is on disk before any peer hears of it, so these files are older than the election. The node takes the role
// again as a primary that lacks its last writes, and its best replica then takes over.
void RestartChecks::resume_forgotten_role(const bus::UpdateBody& told) {
  if (!self_->is_replica() || !data_.loaded || data_.replication.full_sync || told.slots == nullptr ||
      told.slots->empty())
    return;
  bool is_outdated = false;
  told.slots->for_each([&](Slot s) { is_outdated |= has_newer_owner(s, told.config_epoch); });
  if (is_outdated) return;
  step_->mark(Mark::kRoleResumed);
  step_->log(LogLevel::kWarning,
             fmt::format("FilesOutdated: this node became a primary in epoch {}, and its files are older.",
                         told.config_epoch.value));
  if (self_->primary != nullptr) self_->root = self_->primary->root;
  nodes_->make_primary(*self_);
  nodes_->set_config_epoch(*self_, told.config_epoch);
  acceptor_->observe_epoch(CurrentEpoch(told.config_epoch.value));
  told.slots->for_each([&](Slot s) { slots_.assign(s, *self_); });
  election_.cancel();
  manual_failovers_.end();
  files_->must_save();
  const bool has_copy = !own_.held.source.is_null();
  outdated_copy_.note(told.config_epoch);
  recovery_.load_as_primary({.outcome = has_copy ? DatasetLoaded::Outcome::kPartial : DatasetLoaded::Outcome::kNothing,
                             .offset = data_.replication.offset,
                             .non_empty = data_.non_empty,
                             .outdated = true,
                             .history = data_.history});
  data_.held_partial = false;
  step_->emit(PromoteSelf{.reason = "its peers list it as a primary"});
  gossip_->broadcast_pong();
}

// The replica that takes over must find its primary with all of the shard's slots.
void RestartChecks::resume_forgotten_slots(const bus::UpdateBody& told) {
  if (service_.served_until || told.slots == nullptr || told.slots->empty()) return;
  step_->log(LogLevel::kWarning, fmt::format("FilesOutdated: this node has reached epoch {}, and its files are older.",
                                             told.config_epoch.value));
  told.slots->for_each([&](Slot s) {
    if (!has_newer_owner(s, told.config_epoch)) slots_.assign(s, *self_);
  });
  // It has given these away since. A claim in the newer epoch would take them from their owner, without the keys.
  SlotSet::where([&](Slot s) { return slots_.owner(s) == self_ && !told.slots->contains(s); }).for_each([&](Slot s) {
    slots_.unassign(s);
  });
  nodes_->set_config_epoch(*self_, told.config_epoch);
  acceptor_->observe_epoch(CurrentEpoch(told.config_epoch.value));
  files_->must_save();
  outdated_copy_.note(told.config_epoch);
  if (data_.loaded && !data_.awaiting.active) {
    const TimelineHistory files = std::exchange(data_.restart, {}).files;
    recovery_.await_better_copy(files.is_known() ? files : data_.history);
  }
  gossip_->broadcast_pong();
}

// A replica that loads tells an upper bound of its copy, so the primary waits for the exact answer.
void RestartChecks::review() {
  if (!data_.restart.files.is_known()) return;
  if (!self_->is_primary()) {
    set_waiting(false);
    data_.restart = {};
    return;
  }
  if (incarnations_->is_duplicate()) data_.restart.since = now();
  const Instant deadline = data_.restart.since + config_.node_timeout;
  bool waits = false;
  for (const Node* replica : self_->replicas) {
    if (service_.served_until) {
      if (!replica->told.is_loading && continues_files(*replica)) return report_late_answer(*replica);
    } else if (!beats_files(*replica)) {
      waits |= !has_answered(*replica) && (now() < deadline || is_about_to_answer(*replica));
    } else if (replica->told.is_loading) {
      waits |= now() - failures_->heard_at(*replica) < config_.node_timeout;
    } else {
      set_waiting(false);
      step_->log(LogLevel::kWarning,
                 fmt::format("FilesOutdated: replica {} has writes that the files of this primary lack. This "
                             "primary serves nothing, and hands its role over.",
                             replica->id.view()));
      // The node's own history may have grown meanwhile, by the deletion of keys whose slots it has lost.
      return recovery_.await_better_copy(std::exchange(data_.restart, {}).files);
    }
  }
  set_waiting(waits);
  if (waits) step_->wake_at(deadline);
}

}  // namespace guccho::cluster
