// Who votes. With a Redis node among the slot owners, or with three or more of them: the slot-owning
// primaries, as in Redis. In an all-Guccho cluster of one or two primaries: the members of a persisted, versioned voter
// list, so that small clusters have majorities too. Those are the classic rules. Where nodes announce zones or
// machines, chosen_voters.cc makes the list at any size.
//
// The list changes by one voter at a time, and each change is agreed by a majority of the old list (or of the
// slot-owning primaries, when those voted until now), so that a majority of one version always meets a majority of the
// next. Only a single voter takes all the others on at once: of two, the death of the new one would leave no majority,
// and nobody is elected by a list of one. Agreement is single-decree Paxos for each version: PREPARE/PROMISE find out
// whether a value may have been chosen already, ACCEPT/ACCEPTED choose one; every answer is on the voter's disk before
// it leaves. Decided lists spread with heartbeats. A candidate and its voters must count by the same version
// (election.cc).
//
// A list of which no majority is left (its disks are lost, or it is of an old cluster) can never change. Nobody takes
// one over; of a list of two the slot owner goes on alone once the other was forgotten; for a greater one it takes an
// administrator's order. A cluster in which slot-owning primaries vote without ever having agreed on it takes no list
// over but one that says just that: what it decides meanwhile a list's majority need not know.
//
// Two clusters that are joined bring two lists. The one of the greater founder's name is given up: its own majority
// takes one voter after the other off it, until at most two are left, on which nothing can be decided by vote; from
// then on each holder takes the other list, whose majority adds it as a voter. Why no slot gets two owners in one
// epoch: who has accepted a list of at most two votes no more by the one before, so when it is decided no majority of
// the one before is left; and every epoch in which a vote was given before is known to all who learn of the decision,
// because messages carry the sender's current epoch, so who stands for election under the other list takes a greater
// one.
#include "node/cluster/decisions/electorate.h"

#include "node/cluster/decisions/forgotten_votes.h"
#include "node/cluster/decisions/list_adoption.h"
#include "node/cluster/decisions/next_list.h"
#include "node/cluster/files/state_files.h"
#include "node/cluster/gossip/gossip.h"
#include "node/cluster/links/links.h"
#include "node/cluster/persisted.h"
#include "node/cluster/quorum/acceptor.h"
#include "node/cluster/quorum/tally.h"
#include "node/cluster/quorum/voter_list.h"
#include "node/cluster/quorum/voters.h"
#include "node/cluster/state/local_data.h"
#include "node/cluster/state/voter_register.h"

