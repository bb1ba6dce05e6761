// Short messages about the health of a primary. They are sent as module messages, which other servers ignore.
#pragma once

#include <cstdint>
#include <optional>

#include "node/bus/message.h"

namespace guccho::cluster {

struct HealthNote {
  // These numbers are part of the wire format. Each comment begins with the note's receiver. The *judges* are the nodes
  // that decide whether to mark a peer FAIL. They are usually the voters.
  enum class Kind : uint8_t {
    kLateAnswer = 1,      // to judges: the sender has waited `delay` for an answer from `about`
    kNoAnswer = 2,        // to `about`: the sender gets your PINGs, but you do not answer the sender's PINGs
    kStalls = 3,          // to the replicas of `about`: your primary stalls so often that it mostly cannot serve
    kPortFails = 4,       // to the replicas of `about`: the sender cannot connect to your primary's client port
    kProbePorts = 5,      // to judges: probe the client ports of the sender and of the primary `about`
    kPortClosed = 6,      // to the replica that asked for probes: your client port is open, your primary's is not
    kPortOpen = 7,        // to a primary that asked for a probe of its own port: the port is open
    kDuplicateWrote = 8,  // to `about`: a duplicate of you, last heard `delay` ago, had writes that you lack
  };
  Kind kind = Kind::kLateAnswer;
  NodeId about;
  Millis delay{0};
};

bus::ModuleBody print_health_note(const HealthNote& note);
// Returns nullopt for another module, an unknown kind or a malformed payload.
std::optional<HealthNote> parse_health_note(const bus::ModuleBody& body);

}  // namespace guccho::cluster
