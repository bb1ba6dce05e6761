// Decides who votes, and counts majorities. docs/internals/voters.md has the design and the argument for its safety.
//
// The slot owners vote, as in Redis, unless this node holds a *voter list* that says otherwise. The voters agree on
// each next version of the list by Paxos. Two consecutive versions differ so little that their majorities overlap.
//
// States:    the proposer is Idle -> Preparing -> Accepting -> Idle. A node that may have lost its promises is
//            *unsure*. It neither votes nor stands for election.
// Messages:  PREPARE, PROMISE, ACCEPT, ACCEPTED and REFUSE, each preceded by the sender's other promises as a voter
//            (its ledger, see acceptor.h). Heartbeats spread a decided list.
// Saved:     the state file has the list, the promised ballot, the accepted value, and whether this node is unsure.
// Waits:     a proposal ends after a second. A node stays unsure until enough other voters have shown their lists.
#pragma once

#include <optional>
#include <utility>
#include <vector>

#include "node/cluster/common/per_node.h"
#include "node/cluster/context.h"
#include "node/cluster/persisted.h"
#include "node/cluster/voters/list_planner.h"
#include "node/cluster/voters/tally.h"
#include "node/cluster/voters/voter_list.h"

namespace guccho::cluster {

// Caches counts over all nodes. Voters::update_census() counts again after the view of the cluster has changed.
struct Census {
  uint64_t version = 0;  // the version of the view at the last count
  std::optional<Instant> counted_at;
  uint16_t size = 0;  // the number of slot owners
  uint16_t slots_pfail = 0;
  uint16_t slots_fail = 0;
  bool has_voters = false;
  bool meets_every_majority = false;  // true if every possible majority includes a voter that this node reaches
};

class Voters : Context {
 public:
  explicit Voters(Core& core) : Context(core), planner_(core) {}

  // --- the list (majorities.cc) ---
  const bus::VoterList& list() const { return saved_.list; }
  // Each message header identifies the sender's voter list by this tag and this digest (voter_list.h).
  uint64_t list_tag() const { return list_tag_; }
  uint32_t list_digest() const { return list_digest_; }
  // These two tell whether the listed nodes vote, and whether the slot owners vote. If both do, the list is *joint*.
  bool votes_by_list() const { return list().version != 0 && !list().primaries; }
  bool votes_by_primaries() const { return !votes_by_list() || list().joint; }
  // True if the slot owners should vote: there are at least three, or a Redis node is a replica or owns slots.
  bool wants_primaries() const;
  // True if this node's list is in force and has fewer than three voters. Such a *small list* elects nobody.
  bool is_small_list() const { return votes_by_list() && !decides_by_vote(list()); }
  // True if this node has accepted a next list of fewer than three voters. That list elects nobody and might be decided
  // already, so this node must neither vote nor stand for election under the present list.
  bool accepted_small_list() const;
  bool no_automatic_failover() const;
  // True if this node is on a list of one or two voters, and has accepted no next list. Every majority then includes
  // this node, so the others can decide nothing without it, not even a change of the list.
  bool decides_nothing_without_us() const;
  bool is_unsure() const { return saved_.unsure; }
  // True if this node may have been a voter under its present ID, and has lost the promises that it made then.
  bool has_forgotten() const { return has_forgotten_; }
  // True if this node has accepted a next version of the list, or cannot rule that out.
  bool may_have_accepted() const { return saved_.accepted.version != 0 || is_unsure(); }
  // Returns the time at which this node adopted its list, or nullopt if the list came from the state file.
  std::optional<Instant> held_since() const { return held_since_; }
  // True if two clusters were joined, and this node's list must give way to the other cluster's list.
  bool yields_to_rival() const { return rival_.heard_at > now() - kRivalForgotten; }

  // --- the nodes (majorities.cc) ---
  bool is_voter(const Node& node) const;
  // True if the node's failure reports count towards FAIL. If a list of three or more voters is in force, only the
  // listed nodes count. Otherwise the slot owners count, so that clients learn of a failure even without elections.
  bool is_judge(const Node& node) const;
  bool names_our_list(const bus::OwnHeader& own) const;
  bool has_our_founder(const Node& node) const;
  bool has_another_founder(const Node& node) const;
  // True if `node` holds the same list as this node and has accepted no next version. Such a *steady* voter has not
  // helped to decide a later version of the list, and has not voted under one.
  bool is_steady_voter(const Node& node) const;
  // True if this node may vote for a candidate to replace `primary`. `candidate_tag` identifies the candidate's list.
  // Suppose that the candidate counts votes by a different set of voters than `primary` does. A second replica might
  // use the same set as `primary`, and each set could elect its own replica in the same epoch. So the result is false
  // if `primary` is known to use a different set.
  bool may_elect_for(const Node& primary, uint64_t candidate_tag) const;

