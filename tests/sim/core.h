// A cluster core as a simulated process drives it. The core of the last release has this interface too.
#pragma once

#include <memory>
#include <vector>

#include "node/cluster/member.h"
#include "tests/sim/disk.h"

namespace guccho::sim {

class Core {
 public:
  virtual ~Core() = default;
  virtual cluster::Effects step(Instant now, UnixMillis wall, const cluster::Event& event) = 0;
  virtual std::vector<cluster::Effect> signs_of_life(Micros waited) const = 0;
};

// Starts a core from the files of the disk, or as the node `fresh_id` if the disk is empty.
using CoreFactory = Result<std::unique_ptr<Core>> (*)(const cluster::Config& config, const Disk& disk,
                                                      const NodeId& fresh_id, Rng rng);

Result<std::unique_ptr<Core>> make_current_core(const cluster::Config& config, const Disk& disk, const NodeId& fresh_id,
                                                Rng rng);

}  // namespace guccho::sim
