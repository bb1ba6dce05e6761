// The voter's side of an election: when it gives its vote, and how it refuses.
#include <fmt/core.h>

#include <algorithm>

#include "node/cluster/electorate.h"
#include "node/cluster/rules.h"

namespace guccho::cluster {
namespace {

// Why a vote is refused; empty: it is given.
std::string reason_to_refuse(Core& c, const Node& sender, const bus::Header& h, const bus::Standing& standing) {
  const bool force = (h.message_flags & bus::kMessageForceAck) != 0;
  if (!c.can_save()) return "StateNotSaved: " + c.disk_error;
  if (h.current_epoch < c.epochs.current()) {
    return fmt::format("reqEpoch ({}) < curEpoch({})", h.current_epoch.value, c.epochs.current().value);
  }
  if (c.epochs.last_vote() >= c.epochs.current())
    return fmt::format("already voted for epoch {}", c.epochs.last_vote().value);
  if (sender.is_primary()) return "it is a master node";
  if (sender.primary == nullptr) return "I don't know its master";
  const Node& primary = *sender.primary;
  if (&primary == c.self ? !force : (!primary.failed() && !force)) return "its master is up";
  if (h.own && !may_elect_for(c, primary, h.own->electorate_tag)) return "its master counts by another voter list";
  if (claim_about(c, primary.id) != nullptr) return "a move of its master's slots is being decided";
  if (!may_be_elected(c, sender, standing)) return "it is no member of its shard";
  if (h.own && has_served_within(c, primary, sender, std::chrono::seconds(h.own->needed_silence_s))) {
    return "its master has served without it for longer than cluster-replica-validity-factor allows";
  }
  const Millis wait = c.config.node_timeout * 2;
  // The one that we voted for may stand again: it has not won, or it would not ask.
  const bool another = primary.voted_replica != sender.id || !sender.is_guccho();
  if (another && primary.voted_time && c.now - *primary.voted_time < wait) {
    const auto left = std::chrono::ceil<Millis>(wait - (c.now - *primary.voted_time));
    return fmt::format("can't vote about this master before {} milliseconds", left.count());
  }
  std::string newer;
  if (h.slots != nullptr) {
    h.slots->for_each([&](Slot s) {
      const Node* owner = c.slots.owner(s);
      if (newer.empty() && owner != nullptr && owner->config_epoch > h.config_epoch) {
        newer =
            fmt::format("slot {} epoch ({}) > reqEpoch ({})", s.value, owner->config_epoch.value, h.config_epoch.value);
      }
    });
  }
  return newer;
}

void report_refusal(Core& c, const Node& sender, const bus::Header& h, std::string_view why) {
  const auto denied = std::pair(sender.id, h.current_epoch);
  const LogLevel level = denied == c.last_denied ? LogLevel::kDebug : LogLevel::kNotice;  // it asks again and again
  c.last_denied = denied;
  c.log(level, fmt::format("Failover auth denied to {}: {}", sender.id.view(), why));
}

// May we vote for this candidate at all? Both must count by the same voters, or two majorities need not meet.
bool same_electorate(Core& c, const bus::Header& h) {
  if (c.voters.unsure()) return false;
  if (!votes_by_list(c)) return c.self->is_primary() && c.self->owns_slots();
  // A Redis replica counts primaries, and its majority need not meet one of the list. With it in the cluster they will
  // vote soon (electorate.cc).
  if (!h.own) return false;
  if (accepted_small_list(c)) return false;
  return is_voter(c, *c.self) && names_our_list(c, *h.own);
}

}  // namespace

void on_auth_request(Core& c, Node& sender, const bus::Message& request) {
  const bus::Header& h = request.header;
  const auto* body = std::get_if<bus::ClaimBody>(&request.body);
  const bus::Standing standing = body != nullptr ? body->standing : bus::Standing();
  sender.stood_at = c.now;
  if (body != nullptr) learn_rosters(c, body->ledger);
  if (!same_electorate(c, h)) {
    if (is_voter(c, *c.self)) report_refusal(c, sender, h, "it counts by other voters, or ours are not certain");
    return;
  }
  const auto vote = [&c, &sender] {
    bus::Message m{.header = make_header(c, bus::MessageType::kFailoverAuthAck, &sender), .body = bus::EmptyBody{}};
    m.header.current_epoch = c.epochs.last_vote();
    if (sender.version.knows_claims())
      m.body = bus::ClaimBody{.ledger = make_ledger(c), .witness = witness_for(c, sender)};
    send_to(c, sender, std::move(m));
  };
  if (c.epochs.has_voted_for(sender.id, h.current_epoch) && c.can_save()) {
    vote();  // in case the first was lost
    return;
  }
  if (const std::string why = reason_to_refuse(c, sender, h, standing); !why.empty()) {
    report_refusal(c, sender, h, why);
    const bool is_taken = h.current_epoch < c.epochs.current() || h.current_epoch <= c.epochs.last_vote();
    if (is_taken && sender.version.knows_healing()) {
      send_claim_message(c, sender, bus::ClaimBody::Step::kEpochTaken, {.epoch = ConfigEpoch(h.current_epoch.value)});
    } else if (sender.primary != nullptr &&
               (sender.primary->config_epoch > h.config_epoch || !may_be_elected(c, sender, standing))) {
      send_claim_message(c, sender, bus::ClaimBody::Step::kNews);
    }
    return;
  }
  c.epochs.vote_for(sender.id);
  sender.primary->voted_time = c.now;
  sender.primary->voted_replica = sender.id;
  if (sender.version.knows_claims()) remember_vote(c, {sender.id, sender.primary->id, c.epochs.current()});
  if (standing != bus::Standing()) void_rosters_of(c, sender.id, ConfigEpoch(c.epochs.current().value));
  c.save_now();
  c.notice(fmt::format("Failover auth granted to {} for epoch {}", sender.id.view(), c.epochs.current().value));
  c.count("guccho_cluster_votes_total");
  vote();
}

}  // namespace guccho::cluster
