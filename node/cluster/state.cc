// Is the cluster served, as seen from this node? Coverage, majority, and the waits after a start or a partition.
#include <fmt/core.h>

#include <algorithm>

#include "node/cluster/electorate.h"
#include "node/cluster/rules.h"

namespace guccho::cluster {

namespace {

// After a start as a primary, the cluster has this long to tell it that it was replaced (Redis' number). One that was
// elected since knows better: a majority has just agreed to it.
constexpr Millis kWritableDelay{2000};
// After a partition: T, within these bounds (Redis' numbers).
constexpr Millis kMinRejoin{500};
constexpr Millis kMaxRejoin{5000};

constexpr uint16_t kUnreachable = bus::kFlagFail | bus::kFlagPfail;

// Whose reach decides: the voters who could elect somebody in our place, or, of a small list, who could have made it
// greater.
void count_reach(Core& c) {
  Tally heard(c);
  Tally steady(c);
  const bool by_list = votes_by_list(c);
  for (const Node* n : c.nodes) {
    if (n->has(kUnreachable) || n->lacks_our_answer || !is_voter(c, *n) || (by_list && n == c.self && c.voters.unsure())) continue;
    heard.add(*n);
    if (by_list && is_steady_voter(c, *n)) steady.add(*n);
  }
  const bool is_blind = may_be_replaced_unseen(c);
  c.census.has_voters = is_blind || voter_count(c) > 0;
  c.census.meets_every_majority = !is_blind && meets_every_majority(c, heard, steady);
}

void count_slots(Core& c) {
  c.census.size = 0;
  c.census.slots_pfail = 0;
  c.census.slots_fail = 0;
  for (const Node* n : c.nodes) {
    if (!n->owns_slots()) continue;
    if (n->is_primary()) ++c.census.size;
    if (n->failed()) c.census.slots_fail = static_cast<uint16_t>(c.census.slots_fail + n->slot_count);
    if (n->pfail()) c.census.slots_pfail = static_cast<uint16_t>(c.census.slots_pfail + n->slot_count);
  }
}

DownReason judge(Core& c) {
  // Without slot owners at all there is nothing to serve, as in Redis. Looked at first: the wait after a partition is
  // due whatever else was wrong meanwhile.
  const bool minority = !c.census.meets_every_majority;
  // While nobody owned slots there was nothing to be replaced in: a cluster that is just formed serves at once.
  if (minority && c.census.has_voters) c.minority_since = c.now;
  if (!c.loaded) return DownReason::kLoading;
  if (c.twin.is_duplicate) return DownReason::kDuplicate;
  if (c.awaiting.active) return DownReason::kAwaitingTakeover;
  if (c.restart.waits) return DownReason::kAskingReplicas;
  if (c.config.require_full_coverage && (c.slots.assigned() < kSlotCount || c.census.slots_fail > 0))
    return DownReason::kUncovered;
  return minority ? DownReason::kMinority : DownReason::kNone;
}

// A primary that was away waits before it serves: the others may have replaced it and their news is on its way.
bool must_wait(Core& c) {
  if (!c.self->is_primary() || c.state_ok) return false;
  if (c.nodes.size() == 1) c.started_as_primary = false;  // there are no others
  if (const Instant until = *c.started + kWritableDelay; c.started_as_primary && c.now < until) {
    c.wake_at(until);
    return true;
  }
  if (!c.minority_since) return false;
  const Instant until = *c.minority_since + std::clamp(c.config.node_timeout, kMinRejoin, kMaxRejoin);
  if (c.now < until) {
    c.wake_at(until);
    return true;
  }
  return false;
}

}  // namespace

void count_cluster(Core& c) {
  if (!c.changes.take_need_for_census()) return;
  c.census.counted_at = c.now;
  count_slots(c);
  count_reach(c);
}

void update_state(Core& c) {
  if (c.changes.urgency() == Urgency::kNow || !c.census.counted_at || c.now - *c.census.counted_at >= c.pace())
    count_cluster(c);
  DownReason reason = judge(c);
  if (reason == DownReason::kNone && must_wait(c)) reason = DownReason::kRejoining;
  if (reason != c.down_reason) {
    c.down_reason = reason;
    c.changed(Urgency::kNow);
  }
  const bool ok = reason == DownReason::kNone;
  if (ok && slot_primary(*c.self) && !c.absence.active && !has_just_resumed(c)) c.served_until = c.now;
  if (ok == c.state_ok) return;
  c.state_ok = ok;
  c.changed(Urgency::kNow);
  c.notice(fmt::format("Cluster state changed: {}", ok ? "ok" : "fail"));
}

}  // namespace guccho::cluster
