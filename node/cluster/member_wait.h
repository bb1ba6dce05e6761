// Decides which replies a primary may send with `acknowledge replica`. The core says which replicas to wait for
// (`MemberRule`, from in_sync_replicas.h). The runtime applies that rule to the replicas' acknowledgements.
#pragma once

#include <cstdint>
#include <vector>

#include "node/base/types.h"
#include "node/bus/message.h"

namespace guccho::cluster {

struct MemberRule {
  uint64_t version = 0;  // grows when a replica joins `awaited`
  bool active = false;
  // True if all replies must wait, because a majority of the voters has not yet stored our first in-sync set.
  bool closed = false;
  std::vector<bus::Roster::Entry> awaited = {};  // the in-sync replicas, and those about to join or leave the set
  uint32_t members = 0;                          // how many of `awaited` have every acknowledged write
  uint64_t losses = 0;                           // grows when this node is demoted, or loses slots without a move
  friend bool operator==(const MemberRule&, const MemberRule&) = default;
};

class MemberWait {
 public:
  static constexpr int64_t kEverything = INT64_MAX;

  // Installs a new rule. `head` is the end of the log. Returns false if this node has lost slots while replies were
  // waiting. Those replies must never be sent, because the new owner may lack the writes that they reflect.
  bool set(const MemberRule& rule, int64_t head);
  // Records that the replica has received the log up to `offset`. The report counts only if the rule lists the replica
  // with the same boot ID, a random number that changes whenever the replica discards its data.
  //
  // Suppose that the replica was elected primary, acknowledged writes of its own, and later discarded its data to
  // follow this node again. Its reports would then let this node acknowledge writes although this node has been
  // replaced. The new boot ID keeps those reports from counting.
  void note_received(const bus::Roster::Entry& replica, int64_t offset);
  // Returns the log position up to which replies may be sent. A reply that depends on a later position must wait.
  int64_t released() const;
  const MemberRule& rule() const { return rule_; }

 private:
  MemberRule rule_;
  std::vector<int64_t> received_;  // by index in rule_.awaited
};

}  // namespace guccho::cluster
