// Takes in the start of the process, and what the runtime reports.
#pragma once

#include "node/cluster/context.h"

namespace guccho::cluster {

class Reports : Context {
 public:
  using Context::Context;

  void on_event(const FilesFound& e);
  void on_event(const Fitness& e);
  void on_event(const ConfigChanged& e, Config& config);
  void on_event(const DatasetStatus& e);
  void on_event(const ReplicationStatus& e);
  void first_step();
};

}  // namespace guccho::cluster
