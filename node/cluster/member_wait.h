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
  bool closed = false;                           // hold all replies: no majority has stored our first in-sync set
  std::vector<bus::Roster::Entry> awaited = {};  // the in-sync replicas, and those about to join or leave the set
  uint32_t members = 0;                          // how many of `awaited` have every acknowledged write
  uint64_t losses = 0;                           // grows when we lose slots to another node without a handover
  friend bool operator==(const MemberRule&, const MemberRule&) = default;
};

class MemberWait {
 public:
  static constexpr int64_t kEverything = INT64_MAX;

  // Installs a new rule. `head` is the end of the log. Returns false if the waiting replies must never be sent, because
  // they may reflect writes that were lost.
  bool set(const MemberRule& rule, int64_t head);
  // Records that the replica has received the log up to `offset`. Ignores the replica if its boot ID is not the awaited
  // one, since the replica may have been elected in between.
  void note_received(const bus::Roster::Entry& replica, int64_t offset);
  // Returns the log position up to which replies may be sent. A reply that depends on a later position must wait.
  int64_t released() const;
  const MemberRule& rule() const { return rule_; }

 private:
  MemberRule rule_;
  std::vector<int64_t> received_;  // by index in rule_.awaited
};

}  // namespace guccho::cluster
