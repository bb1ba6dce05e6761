// Holds the cluster's current epoch and the last epoch in which this node voted. Both only grow, and are in nodes.conf.
#pragma once

#include <algorithm>
#include <cstdint>

#include "node/base/types.h"
#include "node/cluster/invariant.h"

namespace guccho::cluster {

class EpochClock {
 public:
  EpochClock() = default;
  EpochClock(CurrentEpoch current, CurrentEpoch last_vote) : current_(current), last_vote_(last_vote) {}

  CurrentEpoch current() const { return current_; }
  CurrentEpoch last_vote() const { return last_vote_; }
  bool has_voted_for(const NodeId& candidate, CurrentEpoch epoch) const {
    return voted_for_ == candidate && last_vote_ == epoch && epoch.value != 0;
  }

  void observe(CurrentEpoch epoch) { current_ = std::max(current_, epoch); }
  // Begins and returns an epoch in which this node has not voted. Leaves `skipped` epochs free for other candidates.
  CurrentEpoch advance(uint64_t skipped = 0) {
    return current_ = CurrentEpoch(std::max(current_, last_vote_).value + 1 + skipped);
  }
  void vote_for(const NodeId& candidate) {
    require(last_vote_ < current_, "a voter votes once in an epoch");
    last_vote_ = current_;
    voted_for_ = candidate;
  }
  // Promises no further vote up to this epoch. Returns false if that was promised already.
  bool abstain_up_to(CurrentEpoch epoch) {
    if (epoch <= last_vote_) return false;
    observe(last_vote_ = epoch);
    forget_candidate();
    return true;
  }
  // Forgets who got the last vote, so that a repeated request does not get that vote again.
  void forget_candidate() { voted_for_ = NodeId(); }

 private:
  CurrentEpoch current_;
  CurrentEpoch last_vote_;
  NodeId voted_for_;  // who got the last vote; not saved, so null after a restart
};

}  // namespace guccho::cluster
