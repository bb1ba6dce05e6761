// The switch without a confirmation by the voters, for a move in which a voter or a replica runs Redis or Valkey
// (moves/unconfirmed.cc). The target's claim, which is on its disk before it answers, decides alone.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "node/base/result.h"
#include "node/base/wakeup.h"
#include "node/migration/peer_link.h"

namespace guccho::migration {

class Host;

// Names a move to its target.
struct MoveName {
  NodeId source;
  NodeId target;
  std::string token;

  // A step of CLUSTER IMPORTSLOTS, with the ranges of `slots`.
  std::vector<std::string> request(const char* step, const SlotSet& slots = {}) const;
};

class OldSwitch {
 public:
  OldSwitch(Host& node, const MoveName& name, const SlotSet& slots, const Wakeup& stop)
      : node_(node), name_(name), slots_(slots), stop_(stop) {}

  // The number of replicas that must acknowledge the keys, whether they answer or not.
  size_t replicas_of_target() const;
  // Returns when the outcome is known, however long that takes. The slots must not be served meanwhile.
  Status hand_over(PeerLink& link);

 private:
  Status claim(PeerLink& link);
  Status learn_outcome();
  std::optional<Status> outcome_by_view();
  std::optional<Status> outcome_by_target();
  bool owns_all() const;

  Host& node_;
  const MoveName& name_;
  const SlotSet& slots_;
  const Wakeup& stop_;
};

}  // namespace guccho::migration
