// Takes a decided voter list over, founds the first one, and replaces one whose majority is gone.
#pragma once

#include <vector>

#include "node/cluster/context.h"

namespace guccho::cluster {

// Who made the list that is taken over.
enum class MadeBy : uint8_t { kOthers, kUs };

class ListAdoption : Context {
 public:
  using Context::Context;

  void adopt(const bus::VoterList& list, MadeBy by = MadeBy::kOthers);
  // CLUSTER FORGET must wait: without this voter's answer the list could not be changed any more.
  bool is_vote_needed(const Node& node);
  // So many voters are known no more that the list can never change: what an administrator can do about it.
  void report_lost_voters();
  // Replaces the list without asking anybody: by one without these voters, and without the forgotten ones.
  void drop_voters(const std::vector<NodeId>& ended);
  // An administrator's word in place of the majority that is gone (CLUSTER FAILOVER TAKEOVER at the primary). False:
  // there is a majority, or voters that may come back, or no list.
  bool found_list_again();
  // False: the sender is asked for its ledger, and the list has to wait for that.
  bool knows_history_of(const Node& sender, const bus::VoterList& list);
  void on_voter_list(const Node& sender, const bus::VoterList& list);
  void found_list();
  void go_on_if_left_alone();

 private:
  bool is_alive(const bus::VoterList& list) const;
  NodeId founder_name();
  bool has_heard_all_promises();
  void found_if_due();
  void found_for_primaries_if_due();
  bool is_left_alone() const;
  size_t known_voters() const;
  bool majority_is_forgotten();
  bool may_begin_with(const bus::VoterList& list);
  void report_list_not_taken(const Node& sender, const bus::VoterList& list);
  bool no_majority_left() const;
  bool should_give_up(const bus::VoterList& other) const;
};

}  // namespace guccho::cluster
