// Names the reason why this node's shard does not answer, for INFO and for the operator's condition Ready.
#include <algorithm>
#include <utility>

#include "node/cluster/electorate.h"
#include "node/cluster/rules.h"

namespace guccho::cluster {
namespace {

// Ordinary elections, moves and changes of the roster end sooner.
constexpr Millis kLeastShownWait{2000};

std::string_view wait_of_primary(Core& c) {
  const MemberState& m = c.members;
  if (!c.census.meets_every_majority) return "NoMajority";
  if (m.rule.closed || !std::ranges::all_of(m.awaited, &MemberState::Awaited::keeps_up)) {
    return reaches_quorum(c) ? "RosterUnconfirmed" : "NoMajority";
  }
  const bool gives_slots = std::ranges::count(c.own.claims, c.self->id, &bus::Claim::from) != 0;
  return gives_slots ? "MoveUndecided" : "";
}

std::string_view wait_of_replica(Core& c) {
  const Node* primary = c.self->primary;
  if (primary == nullptr || !primary->owns_slots() || !primary->has(bus::kFlagPfail | bus::kFlagFail)) return {};
  if (!reaches_quorum(c)) return "NoMajority";
  if (!primary->failed()) return {};
  const std::string_view obstacle = c.election.last_obstacle() != nullptr ? c.election.last_obstacle() : "NotElected";
  return obstacle.substr(0, obstacle.find(':'));
}

}  // namespace

void review_shard_wait(Core& c) {
  ShardWait& wait = c.shard_wait;
  std::string_view reason = slot_primary(*c.self) ? wait_of_primary(c) : wait_of_replica(c);
  if (c.twin.is_duplicate) reason = "DuplicateNodeId";
  wait.since = reason.empty() ? std::nullopt : std::optional(wait.since.value_or(c.now));
  if (wait.since && c.now - *wait.since < std::max(2 * c.config.node_timeout, kLeastShownWait)) reason = {};
  if (std::exchange(wait.shown, reason) != reason) c.changed(Urgency::kRefresh);
}

}  // namespace guccho::cluster
