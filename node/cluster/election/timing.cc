// Decides when a replica asks for votes, and when it tries again. No safety rule depends on these times.
//
// A voter has one vote in an epoch, for all shards together. So failed shards take turns, and within a shard the
// replica with the best copy goes first.
#include <fmt/core.h>

#include "node/cluster/copy/local_copy.h"
#include "node/cluster/election/election.h"
#include "node/cluster/failover/manual_failover.h"
#include "node/cluster/failures/failure_detector.h"
#include "node/cluster/files/state_files.h"
#include "node/cluster/gossip/gossip.h"
#include "node/cluster/links/links.h"
#include "node/cluster/voters/voters.h"

namespace guccho::cluster {
namespace {

constexpr Millis kMinDeadline{2000};
constexpr uint32_t kMaxDeadlineDoublings = 3;
// A Redis replica waits 500 ms plus up to 500 random ms, so that the FAIL message can spread. It waits another second
// for each sibling (a replica of the same primary) that has more data.
constexpr Millis kRedisDelay{500};
constexpr Millis kRedisSiblingTurn{1000};
// Guccho nodes need not wait for the FAIL message to spread: if a voter gets the vote request too early, the candidate
// simply asks again. So the replica with the best copy waits only long enough to learn its siblings' offsets.
constexpr Millis kMinFirstDelay{5};
constexpr Millis kMaxFirstDelay{50};
constexpr Millis kFirstJitter{5};
// A replica waits one turn for each sibling with better data. That sibling saves its new epoch before it asks for
// votes. A turn must outlast this write, which can take 100 ms on a busy disk.
constexpr Millis kMinSiblingTurn{200};
constexpr Millis kMaxSiblingTurn{1000};
constexpr int kRoundTripsPerTurn = 20;
constexpr Millis kShardTurn{100};
constexpr uint32_t kOverlappingElections = 8;
// The base delay before a retry, if the voters are named by a voter list and some voter runs another server. Such a
// list can include replicas. Two listed candidates each vote for themselves, which can leave both short of a majority.
// Only a retry ends that tie, so the delay is short.
constexpr Millis kListRetry{500};
constexpr Millis kRetryJitter{20};
constexpr uint32_t kMaxJitterDoublings = 7;
constexpr Millis kOutrunAfter{200};

bool awaits_election(const Node& primary) {
  const auto may_stand = [](const Node* r) { return !r->has(kUnreachable | bus::kFlagNoFailover); };
  return primary.has(kUnreachable) && is_slot_owner(primary) && std::ranges::any_of(primary.replicas, may_stand);
}

}  // namespace

// Returns the time that slow disks add to an election. An election needs four writes in sequence: the candidate saves
// its epoch, each voter writes twice, and the candidate saves its win.
Millis Election::disk_time() const {
  return 4 * files_->disk_delay();
}

// disk_time() measures only this node's disk. The deadline doubles with each timeout, so that an election also succeeds
// if the voters' disks are slower.
Millis Election::deadline() const {
  return std::max({config_.node_timeout * 2, kMinDeadline, 2 * disk_time()}) *
         (1 << std::min(timeouts_, kMaxDeadlineDoublings));
}

Millis Election::time_for_sibling() const {
  if (!std::ranges::all_of(electable_siblings(), &Node::is_guccho)) return kRedisSiblingTurn;
  return std::clamp(std::chrono::ceil<Millis>(failures_->round_trip() * kRoundTripsPerTurn), kMinSiblingTurn,
                    kMaxSiblingTurn) +
         disk_time();
}

Millis Election::time_for_shards(uint32_t shards) const {
  return (kShardTurn + disk_time()) * shards;
}

// Returns how many failed shards this replica must wait for. Shards take turns in the order of their primaries' IDs.
uint32_t Election::count_shards_ahead() const {
  const auto has_just_asked = [&](const Node* r) { return peers_[*r].stood_at > now() - kShardTurn; };
  uint32_t ahead = 0;
  uint32_t asking = 0;
  for (const Node* n : *nodes_) {
    if (n == self_->primary) break;
    if (!awaits_election(*n)) continue;
    ++ahead;
    // On the flat bus (docs/internals/flat-bus.md), a candidate also sends its vote request to the replicas of the next
    // few failed shards. If this replica has just received such a request, the voters have been sent that request too.
    // So this replica need not wait for the candidate's shard.
    asking += gossip_->is_flat() && std::ranges::any_of(n->replicas, has_just_asked) ? 1 : 0;
  }
  return ahead - std::min(asking, kOverlappingElections);
}

// Returns the replicas of the failed shards whose turns follow this shard's.
std::vector<const Node*> Election::next_candidates() const {
  std::vector<const Node*> candidates;
  uint32_t shards = 0;
  for (const Node* n : *nodes_) {
    if (!awaits_election(*n) || n->id <= self_->primary->id) continue;
    candidates.insert(candidates.end(), n->replicas.begin(), n->replicas.end());
    if (++shards == kOverlappingElections) break;
  }
  return candidates;
}

Millis Election::draw_delay(uint32_t rank) {
  const std::vector<const Node*> siblings = electable_siblings();
  // Use the longer delays of Redis if a voter or a sibling may run Redis. A Redis voter is asked only once, so the FAIL
  // message must reach it before the request does.
  const bool meets_redis =
      std::ranges::any_of(siblings, [](const Node* r) { return !r->is_guccho() && !r->failed(); }) ||
      std::ranges::any_of(*nodes_,
                          [&](const Node* n) { return voters_->is_voter(*n) && n->is_other_server() && !n->failed(); });
  if (meets_redis) return kRedisDelay + step_->jitter(kRedisDelay) + time_for_sibling() * rank;
  if (std::ranges::all_of(siblings, [](const Node* r) { return r->has(kUnreachable); })) return Millis(0);
  const Millis first =
      std::clamp(std::chrono::ceil<Millis>(failures_->round_trip() * 2), kMinFirstDelay, kMaxFirstDelay);
  return first + step_->jitter(kFirstJitter) + time_for_sibling() * rank;
}

// Returns the extra delay after a failed attempt, which is normally just jitter.
Millis Election::draw_retry_delay() {
  if (failed_attempts_ == 0) return Millis(0);
  const Millis pause = 2 * deadline();
  const auto stands_first = [&](const Node* r) {
    return goes_first(*r) && !r->has(kUnreachable) && peers_[*r].stood_at > now() - pause;
  };
  // Suppose that this replica and a better sibling both stand, and each gets some of the votes. A voter that has voted
  // for a replica refuses that replica's siblings for two node timeouts, and each new vote restarts that period. If
  // both candidates kept retrying, the voters would stay divided. So this replica pauses until the sibling can win.
  if (std::ranges::any_of(electable_siblings(), stands_first)) return pause;
  return step_->jitter(kRetryJitter * (1 << std::min(failed_attempts_ - 1, kMaxJitterDoublings)) + disk_time());
}

// True if the attempt should be retried early, because some slot owner already has the attempt's epoch or a later one.
// The voters have then probably spent that epoch on another election or a slot move. Always false if a voter runs
// Redis, which would refuse an early retry.
bool Election::is_outrun(const Collecting& attempt) const {
  const auto has_taken_it = [&](const Node* n) {
    return is_slot_owner(*n) && n->config_epoch.value >= attempt.epoch.value;
  };
  const auto is_redis_voter = [&](const Node* n) { return voters_->is_voter(*n) && n->is_other_server(); };
  return now() - attempt.turn.start() >= kOutrunAfter && std::ranges::any_of(*nodes_, has_taken_it) &&
         std::ranges::none_of(*nodes_, is_redis_voter);
}

void Election::end_failed_attempt(const Turn& turn) {
  const auto* attempt = std::get_if<Collecting>(&state_);
  const Micros age = now() - turn.start();
  // A voter that runs Redis or Valkey refuses silently, so this replica cannot count refusals to see that the
  // attempt has failed. With such a voter, end the attempt once it is older than `retry`, or sooner if is_outrun().
  if (std::ranges::any_of(
          *nodes_, [&](const Node* n) { return n->is_other_server() && voters_->is_voter(*n) && !n->failed(); })) {
    const Millis retry = voters_->votes_by_list() ? kListRetry + time_for_sibling() * (1 + turn.rank) : 2 * deadline();
    if (age > retry || (attempt != nullptr && is_outrun(*attempt))) cancel();
    return;
  }
  const bool has_timed_out = age > deadline();
  if (!has_timed_out && (attempt == nullptr || !attempt->votes.is_split())) return;
  has_timed_out ? void(++timeouts_) : step_->mark(Mark::kSplitVote);
  ++failed_attempts_;
  state_ = Idle{};
}

void Election::begin_attempt(bool is_forced) {
  const uint32_t rank = is_forced ? 0 : own_rank();
  const Millis delay = is_forced ? Millis(0) : draw_delay(rank);
  Turn& turn = state_.emplace<Waiting>(Turn{.among_siblings = now() + delay + draw_retry_delay(), .rank = rank}).turn;
  if (is_forced) return;
  turn.shards_ahead = count_shards_ahead();
  turn.among_shards = turn.among_siblings + time_for_shards(turn.shards_ahead);
  if (turn.start() == now()) return;
  step_->notice(fmt::format("Start of election delayed by {} ms: this replica has rank {} at offset {}.",
                            std::chrono::ceil<Millis>(turn.start() - now()).count(), rank,
                            copy_->replication().offset.value));
  // The siblings need this replica's offset to know their own rank.
  for (const Node* sibling : electable_siblings()) {
    if (links_->is_open(*sibling)) gossip_->send_heartbeat(*sibling, bus::MessageType::kPong);
  }
}

void Election::update_turn(Turn& turn) {
  if (const uint32_t rank = own_rank(); rank > turn.rank) {
    const Millis added = time_for_sibling() * (rank - std::exchange(turn.rank, rank));
    turn.among_siblings += added;
    turn.among_shards += added;
    step_->notice(fmt::format("This replica's rank is {} now, so it waits {} ms longer.", rank, added.count()));
  }
  if (const uint32_t ahead = count_shards_ahead(); ahead < turn.shards_ahead) {
    turn.shards_ahead = ahead;
    turn.among_shards =
        std::min<Instant>(turn.start(), now() + time_for_shards(ahead) + time_for_sibling() * turn.rank);
  }
}

// Ends a failed attempt, and begins a new one if none is running. Afterwards the state is Waiting or Collecting.
void Election::schedule() {
  const bool is_forced = manual_failover_->forces_election();
  if (turn() != nullptr) end_failed_attempt(*turn());
  if (turn() == nullptr || (is_forced && failed_attempts_ == 0 && turn()->start() > now())) begin_attempt(is_forced);
  if (auto* waiting = std::get_if<Waiting>(&state_); waiting != nullptr && !is_forced) update_turn(waiting->turn);
}

}  // namespace guccho::cluster
