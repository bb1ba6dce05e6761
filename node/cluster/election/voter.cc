// The voter's side of an election. It checks a request, and then lets the acceptor check it against earlier promises.
#include <fmt/core.h>

#include "node/cluster/copy/local_copy.h"
#include "node/cluster/election/election.h"
#include "node/cluster/failures/failure_detector.h"
#include "node/cluster/files/state_files.h"
#include "node/cluster/in_sync/in_sync_replicas.h"
#include "node/cluster/leases/leases.h"
#include "node/cluster/links/links.h"
#include "node/cluster/voters/voters.h"

namespace guccho::cluster {

// True if this node is a voter in the election that the request belongs to.
bool Election::shares_voters_with(const bus::Header& request) const {
  if (voters_->is_unsure()) return false;
  // Without a voter list in force, the slot owners vote, as in Redis.
  if (!voters_->votes_by_list()) return is_slot_owner(*self_);
  // The voters are the nodes on a saved list. The candidate must hold the same list as this node, since majorities of
  // different lists need not overlap. A Redis candidate holds no list, so it gets no vote.
  return request.own && !voters_->accepted_small_list() && voters_->is_voter(*self_) &&
         voters_->names_our_list(*request.own);
}

Status Election::check_request(const Node& candidate, const bus::Header& request) const {
  if (!files_->can_save()) return fail("StateNotSaved: " + files_->error());
  if (candidate.is_primary()) return fail("it is a master node");
  if (candidate.primary == nullptr) return fail("I don't know its master");
  const Node& primary = *candidate.primary;
  const bool is_forced = (request.message_flags & bus::kMessageForceAck) != 0;
  if (!primary.failed() && !is_forced) return fail("its master is up");
  if (request.own && !voters_->may_elect_for(primary, request.own->electorate_tag))
    return fail("its master counts by another voter list");
  if (request.own &&
      failures_->has_served_within(primary, candidate, std::chrono::seconds(request.own->needed_silence_s))) {
    return fail("its master has served without it for longer than cluster-replica-validity-factor allows");
  }
  // After a vote, this node waits two node timeouts for the result, and meanwhile refuses further requests from that
  // shard. The exception is a new request from the candidate that got the vote, if that candidate runs Guccho. A Guccho
  // candidate asks in a new epoch only after it has given up its last attempt, so there is no result to wait for.
  const Peer& shard = peers_[primary];
  const Micros left = shard.voted_at ? *shard.voted_at + 2 * config_.node_timeout - now() : Micros(0);
  if (left > Micros(0) && (shard.voted_for != candidate.id || !candidate.is_guccho())) {
    return fail(
        fmt::format("an earlier vote in its shard holds for another {} ms", std::chrono::ceil<Millis>(left).count()));
  }
  return {};
}

void Election::log_refusal(const Node& candidate, const bus::Header& request, std::string_view why) {
  const std::pair refused(candidate.id, request.current_epoch);
  step_->log(std::exchange(last_refused_, refused) == refused ? LogLevel::kDebug : LogLevel::kNotice,
             fmt::format("Failover auth denied to {}: {}", candidate.id.view(), why));
}

// Logs the refusal. The candidate gets an answer only if it can learn something: that it must try another epoch, that
// its primary has a newer epoch, or that it is not in the in-sync set.
void Election::refuse_vote(const Node& candidate, const bus::Header& request, const bus::Standing& standing,
                           std::string_view why) {
  log_refusal(candidate, request, why);
  const bool is_taken =
      request.current_epoch < acceptor_->current_epoch() || request.current_epoch <= acceptor_->last_vote();
  if (is_taken && candidate.is_guccho()) {
    links_->send_claim(candidate, bus::ClaimBody::Step::kEpochTaken,
                       {.epoch = ConfigEpoch(request.current_epoch.value)});
  } else if (candidate.primary != nullptr && (candidate.primary->config_epoch > request.config_epoch ||
                                              !acceptor_->may_be_elected(candidate, standing))) {
    links_->send_claim(candidate, bus::ClaimBody::Step::kNews);
  }
}

void Election::send_vote(const Node& candidate) {
  bus::Message m{links_->make_header(bus::MessageType::kFailoverAuthAck, &candidate), bus::EmptyBody()};
  m.header.current_epoch = acceptor_->last_vote();
  if (candidate.is_guccho())
    m.body = bus::ClaimBody{.ledger = acceptor_->ledger(), .witness = copy_->witness_for(candidate)};
  links_->send_message(candidate, std::move(m));
}

void Election::on_vote_request(const Node& candidate, const bus::Message& m) {
  const bus::Header& request = m.header;
  const auto* body = std::get_if<bus::ClaimBody>(&m.body);
  const bus::Standing standing = body != nullptr ? body->standing : bus::Standing();
  peers_[candidate].stood_at = now();
  if (body != nullptr) acceptor_->learn_in_sync_sets(body->ledger);
  if (!shares_voters_with(request)) {
    if (voters_->is_voter(*self_))
      log_refusal(candidate, request, "it counts by other voters, or ours are not certain");
    return;
  }
  // Repeat a vote that this candidate already got in this epoch, since the first answer may have been lost.
  if (acceptor_->has_voted_for(candidate.id, request.current_epoch) && files_->can_save()) return send_vote(candidate);
  if (const Status allowed = check_request(candidate, request); !allowed)
    return refuse_vote(candidate, request, standing, allowed.error().text);
  if ((request.message_flags & bus::kMessageForceAck) == 0 && leases_->time_left_for(*candidate.primary) > Micros(0)) {
    early_requests_.insert_or_assign(candidate.id, m);
    return;
  }
  if (!standing.accepts_loss && !in_sync_->knows_set_of(*candidate.primary))
    return log_refusal(candidate, request, "this node has lost its state, and does not know the in-sync replicas");
  if (const auto objection = acceptor_->agree(Proposal::of_vote(candidate, request, standing)))
    return refuse_vote(candidate, request, standing, objection->text);
  peers_[*candidate.primary].voted_at = now();
  peers_[*candidate.primary].voted_for = candidate.id;
  step_->notice(
      fmt::format("Failover auth granted to {} for epoch {}", candidate.id.view(), acceptor_->current_epoch().value));
  step_->count("guccho_cluster_votes_total");
  send_vote(candidate);
}

void Election::review_early_requests() {
  for (auto each = early_requests_.begin(); each != early_requests_.end();) {
    const Node* candidate = nodes_->find(each->first);
    const bool may_win = candidate != nullptr && candidate->primary != nullptr && candidate->primary->failed();
    if (const Micros left = may_win ? leases_->time_left_for(*candidate->primary) : Micros(0); left > Micros(0)) {
      step_->wake_at(now() + left);
      ++each;
      continue;
    }
    const auto request = early_requests_.extract(each++);
    if (may_win) on_vote_request(*candidate, request.mapped());
  }
}

}  // namespace guccho::cluster
