// The voters agree on the next version of the list by single-decree Paxos. A voter saves each answer before sending it.
#include <tuple>

#include "node/cluster/acceptor/acceptor.h"
#include "node/cluster/copy/local_copy.h"
#include "node/cluster/files/state_files.h"
#include "node/cluster/gossip/gossip.h"
#include "node/cluster/invariant.h"
#include "node/cluster/links/links.h"
#include "node/cluster/voters/voters.h"

namespace guccho::cluster {
namespace {

using BallotStep = bus::ElectorateBody::Step;

constexpr Millis kProposalTimeout{1000};
// How long a proposer pauses after its first timeout, its second, and each later one. On slow disks every proposal
// times out, and retries without a pause would keep the voters from their other work.
constexpr Millis kPausesAfterTimeouts[] = {Millis(0), Millis(5000), Millis(30'000)};

}  // namespace

void Voters::end_overdue_proposal() {
  if (proposer_.phase == Proposer::Phase::kIdle || now() - proposer_.started <= kProposalTimeout) return;
  abandon_proposal();
  proposer_.not_before = now() + step_->jitter(Millis(499));
  if (has_place(*self_) && reaches_quorum())
    proposer_.not_before += kPausesAfterTimeouts[std::min(proposer_.timeouts++, 2U)];
}

void Voters::tick() {
  if (!copy_->is_loaded() || !files_->can_save()) return;
  if (is_unsure()) become_sure_if_harmless();
  if (is_unsure()) return;
  if (list().version == 0) return found_first_list();
  if (list().primaries && slot_owner_count() >= kMinVoters && !has_place(*self_)) return;
  if (is_left_alone()) {
    step_->notice("The other one of two voters was forgotten: going on alone.");
    found_list(list().version + 1, false);
  }
  end_overdue_proposal();
  if (proposer_.phase != Proposer::Phase::kIdle || now() < proposer_.not_before) return;
  // Suppose that this node accepted a next list, and the proposer went down before announcing a decision. Until some
  // list is decided, this node is not *steady*: it might have helped to decide a list that it does not hold (see
  // is_steady_voter()). So after a while this node proposes the accepted list itself.
  const bool is_abandoned = saved_.accepted.version != 0 && (list().chosen || saved_.accepted.chosen) &&
                            now() - accepted_at_ > 3 * kProposalTimeout;
  if (is_abandoned && is_voter(*self_)) {
    step_->mark(Mark::kAbandonedList);
    return propose(saved_.accepted);
  }
  if (!planner_.is_proposer()) return;
  if (const std::optional<bus::VoterList> next = planner_.next_list()) propose(*next);
}

void Voters::propose(const bus::VoterList& value) {
  proposer_ = {.round = std::max(proposer_.round, saved_.promised_round) + 1,
               .value = value,
               .started = now(),
               .timeouts = proposer_.timeouts};
  ask(Proposer::Phase::kPreparing);
}

void Voters::ask(Proposer::Phase phase) {
  proposer_.phase = phase;
  proposer_.answers.clear();
  bus::ElectorateBody question{.step = BallotStep::kPrepare, .version = list().version + 1, .founder = list().founder};
  std::tie(question.ballot_round, question.ballot_node) = Ballot(proposer_.round, self_->id);
  if (phase == Proposer::Phase::kAccepting) {
    question.step = BallotStep::kAccept;
    question.value = proposer_.value;
    std::tie(question.accepted_round, question.accepted_node) = proposer_.accepted_in;
  }
  for (const Node* n : *nodes_) {
    if (n != self_ && is_voter(*n)) send_ballot(*n, question);
  }
  on_answer(self_->id, answer(question));
}

// Sends the ballot, preceded by this node's ledger: the slot owners, election votes and claims (slot moves) that this
// node knows of.
//
// Suppose that a majority voted in an election, and the list then changes several times. Each change can replace a
// voter that took part, until some majority knows nothing of that election. So each change also hands the ledgers on.
void Voters::send_ballot(const Node& to, bus::ElectorateBody body) {
  if (body.value.joint && !to.is_guccho()) return;
  links_->send_claim(to, bus::ClaimBody::Step::kPromises);
  links_->send_message(to, bus::MessageType::kElectorate, std::move(body));
}

bus::ElectorateBody Voters::answer(const bus::ElectorateBody& question) {
  require(!is_unsure(), "a voter that has lost its promises about the list makes no new one");
  bus::ElectorateBody reply{.step = BallotStep::kRefuse, .version = question.version, .founder = list().founder};
  const Ballot ballot{question.ballot_round, question.ballot_node};
  const Ballot promised{saved_.promised_round, saved_.promised_node};
  std::tie(reply.ballot_round, reply.ballot_node) = ballot;
  if (question.founder != list().founder || question.version != list().version + 1 || ballot < promised) {
    std::tie(reply.accepted_round, reply.accepted_node) = promised;
    if (question.founder == list().founder && question.version <= list().version) reply.value = list();
    return reply;
  }
  // Accept only a safe change of the list. When the vote passes from the slot owners straight to listed nodes, the
  // change is safe only if the list names exactly the slot owners.
  //
  // Suppose that a voter accepted such a list in an earlier ballot (`accepted_round` is not 0), and the slot owners
  // have changed since. The list might be decided already, so it must stay acceptable. In that case the list's own
  // voters stand in for the slot owners, and the comparison always passes.
  const bool is_accept = question.step == BallotStep::kAccept;
  if (is_accept &&
      !is_one_change(list(), question.value, question.accepted_round != 0 ? question.value.voters : slot_owners()))
    return reply;
  std::tie(saved_.promised_round, saved_.promised_node) = ballot;
  files_->save_state_file();
  if (!is_accept) {
    reply.step = BallotStep::kPromise;
    reply.accepted_round = saved_.accepted_round;
    reply.accepted_node = saved_.accepted_node;
    reply.value = saved_.accepted;
    return reply;
  }
  std::tie(saved_.accepted_round, saved_.accepted_node) = ballot;
  saved_.accepted = question.value;
  accepted_at_ = now();
  step_->changed(Urgency::kTick);
  // A primary may serve while it reaches exactly half of the voters, but only as long as that half has accepted no next
  // list (see meets_every_majority()). This node has just accepted a next list, so it tells the voting slot owners now.
  for (const Node* n : *nodes_) {
    if (n != self_ && is_slot_owner(*n) && n->is_guccho() && is_voter(*n)) gossip_->send_ping(*n);
  }
  reply.step = BallotStep::kAccepted;
  return reply;
}

// True if a majority of the voters has answered in the present phase of this node's proposal.
bool Voters::has_enough_answers() const {
  if (!list().joint) return proposer_.answers.size() >= quorum();
  // Under a joint list, both the listed nodes and the slot owners vote. The next list leaves the vote to a single
  // group, which must learn what both groups have promised. So a majority of each group must answer.
  Tally answered = tally();
  for (const NodeId& id : proposer_.answers) {
    // A primary that an election might have replaced does not count towards the majority of the slot owners.
    if (const Node* n = nodes_->find(id)) answered.add(*n, acceptor_->may_be_deposed(id, acceptor_->votes()));
  }
  return answered.is_majority();
}

void Voters::on_refusal(const bus::ElectorateBody& reply) {
  if (reply.value.version > list().version && reply.value.founder == list().founder) return adopt(reply.value);
  abandon_proposal();
  proposer_.round = std::max(proposer_.round, reply.accepted_round);
  proposer_.not_before = now() + Millis(100) + step_->jitter(Millis(399));
}

void Voters::on_answer(const NodeId& voter, const bus::ElectorateBody& reply) {
  // Ignore an answer that arrives after the timeout. Suppose that a voter answers, and then restarts without its state
  // file. That voter waits a little longer than the timeout, and then assumes that every proposal that it answered has
  // ended (kProposalsEnded in lost_promises.cc). Counting a late answer would break that assumption.
  if (proposer_.phase == Proposer::Phase::kIdle || now() - proposer_.started > kProposalTimeout) return;
  if (reply.version != list().version + 1 || reply.founder != list().founder) return;
  if (reply.ballot_round != proposer_.round || reply.ballot_node != self_->id) return;
  if (reply.step == BallotStep::kRefuse) return on_refusal(reply);
  const bool is_preparing = proposer_.phase == Proposer::Phase::kPreparing;
  if (reply.step != (is_preparing ? BallotStep::kPromise : BallotStep::kAccepted)) return;
  if (std::ranges::count(proposer_.answers, voter) != 0) return;
  proposer_.answers.push_back(voter);
  // A value that a voter has accepted might be decided already. So drop our own value, and propose the one that was
  // accepted in the greatest ballot.
  const Ballot accepted_in{reply.accepted_round, reply.accepted_node};
  if (is_preparing && reply.value.version != 0 && accepted_in > proposer_.accepted_in) {
    proposer_.accepted_in = accepted_in;
    proposer_.value = reply.value;
  }
  if (!has_enough_answers()) return;
  if (is_preparing) return ask(Proposer::Phase::kAccepting);
  adopt(bus::VoterList(proposer_.value));
  for (const Node* n : *nodes_) {
    if (n != self_ && n->is_guccho()) gossip_->send_ping(*n);
  }
}

void Voters::on_ballot(const Node& sender, const bus::ElectorateBody& body) {
  if (!sender.is_guccho() || is_unsure() || !files_->can_save()) return;
  if (body.step != BallotStep::kPrepare && body.step != BallotStep::kAccept) return on_answer(sender.id, body);
  if (is_voter(*self_) && body.ballot_node == sender.id) send_ballot(sender, answer(body));
}

void Voters::audit() const {
  require(std::ranges::is_sorted(list().voters), "a voter list is sorted");
  require(saved_.accepted.version == 0 || saved_.accepted.version == list().version + 1,
          "a voter accepts only the next version of its list");
  require(saved_.accepted_round <= saved_.promised_round, "a voter accepts only in a ballot that it has promised");
  require(proposer_.phase == Proposer::Phase::kIdle || !is_unsure(), "an unsure voter proposes nothing");
}

}  // namespace guccho::cluster
