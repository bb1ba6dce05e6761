// Short messages about the health of a primary. They travel as messages of a module, which other servers skip.
#pragma once

#include <cstdint>
#include <optional>

#include "node/bus/message.h"

namespace guccho::cluster {

struct HealthNote {
  // The wire has these numbers.
  enum class Kind : uint8_t {
    kLateAnswer = 1,      // to judges: `about` has owed the sender an answer for `delay`
    kNoAnswer = 2,        // to `about`: its PINGs arrive, but the sender's PINGs get no answer
    kStalls = 3,          // to replicas: their primary `about` cannot serve for most of the time
    kPortFails = 4,       // to replicas: the sender's router cannot connect to their primary `about`
    kProbePorts = 5,      // to judges: try the client ports of the sender and of the primary `about`
    kPortClosed = 6,      // the result: the receiver's port answers, and that of `about` does not
    kPortOpen = 7,        // the result for a primary that has asked about itself
    kDuplicateWrote = 8,  // to `about`: `delay` ago, another process with its ID had writes that it lacks
  };
  Kind kind = Kind::kLateAnswer;
  NodeId about;
  Millis delay{0};
};

bus::ModuleBody print_health_note(const HealthNote& note);
// Returns nullopt for another module, an unknown kind or a malformed payload.
std::optional<HealthNote> parse_health_note(const bus::ModuleBody& body);

}  // namespace guccho::cluster
