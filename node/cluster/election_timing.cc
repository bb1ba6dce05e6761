// When a replica asks for votes, and when it tries again. No safety rule depends on these times.
//
// A voter has one vote in an epoch, for all shards together. So failed shards take turns, and within a shard the
// replica with the most data goes first.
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
// On a voter list candidates are voters: two that stood at once voted for themselves and neither wins. Trying again
// soon is harmless there.
constexpr Millis kListRetry{500};
// A shard waits this long for each shard ahead of it, unless the turn of that one ends sooner.
constexpr Millis kShardTurn{100};
constexpr uint32_t kOverlappingElections = 8;
constexpr Millis kRetryJitter{20};
constexpr uint32_t kMostJitterDoublings = 7;
constexpr uint32_t kMostDeadlineDoublings = 3;
constexpr Millis kOutrunAfter{200};

bool is_suspected(const Node& n) {
  return n.has(bus::kFlagPfail | bus::kFlagFail);
}

// Of Guccho siblings with equal copies the smaller ID goes first. A Redis sibling would not wait for this node.
bool goes_first(const Core& c, const Node& sibling) {
  if (const std::partial_ordering order = rank_copies(c, sibling, *c.self); order != 0) return order > 0;
  return sibling.is_guccho() && sibling.id < c.self->id && !is_suspected(sibling);
}

bool awaits_election(const Node& primary) {
  const auto may_stand = [](const Node* r) { return !is_suspected(*r) && !r->has(bus::kFlagNoFailover); };
  return is_suspected(primary) && slot_primary(primary) && std::ranges::any_of(primary.replicas, may_stand);
}

// In a large cluster, a shard's turn ends when it has asked for votes. The voters then get the requests in the order of
// their epochs, and no candidate waits for the disks of the voters and of the last winner.
uint32_t count_shards_ahead(const Core& c) {
  const auto has_just_asked = [&c](const Node* r) { return r->stood_at && c.now - *r->stood_at < kShardTurn; };
  uint32_t ahead = 0;
  uint32_t asking = 0;
  for (const Node* n : c.nodes) {
    if (n == c.self->primary) break;  // the nodes are in the order of their IDs
    if (!awaits_election(*n)) continue;
    ++ahead;
    asking += c.flat.is_on && std::ranges::any_of(n->replicas, has_just_asked) ? 1 : 0;
  }
  return ahead - std::min(asking, kOverlappingElections);
}

// An election waits for four files in turn: the candidate's, two of each voter, and the winner's.
Millis disk_time(const Core& c) {
  return 4 * c.disk_delay.get();
}

Millis time_for_shards(const Core& c, uint32_t shards) {
  return (kShardTurn + disk_time(c)) * shards;
}

Millis step_for(const Core& c) {
  bool redis_sibling = false;
  for (const Node* r : electable_siblings(c)) redis_sibling |= !r->is_guccho();
  if (redis_sibling) return kRedisRankStep;
  const auto scaled = std::chrono::ceil<Millis>(c.round_trip * kStepRoundTrips);
  return std::clamp(scaled, kMinStep, kMaxStep) + disk_time(c);
}

Millis election_delay(Core& c, uint32_t rank) {
  bool alone = true;
  bool redis = false;
  for (const Node* r : electable_siblings(c)) {
    alone &= r->has(bus::kFlagPfail | bus::kFlagFail);
    redis |= !r->is_guccho() && !r->failed();
  }
  // A Redis voter must have heard of the FAIL from somebody before our request comes: it is not asked again.
  redis |= std::any_of(c.nodes.begin(), c.nodes.end(),
                       [&c](const Node* n) { return is_voter(c, *n) && n->is_redis() && !n->failed(); });
  if (alone && !redis) return Millis{0};
  const Millis first = std::clamp(std::chrono::ceil<Millis>(c.round_trip * 2), kMinFirst, kMaxFirst);
  const Millis base = redis ? kRedisDelay : first;
  const Millis chance = redis ? kRedisDelay : kFirstJitter;
  return base + jitter(c, chance) + step_for(c) * rank;
}

// Older voters refuse in silence, so only time tells that an attempt has failed.
bool all_voters_refuse_openly(Core& c) {
  return std::ranges::none_of(c.nodes, [&c](const Node* n) {
    return n->version.lacks_healing() && is_voter(c, *n) && !n->failed();
  });
}

// The voters that answer are a majority, but those that have not refused are none.
bool is_split(Core& c) {
  if (c.election.refusals().empty()) return false;
  Tally present(c);
  Tally willing(c);
  for (const Node* n : c.nodes) {
    if (!is_voter(c, *n) || is_suspected(*n)) continue;
    const bool in_doubt = may_have_successor(c, c.own.votes, n->id);
    present.add(*n, in_doubt);
    if (!c.election.refusals().contains(n->id)) willing.add(*n, in_doubt);
  }
  return present.is_majority() && !willing.is_majority();
}

