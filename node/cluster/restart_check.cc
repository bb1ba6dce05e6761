// A primary that starts from complete files asks its replicas before it serves, because its volume may have returned
// from a snapshot. It hands its role to a replica that has writes which the files lack.
#include <fmt/core.h>

#include <algorithm>
#include <utility>

#include "node/cluster/rules.h"
#include "node/timelines/comparison.h"

namespace guccho::cluster {
namespace {

// The last timeline of the files' history began with this start. A replica that has it got those writes from here.
bool continues_files(const Core& c, const Node& replica) {
  const TimelineName own = c.restart.files.timelines.back().name;
  if (std::ranges::count(replica.told.copy.timelines, own, &timelines::Timeline::name) != 0) return false;
  return timelines::compare(replica.told.copy, c.restart.files).relation == timelines::Relation::kContains &&
         timelines::bytes_only_in(replica.told.copy, c.restart.files) > 0;
}

// Where a roster binds, the tail of a diverged copy has no acknowledged write.
bool beats_files(const Core& c, const Node& replica) {
  const TimelineHistory& copy = replica.told.copy;
  if (origin_of(c.restart.files, *c.self) == Origin::kForeign) {
    return origin_of(copy, *c.self) == Origin::kShard && copy.last_write > ReplOffset();
  }
  if (continues_files(c, replica) || timelines::is_far_ahead(copy, c.restart.files)) return true;
  return c.rosters.binding(c.self->id) == nullptr && timelines::rank(copy, c.restart.files) > 0 &&
         timelines::bytes_only_in(copy, c.restart.files) > 0;
}

bool has_answered(const Node& replica) {
  const bool has_read_marks = replica.told.is_loading && replica.told.copy.is_known();
  return replica.generation_heard || has_read_marks || replica.is_redis();
}

// The first heartbeat of a process has no history, since it does not know yet what its peer runs.
bool is_about_to_answer(const Core& c, const Node& replica) {
  return replica.version.knows_histories() && replica.told_at == Instant() &&
         c.now - replica.heard < c.config.node_timeout;
}

// The replica was silent at the start. Its full sync sets the missing writes aside.
void report_late_answer(Core& c, const Node& replica) {
  const auto bytes = static_cast<uint64_t>(timelines::bytes_only_in(replica.told.copy, c.restart.files));
  c.log(LogLevel::kWarning,
        fmt::format("DataLost: the files of this primary lacked {} bytes of writes that replica {} has.", bytes,
                    replica.id.view()));
  record_loss(c, DataLoss::Kind::kRestartedFromFiles, bytes);
  c.restart = {};
  c.changed(Urgency::kNow);
}

// The source of a move may have a greater epoch by now, but it does not claim the moved slots any more.
bool has_newer_owner(const Core& c, Slot slot, ConfigEpoch epoch) {
  const Node* owner = c.slots.owner(slot);
  return owner != nullptr && owner->config_epoch >= epoch && !c.slots.is_unclaimed(slot);
}

void set_waiting(Core& c, bool waits) {
  if (std::exchange(c.restart.waits, waits) != waits) c.changed(Urgency::kNow);
}

}  // namespace

void begin_restart_check(Core& c) {
  if (!c.self->owns_slots() || c.nodes.size() == 1 || !c.history.is_known()) return;
  c.restart = {.files = c.history, .since = c.now, .waits = true};
}

// An epoch is on disk before any peer hears of it, so these files are older than the election. The node takes the role
// again as a primary that lacks its last writes, and its best replica then takes over.
void resume_forgotten_role(Core& c, const bus::UpdateBody& told) {
  if (!c.self->is_replica() || !c.loaded || c.replication.full_sync || told.slots == nullptr || told.slots->empty())
    return;
  bool is_outdated = false;
  told.slots->for_each([&](Slot s) { is_outdated |= has_newer_owner(c, s, told.config_epoch); });
  if (is_outdated) return;
  c.mark(Mark::kRoleResumed);
  c.log(LogLevel::kWarning,
        fmt::format("FilesOutdated: this node became a primary in epoch {}, and its files are older.",
                    told.config_epoch.value));
  if (c.self->primary != nullptr) c.self->root = c.self->primary->root;
  c.nodes.make_primary(*c.self);
  c.self->config_epoch = told.config_epoch;
  c.epochs.observe(CurrentEpoch(told.config_epoch.value));
  told.slots->for_each([&c](Slot s) { c.slots.assign(s, *c.self); });
  c.election.cancel();
  end_manual_failover(c);
  c.must_save();
  const bool has_copy = !c.own.held.source.is_null();
  load_as_primary(c, {.outcome = has_copy ? DatasetLoaded::Outcome::kPartial : DatasetLoaded::Outcome::kNothing,
                      .offset = c.replication.offset,
                      .non_empty = c.non_empty,
                      .outdated = true,
                      .history = c.history});
  c.held_partial = false;
  c.emit(PromoteSelf{.reason = "its peers list it as a primary"});
  broadcast_pong(c);
}

// The replica that takes over must find its primary with all of the shard's slots.
void resume_forgotten_slots(Core& c, const bus::UpdateBody& told) {
  if (!(c.awaiting.active || c.restart.waits) || told.slots == nullptr) return;
  c.log(LogLevel::kWarning, fmt::format("FilesOutdated: this node has reached epoch {}, and its files are older.",
                                        told.config_epoch.value));
  told.slots->for_each([&](Slot s) {
    if (!has_newer_owner(c, s, told.config_epoch)) c.slots.assign(s, *c.self);
  });
  c.self->config_epoch = told.config_epoch;
  c.epochs.observe(CurrentEpoch(told.config_epoch.value));
  c.must_save();
  broadcast_pong(c);
}

// A replica that loads tells an upper bound of its copy, so the primary waits for the exact answer.
void review_restart_check(Core& c) {
  if (!c.restart.files.is_known()) return;
  if (!c.self->is_primary()) {
    set_waiting(c, false);
    c.restart = {};
    return;
  }
  if (c.twin.is_duplicate) c.restart.since = c.now;
  const Instant deadline = c.restart.since + c.config.node_timeout;
  bool waits = false;
  for (const Node* replica : c.self->replicas) {
    if (c.served_until) {
      if (!replica->told.is_loading && continues_files(c, *replica)) return report_late_answer(c, *replica);
    } else if (!beats_files(c, *replica)) {
      waits |= !has_answered(*replica) && (c.now < deadline || is_about_to_answer(c, *replica));
    } else if (replica->told.is_loading) {
      waits |= c.now - replica->heard < c.config.node_timeout;
    } else {
      set_waiting(c, false);
      // The node's own history may have grown meanwhile, by the deletion of keys whose slots it has lost.
      return await_better_copy(c, *replica, std::exchange(c.restart, {}).files);
    }
  }
  set_waiting(c, waits);
  if (waits) c.wake_at(deadline);
}

}  // namespace guccho::cluster
