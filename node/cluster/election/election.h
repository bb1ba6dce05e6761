// Elects a replica in place of its primary, as candidate and as voter. docs/internals/elections.md has the design.
//
// States:    a replica goes Idle -> Waiting -> Collecting, and is the primary once a majority has voted for it. An
//            attempt that fails returns to Idle. eligibility.cc says when a replica may stand at all.
// Messages:  FAILOVER_AUTH_REQUEST and FAILOVER_AUTH_ACK, as in Redis. Between Guccho nodes they carry a ledger, and
//            EpochTaken is a refusal.
// Saved:     the epoch is on disk before a request leaves, and the acceptor saves a vote before it leaves.
// Waits:     Waiting ends when the better siblings and the failed shards ahead have had their turns. Collecting ends
//            when refusals leave no majority, or at the deadline.
#pragma once

#include <algorithm>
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
  // Its primary must be known for these three.
  bool may_stand() const;
  bool has_fresh_copy() const { return !obstacle_of_copy(); }
  // Returns the number of electable siblings that go first.
  uint32_t own_rank() const;
  // Returns the name of the last obstacle that the log has told of.
  std::string_view last_obstacle() const;

  // --- the candidate (candidate.cc) ---
  // Returns true if this replica has asked for votes, and may still win by them.
  bool awaits_votes() const;
  // The replica must be Collecting.
  CurrentEpoch epoch() const { return std::get<Collecting>(state_).epoch; }
  // Returns for how long the votes of an attempt count.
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

 private:
  // eligibility.cc has the text of each one.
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
    // The attempt is void if one of these two changes.
    ConfigEpoch primary_epoch;
    bus::Standing standing;
    InSyncSet::Entry predecessor;
    Instant asked_at{};
    Round votes;
  };
  struct Peer {
    std::optional<Instant> stood_at;
    // These two tell of this voter's last vote for a replica of the peer.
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
  // These two count the attempts since the last cancel().
  uint32_t failed_attempts_ = 0;
  uint32_t timeouts_ = 0;
  Instant withdrawn_until_{};
  std::optional<Obstacle> logged_obstacle_;
  PerNode<Peer> peers_;
  std::pair<NodeId, CurrentEpoch> last_refused_;
};

}  // namespace guccho::cluster
