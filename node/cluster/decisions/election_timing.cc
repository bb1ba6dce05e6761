// When a replica asks for votes, and when it tries again. No safety rule depends on these times.
//
// A voter has one vote in an epoch, for all shards together. So failed shards take turns, and within a shard the
// replica with the most data goes first.
#include "node/cluster/decisions/election_timing.h"

#include <fmt/core.h>

#include "node/cluster/copy/local_copy.h"
#include "node/cluster/failures/failure_detector.h"
#include "node/cluster/gossip/gossip.h"
#include "node/cluster/links/links.h"
#include "node/cluster/queries/siblings.h"
#include "node/cluster/state/candidacy.h"
#include "node/cluster/voters/voters.h"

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
// On a voter list candidates are voters: two that stood at once voted for themselves and neither wins. Trying again
// soon is harmless there.
constexpr Millis kListRetry{500};
// A shard waits this long for each shard ahead of it, unless the turn of that one ends sooner.
constexpr Millis kShardTurn{100};
constexpr uint32_t kOverlappingElections = 8;
constexpr Millis kRetryJitter{20};
constexpr uint32_t kMostJitterDoublings = 7;
constexpr Millis kOutrunAfter{200};

bool awaits_election(const Node& primary) {
  const auto may_stand = [](const Node* r) { return !r->has(kUnreachable) && !r->has(bus::kFlagNoFailover); };
  return primary.has(kUnreachable) && is_slot_owner(primary) && std::ranges::any_of(primary.replicas, may_stand);
}

}  // namespace

// In a large cluster, a shard's turn ends when it has asked for votes. The voters then get the requests in the order of
// their epochs, and no candidate waits for the disks of the voters and of the last winner.
uint32_t ElectionTiming::count_shards_ahead() const {
  const auto has_just_asked = [&](const Node* r) { return r->stood_at && now() - *r->stood_at < kShardTurn; };
  uint32_t ahead = 0;
  uint32_t asking = 0;
  for (const Node* n : *nodes_) {
    if (n == self_->primary) break;  // the nodes are in the order of their IDs
    if (!awaits_election(*n)) continue;
    ++ahead;
    asking += gossip_->is_flat() && std::ranges::any_of(n->replicas, has_just_asked) ? 1 : 0;
  }
  return ahead - std::min(asking, kOverlappingElections);
}

Millis ElectionTiming::time_for_shards(uint32_t shards) const {
  return (kShardTurn + election_.disk_time()) * shards;
}

Millis ElectionTiming::step_for() const {
  bool redis_sibling = false;
  for (const Node* r : siblings_.electable()) redis_sibling |= !r->is_guccho();
  if (redis_sibling) return kRedisRankStep;
  const auto scaled = std::chrono::ceil<Millis>(failures_->round_trip() * kStepRoundTrips);
  return std::clamp(scaled, kMinStep, kMaxStep) + election_.disk_time();
}

Millis ElectionTiming::election_delay(uint32_t rank) {
  bool alone = true;
  bool redis = false;
  for (const Node* r : siblings_.electable()) {
    alone &= r->has(bus::kFlagPfail | bus::kFlagFail);
    redis |= !r->is_guccho() && !r->failed();
  }
  // A Redis voter must have heard of the FAIL from somebody before our request comes: it is not asked again.
  redis |= std::any_of(nodes_->begin(), nodes_->end(),
                       [&](const Node* n) { return voters_->is_voter(*n) && n->is_redis() && !n->failed(); });
  if (alone && !redis) return Millis{0};
  const Millis first = std::clamp(std::chrono::ceil<Millis>(failures_->round_trip() * 2), kMinFirst, kMaxFirst);
  const Millis base = redis ? kRedisDelay : first;
  const Millis chance = redis ? kRedisDelay : kFirstJitter;
  return base + step_->jitter(chance) + step_for() * rank;
}

// Older voters refuse in silence, so only time tells that an attempt has failed.
bool ElectionTiming::all_voters_refuse_openly() {
  return std::ranges::none_of(
      *nodes_, [&](const Node* n) { return n->version.lacks_healing() && voters_->is_voter(*n) && !n->failed(); });
}

