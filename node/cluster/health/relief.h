// Takes the role from a primary that answers on the bus but cannot serve.
#pragma once

#include <optional>

#include "node/cluster/context.h"

namespace guccho::cluster {

enum class ReliefCause : uint8_t { kFilesFail, kStalls, kPortClosed };

// This replica will ask its primary for the role.
struct Relief {
  ReliefCause cause = ReliefCause::kFilesFail;
  NodeId primary;
  Instant due{};
};

class Reliefs : Context {
 public:
  using Context::Context;

  // This replica takes over when its turn comes, if it is fit.
  void offer(ReliefCause cause);
  // After each event.
  void review();

 private:
  Micros turn_of_replica() const;
  bool is_fit_to_relieve(ReliefCause cause) const;

  std::optional<Relief> relief_;
  std::optional<Relief> last_relief_;  // `due` is the end of the pause after it
};

}  // namespace guccho::cluster
