// The core's answer to a request: the text of a reply, or a refusal with a named kind.
#pragma once

#include <cstdint>
#include <expected>
#include <string>
#include <utility>

#include "node/base/result.h"
#include "node/base/types.h"

namespace guccho::cluster {

// Code decides by the kind. The text is the error reply for a client ("ERR ..."), in Redis' words where Redis has some.
// A Refusal is an Error, so an Answer converts to a Result for callers that only pass the text on.
struct Refusal : Error {
  enum class Kind : uint8_t {
    // The node that the request names.
    kInvalidAddress,
    kUnknownNode,
    kNamesSelf,
    kPeerIsReplica,
    kPeerInUse,  // a replica follows it
    kPeerAlive,  // it does not look dead from here
    // The slots that the request names.
    kWrongOwner,
    kSlotMoving,
    kUndecided,  // an earlier move of slots may still take effect: ask again
    kSlotNotMoving,
    // This node.
    kWrongRole,
    kNotEmpty,
    kEpochFixed,
    kPrimaryUnreachable,
    kNoCopy,  // it never held its primary's data
    kNoLoss,  // it does not wait for a takeover of lost data
    kVoteNeeded,
    kMayLoseWrites,  // that `acknowledge replica` has promised to keep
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