// Another shard's election or a move has taken the epoch or a later one. A Redis voter would refuse an early retry.
bool ElectionTiming::is_outrun() {
  const auto has_taken_it = [&](const Node* n) {
    return is_slot_owner(*n) && n->config_epoch.value >= election_.epoch().value;
  };
  const auto is_redis_voter = [&](const Node* n) { return voters_->is_voter(*n) && n->is_redis(); };
  return now() - election_.start() >= kOutrunAfter && std::ranges::any_of(*nodes_, has_taken_it) &&
         std::ranges::none_of(*nodes_, is_redis_voter);
}

void ElectionTiming::end_failed_attempt(const Round& votes) {
  Candidacy& e = election_;
  const Micros age = now() - e.start();
  if (all_voters_refuse_openly()) {
    const bool timed_out = age > election_.deadline();
    if (!timed_out && !(e.has_asked() && votes.is_split())) return;
    if (!timed_out) step_->mark(Mark::kSplitVote);
    return e.fail(timed_out);
  }
  const Millis retry = voters_->votes_by_list() ? kListRetry + step_for() * (1 + e.rank()) : 2 * election_.deadline();
  if (age > retry || (e.has_asked() && is_outrun())) e.cancel();
}

// A voter keeps to one sibling for two node timeouts. Siblings that both went on could keep the voters divided.
Millis ElectionTiming::retry_delay() {
  if (election_.failures() == 0) return Millis(0);
  const Millis pause = 2 * election_.deadline();
  const bool yields = std::ranges::any_of(siblings_.electable(), [&](const Node* r) {
    return siblings_.goes_first(*r) && !r->has(kUnreachable) && r->stood_at && now() - *r->stood_at < pause;
  });
  return yields ? pause
                : step_->jitter(kRetryJitter * (1 << std::min(election_.failures() - 1, kMostJitterDoublings)) +
                                election_.disk_time());
}

void ElectionTiming::begin_attempt(bool is_forced) {
  Candidacy& e = election_;
  const uint32_t rank = is_forced ? 0 : siblings_.own_rank();
  const Millis delay = is_forced ? Millis(0) : election_delay(rank);
  e.schedule(now() + delay + retry_delay(), rank);
  if (is_forced) return;
  const uint32_t ahead = count_shards_ahead();
  e.queue_behind(ahead, e.start() + time_for_shards(ahead));
  if (e.start() == now()) return;
  step_->notice(fmt::format("Start of election delayed by {} ms: this replica has rank {} at offset {}.",
                            std::chrono::ceil<Millis>(e.start() - now()).count(), rank,
                            copy_->replication().offset.value));
  // Siblings need our offset to know their rank.
  for (const Node* r : siblings_.electable()) {
    if (links_->is_open(*r)) gossip_->send(*r, bus::MessageType::kPong);
  }
}

void ElectionTiming::update_ranks() {
  Candidacy& e = election_;
  if (const uint32_t rank = siblings_.own_rank(); rank > e.rank()) {
    const Millis added = step_for() * (rank - e.rank());
    e.postpone(added, rank);
    step_->notice(fmt::format("This replica's rank is {} now, so it waits {} ms longer.", rank, added.count()));
  }
  if (const uint32_t ahead = count_shards_ahead(); ahead < e.shards_ahead()) {
    e.queue_behind(ahead, std::min<Instant>(e.start(), now() + time_for_shards(ahead) + step_for() * e.rank()));
  }
}

std::vector<const Node*> ElectionTiming::next_candidates() const {
  std::vector<const Node*> candidates;
  uint32_t shards = 0;
  for (const Node* n : *nodes_) {
    if (!awaits_election(*n) || n->id <= self_->primary->id) continue;
    candidates.insert(candidates.end(), n->replicas.begin(), n->replicas.end());
    if (++shards == kOverlappingElections) break;
  }
  return candidates;
}

void ElectionTiming::schedule(const Round& votes, bool is_forced) {
  const Candidacy& e = election_;
  if (e.is_scheduled()) end_failed_attempt(votes);
  if (!e.is_scheduled() || (is_forced && e.failures() == 0 && e.start() > now())) begin_attempt(is_forced);
  if (!e.has_asked() && !is_forced) update_ranks();
}

}  // namespace guccho::cluster
