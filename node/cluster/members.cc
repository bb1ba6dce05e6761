// Which replicas a primary waits for. Each replica that any roster may make electable has each acknowledged write:
//
// - The primary first waits for a replica. It lists the replica once that has all earlier writes.
// - It stops waiting for a listed replica only when a majority has a roster without it.
// - It acknowledges nothing until a majority has its first roster. That ends the rosters of its predecessor.
#include <fmt/core.h>

#include <algorithm>
#include <utility>

#include "node/cluster/electorate.h"
#include "node/cluster/rules.h"

namespace guccho::cluster {
namespace {

using Awaited = MemberState::Awaited;

// The first roster waits so long for replicas that are alive, so that the shard does not begin with one copy.
constexpr Millis kGatherMembers{250};
constexpr Millis kMarkPeriod{100};
constexpr Millis kLookAtJoiner{2};

const ReplicaProgress* progress_of(const Core& c, const bus::Roster::Member& member) {
  const auto found = std::ranges::find_if(
      c.replication.replicas, [&](const ReplicaProgress& p) { return p.node == member.node && p.boot == member.boot; });
  return found != c.replication.replicas.end() ? &*found : nullptr;
}

void follow_progress(Core& c, Awaited& a, bool stood_still) {
  const ReplicaProgress* progress = progress_of(c, a.member);
  if (!a.needs && c.replication.rule_version >= a.since_version) a.needs = c.replication.offset;
  if (progress != nullptr) {
    if (progress->received > a.received || progress->received >= c.replication.offset) a.progress_at = c.now;
    a.received = std::max(a.received, progress->received);
  }
  if (stood_still && a.keeps_up) a.progress_at = c.now;
  a.keeps_up =
      progress != nullptr && c.find(a.member.node) != nullptr && c.now - a.progress_at <= c.config.node_timeout;
}

bool is_awaited(const Core& c, const NodeId& node) {
  return std::ranges::any_of(c.members.awaited, [&](const Awaited& a) { return a.member.node == node; });
}

void admit_replicas(Core& c) {
  MemberState& m = c.members;
  if (c.now - m.marked_at >= kMarkPeriod) {
    m.marked_at = c.now;
    m.older_mark = std::exchange(m.newer_mark, c.replication.offset);
  }
  for (const ReplicaProgress& p : c.replication.replicas) {
    if (is_awaited(c, p.node) || c.find(p.node) == nullptr || p.received < m.older_mark) continue;
    m.awaited.push_back({.member = {p.node, p.boot}, .since_version = m.rule.version + 1, .progress_at = c.now});
  }
}

std::vector<bus::Roster::Member> wanted_members(const Core& c) {
  std::vector<bus::Roster::Member> members;
  for (const Awaited& a : c.members.awaited) {
    if (a.keeps_up && a.is_whole()) members.push_back(a.member);
  }
  return members;
}

bool gathers_members(Core& c, const std::vector<bus::Roster::Member>& members) {
  MemberState& m = c.members;
  if (!c.state_ok && c.down_reason == DownReason::kRejoining) m.serves_since = c.now;
  if (c.now >= m.serves_since + kGatherMembers) return false;
  c.wake_at(m.serves_since + kGatherMembers);
  return std::ranges::any_of(shard_peers(c, *c.self), [&](const Node* n) {
    return reachable(c, *n) && std::ranges::count(members, n->id, &bus::Roster::Member::node) == 0;
  });
}

// A roster that only a minority stores would keep a good replica from its election, and let no reply go.
bool reaches_majority(Core& c) {
  return !c.absence.active && reaches_quorum(c);
}

// If this primary's inbound ports are closed, voters would store a roster without the replica, and their confirmation
// would never arrive. The replica could not be elected then. So the voters must first get through on their own links.
bool voters_get_through(Core& c) {
  Tally heard(c);
  for (const Node* n : c.nodes) {
    if (n == c.self || c.now - n->heard_inbound < c.config.node_timeout / 2) heard.add(*n);
  }
  if (heard.is_majority()) return true;
  if (c.now < c.members.query_at) return false;
  c.members.query_at = c.now + repeat_period(c, kMarkPeriod);
  for (Node* n : c.nodes) {
    if (is_voter(c, *n)) send_claim_message(c, *n, bus::ClaimBody::Step::kQuery);
  }
  return false;
}

bool drops_running_replica(const Core& c, const bus::Roster& roster, const std::vector<bus::Roster::Member>& members) {
  return std::ranges::any_of(roster.members, [&](const bus::Roster::Member& member) {
    const Node* node = c.find(member.node);
    return node != nullptr && reachable(c, *node) && std::ranges::count(members, member) == 0;
  });
}

void update_roster(Core& c) {
  MemberState& m = c.members;
  std::vector<bus::Roster::Member> members = wanted_members(c);
  const bus::Roster* roster = c.rosters.binding(c.self->id);
  if (m.proposed && roster != nullptr && roster->members == members) return;
  if (!c.can_save() || (!m.proposed && gathers_members(c, members)) || !reaches_majority(c)) return;
  if (m.proposed && roster != nullptr && drops_running_replica(c, *roster, members) && !voters_get_through(c)) return;
  for (Awaited& a : m.awaited) a.listed |= std::ranges::count(members, a.member) != 0;
  m.proposed = true;
  propose_roster(c, true, std::move(members));
}

void take_confirmation(Core& c) {
  MemberState& m = c.members;
  const bus::Roster* roster = m.proposed && m.confirmed ? c.rosters.binding(c.self->id) : nullptr;
  std::erase_if(m.awaited, [&](const Awaited& a) {
    return !a.keeps_up && (!a.listed || (roster != nullptr && std::ranges::count(roster->members, a.member) == 0));
  });
  if (roster == nullptr) return;
  std::vector<NodeId> members;
  for (const bus::Roster::Member& member : roster->members) members.push_back(member.node);
  if (m.confirmed_members == members) return;
  std::string names;
  for (const NodeId& id : members) names += " " + id.str();
  c.log(members.empty() ? LogLevel::kWarning : LogLevel::kNotice,
        members.empty()
            ? "OneCopy: no replica keeps up. This primary has the only current copy, and nobody can be elected."
            : "Members of this shard:" + names);
  m.confirmed_members = std::move(members);
  c.changed(Urgency::kNow);
}

void lead(Core& c) {
  MemberState& m = c.members;
  const bool stood_still = c.now - std::exchange(m.reviewed_at, c.now) > c.config.node_timeout / 2;
  admit_replicas(c);
  for (Awaited& a : m.awaited) follow_progress(c, a, stood_still);
  update_roster(c);
  if (m.proposed) pursue_roster(c);
  take_confirmation(c);
  m.opened |= m.proposed && m.confirmed;
  if (std::ranges::any_of(m.awaited, [](const Awaited& a) { return !a.needs; })) c.wake_at(c.now + kLookAtJoiner);
}

void set_rule(Core& c, bool active) {
  MemberState& m = c.members;
  MemberRule rule{.version = m.rule.version, .active = active, .losses = m.rule.losses};
  // Nobody is elected for a primary without slots.
  rule.closed = active && !m.opened && c.self->owns_slots();
  for (const Awaited& a : m.awaited) {
    rule.awaited.push_back(a.member);
    rule.members += a.is_whole() ? 1U : 0U;
  }
  const bool joins = std::ranges::any_of(m.awaited, [&](const Awaited& a) { return a.since_version > rule.version; });
  if (joins) ++rule.version;
  if (rule == m.rule) return;
  const bool switched = rule.active != m.rule.active;
  m.rule = std::move(rule);
  c.changed(Urgency::kNow);
  // The replicas acknowledge at once only while their primary wants that.
  if (!switched) return;
  for (Node* replica : c.self->replicas) send_ping(c, *replica);
}

}  // namespace

void review_members(Core& c) {
  MemberState& m = c.members;
  const bool serves = c.self->is_primary() && c.loaded && !c.awaiting.active && !c.restart.waits;
  const bool active = serves && c.config.acknowledge_replica && !is_lone(c);
  if (!active && !m.rule.active && c.rosters.all().empty()) return;
  if (active != m.rule.active) m = {.rule = m.rule, .serves_since = c.now, .reviewed_at = c.now};
  if (active) {
    lead(c);
  } else if (c.self->is_primary() && c.loaded) {
    if (serves && c.can_save() && c.rosters.binding(c.self->id) != nullptr) propose_roster(c, false, {});
    pursue_roster(c);
  }
  set_rule(c, active);
}

std::optional<std::vector<NodeId>> shown_members(const Core& c) {
  if (c.self->is_primary()) return c.members.opened ? std::optional(c.members.confirmed_members) : std::nullopt;
  const bus::Roster* roster = c.self->primary != nullptr ? c.rosters.binding(c.self->primary->id) : nullptr;
  if (roster == nullptr) return std::nullopt;
  std::vector<NodeId> members;
  for (const bus::Roster::Member& member : c.rosters.members_of(roster->primary)) {
    if (member.node != c.self->id || is_member(c)) members.push_back(member.node);
  }
  return members;
}

}  // namespace guccho::cluster
