// The reasons for which a node may drop keys. docs/internals/deletions.md says what establishes each one.
#pragma once

#include <cstdint>

namespace guccho::discard {

enum class Proof : uint8_t {
  kNone,
  kNoKeys,
  kEndedMove,          // a move of just these slots has committed, or has left them with its source
  kContainingHistory,  // the primary's timeline history has each write of this copy
  kReleasedCopy,       // moves have taken the keys of this copy, or a healthy primary has them
  kOrder,              // a person has given a command, or has set set-aside-copies to 0
  kFile,               // the keys are synced to a file in the folder set-aside
  kUndoneByFailover,   // a failover has undone these writes, and the disk has no room for them
};

}  // namespace guccho::discard
