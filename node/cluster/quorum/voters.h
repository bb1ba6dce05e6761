// Who votes by the list that this node holds, and how many make a majority.
#pragma once

#include <optional>
#include <vector>

#include "node/cluster/context.h"
#include "node/cluster/quorum/tally.h"

namespace guccho::cluster {

// Counts over all nodes, which count_cluster() brings up to date.
struct Census {
  uint64_t version = 0;  // of the changes that it includes
  std::optional<Instant> counted_at;
  uint16_t size = 0;  // primaries that own slots
  uint16_t slots_pfail = 0;
  uint16_t slots_fail = 0;
  bool has_voters = false;
  bool meets_every_majority = false;  // nobody can be elected without a voter that this node reaches
};

class Voters : Context {
 public:
  using Context::Context;

  size_t slot_primaries() const;
  // Is this the list that we hold? By its tag, and by its digest where the sender is new enough to tell it.
  bool names_our_list(const bus::OwnHeader& own) const;
  // We accepted a successor of our list, or may have and forgot it.
  bool may_have_accepted() const;
  // Both hold while the list is joint.
  bool votes_by_list() const;
  bool votes_by_primaries() const;
  bool is_voter(const Node& node) const;
  // The peer holds some version of our list.
  bool has_our_founder(const Node& n) const;
  // The peer counts by an unrelated list, and does not answer as a voter of ours.
  bool has_another_founder(const Node& n) const;
  // Of a joint list, these two count the list alone. Decisions use a Tally.
  size_t voter_count() const;
  size_t quorum() const;
  // The voters that this node reaches are a majority.
  bool reaches_quorum() const;
  // Whose suspicions make a node FAIL, and how many of them: the voters; with a small list the slot-owning primaries,
  // as in Redis. Nobody is elected on their word there, and clients learn who is gone.
  bool is_judge(const Node& node) const;
  size_t judges_needed() const;
  // Does the voter count by our list, with no successor accepted? What it tells us is then all that it can have helped
  // to decide. Ourselves too.
  bool is_steady_voter(const Node& n) const;
  // Does whoever can be elected need one of the voters that we have just `heard`? Of those, the `steady` ones count by
  // our list and are not on the way to another (is_steady_voter).
  bool meets_every_majority(const Tally& heard, const Tally& steady) const;
  // May votes be given for this candidate's shard? Not where its primary was heard counting by another electorate:
  // those voters could elect somebody else in the same epoch. `candidate_tag`: of the candidate's list, 0: none.
  bool may_elect_for(const Node& primary, uint64_t candidate_tag) const;
  // Fewer than three voters: nobody is elected by vote, but for a handover on which both agree.
  bool is_small_list() const;
  // Such a list, and not even its successor can be decided without us.
  bool decides_nothing_without_us() const;
  // We accepted such a list; whether it was decided is not known yet. Until then we neither vote nor stand.
  bool accepted_small_list() const;
  // Nobody is elected by vote: a small list, or fewer than three slot-owning primaries that vote.
  bool no_automatic_failover() const;
  // Returns an empty count for the voters of the moment.
  Tally tally() const;
  // As of the last count_cluster().
  const Census& census() const;
  // Should the slot-owning primaries vote, as in Redis?
  bool wants_primaries() const;
  // Ascending by id.
  std::vector<NodeId> slot_owners() const;
  // Brings the Census up to date. O(nodes) after a change, else O(1).
  void count_cluster() const;

 private:
  // A primary of a small cluster that knows no voter list any more and has heard of none: others may have elected
  // another.
  bool may_be_replaced_unseen() const;
  void count_reach() const;
  void count_slots() const;

  mutable Census census_;
};

}  // namespace guccho::cluster
