// A node that begins to serve less than its shard held records the loss, and the operator reports it as DataLost.
//
// With `acknowledge primary`, a replica that was linked to its primary until the failure may lack the last writes
// without an alarm. Each vote tells how far the primary had got when the voter last heard it. A winner that lacks those
// writes, and whose link was already silent then, was cut off.
#include <fmt/core.h>

#include <algorithm>

#include "node/cluster/rules.h"
#include "node/timelines/comparison.h"

namespace guccho::cluster {
namespace {

// A heartbeat that arrives sooner after the replication link broke may have left before that.
constexpr Millis kHeartbeatInFlight{500};
// While the link is up, the runtime's last report of it may be this old.
constexpr Millis kOldestReport{300};

int64_t bytes_missed_while_cut_off(const Core& c, const PrimarySighting& sighting) {
  if (c.linked_until && sighting.at - *c.linked_until < kHeartbeatInFlight) return 0;
  const bool was_heard_here = sighting.at - c.self->primary->heard < c.config.node_timeout;
  if (c.replication.link_up && was_heard_here && c.now - sighting.at < kOldestReport) return 0;
  return timelines::bytes_only_in(sighting.history, c.history);
}

// A sibling that kept running is left out, since its heartbeat may only be newer than the runtime's last report.
int64_t bytes_only_in_stopped_sibling(const Core& c, const Node& sibling, const Node& primary) {
  const bool has_stopped = sibling.has(bus::kFlagPfail | bus::kFlagFail) || sibling.generation.held_partial;
  if (&sibling == c.self || !has_stopped || sibling.told.is_loading || !is_ahead(c, sibling, primary.id, *c.self))
    return 0;
  if (timelines::compare(sibling.told.copy, c.history).has_common_past()) {
    return timelines::bytes_only_in(sibling.told.copy, c.history);
  }
  return sibling.offset.value - c.replication.offset.value;
}

int64_t missed_bytes_of(const Core& c, const Node& primary) {
  int64_t missed = std::max<int64_t>(c.primary_reached.value - c.replication.offset.value, 0);
  for (const Node* sibling : primary.replicas) {
    missed = std::max(missed, bytes_only_in_stopped_sibling(c, *sibling, primary));
  }
  if (!primary.told.is_loading) {
    missed = std::max(missed, bytes_missed_while_cut_off(c, {primary.told.copy, primary.told_at}));
  }
  for (const PrimarySighting& sighting : c.sightings)
    missed = std::max(missed, bytes_missed_while_cut_off(c, sighting));
  return missed;
}

// A copy from files may lack the last writes, unless it has all that the primary's complete files have.
bool may_be_outdated(const Core& c, const Node& primary) {
  const TimelineHistory& files = primary.told.copy;
  const bool has_their_writes =
      timelines::compare(c.history, files).has_common_past() && timelines::bytes_only_in(files, c.history) == 0;
  return c.held_partial && !(primary.told.has_complete_files && has_their_writes);
}

}  // namespace

void note_primary_offset(Core& c, const Node& sender) {
  if (&sender != c.self->primary || c.replication.link_up || sender.generation.awaiting_takeover) return;
  if (c.replication.down_since && c.now - *c.replication.down_since < kHeartbeatInFlight) return;
  if (timelines::compare(sender.told.copy, c.history).has_common_past()) return;
  c.primary_reached = std::max(c.primary_reached, sender.offset);
}

std::optional<bus::Witness> witness_for(const Core& c, const Node& candidate) {
  const Node* primary = candidate.primary;
  if (!candidate.version.knows_histories() || primary == nullptr || primary == c.self) return std::nullopt;
  if (!primary->told.copy.is_known() || primary->told.is_loading) return std::nullopt;
  return bus::Witness{primary->told.copy, std::chrono::duration_cast<Millis>(c.now - primary->told_at)};
}

void record_loss(Core& c, DataLoss::Kind kind, uint64_t missed_bytes) {
  c.own.loss = {.kind = kind, .at = c.wall, .missed_bytes = missed_bytes};
  c.save_own = true;
}

void record_loss_by_promotion(Core& c, const Node& primary) {
  if (is_member(c) && !c.replication.diverged) return;
  // A former primary without keys may follow a shard that has none either.
  const bool is_foreign =
      origin_of(c.history, primary) == Origin::kForeign && primary.told.copy.last_write > ReplOffset();
  if ((c.own.held.source != c.self->id || is_foreign) && holds_nothing_of(c, primary) && !c.replication.link_up) {
    c.log(LogLevel::kWarning, "DataLost: this replica takes over without a copy of its primary's data.");
    return record_loss(c, DataLoss::Kind::kPromotedEmpty);
  }
  const int64_t missed = missed_bytes_of(c, primary);
  const bool never_followed = c.own.held.source == c.self->id && primary.failed();
  if (missed == 0 && !never_followed && !may_be_outdated(c, primary) && !c.replication.diverged && !is_non_member(c))
    return;
  c.log(LogLevel::kWarning, fmt::format("DataLost: this replica was not in sync and takes over: it {}.",
                                        missed == 0 ? "may lack the last writes"
                                                    : fmt::format("lacks at least {} bytes of writes", missed)));
  record_loss(c, DataLoss::Kind::kPromotedOutOfSync, static_cast<uint64_t>(missed));
}

}  // namespace guccho::cluster
