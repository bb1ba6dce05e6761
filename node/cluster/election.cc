// The candidate's side of an election: whether a replica stands, how it asks for votes, and what winning means. Redis
// Cluster specification, "Replica election and promotion".
#include <fmt/core.h>

#include <algorithm>

#include "node/cluster/electorate.h"
#include "node/cluster/rules.h"

namespace guccho::cluster {

namespace {

constexpr Millis kAskAgain{200};
constexpr const char* kPrimaryIsBack = "PrimaryIsBack: the primary answers again, and may hold more than we do";

// The primary holds writes back, and that ends: what comes later (a process that was stopped reads its sockets before
// it looks at the clock) must not count.
bool forced(const Core& c) {
  return c.manual.until && c.now < *c.manual.until && c.manual.may_start;
}

// We hold what an earlier primary of the shard left us, and a sibling that can be reached has synced with this one. It
// may have stood before us and failed: then it stands again.
bool sibling_holds_more(const Core& c) {
  const NodeId& primary = c.self->primary->id;
  if (c.own.held.source == primary) return false;
  bool found = false;
  for (const Node* sibling : electable_siblings(c)) {
    const Node& r = *sibling;
    const bool synced = r.generation_heard && r.generation.held_source == primary && !r.generation.held_partial;
    // A restarted one does not stand by itself. The primary asks it on its return, or an order promotes it.
    const bool loads = r.generation.receiving && r.generation.held_source == primary;
    found |= (synced || loads || is_ahead(c, r, primary, *c.self)) && !r.has(bus::kFlagPfail | bus::kFlagFail);
  }
  return found;
}

// Why this replica does not stand. Null: it may.
const char* reason_not_to_stand(Core& c) {
  if (c.twin.is_duplicate) return "";  // incarnation.cc reports it
  if (c.voters.unsure()) return "VotesForgotten: what we did as a voter is not known";
  if (accepted_small_list(c)) return "SmallVoterList: a list of fewer than three voters is being agreed on";
  if (!c.can_save()) return "StateNotSaved: the epoch of an election could not be written to disk";
  if (c.election.is_withdrawn(c.now) || claim_about(c, c.self->primary->id) != nullptr) {
    return "ClaimOpen: a move of the primary's slots is being decided";
  }
  Node& primary = *c.self->primary;
  if (is_non_member(c) && !c.manual.accepts_loss && (forced(c) || primary.failed())) {
    return "NoMember: this replica may lack acknowledged writes. The primary or a member must come back; or an "
           "administrator sends CLUSTER FAILOVER FORCE ACCEPT-LOSS";
  }
  if (forced(c)) return nullptr;
  if (!primary.failed() || !primary.owns_slots()) return "";  // the ordinary case: nothing to report
  // What it gave up before it died we would not take over: a winner of nothing would follow nobody any more.
  if (const auto slots = c.slots.claimed_by(primary); slots == nullptr || slots->empty()) return "";
  if (c.config.replica_no_failover) return "FailoverOff: cluster-replica-no-failover is set";
  if (no_automatic_failover(c)) {
    return "NoAutomaticFailover: fewer than three voters: only a proof of death (CLUSTER FAILOVER TAKEOVER) may raise "
           "us";
  }
  if (c.replication.diverged) {
    return "ReplicaDiverged: a write of the primary could not be applied here. CLUSTER FAILOVER FORCE accepts its loss";
  }
  if (is_member(c)) return primary_is_back_with_more(c) ? kPrimaryIsBack : nullptr;
  if (const char* reason = data_too_old(c); reason != nullptr) return reason;
  if (primary_is_back_with_more(c)) return kPrimaryIsBack;
  return sibling_holds_more(c) ? "OlderData: we never synced with the failed primary, and a sibling did" : nullptr;
}

void report(Core& c, const char* reason) {
  if (reason == nullptr || *reason == '\0' || !c.election.note_obstacle(reason)) return;
  c.notice(fmt::format("Currently unable to failover: {}", reason));
}

void send_request(Core& c, Node& voter) {
  if (voter.in_handshake() || !voter.link_open) return;
  bus::Message m{.header = make_header(c, bus::MessageType::kFailoverAuthRequest, &voter), .body = bus::EmptyBody{}};
  // The epoch that we stand in, also when the cluster has moved on: a vote of another epoch must not count here.
  m.header.current_epoch = c.election.epoch();
  m.header.own->needed_silence_s = forced(c) || is_member(c) ? 0 : static_cast<uint32_t>(needed_silence(c).count());
  if (m.header.own->needed_silence_s != 0 && !voter.version.knows_healing()) return;
  if (forced(c)) m.header.message_flags |= bus::kMessageForceAck;
  if (c.election.standing() != bus::Standing() && voter.version.knows_claims()) {
    bus::ClaimBody body{.ledger = make_ledger(c), .standing = c.election.standing()};
    body.ledger.rosters.push_back(
        {.primary = c.self->id, .epoch = ConfigEpoch(c.election.epoch().value), .members = {c.election.predecessor()}});
    m.body = std::move(body);
  }
  send_message(c, voter.link, std::move(m));
}

// A request or its answer may be lost with a connection, or come before the FAIL that makes it good. Guccho voters take
// a repeated request for what it is; Redis ones would log a refusal each time.
void ask_again(Core& c) {
  Candidacy& e = c.election;
  const Instant due = e.asked_at() + repeat_period(c, kAskAgain);
  if (c.now < due) {
    c.wake_at(due);
    return;
  }
  e.note_asked(c.now);
  c.wake_at(c.now + repeat_period(c, kAskAgain));
  for (Node* n : c.nodes) {
    const bool answered = e.votes().contains(n->id) || e.refusals().contains(n->id);
    if (n != c.self && n->is_guccho() && is_voter(c, *n) && !answered) send_request(c, *n);
  }
}

void ask_for_votes(Core& c) {
  Candidacy& e = c.election;
  // The shards that go first may have taken the next epochs, and not told so yet.
  e.ask(c.now,
        {c.epochs.advance(e.shards_ahead()), c.self->primary->config_epoch, own_standing(c), primary_as_member(c)});
  c.sightings.clear();
  c.save_now();
  c.notice(fmt::format("Starting a failover election for epoch {}.", e.epoch().value));
  c.count("guccho_cluster_elections_started_total");
  // On a voter list we have a vote ourselves: given and saved like any other.
  if (votes_by_list(c) && is_voter(c, *c.self)) {
    c.epochs.vote_for(c.self->id);
    e.add_vote(c.self->id);
  }
  c.wake_at(c.now + repeat_period(c, kAskAgain));
  for (Node* n : c.nodes) {
    if (n != c.self && (!c.flat.is_on || is_voter(c, *n) || are_of_one_shard(*c.self, *n))) send_request(c, *n);
  }
  if (!c.flat.is_on) return;
  for (Node* n : next_candidates(c)) {
    if (!is_voter(c, *n)) send_request(c, *n);
  }
}

// The votes were asked for other slots than the primary has now, and perhaps in its new epoch. Or they
// were asked for by another right than this replica has now.
bool is_overtaken(const Core& c) {
  if (!c.election.has_asked() || c.self->primary == nullptr) return false;
  if (c.election.standing() != own_standing(c) || (is_non_member(c) && !c.election.standing().accepts_loss))
    return true;
  return c.self->primary->config_epoch != c.election.primary_epoch();
}

void count_votes(Core& c) {
  if (is_overtaken(c)) return;
  const Candidacy& e = c.election;
  // Only of those who are voters now: one that turned out to have been replaced does not count in the quorum either.
  Tally votes(c);
  Tally with_doubtful(c);
  for (const NodeId& id : e.votes()) {
    const Node* voter = c.find(id);
    if (voter == nullptr) continue;
    votes.add(*voter, may_have_successor(c, c.own.votes, id));
    with_doubtful.add(*voter);
  }
  if (!votes.is_majority() && with_doubtful.is_majority()) {
    report(c, "VoterInDoubt: a replica of a voter may have been elected. Start that replica again, or forget it");
  }
  if (!e.has_asked() || !votes.is_majority()) return;
  // What it was asked for must still be so: the primary has failed, or it waits for us.
  if (!forced(c) && (c.self->primary == nullptr || !c.self->primary->failed() || primary_is_back_with_more(c))) return;
  if (c.self->config_epoch.value < e.epoch().value) c.self->config_epoch = ConfigEpoch(e.epoch().value);
  // Who has won an epoch must not vote in it.
  c.epochs.abstain_up_to(e.epoch());
  c.count("guccho_cluster_elections_won_total");
  take_over(c, "Failover election won: I'm the new master.");
}

}  // namespace

void on_auth_ack(Core& c, Node& sender, const bus::Message& m) {
  const bus::Header& h = m.header;
  Candidacy& e = c.election;
  if (const auto* body = std::get_if<bus::ClaimBody>(&m.body); body != nullptr && e.has_asked()) {
    learn_owners(c, body->ledger);
    inherit_promises(c, body->ledger);
  }
  if (!e.has_asked() || !c.self->is_replica() || h.current_epoch != e.epoch() || !is_voter(c, sender)) return;
  if (c.now - e.start() > election_deadline(c))
    return;  // of an election that has expired, perhaps while we were frozen
  if (votes_by_list(c) && (!h.own || !names_our_list(c, *h.own))) return;
  if (const auto* body = std::get_if<bus::ClaimBody>(&m.body); body != nullptr && body->witness) {
    if (!e.votes().contains(sender.id)) c.sightings.push_back({body->witness->primary, c.now - body->witness->age});
  }
  e.add_vote(sender.id);
  count_votes(c);
}

bool awaits_votes(const Core& c) {
  return c.election.has_asked() && c.now - c.election.start() <= election_deadline(c);
}

bool stands_for_election(Core& c) {
  return c.loaded && reason_not_to_stand(c) == nullptr;
}

void run_election(Core& c) {
  if (!c.self->is_replica() || c.self->primary == nullptr || !c.loaded) return;
  if (is_overtaken(c)) c.election.cancel();
  if (const char* reason = reason_not_to_stand(c); reason != nullptr) {
    report(c, reason);
    if (*reason == '\0' && c.election.is_scheduled()) c.election.cancel();
    return;
  }
  Candidacy& e = c.election;
  schedule_election(c, forced(c));
  if (c.now < e.start()) {
    c.wake_at(e.start());
    return;
  }
  if (c.now - e.start() > election_deadline(c)) return;  // expired; the retry schedules a new one
  e.has_asked() ? ask_again(c) : ask_for_votes(c);
  count_votes(c);
}

void take_over(Core& c, const std::string& reason) {
  Node* old = c.self->primary;
  c.notice(reason);
  if (old != nullptr && old->owns_slots()) record_loss_by_promotion(c, *old);
  if (own_standing(c) != bus::Standing()) void_rosters_of(c, c.self->id, c.self->config_epoch);
  c.nodes.make_primary(*c.self);
  c.own.released_root = TimelineName();
  if (old != nullptr) {
    c.self->root = old->root;
    if (const auto slots = c.slots.claimed_by(*old)) {
      slots->for_each([&c](Slot s) { c.slots.assign(s, *c.self); });
    }
  }
  begin_generation_as_primary(c);
  c.election.cancel();
  end_manual_failover(c);
  c.minority_since.reset();  // whoever let us take over knows of no other
  c.must_save();
  c.emit(PromoteSelf{.reason = reason});
  inherit_moves(c);
  broadcast_pong(c);
}

}  // namespace guccho::cluster
