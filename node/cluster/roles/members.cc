// Which replicas a primary waits for. Each replica that any roster may make electable has each acknowledged write:
//
// - The primary first waits for a replica. It lists the replica once that has all earlier writes.
// - It stops waiting for a listed replica only when a majority has a roster without it.
// - It acknowledges nothing until a majority has its first roster. That ends the rosters of its predecessor.
#include "node/cluster/roles/members.h"

#include "node/cluster/acceptor/acceptor.h"
#include "node/cluster/copy/local_copy.h"
#include "node/cluster/failures/failure_detector.h"
#include "node/cluster/files/state_files.h"
#include "node/cluster/gossip/gossip.h"
#include "node/cluster/links/health_note.h"
#include "node/cluster/links/links.h"
#include "node/cluster/membership/membership.h"
#include "node/cluster/recovery/recovery.h"
#include "node/cluster/roles/roster.h"
#include "node/cluster/voters/tally.h"
#include "node/cluster/voters/voters.h"

namespace guccho::cluster {
namespace {

using Awaited = MemberState::Awaited;

// The first roster waits so long for replicas that are alive, so that the shard does not begin with one copy.
constexpr Millis kGatherMembers{250};
constexpr Millis kMarkPeriod{100};
constexpr Millis kLookAtJoiner{2};

}  // namespace

const ReplicaProgress* InSyncReplicas::progress_of(const bus::Roster::Entry& member) const {
  const auto found = std::ranges::find_if(copy_->replication().replicas, [&](const ReplicaProgress& p) {
    return p.node == member.node && p.boot == member.boot;
  });
  return found != copy_->replication().replicas.end() ? &*found : nullptr;
}

void InSyncReplicas::follow_progress(Awaited& a, bool stood_still) {
  const ReplicaProgress* progress = progress_of(a.member);
  if (!a.needs && copy_->replication().rule_version >= a.since_version) a.needs = copy_->replication().offset;
  if (progress != nullptr) {
    if (progress->received > a.received || progress->received >= copy_->replication().offset) a.progress_at = now();
    a.received = std::max(a.received, progress->received);
  }
  if (stood_still && a.keeps_up) a.progress_at = now();
  a.keeps_up =
      progress != nullptr && nodes_->find(a.member.node) != nullptr && now() - a.progress_at <= config_.node_timeout;
}

bool InSyncReplicas::is_awaited(const NodeId& node) const {
  return std::ranges::any_of(members_.awaited, [&](const Awaited& a) { return a.member.node == node; });
}

void InSyncReplicas::admit_replicas() {
  MemberState& m = members_;
  if (now() - m.marked_at >= kMarkPeriod) {
    m.marked_at = now();
    m.older_mark = std::exchange(m.newer_mark, copy_->replication().offset);
  }
  for (const ReplicaProgress& p : copy_->replication().replicas) {
    if (is_awaited(p.node) || nodes_->find(p.node) == nullptr || p.received < m.older_mark) continue;
    m.awaited.push_back({.member = {p.node, p.boot}, .since_version = m.rule.version + 1, .progress_at = now()});
  }
}

std::vector<bus::Roster::Entry> InSyncReplicas::wanted_members() const {
  std::vector<bus::Roster::Entry> members;
  for (const Awaited& a : members_.awaited) {
    if (a.keeps_up && a.is_whole()) members.push_back(a.member);
  }
  return members;
}

bool InSyncReplicas::gathers_members(const std::vector<bus::Roster::Entry>& members) {
  MemberState& m = members_;
  if (!service_.state_ok && service_.down_reason == DownReason::kRejoining) m.serves_since = now();
  if (now() >= m.serves_since + kGatherMembers) return false;
  step_->wake_at(m.serves_since + kGatherMembers);
  return std::ranges::any_of(nodes_->shard_peers(*self_), [&](const Node* n) {
    return links_->is_reachable(*n) && std::ranges::count(members, n->id, &bus::Roster::Entry::node) == 0;
  });
}

// A roster that only a minority stores would keep a good replica from its election, and let no reply go.
bool InSyncReplicas::reaches_majority() {
  return !service_.absence.active && voters_->reaches_quorum();
}

// If this primary's inbound ports are closed, voters would store a roster without the replica, and their confirmation
// would never arrive. The replica could not be elected then. So the voters must first get through on their own links.
bool InSyncReplicas::voters_get_through() {
  Tally heard = voters_->tally();
  for (const Node* n : *nodes_) {
    if (n == self_ || now() - failures_->heard_inbound_at(*n) < config_.node_timeout / 2) heard.add(*n);
  }
  if (heard.is_majority()) return true;
  if (now() < members_.query_at) return false;
  members_.query_at = now() + failures_->repeat_period(kMarkPeriod);
  for (const Node* n : *nodes_) {
    if (voters_->is_voter(*n)) links_->send_claim(*n, bus::ClaimBody::Step::kQuery);
  }
  return false;
}

// Returns false if no judge can answer.
bool InSyncReplicas::ask_judges_about_port() {
  bool has_asked = false;
  for (const Node* n : *nodes_) {
    if (n == self_ || !links_->is_reachable(*n) || !n->version.knows_health_notes()) continue;
    if (n->primary == self_) links_->send_note(*n, {.kind = HealthNote::Kind::kPortFails, .about = self_->id});
    if (!voters_->is_judge(*n)) continue;
    links_->send_note(*n, {.kind = HealthNote::Kind::kProbePorts, .about = self_->id});
    has_asked = true;
  }
  return has_asked;
}

// A replica also falls behind if this primary's client port is closed, and must then stay electable. So the replica
// stays until a judge has reached the port, or until the time for a takeover is over.
bool InSyncReplicas::has_checked_port() {
  std::optional<Instant>& until = members_.port_check_until;
  if (!until) until = now() + (ask_judges_about_port() ? failures_->probe_timeout() + config_.node_timeout : Millis(0));
  return now() >= *until;
}

bool InSyncReplicas::drops_running_replica(const bus::Roster& roster,
                                           const std::vector<bus::Roster::Entry>& members) const {
  return std::ranges::any_of(roster.members, [&](const bus::Roster::Entry& member) {
    const Node* node = nodes_->find(member.node);
    return node != nullptr && links_->is_reachable(*node) && std::ranges::count(members, member) == 0;
  });
}

void InSyncReplicas::update_roster() {
  MemberState& m = members_;
  std::vector<bus::Roster::Entry> members = wanted_members();
  const bus::Roster* roster = acceptor_->in_sync_sets().binding(self_->id);
  const bool drops = m.proposed && roster != nullptr && drops_running_replica(*roster, members);
  if (!drops) m.port_check_until.reset();
  if (m.proposed && roster != nullptr && roster->members == members) return;
  if (!files_->can_save() || (!m.proposed && gathers_members(members)) || !reaches_majority()) return;
  if (drops && !(has_checked_port() && voters_get_through())) return;
  for (Awaited& a : m.awaited) a.listed |= std::ranges::count(members, a.member) != 0;
  m.proposed = true;
  rosters_.propose_roster(true, std::move(members));
}

void InSyncReplicas::take_confirmation() {
  MemberState& m = members_;
  const bus::Roster* roster =
      m.proposed && rosters_.is_confirmed() ? acceptor_->in_sync_sets().binding(self_->id) : nullptr;
  std::erase_if(m.awaited, [&](const Awaited& a) {
    return !a.keeps_up && (!a.listed || (roster != nullptr && std::ranges::count(roster->members, a.member) == 0));
  });
  if (roster == nullptr) return;
  std::vector<NodeId> members;
  for (const bus::Roster::Entry& member : roster->members) members.push_back(member.node);
  if (m.confirmed_members == members) return;
  std::string names;
  for (const NodeId& id : members) names += " " + id.str();
  step_->log(members.empty() ? LogLevel::kWarning : LogLevel::kNotice,
             members.empty()
                 ? "OneCopy: no replica keeps up. This primary has the only current copy, and nobody can be elected."
                 : "Members of this shard:" + names);
  m.confirmed_members = std::move(members);
  step_->changed(Urgency::kNow);
}

void InSyncReplicas::lead() {
  MemberState& m = members_;
  const bool stood_still = now() - std::exchange(m.reviewed_at, now()) > config_.node_timeout / 2;
  admit_replicas();
  for (Awaited& a : m.awaited) follow_progress(a, stood_still);
  update_roster();
  if (m.proposed) rosters_.pursue_roster();
  take_confirmation();
  m.opened |= m.proposed && rosters_.is_confirmed();
  if (std::ranges::any_of(m.awaited, [](const Awaited& a) { return !a.needs; })) step_->wake_at(now() + kLookAtJoiner);
}

void InSyncReplicas::set_rule(bool active) {
  MemberState& m = members_;
  MemberRule rule{.version = m.rule.version, .active = active, .losses = m.rule.losses};
  // Nobody is elected for a primary without slots.
  rule.closed = active && !m.opened && self_->owns_slots();
  for (const Awaited& a : m.awaited) {
    rule.awaited.push_back(a.member);
    rule.members += a.is_whole() ? 1U : 0U;
  }
  const bool joins = std::ranges::any_of(m.awaited, [&](const Awaited& a) { return a.since_version > rule.version; });
  if (joins) ++rule.version;
  if (rule == m.rule) return;
  const bool switched = rule.active != m.rule.active;
  m.rule = std::move(rule);
  step_->changed(Urgency::kNow);
  // The replicas acknowledge at once only while their primary wants that.
  if (!switched) return;
  gossip_->ping_replicas();
}

void InSyncReplicas::review() {
  MemberState& m = members_;
  const bool serves = self_->is_primary() && copy_->is_loaded() && !recovery_->is_awaiting_takeover() &&
                      !recovery_->is_asking_replicas();
  const bool active = serves && config_.acknowledge_replica && !membership_->is_lone();
  if (!active && !m.rule.active && acceptor_->in_sync_sets().all().empty()) return;
  if (active != m.rule.active) {
    m = {.rule = m.rule, .serves_since = now(), .reviewed_at = now()};
    rosters_.restart_round();
  }
  if (active) {
    lead();
  } else if (self_->is_primary() && copy_->is_loaded()) {
    if (serves && files_->can_save() && acceptor_->in_sync_sets().binding(self_->id) != nullptr)
      rosters_.propose_roster(false, {});
    rosters_.pursue_roster();
  }
  set_rule(active);
}

}  // namespace guccho::cluster
