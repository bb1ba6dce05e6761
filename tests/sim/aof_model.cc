// As node/persistence/aof_writer.cc.
#include "tests/sim/aof_model.h"

#include <algorithm>
#include <utility>

#include "tests/sim/world.h"

namespace guccho::sim {

void AofModel::take_view(const cluster::View& view) {
  if (std::exchange(order_, view.sync_order) == view.sync_order) return;
  const Micros takes(static_cast<int64_t>(world_.rng.below(world_.rng.below(4) == 0 ? 900'000 : 10'000)));
  world_.after(takes, [this, order = order_, incarnation = self_.incarnation()] {
    if (order != order_ || incarnation != self_.incarnation()) return;
    sync();
    syncs_each_write_ = order != 0;
    if (order != 0) self_.post(cluster::LogSynced{order});
  });
}

void AofModel::tick() {
  constexpr int kTicksOfSecond = 10;
  if (++ticks_ % kTicksOfSecond == 0) sync();
}

void AofModel::sync() {
  synced_ = self_.data.position().offset;
}

// A primary's reply waits for its write(), and the mark names the kernel. A replica's receipt waits for neither.
void AofModel::end_process(bool is_power_cut) {
  const bool is_primary = self_.view() != nullptr && self_.view()->self().is_primary();
  if (!is_primary || (is_power_cut && !syncs_each_write_)) kept_ = std::min(synced_, self_.data.position().offset);
}

void AofModel::start() {
  kept_.reset();
  order_ = 0;
  syncs_each_write_ = false;
  sync();
}

}  // namespace guccho::sim
