// The candidate's side of an election: whether a replica stands, how it asks for votes, and what winning means. Redis
// Cluster specification, "Replica election and promotion".
#include "node/cluster/decisions/election.h"

#include <fmt/core.h>

#include "node/cluster/copy/local_copy.h"
#include "node/cluster/decisions/election_timing.h"
#include "node/cluster/failover/manual_failover.h"
#include "node/cluster/failures/failure_detector.h"
#include "node/cluster/files/state_files.h"
#include "node/cluster/gossip/gossip.h"
#include "node/cluster/in_sync/in_sync_replicas.h"
#include "node/cluster/incarnations/incarnations.h"
#include "node/cluster/links/links.h"
#include "node/cluster/queries/copy_age.h"
#include "node/cluster/queries/siblings.h"
#include "node/cluster/roles/ownership.h"
#include "node/cluster/roles/role_changes.h"
#include "node/cluster/state/candidacy.h"
#include "node/cluster/state/slot_owners.h"
#include "node/cluster/voters/voters.h"

namespace guccho::cluster {
namespace {

constexpr Millis kAskAgain{200};
constexpr const char* kPrimaryIsBack = "PrimaryIsBack: the primary answers again, and may hold more than we do";

}  // namespace

// We hold what an earlier primary of the shard left us, and a sibling that can be reached has synced with this one. It
// may have stood before us and failed: then it stands again.
bool Election::sibling_holds_more() const {
  const NodeId& primary = self_->primary->id;
  if (copy_->held().source == primary) return false;
  bool found = false;
  for (const Node* sibling : siblings_.electable()) {
    const Node& r = *sibling;
    const bool synced = r.generation_heard && r.generation.held_source == primary && !r.generation.held_partial;
    // A restarted one does not stand by itself. The primary asks it on its return, or an order promotes it.
    const bool loads = r.generation.receiving && r.generation.held_source == primary;
    found |= (synced || loads || copy_->is_ahead(r, primary, *self_)) && !r.has(bus::kFlagPfail | bus::kFlagFail);
  }
  return found;
}

// Why this replica does not stand. Null: it may.
const char* Election::reason_not_to_stand() {
  if (incarnations_->is_duplicate()) return "";  // incarnation.cc reports it
  if (voters_->is_unsure()) return "VotesForgotten: what we did as a voter is not known";
  if (voters_->accepted_small_list()) return "SmallVoterList: a list of fewer than three voters is being agreed on";
  if (!files_->can_save()) return "StateNotSaved: the epoch of an election could not be written to disk";
  if (election_.is_withdrawn(now()) || acceptor_->claim_about(self_->primary->id) != nullptr) {
    return "ClaimOpen: a move of the primary's slots is being decided";
  }
  const Node& primary = *self_->primary;
  if (in_sync_->is_left_out() && !manual_failover_->accepts_loss() &&
      (manual_failover_->forces_election() || primary.failed())) {
    return "NoMember: this replica may lack acknowledged writes. The primary or a member must come back; or an "
           "administrator sends CLUSTER FAILOVER FORCE ACCEPT-LOSS";
  }
  if (manual_failover_->forces_election()) return nullptr;
  if (!primary.failed() || !primary.owns_slots()) return "";  // the ordinary case: nothing to report
  // What it gave up before it died we would not take over: a winner of nothing would follow nobody any more.
  if (const auto slots = slots_.claimed_by(primary); slots == nullptr || slots->empty()) return "";
  if (config_.replica_no_failover) return "FailoverOff: cluster-replica-no-failover is set";
  if (voters_->no_automatic_failover()) {
    return "NoAutomaticFailover: fewer than three voters: only a proof of death (CLUSTER FAILOVER TAKEOVER) may raise "
           "us";
  }
  if (copy_->replication().diverged) {
    return "ReplicaDiverged: a write of the primary could not be applied here. CLUSTER FAILOVER FORCE accepts its loss";
  }
  if (copy_->is_outdated()) {
    return "CopyOutdated: this replica lacks the keys of slots that have moved to its shard. A node with these keys "
           "must come back; or an administrator sends CLUSTER FAILOVER FORCE ACCEPT-LOSS";
  }
  if (in_sync_->is_in_sync()) return copy_->primary_is_back_with_more() ? kPrimaryIsBack : nullptr;
  if (const char* reason = copy_age_.data_too_old(); reason != nullptr) return reason;
  if (copy_->primary_is_back_with_more()) return kPrimaryIsBack;
  return sibling_holds_more() ? "OlderData: we never synced with the failed primary, and a sibling did" : nullptr;
}

void Election::report(const char* reason) {
  if (reason == nullptr || *reason == '\0' || !election_.note_obstacle(reason)) return;
  step_->notice(fmt::format("Currently unable to failover: {}", reason));
}

void Election::send_request(const Node& voter) {
  if (voter.in_handshake() || !links_->is_open(voter)) return;
  bus::Message m{.header = links_->make_header(bus::MessageType::kFailoverAuthRequest, &voter),
                 .body = bus::EmptyBody{}};
  // The epoch that we stand in, also when the cluster has moved on: a vote of another epoch must not count here.
  m.header.current_epoch = election_.epoch();
  m.header.own->needed_silence_s = manual_failover_->forces_election() || in_sync_->is_in_sync()
                                       ? 0
                                       : static_cast<uint32_t>(copy_age_.needed_silence().count());
  if (m.header.own->needed_silence_s != 0 && !voter.version.knows_healing()) return;
  if (manual_failover_->forces_election()) m.header.message_flags |= bus::kMessageForceAck;
  if (election_.standing() != bus::Standing() && voter.version.knows_claims()) {
    bus::ClaimBody body{.ledger = acceptor_->ledger(), .standing = election_.standing()};
    body.ledger.rosters.push_back(
        {.primary = self_->id, .epoch = ConfigEpoch(election_.epoch().value), .members = {election_.predecessor()}});
    m.body = std::move(body);
  }
  links_->send(links_->link_of(voter), std::move(m));
}

// A request or its answer may be lost with a connection, or come before the FAIL that makes it good. Guccho voters take
// a repeated request for what it is; Redis ones would log a refusal each time.
void Election::ask_again() {
  Candidacy& e = election_;
  const Instant due = e.asked_at() + failures_->repeat_period(kAskAgain);
  if (now() < due) {
    step_->wake_at(due);
    return;
  }
  e.note_asked(now());
  step_->wake_at(now() + failures_->repeat_period(kAskAgain));
  for (const Node* n : *nodes_) {
    const bool answered = votes_.has_accepted(n->id) || votes_.has_refused(n->id);
    if (n != self_ && n->is_guccho() && voters_->is_voter(*n) && !answered) send_request(*n);
  }
}

void Election::ask_for_votes() {
  Candidacy& e = election_;
  // The shards that go first may have taken the next epochs, and not told so yet.
  e.ask(now(), {acceptor_->begin_epoch(e.shards_ahead()), self_->primary->config_epoch, in_sync_->own_standing(),
                in_sync_->entry_of_primary()});
  votes_ = Round(*this);
  copy_->forget_witnesses();
  files_->save_now();
  step_->notice(fmt::format("Starting a failover election in epoch {}.", e.epoch().value));
  step_->count("guccho_cluster_elections_started_total");
  // On a voter list we have a vote ourselves: given and saved like any other.
  if (voters_->votes_by_list() && voters_->is_voter(*self_)) {
    acceptor_->vote_for_self();
    votes_.add_acceptance(self_->id);
  }
  step_->wake_at(now() + failures_->repeat_period(kAskAgain));
  for (const Node* n : *nodes_) {
    if (n != self_ && (!gossip_->is_flat() || voters_->is_voter(*n) || are_of_one_shard(*self_, *n))) send_request(*n);
  }
  if (!gossip_->is_flat()) return;
  for (const Node* n : election_timing_.next_candidates()) {
    if (!voters_->is_voter(*n)) send_request(*n);
  }
}

// The votes were asked for other slots than the primary has now, and perhaps in its new epoch. Or they
// were asked for by another right than this replica has now.
bool Election::is_overtaken() const {
  if (!election_.has_asked() || self_->primary == nullptr) return false;
  if (election_.standing() != in_sync_->own_standing() ||
      (in_sync_->is_left_out() && !election_.standing().accepts_loss))
    return true;
  return self_->primary->config_epoch != election_.primary_epoch();
}

void Election::count_votes() {
  const Candidacy& e = election_;
  if (!e.has_asked() || is_overtaken()) return;
  if (votes_.depends_on_doubtful_voters()) {
    report("VoterInDoubt: a replica of a voter may have been elected. Start that replica again, or forget it");
  }
  if (!votes_.is_won(false)) return;
  // What it was asked for must still be so: the primary has failed, or it waits for us.
  if (!manual_failover_->forces_election() &&
      (self_->primary == nullptr || !self_->primary->failed() || copy_->primary_is_back_with_more()))
    return;
  if (self_->config_epoch.value < e.epoch().value) nodes_->set_config_epoch(*self_, ConfigEpoch(e.epoch().value));
  acceptor_->note_win(e.epoch());
  step_->count("guccho_cluster_elections_won_total");
  roles_.take_over("Failover election won: this node is the primary now.");
}

void Election::on_auth_ack(const Node& sender, const bus::Message& m) {
  const bus::Header& h = m.header;
  Candidacy& e = election_;
  if (const auto* body = std::get_if<bus::ClaimBody>(&m.body); body != nullptr && e.has_asked()) {
    ownership_.learn_owners(body->ledger);
    acceptor_->inherit_promises(body->ledger);
  }
  if (!e.has_asked() || !self_->is_replica() || h.current_epoch != e.epoch() || !voters_->is_voter(sender)) return;
  if (now() - e.start() > election_.deadline())
    return;  // of an election that has expired, perhaps while we were frozen
  if (voters_->votes_by_list() && (!h.own || !voters_->names_our_list(*h.own))) return;
  if (const auto* body = std::get_if<bus::ClaimBody>(&m.body); body != nullptr && body->witness) {
    if (!votes_.has_accepted(sender.id)) copy_->note_witness(*body->witness);
  }
  votes_.add_acceptance(sender.id);
  count_votes();
}

bool Election::stands_for_election() {
  return copy_->is_loaded() && reason_not_to_stand() == nullptr;
}

void Election::run() {
  if (!self_->is_replica() || self_->primary == nullptr || !copy_->is_loaded()) return;
  if (is_overtaken()) election_.cancel();
  if (const char* reason = reason_not_to_stand(); reason != nullptr) {
    report(reason);
    if (*reason == '\0' && election_.is_scheduled()) election_.cancel();
    return;
  }
  Candidacy& e = election_;
  election_timing_.schedule(votes_, manual_failover_->forces_election());
  if (now() < e.start()) {
    step_->wake_at(e.start());
    return;
  }
  if (now() - e.start() > election_.deadline()) return;  // expired; the retry schedules a new one
  e.has_asked() ? ask_again() : ask_for_votes();
  count_votes();
}

void Election::on_epoch_taken(const Node& voter, CurrentEpoch epoch) {
  if (election_.has_asked() && epoch == election_.epoch() && !votes_.has_accepted(voter.id))
    votes_.add_refusal(voter.id);
}

}  // namespace guccho::cluster
