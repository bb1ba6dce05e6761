// Asks each feature whether it leaves this node incomplete. Any thread.
#pragma once

#include <mutex>

#include "node/metrics/incomplete.h"

namespace guccho::runtime {

class Node;

class Completeness {
 public:
  explicit Completeness(Node& node) : node_(node) {}

  // As of now. The control thread calls it ten times a second too, so that the ages are right.
  std::vector<metrics::IncompleteReason> reasons();

 private:
  Node& node_;
  std::mutex mutex_;
  metrics::IncompleteReasons reasons_;
};

}  // namespace guccho::runtime