namespace guccho::cluster {
namespace {

using bus::ElectorateBody;
using bus::VoterList;
using ListStep = ElectorateBody::Step;

// A proposal that got no majority by then is given up; the next one uses a greater round.
constexpr Millis kProposalTimeout{1000};
constexpr Millis kSlowProposalPauses[] = {Millis(0), Millis(5000), Millis(30'000)};

}  // namespace

// A joint list hands the promises of each group to the other, so a primary that may have been replaced does not count.
bool ListAgreement::has_enough_answers() {
  if (!electorate_.list().joint) return lists_.proposal.answers.size() >= voters_.quorum();
  Tally tally = voters_.tally();
  for (const NodeId& id : lists_.proposal.answers) {
    if (const Node* n = nodes_->find(id)) tally.add(*n, acceptor_.may_be_deposed(id, acceptor_.votes()));
  }
  return tally.is_majority();
}

ElectorateBody ListAgreement::message(ListStep step) {
  ElectorateBody b{.step = step, .version = electorate_.list().version + 1, .founder = electorate_.list().founder};
  b.ballot_round = lists_.proposal.round;
  b.ballot_node = self_->id;
  return b;
}

// Only the majorities of two neighbouring versions meet, so each change hands the voters' promises on.
void ListAgreement::send_body(const Node& to, ElectorateBody body) {
  if (!can_read(to, body.value)) return;
  links_->send_claim(to, bus::ClaimBody::Step::kPromises);
  links_->send(to, {.header = links_->make_header(bus::MessageType::kElectorate, &to), .body = std::move(body)});
}

// What a voter does with a PREPARE or an ACCEPT; its answer.
ElectorateBody ListAgreement::answer(const ElectorateBody& q) {
  const ElectorateState& s = electorate_.state();
  ElectorateBody a{.step = ListStep::kRefuse, .version = q.version, .founder = s.list.founder};
  a.ballot_round = q.ballot_round;
  a.ballot_node = q.ballot_node;
  const auto ballot = std::pair(q.ballot_round, q.ballot_node);
  if (q.founder != s.list.founder || q.version != s.list.version + 1 || ballot < electorate_.promised()) {
    a.accepted_round = s.promised_round;
    a.accepted_node = s.promised_node;
    if (q.founder == s.list.founder && q.version <= s.list.version) a.value = s.list;
    return a;
  }
  // Who owns slots is looked at when a value is new. One that somebody accepted before may have been chosen: it must
  // stay acceptable when owners change, or no other could ever be chosen either.
  const bool accepted_before = q.accepted_round != 0;
  if (q.step == ListStep::kAccept &&
      !is_one_change(s.list, q.value, accepted_before ? q.value.voters : voters_.slot_owners())) {
    return a;
  }
  electorate_.promise(ballot);
  files_->save_state_file();
  if (q.step == ListStep::kAccept) {
    electorate_.accept_value(q.value);
    lists_.proposal.accepted_at = now();
    a.step = ListStep::kAccepted;
    step_->changed(Urgency::kTick);
    // A slot owner may count on what we can vote for (state.cc): it hears at once that this has changed.
    for (const Node* n : *nodes_) {
      if (n != self_ && is_slot_owner(*n) && n->is_guccho() && voters_.is_voter(*n)) gossip_->send_ping(*n);
    }
    return a;
  }
  a.step = ListStep::kPromise;
  a.accepted_round = s.accepted_round;
  a.accepted_node = s.accepted_node;
  a.value = s.accepted;
  return a;
}

// Asks every decider, ourselves included.
void ListAgreement::ask(ListStep step) {
  lists_.proposal.accepting = step == ListStep::kAccept;
  lists_.proposal.answers.clear();
  ElectorateBody q = message(step);
  if (step == ListStep::kAccept) {
    q.value = lists_.proposal.value;
    q.accepted_round = lists_.proposal.best_accepted_round;  // 0: the value is ours
    q.accepted_node = lists_.proposal.best_accepted_node;
  }
  for (const Node* n : *nodes_) {
    if (n != self_ && voters_.is_voter(*n)) send_body(*n, q);
  }
  on_answer(self_->id, answer(q));
}

void ListAgreement::propose(const VoterList& value) {
  ElectorateProposal& p = lists_.proposal;
  const uint64_t round = std::max(p.round, electorate_.state().promised_round) + 1;
  p = ElectorateProposal{.active = true,
                         .round = round,
                         .value = value,
                         .started = now(),
                         .timeouts = p.timeouts,
                         .accepted_at = p.accepted_at};
  ask(ListStep::kPrepare);
}

void ListAgreement::decided() {
  const VoterList list = lists_.proposal.value;
  list_adoption_.adopt(list);
  for (const Node* n : *nodes_) {
    if (n != self_ && n->is_guccho()) gossip_->send_ping(*n);
  }
}

void ListAgreement::on_refusal(const ElectorateBody& a) {
  ElectorateProposal& p = lists_.proposal;
  if (a.value.version > electorate_.list().version && a.value.founder == electorate_.list().founder) {
    list_adoption_.adopt(a.value);
    return;
  }
  // Somebody else's ballot is ahead: try again beyond it, later.
  p.active = false;
  p.round = std::max(p.round, a.accepted_round);
  p.not_before = now() + Millis{static_cast<int64_t>(100 + step_->rng.below(400))};
}

void ListAgreement::on_answer(const NodeId& from, const ElectorateBody& a) {
  ElectorateProposal& p = lists_.proposal;
  // Who answered so long ago may have forgotten it since (forgotten_votes.cc).
  if (now() - p.started > kProposalTimeout) return;
  if (!p.active || a.version != electorate_.list().version + 1 || a.ballot_round != p.round ||
      a.ballot_node != self_->id || a.founder != electorate_.list().founder) {
    return;
  }
  if (a.step == ListStep::kRefuse) return on_refusal(a);
  if (a.step != (p.accepting ? ListStep::kAccepted : ListStep::kPromise)) return;
  if (std::find(p.answers.begin(), p.answers.end(), from) != p.answers.end()) return;
  p.answers.push_back(from);
  if (a.step == ListStep::kPromise && a.value.version != 0 &&
      std::pair(a.accepted_round, a.accepted_node) > std::pair(p.best_accepted_round, p.best_accepted_node)) {
    p.best_accepted_round = a.accepted_round;
    p.best_accepted_node = a.accepted_node;
    p.value = a.value;  // it may have been chosen: it must be the one
  }
  if (!has_enough_answers()) return;
  if (p.accepting) {
    decided();
  } else {
    ask(ListStep::kAccept);
  }
}

// The proposer may have failed, or may want the value no more. Until the version is decided, this voter is not steady.
bool ListAgreement::holds_abandoned_value() const {
  const ElectorateState& s = electorate_.state();
  return s.accepted.version != 0 && (s.list.chosen || s.accepted.chosen) &&
         now() - lists_.proposal.accepted_at > 3 * kProposalTimeout;
}

void ListAgreement::tick() {
  if (!data_.loaded || !files_->can_save()) return;
  if (electorate_.unsure()) forgotten_votes_.remember_if_harmless();
  if (electorate_.unsure()) return;
  if (electorate_.list().version == 0) return list_adoption_.found_list();
  if (electorate_.list().primaries && voters_.slot_primaries() >= kMinVoters && !has_place(*self_))
    return;  // as it should be
  list_adoption_.go_on_if_left_alone();
  ElectorateProposal& p = lists_.proposal;
  if (p.active && now() - p.started > kProposalTimeout) {
    p.active = false;
    p.not_before = now() + Millis{static_cast<int64_t>(step_->rng.below(500))};
    // On slow disks no proposal ends in time, and each one keeps the voters from their other work.
    if (has_place(*self_) && voters_.reaches_quorum()) p.not_before += kSlowProposalPauses[std::min(p.timeouts++, 2U)];
  }
  if (p.active || now() < p.not_before) return;
  if (holds_abandoned_value() && voters_.is_voter(*self_)) {
    step_->mark(Mark::kAbandonedList);
    return propose(electorate_.state().accepted);
  }
  if (!next_list_.is_proposer()) return;
  if (const VoterList next = next_list_.choose(); next.version != 0) propose(next);
}

void ListAgreement::on_electorate_message(const Node& sender, const ElectorateBody& body) {
  if (!sender.is_guccho() || electorate_.unsure() || !files_->can_save()) return;
  if (body.step != ListStep::kPrepare && body.step != ListStep::kAccept) {
    on_answer(sender.id, body);
    return;
  }
  if (!voters_.is_voter(*self_) || body.ballot_node != sender.id) return;
  send_body(sender, answer(body));
}

}  // namespace guccho::cluster
