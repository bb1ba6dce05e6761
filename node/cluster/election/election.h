// Elects a replica in place of its primary, as candidate and as voter. docs/internals/elections.md has the design.
//
// States:    a replica goes Idle -> Waiting -> Collecting, and is the primary once a majority has voted for it. An
//            attempt that fails returns to Idle. eligibility.cc says when a replica may stand at all.
// Messages:  FAILOVER_AUTH_REQUEST and FAILOVER_AUTH_ACK, as in Redis. Between Guccho nodes they also carry the
//            sender's promises and known slot owners (its ledger). A voter refuses an epoch with EpochTaken.
// Saved:     a candidate saves the epoch before it sends a request, and a voter saves its vote before it answers.
// Waits:     Waiting ends when better replicas of this shard, and failed shards that go first, have had their turns.
//            Collecting ends when refusals leave no majority, or at the deadline.
#pragma once

#include <algorithm>
#include <map>
#include <optional>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "node/cluster/acceptor/in_sync_sets.h"
#include "node/cluster/acceptor/round.h"
#include "node/cluster/common/per_node.h"
#include "node/cluster/context.h"

namespace guccho::cluster {

class Election : Context {
 public:
  using Context::Context;

  // --- whether this replica may stand (eligibility.cc) ---
  // Call may_stand(), has_fresh_copy() and own_rank() only if this replica's primary is known.
  bool may_stand() const;
  bool has_fresh_copy() const { return !obstacle_of_copy(); }
  // Returns how many electable replicas of the same primary have their turn to ask for votes before this one.
  uint32_t own_rank() const;
  // Returns the name of the obstacle that was logged last, such as "NoData".
  std::string_view last_obstacle() const;

  // --- the candidate (candidate.cc) ---
  // True if this replica has asked for votes, and the deadline for them has not passed.
  bool awaits_votes() const;
  // Returns the epoch of the running attempt. The state must be Collecting.
  CurrentEpoch epoch() const { return std::get<Collecting>(state_).epoch; }
  // Returns how long an attempt waits for votes.
  Millis deadline() const;
  void review();
  void on_vote(const Node& voter, const bus::Message& m);
  void on_epoch_taken(const Node& voter, CurrentEpoch taken);
  void on_new_voter_list();
  void give_way_to_claim();
  void cancel();
  void audit() const;

  // --- the voter (voter.cc) ---
  void on_vote_request(const Node& candidate, const bus::Message& m);
  // Judges the requests again whose primary's lease has ended since. The candidate's next request would come later.
  void review_early_requests();

 private:
  // The reasons why a replica is not elected. describe() has their texts. All but kVoterInDoubt keep the replica from
  // standing. kVoterInDoubt only reports that a win needs the votes of primaries that may have been replaced.
  enum class Obstacle : uint8_t {
    kNotNeeded,
    kVotesForgotten,
    kSmallVoterList,
    kStateNotSaved,
    kClaimOpen,
    kNotInSync,
    kFailoverOff,
    kTooFewVoters,
    kDiverged,
    kCopyOutdated,
    kNoData,
    kDataAgeUnknown,
    kCopyTooOld,
    kPrimaryIsBack,
    kSiblingHasMore,
    kVoterInDoubt,
  };
  struct Turn {
    Instant among_siblings{};
    uint32_t rank = 0;
    Instant among_shards = Instant::min();
    uint32_t shards_ahead = 0;
    Instant start() const { return std::max(among_siblings, among_shards); }
  };
  struct Idle {};
  struct Waiting {
    Turn turn;
  };
  struct Collecting {
    Turn turn;
    CurrentEpoch epoch;
    // The next two fields are copies from the start of the attempt. The attempt ends if either becomes out of date.
    ConfigEpoch primary_epoch;
    bus::Standing standing;
    InSyncSet::Entry predecessor;
    Instant asked_at{};
    Round votes;
  };
  struct Peer {
    std::optional<Instant> stood_at;
    // The time at which this node last voted for a replica of the peer, and the replica that got the vote.
    std::optional<Instant> voted_at;
    NodeId voted_for;
  };

  static std::string_view describe(Obstacle obstacle);
  std::optional<Obstacle> obstacle() const;
  std::optional<Obstacle> obstacle_of_copy() const;
  bool is_former_primary() const;
  std::optional<Instant> last_in_sync() const;
  std::chrono::seconds needed_silence() const;
  std::vector<const Node*> electable_siblings() const;
  bool goes_first(const Node& sibling) const;
  bool sibling_holds_more() const;

  const Turn* turn() const;
  void report(Obstacle obstacle);
  void ask_for_votes(Turn turn);
  void ask_again(Collecting& attempt);
  void send_request(const Collecting& attempt, const Node& to);
  bool is_overtaken() const;
  void count_votes(const Collecting& attempt);

  // timing.cc
  Millis disk_time() const;
  Millis time_for_sibling() const;
  Millis time_for_shards(uint32_t shards) const;
  uint32_t count_shards_ahead() const;
  std::vector<const Node*> next_candidates() const;
  bool is_outrun(const Collecting& attempt) const;
  Millis draw_delay(uint32_t rank);
  Millis draw_retry_delay();
  void end_failed_attempt(const Turn& turn);
  void begin_attempt(bool is_forced);
  void update_turn(Turn& turn);
  void schedule();

  bool shares_voters_with(const bus::Header& request) const;
  Status check_request(const Node& candidate, const bus::Header& request) const;
  void log_refusal(const Node& candidate, const bus::Header& request, std::string_view why);
  void refuse_vote(const Node& candidate, const bus::Header& request, const bus::Standing& standing,
                   std::string_view why);
  void send_vote(const Node& candidate);

  std::variant<Idle, Waiting, Collecting> state_;
  // The numbers of failed attempts, and of timeouts among them, since the last cancel().
  uint32_t failed_attempts_ = 0;
  uint32_t timeouts_ = 0;
  Instant withdrawn_until_{};
  std::optional<Obstacle> logged_obstacle_;
  PerNode<Peer> peers_;
  std::map<NodeId, bus::Message> early_requests_;  // the last one of each candidate that came during a lease
  std::pair<NodeId, CurrentEpoch> last_refused_;
};

}  // namespace guccho::cluster
