// The candidate's side of an election: it asks for votes and counts them.
#include <fmt/core.h>

#include "node/cluster/copy/local_copy.h"
#include "node/cluster/election/election.h"
#include "node/cluster/failover/manual_failover.h"
#include "node/cluster/failures/failure_detector.h"
#include "node/cluster/files/state_files.h"
#include "node/cluster/gossip/gossip.h"
#include "node/cluster/in_sync/in_sync_replicas.h"
#include "node/cluster/links/links.h"
#include "node/cluster/ownership/slot_ownership.h"
#include "node/cluster/roles/roles.h"
#include "node/cluster/voters/voters.h"

namespace guccho::cluster {
namespace {

constexpr Millis kAskForVotesAgain{200};
// An election and a slot move can block each other by splitting the voters. The candidate then keeps trying for
// kCandidateInsists, and withdraws for kCandidateGivesWay so that the move can be decided.
constexpr Millis kCandidateInsists{200};
constexpr Millis kCandidateGivesWay{500};

}  // namespace

const Election::Turn* Election::turn() const {
  if (const auto* waiting = std::get_if<Waiting>(&state_)) return &waiting->turn;
  const auto* attempt = std::get_if<Collecting>(&state_);
  return attempt != nullptr ? &attempt->turn : nullptr;
}

bool Election::awaits_votes() const {
  return std::holds_alternative<Collecting>(state_) && now() - turn()->start() <= deadline();
}

void Election::cancel() {
  state_ = Idle{};
  failed_attempts_ = timeouts_ = 0;
  logged_obstacle_.reset();
}

void Election::on_new_voter_list() {
  if (std::holds_alternative<Collecting>(state_)) cancel();
}

// Withdraws from the election so that a move of the primary's slots can be decided.
//
// Suppose that half of the voters have voted for this replica, and the rest have agreed to the move. The first group
// now refuses the move, and the second group refuses this replica, so neither side can reach a majority. This replica
// breaks the tie by announcing that it no longer stands, which frees the first group to agree to the move.
void Election::give_way_to_claim() {
  if (!awaits_votes() || now() - turn()->start() < kCandidateInsists) return;
  step_->notice("This replica leaves the election, so that a move of its primary's slots can be decided.");
  step_->mark(Mark::kCandidateGivesWay);
  cancel();
  withdrawn_until_ = now() + kCandidateGivesWay;
  gossip_->broadcast_pong();
}

void Election::report(Obstacle obstacle) {
  if (std::exchange(logged_obstacle_, obstacle) != obstacle)
    step_->notice(fmt::format("Currently unable to failover: {}", describe(obstacle)));
}

void Election::send_request(const Collecting& attempt, const Node& to) {
  if (!to.is_peer() || !links_->is_open(to)) return;
  const bool is_forced = manual_failover_->forces_election();
  bus::Message m{links_->make_header(bus::MessageType::kFailoverAuthRequest, &to), bus::EmptyBody()};
  m.header.current_epoch = attempt.epoch;  // The current epoch may have grown since the attempt began.
  if (is_forced) m.header.message_flags |= bus::kMessageForceAck;
  if (!is_forced && !in_sync_->is_in_sync())
    m.header.own->needed_silence_s = static_cast<uint32_t>(needed_silence().count());
  // Only a Guccho voter can check the age of this replica's data.
  if (m.header.own->needed_silence_s != 0 && !to.is_guccho()) return;
  if (attempt.standing != bus::Standing() && to.is_guccho()) {
    bus::ClaimBody body{.ledger = acceptor_->ledger(), .standing = attempt.standing};
    body.ledger.rosters.push_back(
        {.primary = self_->id, .epoch = ConfigEpoch(attempt.epoch.value), .members = {attempt.predecessor}});
    m.body = std::move(body);
  }
  links_->send_message(to, std::move(m));
}

void Election::ask_for_votes(Turn turn) {
  // A voter has one vote per epoch, for all shards together. Failed shards whose turns come before this shard's may
  // already be asking for votes in epochs that this node has not heard of yet. So leave one epoch free for each such
  // shard.
  state_ = Collecting{turn,
                      acceptor_->begin_epoch(turn.shards_ahead),
                      self_->primary->config_epoch,
                      in_sync_->own_standing(),
                      in_sync_->entry_of_primary(),
                      now(),
                      Round(*this)};
  auto& attempt = std::get<Collecting>(state_);
  copy_->forget_witnesses();
  files_->save_now();
  step_->notice(fmt::format("Starting a failover election in epoch {}.", attempt.epoch.value));
  step_->count("guccho_cluster_elections_started_total");
  if (voters_->votes_by_list() && voters_->is_voter(*self_)) {
    acceptor_->vote_for_self();
    attempt.votes.add_acceptance(self_->id);
  }
  step_->wake_at(now() + failures_->repeat_period(kAskForVotesAgain));
  for (const Node* n : *nodes_) {
    if (!gossip_->is_flat() || voters_->is_voter(*n) || are_of_one_shard(*self_, *n)) send_request(attempt, *n);
  }
  if (!gossip_->is_flat()) return;
  for (const Node* n : next_candidates()) {
    if (!voters_->is_voter(*n)) send_request(attempt, *n);
  }
}

// Repeats the request to voters that have not answered. The request may have been lost, or refused silently because the
// voter had not yet flagged the primary FAIL. Redis voters are not asked again, since they log each refusal.
void Election::ask_again(Collecting& attempt) {
  const Micros period = failures_->repeat_period(kAskForVotesAgain);
  if (now() >= attempt.asked_at + period) {
    attempt.asked_at = now();
    for (const Node* n : *nodes_) {
      const bool has_answered = attempt.votes.has_accepted(n->id) || attempt.votes.has_refused(n->id);
      if (n->is_guccho() && voters_->is_voter(*n) && !has_answered) send_request(attempt, *n);
    }
  }
  step_->wake_at(attempt.asked_at + period);
}

// True if the running attempt is out of date. That is so if the primary's config epoch, or this replica's membership in
// the in-sync set, has changed since the attempt began.
bool Election::is_overtaken() const {
  const auto* attempt = std::get_if<Collecting>(&state_);
  if (attempt == nullptr || self_->primary == nullptr) return false;
  if (attempt->standing != in_sync_->own_standing() || (in_sync_->is_left_out() && !attempt->standing.accepts_loss))
    return true;
  return self_->primary->config_epoch != attempt->primary_epoch;
}

void Election::count_votes(const Collecting& attempt) {
  if (is_overtaken()) return;
  if (attempt.votes.depends_on_doubtful_voters()) report(Obstacle::kVoterInDoubt);
  if (!attempt.votes.is_won(false)) return;
  // Take over only if the election is forced, or the primary is still flagged FAIL and has not returned with more data.
  const bool is_needed = self_->primary != nullptr && self_->primary->failed() && !copy_->primary_is_back_with_more();
  if (!is_needed && !manual_failover_->forces_election()) return;
  slots_->take_won_epoch(ConfigEpoch(attempt.epoch.value));
  acceptor_->note_win(attempt.epoch);
  step_->count("guccho_cluster_elections_won_total");
  roles_->take_over("Failover election won: this node is the primary now.", Mandate::kElection);
}

void Election::on_vote(const Node& voter, const bus::Message& m) {
  const auto* body = std::get_if<bus::ClaimBody>(&m.body);
  // First learn the slot owners and promises that came with the vote. They may show that this replica's primary has
  // lost slots or was replaced, which ends the attempt.
  if (body != nullptr && std::holds_alternative<Collecting>(state_)) {
    slots_->learn_owners(body->ledger);
    acceptor_->inherit_promises(body->ledger);
  }
  if (!awaits_votes() || m.header.current_epoch != epoch() || !voters_->is_voter(voter)) return;
  if (voters_->votes_by_list() && (!m.header.own || !voters_->names_our_list(*m.header.own))) return;
  auto& attempt = std::get<Collecting>(state_);
  if (body != nullptr && body->witness && !attempt.votes.has_accepted(voter.id)) copy_->note_witness(*body->witness);
  attempt.votes.add_acceptance(voter.id);
  count_votes(attempt);
}

void Election::on_epoch_taken(const Node& voter, CurrentEpoch taken) {
  auto* attempt = std::get_if<Collecting>(&state_);
  if (attempt != nullptr && attempt->epoch == taken && !attempt->votes.has_accepted(voter.id))
    attempt->votes.add_refusal(voter.id);
}

void Election::review() {
  if (!self_->is_replica() || self_->primary == nullptr || !copy_->is_loaded()) return;
  if (is_overtaken()) cancel();
  if (const std::optional<Obstacle> found = obstacle()) {
    if (found != Obstacle::kNotNeeded) return report(*found);
    if (turn() != nullptr) cancel();
    return;
  }
  schedule();
  const Instant start = turn()->start();
  if (now() < start) return step_->wake_at(start);
  if (now() - start > deadline()) return;
  std::holds_alternative<Waiting>(state_) ? ask_for_votes(*turn()) : ask_again(std::get<Collecting>(state_));
  count_votes(std::get<Collecting>(state_));
}

void Election::audit() const {
  require(turn() == nullptr || self_->is_replica(), "only a replica stands for election");
  require(!awaits_votes() || epoch() <= acceptor_->current_epoch(),
          "a candidate has begun the epoch in which it stands");
}

}  // namespace guccho::cluster
