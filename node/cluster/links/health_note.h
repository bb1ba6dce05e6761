// Short messages about the health of a primary. They are sent as module messages, which other servers ignore.
#pragma once

#include <cstdint>
#include <optional>

#include "node/bus/message.h"

namespace guccho::cluster {

struct HealthNote {
  // These numbers are part of the wire format. Each comment begins with the note's receiver.
  enum class Kind : uint8_t {
    kLateAnswer = 1,      // to judges: the sender has waited `delay` for an answer from `about`
    kNoAnswer = 2,        // to `about`: the sender gets your PINGs, but no answers to its own
    kStalls = 3,          // to replicas: their primary `about` cannot serve for most of the time
    kPortFails = 4,       // to replicas: the sender's router cannot connect to their primary `about`
    kProbePorts = 5,      // to judges: try the client ports of the sender and of the primary `about`
    kPortClosed = 6,      // to the node that asked for probes: your port is open, but `about`'s is not
    kPortOpen = 7,        // to a primary that asked for a probe of its own port: the port is open
    kDuplicateWrote = 8,  // to `about`: `delay` ago, another process with your ID had writes that you lack
  };
  Kind kind = Kind::kLateAnswer;
  NodeId about;
  Millis delay{0};
};

bus::ModuleBody print_health_note(const HealthNote& note);
// Returns nullopt for another module, an unknown kind or a malformed payload.
std::optional<HealthNote> parse_health_note(const bus::ModuleBody& body);

}  // namespace guccho::cluster