// Another shard's election or a move has taken the epoch or a later one. A Redis voter would refuse an early retry.
bool is_outrun(Core& c) {
  const auto has_taken_it = [&c](const Node* n) {
    return slot_primary(*n) && n->config_epoch.value >= c.election.epoch().value;
  };
  const auto is_redis_voter = [&c](const Node* n) { return is_voter(c, *n) && n->is_redis(); };
  return c.now - c.election.start() >= kOutrunAfter && std::ranges::any_of(c.nodes, has_taken_it) &&
         std::ranges::none_of(c.nodes, is_redis_voter);
}

void end_failed_attempt(Core& c) {
  Candidacy& e = c.election;
  const Micros age = c.now - e.start();
  if (all_voters_refuse_openly(c)) {
    const bool timed_out = age > election_deadline(c);
    if (!timed_out && !is_split(c)) return;
    if (!timed_out) c.mark(Mark::kSplitVote);
    return e.fail(timed_out);
  }
  const Millis retry = votes_by_list(c) ? kListRetry + step_for(c) * (1 + e.rank()) : 2 * election_deadline(c);
  if (age > retry || (e.has_asked() && is_outrun(c))) e.cancel();
}

// A voter keeps to one sibling for two node timeouts. Siblings that both went on could keep the voters divided.
Millis retry_delay(Core& c) {
  if (c.election.failures() == 0) return Millis(0);
  const Millis pause = 2 * election_deadline(c);
  const bool yields = std::ranges::any_of(electable_siblings(c), [&](const Node* r) {
    return goes_first(c, *r) && !is_suspected(*r) && r->stood_at && c.now - *r->stood_at < pause;
  });
  return yields ? pause
                : jitter(c, kRetryJitter * (1 << std::min(c.election.failures() - 1, kMostJitterDoublings)) +
                                disk_time(c));
}

void begin_attempt(Core& c, bool is_forced) {
  Candidacy& e = c.election;
  const uint32_t rank = is_forced ? 0 : rank_among_siblings(c);
  const Millis delay = is_forced ? Millis(0) : election_delay(c, rank);
  e.schedule(c.now + delay + retry_delay(c), rank);
  if (is_forced) return;
  const uint32_t ahead = count_shards_ahead(c);
  e.queue_behind(ahead, e.start() + time_for_shards(c, ahead));
  if (e.start() == c.now) return;
  c.notice(fmt::format("Start of election delayed for {} milliseconds (rank #{}, offset {}).",
                       std::chrono::ceil<Millis>(e.start() - c.now).count(), rank, c.replication.offset.value));
  // Siblings need our offset to know their rank.
  for (Node* r : electable_siblings(c)) {
    if (r->link_open) send_heartbeat(c, r->link, bus::MessageType::kPong, r);
  }
}

void update_ranks(Core& c) {
  Candidacy& e = c.election;
  if (const uint32_t rank = rank_among_siblings(c); rank > e.rank()) {
    const Millis added = step_for(c) * (rank - e.rank());
    e.postpone(added, rank);
    c.notice(fmt::format("Replica rank updated to #{}, added {} milliseconds of delay.", rank, added.count()));
  }
  if (const uint32_t ahead = count_shards_ahead(c); ahead < e.shards_ahead()) {
    e.queue_behind(ahead, std::min<Instant>(e.start(), c.now + time_for_shards(c, ahead) + step_for(c) * e.rank()));
  }
}

}  // namespace

Millis jitter(Core& c, Millis most) {
  return Millis(static_cast<int64_t>(c.rng.below(static_cast<uint64_t>(most.count()) + 1)));
}

std::vector<Node*> electable_siblings(const Core& c) {
  std::vector<Node*> siblings = c.self->primary->replicas;
  std::erase_if(siblings, [&c](const Node* r) {
    return r == c.self || r->has(bus::kFlagNoFailover) || origin_of(r->told.copy, *r->primary) == Origin::kForeign ||
           !may_be_elected(c, *r, {.boot = r->generation.boot});
  });
  return siblings;
}

std::vector<Node*> next_candidates(const Core& c) {
  std::vector<Node*> candidates;
  uint32_t shards = 0;
  for (const Node* n : c.nodes) {
    if (!awaits_election(*n) || n->id <= c.self->primary->id) continue;
    candidates.insert(candidates.end(), n->replicas.begin(), n->replicas.end());
    if (++shards == kOverlappingElections) break;
  }
  return candidates;
}

uint32_t rank_among_siblings(const Core& c) {
  return static_cast<uint32_t>(
      std::ranges::count_if(electable_siblings(c), [&c](const Node* r) { return goes_first(c, *r); }));
}

// It doubles with each timeout, so an election ends on slow disks too.
Millis election_deadline(const Core& c) {
  return std::max({c.config.node_timeout * 2, kMinTimeout, 2 * disk_time(c)}) *
         (1 << std::min(c.election.timeouts(), kMostDeadlineDoublings));
}

void schedule_election(Core& c, bool is_forced) {
  const Candidacy& e = c.election;
  if (e.is_scheduled()) end_failed_attempt(c);
  if (!e.is_scheduled() || (is_forced && e.failures() == 0 && e.start() > c.now)) begin_attempt(c, is_forced);
  if (!e.has_asked() && !is_forced) update_ranks(c);
}

}  // namespace guccho::cluster
