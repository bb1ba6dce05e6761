// The operator's metrics for Prometheus: about the operator itself, and about the clusters that it keeps.
#pragma once

#include <memory>
#include <string>

#include "operator/engine/reconciler.h"

namespace guccho::ops::app {

// Safe to call from several threads. Only the leader reports on clusters, since a standby does not look at them.
class OperatorMetrics {
 public:
  OperatorMetrics();
  ~OperatorMetrics();

  void set_leading(bool leading);
  // Call it after each round. `spec` is null if the resource could not be read.
  void add_round(const ObjectKey& cluster, const Outcome& outcome, const RedisClusterSpec* spec);
  // In Prometheus' text format.
  std::string text() const;

 private:
  struct State;
  std::unique_ptr<State> state_;
};

}  // namespace guccho::ops::app