  // --- counting (majorities.cc) ---
  // Returns an empty count for the present voters.
  Tally tally() const;
  size_t slot_owner_count() const;
  // Returns the number of voters. If both the list and the slot owners vote (a joint list), returns the list's size.
  size_t voter_count() const { return votes_by_list() ? list().voters.size() : slot_owner_count(); }
  size_t judges_needed() const { return (is_small_list() ? slot_owner_count() : voter_count()) / 2 + 1; }
  bool reaches_quorum() const;
  // True if each majority includes a voter that this node reaches.
  bool reaches_every_majority() const;
  // True if every possible majority includes a voter that this node hears, so that no decision can bypass all the heard
  // voters. `heard` counts the heard voters, and `steady` counts the heard voters for which is_steady_voter() holds.
  bool meets_every_majority(const Tally& heard, const Tally& steady) const;
  // Returns the cached counts, which may be stale. update_census() and slot_owner_count() refresh them.
  const Census& census() const { return census_; }
  void update_census() const;
  // Called when an administrator accepts the loss of this primary's data. From then on, this node serves even if it has
  // lost its voter list and so might have been replaced without knowing it (see may_be_replaced_unseen()).
  void note_alone_by_order() { is_alone_by_order_ = true; }

  // --- the agreement on the next list (agreement.cc) ---
  void tick();
  void on_ballot(const Node& sender, const bus::ElectorateBody& body);
  void abandon_proposal() { proposer_.phase = Proposer::Phase::kIdle; }
  void audit() const;

  // --- starting a list, and adopting a peer's list (adoption.cc) ---
  void on_voter_list(const Node& sender, const bus::VoterList& told);
  void on_promises(const Node& sender, const bus::Header& h);
  void on_promises_request(const Node& sender);

  // --- voters that are gone (lost_voters.cc) ---
  // True if CLUSTER FORGET must keep `node`: without its vote, the reachable voters are too few to change the list.
  bool is_vote_needed(const Node& node) const;
  void report_lost_voters();
  // Called for CLUSTER FAILOVER TAKEOVER on a primary. If so many voters were forgotten that no majority is left, makes
  // a list of the remaining ones and returns true. Otherwise does nothing.
  bool found_list_again();
  bool majority_has_ended(const std::vector<NodeId>& ended) const;
  // Makes a new list without the terminated (`ended`) voters and the forgotten ones. No other voter is asked.
  void drop_voters(const std::vector<NodeId>& ended);
  Answer handle(const request::DropVoters& r);

  // --- saving this node's promises, and losing them (lost_promises.cc) ---
  void restore(const PersistedData& stored);
  void store(OwnState& state) const;
  void start();
  void reset(bool is_hard);

 private:
  using Ballot = std::pair<uint64_t, NodeId>;  // the round and its proposer
  enum class MadeBy : uint8_t { kOthers, kUs };
  struct Proposer {
    enum class Phase : uint8_t { kIdle, kPreparing, kAccepting };
    Phase phase = Phase::kIdle;
    uint64_t round = 0;
    bus::VoterList value;
    Ballot accepted_in;  // the greatest ballot in which a voter has accepted `value`, or zero
    std::vector<NodeId> answers;
    Instant started{};
    Instant not_before{};
    uint32_t timeouts = 0;
  };
  struct Rival {
    NodeId founder;
    std::optional<Instant> heard_at;
    NodeId logged_founder;  // identifies the last list whose rejection was logged, to log it only once
  };
  // The time at which a peer's ledger last arrived in a Promises message, and the tag of the list that the peer held.
  struct Handover {
    Instant at{};
    uint64_t list_tag = 0;
  };

  void hold(ElectorateState state);
  size_t quorum() const { return voter_count() / 2 + 1; }
  std::vector<NodeId> slot_owners() const;
  bool may_be_replaced_unseen() const;

  void propose(const bus::VoterList& value);
  void ask(Proposer::Phase phase);
  void send_ballot(const Node& to, bus::ElectorateBody body);
  bus::ElectorateBody answer(const bus::ElectorateBody& question);
  void on_answer(const NodeId& voter, const bus::ElectorateBody& reply);
  void on_refusal(const bus::ElectorateBody& reply);
  bool has_enough_answers() const;
  void end_overdue_proposal();

  void adopt(const bus::VoterList& next, MadeBy by = MadeBy::kOthers);
  void found_list(uint64_t version, bool primaries);
  void found_first_list();
  bool may_found_small_list() const;
  bool collect_promises();
  bool is_alive(const bus::VoterList& other) const;
  bool may_begin_with(const bus::VoterList& other) const;
  bool should_give_up_for(const bus::VoterList& other) const;
  void on_rival_list(const Node& sender, const bus::VoterList& other);
  void report_list_not_taken(const Node& sender, const bus::VoterList& other);

  size_t known_voters() const;
  bool is_left_alone() const;
  bool majority_is_forgotten() const;

  bool shows_our_list(const Node& node) const;
  bool peers_say_primaries_vote() const;
  bool rules_out_unknown_list() const;
  void become_sure_if_harmless();

  ElectorateState saved_;
  uint64_t list_tag_ = 0;
  uint32_t list_digest_ = 0;
  bool has_forgotten_ = false;
  Instant forgot_at_{};  // the time of the last start or reset
  std::optional<Instant> held_since_;
  Instant accepted_at_{};
  Proposer proposer_;
  Rival rival_;
  ListPlanner planner_;
  PerNode<Handover> handovers_;
  bool is_alone_by_order_ = false;
  mutable Census census_;
};

}  // namespace guccho::cluster
