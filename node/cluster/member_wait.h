// How far a primary's replies may leave with `acknowledge replica`. The core makes the rule (in_sync_replicas.h), and
// the runtime applies it to the replicas' acknowledgements.
#pragma once

#include <cstdint>
#include <vector>

#include "node/base/types.h"
#include "node/bus/message.h"

namespace guccho::cluster {

struct MemberRule {
  uint64_t version = 0;  // grows when a replica joins `awaited`
  bool active = false;
  bool closed = false;                           // no majority has this primary's first roster yet
  std::vector<bus::Roster::Entry> awaited = {};  // the members, and the replicas that are about to join or to leave
  uint32_t members = 0;                          // of those, the ones that have each acknowledged write
  uint64_t losses = 0;                           // grows when another node takes slots without a handover
  friend bool operator==(const MemberRule&, const MemberRule&) = default;
};

class MemberWait {
 public:
  static constexpr int64_t kEverything = INT64_MAX;

  // `head` is the end of the log. False: the replies that wait may tell of lost writes, and must never leave.
  bool set(const MemberRule& rule, int64_t head);
  // A receipt under another boot ID does not count, since that replica may have been elected in between.
  void note_received(const bus::Roster::Entry& replica, int64_t offset);
  // Replies may leave that were made before the log passed this position.
  int64_t released() const;
  const MemberRule& rule() const { return rule_; }

 private:
  MemberRule rule_;
  std::vector<int64_t> received_;  // by index in rule_.awaited
};

}  // namespace guccho::cluster
