// The core's answer to a request: the text of a reply, or a refusal with a named kind.
#pragma once

#include <cstdint>
#include <expected>
#include <string>
#include <utility>

#include "node/base/result.h"
#include "node/base/types.h"

namespace guccho::cluster {

// Callers branch on `kind`. The text is the error reply for a client ("ERR ..."), in Redis' wording if Redis has one. A
// Refusal is an Error, so an Answer converts to a Result for callers that only pass the text on.
struct Refusal : Error {
  enum class Kind : uint8_t {
    // Problems with the node that the request names.
    kInvalidAddress,
    kUnknownNode,
    kNamesSelf,
    kPeerIsReplica,
    kPeerInUse,  // the named node still has a replica
    kPeerAlive,  // this node does not see the named node as failed
    // Problems with the slots that the request names.
    kWrongOwner,
    kSlotMoving,
    kUndecided,  // an earlier move of slots may still take effect: ask again
    kSlotNotMoving,
    // Problems with this node's own state.
    kWrongRole,
    kNotEmpty,
    kEpochFixed,
    kPrimaryUnreachable,
    kNoCopy,  // this replica never held its primary's data
    kNoLoss,  // the request is only for a primary that has lost its data and awaits a takeover
    kVoteNeeded,
    kMayLoseWrites,  // the request could lose writes that `acknowledge replica` promised to keep
    kLoading,
    kStateNotSaved,
    kStopping,
  };
  Kind kind;
};

template <class T>
using OrRefusal = std::expected<T, Refusal>;
using Answer = OrRefusal<std::string>;

[[nodiscard]] inline std::unexpected<Refusal> refuse(Refusal::Kind kind, std::string text) {
  return std::unexpected(Refusal{{std::move(text)}, kind});
}

[[nodiscard]] inline std::unexpected<Refusal> refuse_unknown(const NodeId& id) {
  return refuse(Refusal::Kind::kUnknownNode, "ERR Unknown node " + id.str());
}

}  // namespace guccho::cluster
