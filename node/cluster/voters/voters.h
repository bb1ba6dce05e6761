// Decides who votes, and counts majorities. docs/internals/voters.md has the design and the argument for its safety.
//
// The slot owners vote, as in Redis, unless this node holds a *voter list* that says otherwise. The voters agree on
// each next version of the list by Paxos. A version differs from the last one so little that their majorities meet.
//
// States:    the proposer is Idle -> Preparing -> Accepting -> Idle. A node that may have lost its promises is
//            *unsure*. It neither votes nor stands for election.
// Messages:  PREPARE, PROMISE, ACCEPT, ACCEPTED and REFUSE, each behind the sender's ledger. Heartbeats spread a
//            decided list.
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

// These counts over all nodes are a cache.
struct Census {
  uint64_t version = 0;  // of the changes that it includes
  std::optional<Instant> counted_at;
  uint16_t size = 0;  // the number of slot owners
  uint16_t slots_pfail = 0;
  uint16_t slots_fail = 0;
  bool has_voters = false;
  bool meets_every_majority = false;  // Every election needs a voter that this node reaches.
};

class Voters : Context {
 public:
  explicit Voters(Core& core) : Context(core), planner_(core) {}

  // --- the list (majorities.cc) ---
  const bus::VoterList& list() const { return saved_.list; }
  // Each header names the list by these two (voter_list.h).
  uint64_t list_tag() const { return list_tag_; }
  uint32_t list_digest() const { return list_digest_; }
  // Both of these hold while the list is joint.
  bool votes_by_list() const { return list().version != 0 && !list().primaries; }
  bool votes_by_primaries() const { return !votes_by_list() || list().joint; }
  // Returns true if the slot owners should vote: there are three of them, or a node runs Redis.
  bool wants_primaries() const;
  // A small list has fewer than three voters, and elects nobody.
  bool is_small_list() const { return votes_by_list() && !decides_by_vote(list()); }
  // A small list may have been decided, so this node must not vote or stand by the present one.
  bool accepted_small_list() const;
  bool no_automatic_failover() const;
  // This node is on a small list, and not even the next list can be decided without it.
  bool decides_nothing_without_us() const;
  bool is_unsure() const { return saved_.unsure; }
  // This node may once have been a voter under its ID, and does not know what it did then.
  bool has_forgotten() const { return has_forgotten_; }
  // This node has accepted a next list, or cannot rule that out.
  bool may_have_accepted() const { return saved_.accepted.version != 0 || is_unsure(); }
  // Returns nullopt for a list that came from the state file.
  std::optional<Instant> held_since() const { return held_since_; }
  // Two clusters were joined, and this node's list is the one that must end.
  bool yields_to_rival() const { return rival_.heard_at > now() - kRivalForgotten; }

  // --- the nodes (majorities.cc) ---
  bool is_voter(const Node& node) const;
  // The judges are the voters. With a small list they are the slot owners, so that clients still learn of a failure.
  bool is_judge(const Node& node) const;
  bool names_our_list(const bus::OwnHeader& own) const;
  bool has_our_founder(const Node& node) const;
  bool has_another_founder(const Node& node) const;
  // A steady voter holds this list and has accepted no next one. So it cannot have voted by another list.
  bool is_steady_voter(const Node& node) const;
  // Returns false if the primary counts by another list, whose voters could elect a second replica in the same epoch.
  bool may_elect_for(const Node& primary, uint64_t candidate_tag) const;

  // --- counting (majorities.cc) ---
  // Returns an empty count for the present voters.
  Tally tally() const;
  size_t slot_owner_count() const;
  // Of a joint list, this counts the list alone.
  size_t voter_count() const { return votes_by_list() ? list().voters.size() : slot_owner_count(); }
  size_t judges_needed() const { return (is_small_list() ? slot_owner_count() : voter_count()) / 2 + 1; }
  bool reaches_quorum() const;
  // Returns true if every election needs one of the `heard` voters. `steady` counts the steady ones among them.
  bool meets_every_majority(const Tally& heard, const Tally& steady) const;
  // Returns the last count, which update_census() and slot_owner_count() bring up to date.
  const Census& census() const { return census_; }
  void update_census() const;
  // An administrator has accepted the loss of this primary's data.
  void note_alone_by_order() { is_alone_by_order_ = true; }

  // --- the agreement on the next list (agreement.cc) ---
  void tick();
  void on_ballot(const Node& sender, const bus::ElectorateBody& body);
  void abandon_proposal() { proposer_.phase = Proposer::Phase::kIdle; }
  void audit() const;

  // --- lists that need no agreement (adoption.cc) ---
  void on_voter_list(const Node& sender, const bus::VoterList& told);
  void on_promises(const Node& sender, const bus::Header& h);
  void on_promises_request(const Node& sender);

  // --- voters that are gone (lost_voters.cc) ---
  // Returns true if the list could not change any more after this node was forgotten.
  bool is_vote_needed(const Node& node) const;
  void report_lost_voters();
  // Obeys CLUSTER FAILOVER TAKEOVER on a primary. Returns false unless a majority of the list was forgotten.
  bool found_list_again();
  bool majority_has_ended(const std::vector<NodeId>& ended) const;
  // Without asking anybody, makes a list that lacks these voters and the forgotten ones.
  void drop_voters(const std::vector<NodeId>& ended);
  Answer handle(const request::DropVoters& r);

  // --- this node's own memory (lost_promises.cc) ---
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
    NodeId logged_founder;  // of a list that this node did not take
  };
  // When a peer last sent its ledger for a change of the list, and which list it held then.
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
  Instant forgot_at_{};  // the last start or reset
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
