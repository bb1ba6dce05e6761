// A node's AOF with `appendfsync auto`: how much of the log outlasts a power cut, and what the file's mark says.
#pragma once

#include <cstdint>
#include <optional>

#include "node/cluster/view.h"

namespace guccho::sim {

class World;
class Process;

class AofModel {
 public:
  AofModel(World& world, Process& self) : world_(world), self_(self) {}

  void take_view(const cluster::View& view);
  // Each tick.
  void tick();
  // After a full sync.
  void sync();

  // Before the process ends.
  void end_process(bool is_power_cut);
  // These two tell what the next start finds. Nothing: the file has the whole log.
  bool is_complete() const { return !kept_; }
  std::optional<int64_t> kept() const { return kept_; }
  void start();

 private:
  World& world_;
  Process& self_;
  uint64_t order_ = 0;
  bool syncs_each_write_ = false;
  int64_t synced_ = 0;
  int ticks_ = 0;
  std::optional<int64_t> kept_;
};

}  // namespace guccho::sim
