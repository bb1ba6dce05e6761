// The voter's side of an election: when it gives its vote, and how it refuses.
#include "node/cluster/decisions/voting.h"

#include <fmt/core.h>

#include "node/cluster/acceptor/acceptor.h"
#include "node/cluster/acceptor/proposal.h"
#include "node/cluster/copy/local_copy.h"
#include "node/cluster/failures/failure_detector.h"
#include "node/cluster/files/state_files.h"
#include "node/cluster/links/links.h"
#include "node/cluster/voters/voters.h"

namespace guccho::cluster {

// The reasons beside the acceptor's conflicts. Empty: there is none.
std::string Voting::reason_to_refuse(const Node& sender, const bus::Header& h) {
  const bool force = (h.message_flags & bus::kMessageForceAck) != 0;
  if (!files_->can_save()) return "StateNotSaved: " + files_->error();
  if (sender.is_primary()) return "it is a master node";
  if (sender.primary == nullptr) return "I don't know its master";
  const Node& primary = *sender.primary;
  if (&primary == self_ ? !force : (!primary.failed() && !force)) return "its master is up";
  if (h.own && !voters_->may_elect_for(primary, h.own->electorate_tag))
    return "its master counts by another voter list";
  if (h.own && failures_->has_served_within(primary, sender, std::chrono::seconds(h.own->needed_silence_s))) {
    return "its master has served without it for longer than cluster-replica-validity-factor allows";
  }
  const Millis wait = config_.node_timeout * 2;
  // The one that we voted for may stand again: it has not won, or it would not ask.
  const bool another = primary.voted_replica != sender.id || !sender.is_guccho();
  if (another && primary.voted_time && now() - *primary.voted_time < wait) {
    const auto left = std::chrono::ceil<Millis>(wait - (now() - *primary.voted_time));
    return fmt::format("an earlier vote in its shard holds for another {} ms", left.count());
  }
  return {};
}

void Voting::report_refusal(const Node& sender, const bus::Header& h, std::string_view why) {
  const auto denied = std::pair(sender.id, h.current_epoch);
  const LogLevel level = denied == last_denied_ ? LogLevel::kDebug : LogLevel::kNotice;  // it asks again and again
  last_denied_ = denied;
  step_->log(level, fmt::format("Failover auth denied to {}: {}", sender.id.view(), why));
}

// May we vote for this candidate at all? Both must count by the same voters, or two majorities need not meet.
bool Voting::same_electorate(const bus::Header& h) {
  if (voters_->is_unsure()) return false;
  if (!voters_->votes_by_list()) return self_->is_primary() && self_->owns_slots();
  // A Redis replica counts primaries, and its majority need not meet one of the list. With it in the cluster they will
  // vote soon (electorate.cc).
  if (!h.own) return false;
  if (voters_->accepted_small_list()) return false;
  return voters_->is_voter(*self_) && voters_->names_our_list(*h.own);
}

void Voting::on_auth_request(const Node& sender, const bus::Message& request) {
  const bus::Header& h = request.header;
  const auto* body = std::get_if<bus::ClaimBody>(&request.body);
  const bus::Standing standing = body != nullptr ? body->standing : bus::Standing();
  sender.stood_at = now();
  if (body != nullptr) acceptor_->learn_in_sync_sets(body->ledger);
  if (!same_electorate(h)) {
    if (voters_->is_voter(*self_)) report_refusal(sender, h, "it counts by other voters, or ours are not certain");
    return;
  }
  const auto vote = [&] {
    bus::Message m{.header = links_->make_header(bus::MessageType::kFailoverAuthAck, &sender),
                   .body = bus::EmptyBody{}};
    m.header.current_epoch = acceptor_->last_vote();
    if (sender.version.knows_claims())
      m.body = bus::ClaimBody{.ledger = acceptor_->ledger(), .witness = copy_->witness_for(sender)};
    links_->send(sender, std::move(m));
  };
  if (acceptor_->has_voted_for(sender.id, h.current_epoch) && files_->can_save()) {
    vote();  // in case the first was lost
    return;
  }
  std::string why = reason_to_refuse(sender, h);
  if (why.empty()) why = acceptor_->agree(Proposal::of_vote(sender, h, standing)).value_or(Objection()).text;
  if (!why.empty()) {
    report_refusal(sender, h, why);
    const bool is_taken = h.current_epoch < acceptor_->current_epoch() || h.current_epoch <= acceptor_->last_vote();
    if (is_taken && sender.version.knows_healing()) {
      links_->send_claim(sender, bus::ClaimBody::Step::kEpochTaken, {.epoch = ConfigEpoch(h.current_epoch.value)});
    } else if (sender.primary != nullptr &&
               (sender.primary->config_epoch > h.config_epoch || !acceptor_->may_be_elected(sender, standing))) {
      links_->send_claim(sender, bus::ClaimBody::Step::kNews);
    }
    return;
  }
  sender.primary->voted_time = now();
  sender.primary->voted_replica = sender.id;
  step_->notice(
      fmt::format("Failover auth granted to {} for epoch {}", sender.id.view(), acceptor_->current_epoch().value));
  step_->count("guccho_cluster_votes_total");
  vote();
}

}  // namespace guccho::cluster
