// Elections: when a replica asks for votes, when a voter gives one, what winning means. Redis Cluster specification,
// "Replica election and promotion"; what is faster here is said where it is.
#include <fmt/core.h>

#include <algorithm>

#include "node/cluster/electorate.h"
#include "node/cluster/rules.h"

namespace guccho::cluster {

namespace {

// Redis: 500 ms plus a random 0 to 500 ms, so that FAIL can spread, and 1 s for each sibling with more data.
constexpr Millis kRedisDelay{500};
constexpr Millis kRedisRankStep{1000};
// Between Guccho replicas: FAIL travels ahead of the request on the same connections, so only siblings must be let
// first, by what a few exchanges with them take. The first in rank waits two round trips, for its siblings' offsets;
// whatever each measured, that is well below the step that the next one waits.
// The epoch of an election is on disk before its request leaves, which a busy disk takes 100 ms for.
constexpr Millis kMinStep{200};
constexpr Millis kMaxStep{1000};
constexpr int kStepRoundTrips = 20;
constexpr Millis kMinFirst{5};
constexpr Millis kMaxFirst{50};
constexpr Millis kFirstJitter{5};
constexpr Millis kMinTimeout{2000};
constexpr Millis kAskAgain{200};
// On a voter list candidates are voters: two that stood at once voted for themselves and neither wins. Trying again
// soon is harmless there.
constexpr Millis kListRetry{500};
// repl-ping-replica-period, which voters of Redis assume when they judge how old data may be.
constexpr Millis kReplicationPing{10000};
constexpr const char* kPrimaryIsBack = "PrimaryIsBack: the primary answers again, and may hold more than we do";

Millis auth_timeout(const Core& c) {
  return std::max(c.config.node_timeout * 2, kMinTimeout);
}

// The primary holds writes back, and that ends: what comes later (a process that was stopped reads its sockets before
// it looks at the clock) must not count.
bool forced(const Core& c) {
  return c.manual.until && c.now < *c.manual.until && c.manual.may_start;
}

// Siblings that may stand for election as well.
template <class F>
void for_each_sibling(const Core& c, F&& f) {
  for (Node* r : c.self->primary->replicas) {
    if (r != c.self && !r->has(bus::kFlagNoFailover) && may_be_elected(c, *r, {.boot = r->generation.boot})) f(*r);
  }
}

// How many siblings go first: those with more data and, of Guccho siblings with as much, those with a smaller name, so
// that two of them do not split the votes. (Redis leaves that to chance, and a Redis sibling would not wait for us.)
uint32_t rank_by_offset(const Core& c) {
  uint32_t rank = 0;
  for_each_sibling(c, [&](const Node& r) {
    const bool goes_first = r.is_guccho() && r.offset == c.replication.offset && r.id < c.self->id &&
                            !r.has(bus::kFlagPfail | bus::kFlagFail);
    rank += r.offset > c.replication.offset || goes_first ? 1 : 0;
  });
  return rank;
}

Millis step_for(const Core& c) {
  bool redis_sibling = false;
  for_each_sibling(c, [&](const Node& r) { redis_sibling |= !r.is_guccho(); });
  if (redis_sibling) return kRedisRankStep;
  const auto scaled = std::chrono::ceil<Millis>(c.round_trip * kStepRoundTrips);
  return std::clamp(scaled, kMinStep, kMaxStep);
}

Millis election_delay(Core& c, uint32_t rank) {
  bool alone = true;
  bool redis = false;
  for_each_sibling(c, [&](const Node& r) {
    alone &= r.has(bus::kFlagPfail | bus::kFlagFail);
    redis |= !r.is_guccho() && !r.failed();
  });
  // A Redis voter must have heard of the FAIL from somebody before our request comes: it is not asked again.
  redis |= std::any_of(c.nodes.begin(), c.nodes.end(),
                       [&c](const Node* n) { return is_voter(c, *n) && n->is_redis() && !n->failed(); });
  if (alone && !redis) return Millis{0};
  const Millis first = std::clamp(std::chrono::ceil<Millis>(c.round_trip * 2), kMinFirst, kMaxFirst);
  const Millis base = redis ? kRedisDelay : first;
  const Millis chance = redis ? kRedisDelay : kFirstJitter;
  const Millis jitter{static_cast<int64_t>(c.rng.below(static_cast<uint64_t>(chance.count()) + 1))};
  return base + jitter + step_for(c) * rank;
}

// Data that is too old must not become the shard's truth. Null: fresh enough.
//
// A replica that was restarted (or attached) while its primary was down has not been in sync since. Without what it
// loaded it has nothing: it must not win against anybody who holds data, and a primary that comes back may be one, so
// it is never elected; only an administrator may raise it (CLUSTER FAILOVER FORCE or TAKEOVER). With data from disk it
// may lack what the primary acknowledged while it was away, and neither its offset nor the generation that it holds
// tells: the primary, which could say, is down. So it is elected only where cluster-replica-validity-factor 0 says that
// no data is too old. When the primary itself comes back without its data it asks for exactly such a copy
// (generation.cc).
const char* data_too_old(const Core& c) {
  if (holds_nothing_of(c, *c.self->primary)) {
    return "NoData: we hold none of the primary's data: restarted or attached while it was down. It, or a replica that "
           "holds it, must come back; or an administrator accepts the loss with CLUSTER FAILOVER FORCE";
  }
  if (c.config.replica_validity_factor == 0) return nullptr;
  Micros age{0};
  if (c.replication.link_up) {
    age = c.now - c.replication.last_interaction;
  } else if (c.replication.down_since) {
    age = c.now - *c.replication.down_since;
  } else {
    return "DataAgeUnknown: restarted with data from disk while the primary was down: what it acknowledged meanwhile "
           "is "
           "not known. cluster-replica-validity-factor 0 or CLUSTER FAILOVER FORCE accepts that";
  }
  age = std::max<Micros>(age - c.config.node_timeout, Micros{0});
  if (age > kReplicationPing + c.config.node_timeout * c.config.replica_validity_factor) {
    return "disconnected from the primary for longer than cluster-replica-validity-factor allows";
  }
  return nullptr;
}

// We hold what an earlier primary of the shard left us, and a sibling that can be reached has synced with this one. It
// may have stood before us and failed: then it stands again.
bool sibling_holds_more(const Core& c) {
  const NodeId& primary = c.self->primary->id;
  if (c.own.held.source == primary) return false;
  bool found = false;
  for_each_sibling(c, [&](const Node& r) {
    const bool synced = r.generation_heard && r.generation.held_source == primary && !r.generation.held_partial;
    // A restarted one does not stand by itself. The primary asks it on its return, or an order promotes it.
    const bool loads = r.generation.receiving && r.generation.held_source == primary;
    found |= (synced || loads || is_ahead(r, primary, c.replication.offset)) && !r.has(bus::kFlagPfail | bus::kFlagFail);
  });
  return found;
}

Millis auth_retry(const Core& c) {
  return votes_by_list(c) ? kListRetry + step_for(c) * (1 + c.election.rank()) : auth_timeout(c) * 2;
}

// Another shard's election or a move has taken the epoch or a later one, so the voters refuse this one from now on.
// A Redis voter would refuse an early second attempt too.
bool is_outrun(Core& c) {
  const Candidacy& e = c.election;
  if (!e.has_asked() || c.now - e.start() < kAskAgain) return false;
  const auto has_taken_it = [&e](const Node* n) {
    return slot_primary(*n) && n->config_epoch.value >= e.epoch().value;
  };
  const auto is_other_kind = [&c](const Node* n) { return is_voter(c, *n) && n->is_redis(); };
  return std::ranges::any_of(c.nodes, has_taken_it) && std::ranges::none_of(c.nodes, is_other_kind);
}

// Why this replica does not stand. Null: it may.
const char* reason_not_to_stand(Core& c) {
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
  if (c.config.replica_no_failover) return "cluster-replica-no-failover is set";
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

void schedule(Core& c) {
  Candidacy& e = c.election;
  const uint32_t rank = forced(c) ? 0 : rank_by_offset(c);
  const Millis delay = forced(c) ? Millis{0} : election_delay(c, rank);
  e.schedule(c.now + delay, rank);
  if (delay.count() == 0) return;
  c.notice(fmt::format("Start of election delayed for {} milliseconds (rank #{}, offset {}).", delay.count(), e.rank(),
                       c.replication.offset.value));
  // Siblings need our offset to know their rank.
  for_each_sibling(c, [&](Node& r) {
    if (r.link_open) send_heartbeat(c, r.link, bus::MessageType::kPong, &r);
  });
}

// News of a sibling with more data moves us back.
void update_rank(Core& c) {
  Candidacy& e = c.election;
  if (e.has_asked() || forced(c)) return;
  const uint32_t rank = rank_by_offset(c);
  if (rank <= e.rank()) return;
  const Millis added = step_for(c) * (rank - e.rank());
  e.schedule(e.start() + added, rank);
  c.notice(fmt::format("Replica rank updated to #{}, added {} milliseconds of delay.", rank, added.count()));
}

void send_request(Core& c, Node& voter) {
  if (voter.in_handshake() || !voter.link_open) return;
  bus::Message m{.header = make_header(c, bus::MessageType::kFailoverAuthRequest, &voter), .body = bus::EmptyBody{}};
  // The epoch that we stand in, also when the cluster has moved on: a vote of another epoch must not count here.
  m.header.current_epoch = c.election.epoch();
  if (forced(c)) m.header.message_flags |= bus::kMessageForceAck;
  if (c.election.standing() != bus::Standing() && voter.version.knows_rosters()) {
    m.body = bus::ClaimBody{.ledger = make_ledger(c), .standing = c.election.standing()};
  }
  send_message(c, voter.link, std::move(m));
}

// A request or its answer may be lost with a connection, or come before the FAIL that makes it good. Guccho voters take
// a repeated request for what it is; Redis ones would log a refusal each time.
void ask_again(Core& c) {
  Candidacy& e = c.election;
  const Instant due = e.asked_at() + kAskAgain;
  if (c.now < due) {
    c.wake_at(due);
    return;
  }
  e.note_asked(c.now);
  c.wake_at(c.now + kAskAgain);
  for (Node* n : c.nodes) {
    const bool voted = e.votes().contains(n->id);
    if (n != c.self && n->is_guccho() && is_voter(c, *n) && !voted) send_request(c, *n);
  }
}

void ask_for_votes(Core& c) {
  Candidacy& e = c.election;
  e.ask(c.now, {c.epochs.advance(), c.self->primary->config_epoch, own_standing(c)});
  c.save_now();
  c.notice(fmt::format("Starting a failover election for epoch {}.", e.epoch().value));
  c.count("guccho_cluster_elections_started_total");
  // On a voter list we have a vote ourselves: given and saved like any other.
  if (votes_by_list(c) && is_voter(c, *c.self)) {
    c.epochs.vote_for(c.self->id);
    e.add_vote(c.self->id);
  }
  c.wake_at(c.now + kAskAgain);
  for (Node* n : c.nodes) {
    if (n != c.self) send_request(c, *n);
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
  size_t votes = 0;
  size_t in_doubt = 0;
  for (const NodeId& id : e.votes()) {
    const Node* voter = c.find(id);
    if (voter != nullptr && is_voter(c, *voter)) ++(may_have_successor(c, c.own.votes, id) ? in_doubt : votes);
  }
  if (votes < quorum(c) && votes + in_doubt >= quorum(c)) {
    report(c, "VoterInDoubt: a replica of a voter may have been elected. Start that replica again, or forget it");
  }
  if (!e.has_asked() || votes < quorum(c)) return;
  // What it was asked for must still be so: the primary has failed, or it waits for us.
  if (!forced(c) && (c.self->primary == nullptr || !c.self->primary->failed() || primary_is_back_with_more(c))) return;
  if (c.self->config_epoch.value < e.epoch().value) c.self->config_epoch = ConfigEpoch(e.epoch().value);
  // Who has won an epoch must not vote in it.
  c.epochs.abstain_up_to(e.epoch());
  c.count("guccho_cluster_elections_won_total");
  take_over(c, "Failover election won: I'm the new master.");
}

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
  if (body != nullptr) learn_rosters(c, body->ledger);
  if (!same_electorate(c, h)) {
    if (is_voter(c, *c.self)) report_refusal(c, sender, h, "it counts by other voters, or ours are not certain");
    return;
  }
  const auto vote = [&c, &sender] {
    bus::Message m{.header = make_header(c, bus::MessageType::kFailoverAuthAck, &sender), .body = bus::EmptyBody{}};
    m.header.current_epoch = c.epochs.last_vote();
    if (sender.version.knows_claims()) m.body = bus::ClaimBody{.ledger = make_ledger(c)};
    send_to(c, sender, std::move(m));
  };
  if (c.epochs.has_voted_for(sender.id, h.current_epoch) && c.can_save()) {
    vote();  // in case the first was lost
    return;
  }
  if (const std::string why = reason_to_refuse(c, sender, h, standing); !why.empty()) {
    report_refusal(c, sender, h, why);
    if (sender.primary != nullptr &&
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

void on_auth_ack(Core& c, Node& sender, const bus::Message& m) {
  const bus::Header& h = m.header;
  Candidacy& e = c.election;
  if (const auto* body = std::get_if<bus::ClaimBody>(&m.body); body != nullptr && e.has_asked()) {
    learn_owners(c, body->ledger);
    inherit_promises(c, body->ledger);
  }
  if (!e.has_asked() || !c.self->is_replica() || h.current_epoch != e.epoch() || !is_voter(c, sender)) return;
  if (c.now - e.start() > auth_timeout(c)) return;  // of an election that has expired, perhaps while we were frozen
  if (votes_by_list(c) && (!h.own || !names_our_list(c, *h.own))) return;
  e.add_vote(sender.id);
  count_votes(c);
}

bool awaits_votes(const Core& c) {
  return c.election.has_asked() && c.now - c.election.start() <= auth_timeout(c);
}

bool stands_for_election(Core& c) {
  return c.loaded && reason_not_to_stand(c) == nullptr;
}

void run_election(Core& c) {
  if (!c.self->is_replica() || c.self->primary == nullptr || !c.loaded) return;
  if (is_overtaken(c) || is_outrun(c)) c.election.cancel();
  if (const char* reason = reason_not_to_stand(c); reason != nullptr) {
    report(c, reason);
    if (*reason == '\0' && c.election.is_scheduled()) c.election.cancel();
    return;
  }
  Candidacy& e = c.election;
  if (!e.is_scheduled() || c.now - e.start() > auth_retry(c) || (forced(c) && !e.has_asked() && e.start() > c.now)) {
    schedule(c);
  }
  update_rank(c);
  if (c.now < e.start()) {
    c.wake_at(e.start());
    return;
  }
  if (c.now - e.start() > auth_timeout(c)) return;  // expired; the retry schedules a new one
  e.has_asked() ? ask_again(c) : ask_for_votes(c);
  count_votes(c);
}

void take_over(Core& c, const std::string& reason) {
  Node* old = c.self->primary;
  c.notice(reason);
  if (old != nullptr && old->owns_slots()) record_loss_by_promotion(c, *old);
  if (own_standing(c) != bus::Standing()) void_rosters_of(c, c.self->id, c.self->config_epoch);
  c.nodes.make_primary(*c.self);
  if (old != nullptr) {
    if (old->shard_id.is_null()) old->shard_id = c.self->shard_id;  // it was not heard since our start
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
