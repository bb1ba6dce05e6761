// Decides when a replica joins the in-sync set, and when it leaves.
#include "node/cluster/availability/availability.h"
#include "node/cluster/copy/local_copy.h"
#include "node/cluster/failures/failure_detector.h"
#include "node/cluster/files/state_files.h"
#include "node/cluster/gossip/gossip.h"
#include "node/cluster/in_sync/in_sync_replicas.h"
#include "node/cluster/links/health_note.h"
#include "node/cluster/links/links.h"
#include "node/cluster/membership/membership.h"
#include "node/cluster/recovery/recovery.h"
#include "node/cluster/voters/voters.h"

namespace guccho::cluster {
namespace {

// A new primary waits this long for running replicas to join its first in-sync set. With an empty set, the primary
// would acknowledge writes that no other node has.
constexpr Millis kGatherTime{250};
constexpr Millis kMarkPeriod{100};
constexpr Millis kLookAtJoiner{2};

bool lists(const std::vector<InSyncSet::Entry>& entries, const InSyncSet::Entry& entry) {
  return std::ranges::count(entries, entry) != 0;
}

}  // namespace

const InSyncSet* InSyncReplicas::own_set() const {
  return acceptor_->in_sync_sets().binding(self_->id);
}

std::vector<NodeId> InSyncReplicas::electable_replicas() const {
  std::vector<NodeId> replicas;
  for (const Awaited& a : primary_.awaited) {
    if (a.was_listed) replicas.push_back(a.entry.node);
  }
  return replicas;
}

bool InSyncReplicas::waits_for_voters() const {
  return rule_.closed || !std::ranges::all_of(primary_.awaited, &Awaited::keeps_up);
}

void InSyncReplicas::note_lost_slots() {
  ++rule_.losses;
  step_->changed(Urgency::kNow);
}

void InSyncReplicas::on_reelection() {
  primary_.phase = std::min(primary_.phase, Phase::kGathering);
}

void InSyncReplicas::on_port_open() {
  if (primary_.port_check_until) primary_.port_check_until = now();
}

void InSyncReplicas::admit_replicas() {
  if (now() - primary_.marked_at >= kMarkPeriod) {
    primary_.marked_at = now();
    primary_.older_mark = std::exchange(primary_.newer_mark, copy_->replication().offset);
  }
  for (const ReplicaProgress& replica : copy_->replication().replicas) {
    const bool is_awaited =
        std::ranges::any_of(primary_.awaited, [&](const Awaited& a) { return a.entry.node == replica.node; });
    if (is_awaited || !nodes_->contains(replica.node) || replica.received < primary_.older_mark) continue;
    primary_.awaited.push_back(
        {.entry = {replica.node, replica.boot}, .since_version = rule_.version + 1, .progress_at = now()});
  }
}

Millis InSyncReplicas::patience() const {
  return std::min(config_.node_timeout, config_.longest_reply_wait / 2);
}

// Updates `replica.keeps_up`. A replica keeps up if all of these hold:
// - It is a known node.
// - It is linked, and its boot ID is unchanged.
// - It has made progress within the node timeout, and within half of the time that a reply may wait. Having the whole
// log counts as progress. The timeout restarts if this primary was suspended.
void InSyncReplicas::follow_progress(Awaited& replica, bool was_suspended) {
  const ReplicationStatus& status = copy_->replication();
  const auto report = std::ranges::find_if(
      status.replicas, [&](const ReplicaProgress& p) { return InSyncSet::Entry{p.node, p.boot} == replica.entry; });
  const bool is_linked = report != status.replicas.end();
  if (!replica.needs && status.rule_version >= replica.since_version) replica.needs = status.offset;
  if (is_linked) {
    if (report->received > replica.received || report->received >= status.offset) replica.progress_at = now();
    replica.received = std::max(replica.received, report->received);
  }
  if (was_suspended && replica.keeps_up) replica.progress_at = now();
  replica.keeps_up = is_linked && nodes_->contains(replica.entry.node) && now() - replica.progress_at <= patience();
}

bool InSyncReplicas::keep_gathering(const Entries& entries) {
  if (availability_->down_reason() == DownReason::kRejoining) primary_.serves_since = now();
  if (now() >= primary_.serves_since + kGatherTime) return false;
  step_->wake_at(primary_.serves_since + kGatherTime);
  return std::ranges::any_of(nodes_->shard_peers(*self_), [&](const Node* n) {
    return links_->is_reachable(*n) && std::ranges::count(entries, n->id, &InSyncSet::Entry::node) == 0;
  });
}

bool InSyncReplicas::drops_running_replica(const InSyncSet& set, const Entries& entries) const {
  return std::ranges::any_of(set.members, [&](const InSyncSet::Entry& member) {
    const Node* node = nodes_->find(member.node);
    return node != nullptr && links_->is_reachable(*node) && !lists(entries, member);
  });
}

// Returns true once the check of this node's client port is over. The check delays dropping a running replica.
//
// Replicas sync through the client port. Suppose that this port is closed while the bus still works. Then a healthy
// replica falls behind, and clients cannot connect either. The replica should take over, but a dropped replica cannot
// be elected. So this node first asks the judges (the nodes that decide on FAIL) to probe the port.
bool InSyncReplicas::check_own_port() {
  if (primary_.port_check_until) return now() >= *primary_.port_check_until;
  bool has_asked = false;
  for (const Node* n : *nodes_) {
    if (n == self_ || !links_->is_reachable(*n) || !n->is_guccho()) continue;
    if (n->primary == self_) links_->send_note(*n, {HealthNote::Kind::kPortFails, self_->id});
    if (!voters_->is_judge(*n)) continue;
    links_->send_note(*n, {HealthNote::Kind::kProbePorts, self_->id});
    has_asked = true;
  }
  // Wait long enough for the probes and for a takeover, and then allow the drop anyway. If a judge connects,
  // on_port_open() ends the wait early. If no judge could be asked, there is nothing to wait for.
  primary_.port_check_until = now() + (has_asked ? failures_->probe_timeout() + config_.node_timeout : Millis(0));
  return !has_asked;
}

// Returns true if a voter of each majority has recently sent a message to this node's bus port. Dropping a running
// replica waits for that.
//
// Suppose that the bus port is closed, but this node can still send. The voters would store the set without the
// replica, so the replica could no longer be elected. Their confirmations go to the closed port, so this node could
// acknowledge no write either. The shard would be stuck.
bool InSyncReplicas::check_voters_get_through() {
  Tally heard = voters_->tally();
  Tally steady = voters_->tally();
  for (const Node* n : *nodes_) {
    if (n != self_ && now() - failures_->heard_inbound_at(*n) >= config_.node_timeout / 2) continue;
    heard.add(*n);
    if (voters_->is_steady_voter(*n)) steady.add(*n);
  }
  if (voters_->meets_every_majority(heard, steady)) return true;
  // Query the voters, so that each has a reason to send a message to the bus port.
  if (now() < primary_.query_at) return false;
  primary_.query_at = now() + failures_->repeat_period(kMarkPeriod);
  for (const Node* n : *nodes_) {
    if (voters_->is_voter(*n)) links_->send_claim(*n, bus::ClaimBody::Step::kQuery);
  }
  return false;
}

void InSyncReplicas::update_set() {
  Entries entries;
  for (const Awaited& a : primary_.awaited) {
    if (a.keeps_up && a.has_all_writes()) entries.push_back(a.entry);
  }
  const bool is_first = primary_.phase == Phase::kGathering;
  const InSyncSet* last = is_first ? nullptr : own_set();
  const bool drops = last != nullptr && drops_running_replica(*last, entries);
  if (!drops) primary_.port_check_until.reset();
  if (last != nullptr && last->members == entries) return;
  if (!files_->can_save() || (is_first && keep_gathering(entries))) return;
  // Propose a set only while enough voters are reachable. Suppose that this node is cut off with a minority,
  // and drops a healthy replica on the far side. No reply is released, since that takes more voters. But the voters of
  // the minority store the set, and would later refuse to vote for a replica that has every acknowledged write.
  if (availability_->is_confirming_presence() || !voters_->reaches_every_majority()) return;
  if (drops && !(check_own_port() && check_voters_get_through())) return;
  if (!outlasts_power_cut(entries)) return;
  for (Awaited& a : primary_.awaited) a.was_listed |= lists(entries, a.entry);
  if (is_first) primary_.phase = Phase::kProposed;
  propose(true, std::move(entries));
}

// Stops waiting for a replica that has fallen behind, once a set without that replica is stored. A replica
// that no set has ever listed cannot be elected, so this primary stops waiting for it at once.
void InSyncReplicas::take_confirmation() {
  const bool is_stored = primary_.phase != Phase::kGathering && is_confirmed();
  if (is_stored) primary_.phase = Phase::kOpen;
  const InSyncSet* set = is_stored ? own_set() : nullptr;
  std::erase_if(primary_.awaited, [&](const Awaited& a) {
    return !a.keeps_up && (!a.was_listed || (set != nullptr && !lists(set->members, a.entry)));
  });
  if (set == nullptr || std::ranges::equal(primary_.confirmed, set->members, {}, {}, &InSyncSet::Entry::node)) return;
  primary_.confirmed.clear();
  std::string names;
  for (const InSyncSet::Entry& member : set->members) {
    primary_.confirmed.push_back(member.node);
    names += " " + member.node.str();
  }
  step_->changed(Urgency::kNow);
  if (!names.empty()) return step_->notice("Members of this shard:" + names);
  step_->log(LogLevel::kWarning,
             "OneCopy: no replica keeps up. This primary has the only current copy, and nobody can be elected.");
}

void InSyncReplicas::lead() {
  const bool was_suspended = now() - std::exchange(primary_.reviewed_at, now()) > patience() / 2;
  admit_replicas();
  for (Awaited& a : primary_.awaited) follow_progress(a, was_suspended);
  review_sync_order();
  update_set();
  if (primary_.phase != Phase::kGathering) pursue();
  take_confirmation();
  if (std::ranges::any_of(primary_.awaited, [](const Awaited& a) { return !a.needs; }))
    step_->wake_at(now() + kLookAtJoiner);
}

void InSyncReplicas::publish_rule() {
  MemberRule rule{.version = rule_.version, .active = primary_.phase != Phase::kOff, .losses = rule_.losses};
  // Hold all replies until the first set is stored. A primary without slots is exempt: no node is elected in its place.
  rule.closed = rule.active && primary_.phase != Phase::kOpen && self_->owns_slots();
  for (const Awaited& a : primary_.awaited) {
    rule.awaited.push_back(a.entry);
    rule.members += a.has_all_writes() ? 1U : 0U;
    if (a.since_version > rule_.version) rule.version = rule_.version + 1;
  }
  if (rule == rule_) return;
  const bool has_switched = rule.active != rule_.active;
  rule_ = std::move(rule);
  step_->changed(Urgency::kNow);
  // If this primary starts or stops waiting for replicas, send them a heartbeat now. The heartbeat tells them whether
  // to report each write immediately.
  if (has_switched) gossip_->ping_replicas();
}

void InSyncReplicas::review() {
  const bool is_loaded_primary = self_->is_primary() && copy_->is_loaded();
  const bool serves = is_loaded_primary && !recovery_->is_awaiting_takeover() && !recovery_->is_asking_replicas();
  const bool is_on = serves && is_required() && !membership_->is_lone();
  if (!is_on && !rule_.active && acceptor_->in_sync_sets().all().empty()) return review_sync_order();
  if (is_on != rule_.active) {
    primary_ = {.phase = is_on ? Phase::kGathering : Phase::kOff, .serves_since = now(), .reviewed_at = now()};
    restart_round();
  }
  if (is_on) {
    lead();
  } else if (is_loaded_primary) {
    // After a switch to `acknowledge primary`, cancel the in-sync set: propose one that lets voters elect any replica.
    if (serves && files_->can_save() && own_set() != nullptr) propose(false, {});
    pursue();
  }
  review_sync_order();
  publish_rule();
}

void InSyncReplicas::check() const {
  const MemberRule& published = step_->view->member_rule;
  require(!published.active || published.closed || primary_.phase == Phase::kOpen || !self_->owns_slots(),
          "a primary acknowledges nothing before the voters have its in-sync set");
}

}  // namespace guccho::cluster
