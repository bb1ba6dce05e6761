// A replica takes the role from a primary that answers on the bus but cannot serve. It uses a manual failover, so the
// primary stops its writes first. See docs/internals/health.md.
#include <utility>

#include "node/cluster/rules.h"

namespace guccho::cluster {
namespace {

constexpr Millis kReliefPause{30'000};
// In node timeouts: for how long a replica must have run without a stall of its own.
constexpr int kSteadyTime = 4;

// The siblings try in the order of their rank.
Micros turn_of_replica(const Core& c) {
  return c.config.node_timeout * 2 * rank_among_siblings(c);
}

bool is_fit_to_relieve(const Core& c, ReliefCause cause) {
  if (c.fitness != Fitness() || !c.can_save() || c.config.replica_no_failover || is_non_member(c)) return false;
  switch (cause) {
    case ReliefCause::kFilesFail:
      return c.replication.link_up;
    case ReliefCause::kStalls:
      // On an overloaded machine or disk the two nodes would pass the role back and forth.
      return c.replication.link_up && c.disk_delay.get() == Millis(0) &&
             c.now >= c.stand_still.until + kSteadyTime * c.config.node_timeout;
    case ReliefCause::kPortClosed:
      return c.loaded && !c.replication.diverged && !c.replication.full_sync && data_too_old(c) == nullptr;
  }
  return false;
}

const char* describe(ReliefCause cause) {
  switch (cause) {
    case ReliefCause::kFilesFail:
      return "PrimaryCannotWrite: the primary cannot write its data files, so this replica takes over.";
    case ReliefCause::kStalls:
      return "PrimaryStalls: the primary cannot serve for most of the time, so this replica takes over.";
    case ReliefCause::kPortClosed:
      return "PrimaryPortClosed: a majority cannot connect to the primary's port, so this replica takes over.";
  }
  return "";
}

}  // namespace

void offer_relief(Core& c, ReliefCause cause) {
  if (c.relief || c.self->primary == nullptr) return;
  // A short failure of the files costs no failover.
  const Micros grace = cause == ReliefCause::kFilesFail ? c.config.node_timeout : Millis(0);
  c.relief = {.cause = cause, .primary = c.self->primary->id, .due = c.now + grace + turn_of_replica(c)};
}

void review_relief(Core& c) {
  const Node* primary = c.self->primary;
  if (primary == nullptr || !primary->owns_slots() || primary->failed()) return c.relief.reset();
  if (primary->generation.files_fail) offer_relief(c, ReliefCause::kFilesFail);
  if (!c.relief) return;
  const ReliefCause cause = c.relief->cause;
  const bool has_ended = cause == ReliefCause::kFilesFail && !primary->generation.files_fail;
  if (has_ended || c.relief->primary != primary->id || !is_fit_to_relieve(c, cause)) return c.relief.reset();
  if (c.now < c.relief->due) return;
  const Relief due = *std::exchange(c.relief, std::nullopt);
  if (c.manual.until || (c.last_relief && c.last_relief->primary == due.primary && c.now < c.last_relief->due)) return;
  c.last_relief = {.cause = cause, .primary = due.primary, .due = c.now + kReliefPause};
  if (cause == ReliefCause::kStalls) c.mark(Mark::kStallsRelieved);
  c.log(LogLevel::kWarning, describe(cause));
  // The replication link uses the closed port, so the primary's last writes may never arrive.
  if (request_failover(c, {}) && cause == ReliefCause::kPortClosed) c.manual.catches_up_until = c.now + c.config.node_timeout / 4;
}

}  // namespace guccho::cluster
