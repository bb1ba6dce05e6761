// The operator's clock in the fake world.
#pragma once

#include "operator/engine/clock.h"
#include "tests/sim/whole/fake_world.h"

namespace guccho::ops {

class WorldClock : public Clock {
 public:
  explicit WorldClock(const FakeWorld& world) : world_(world) {}
  Instant now() const override { return Instant(Micros(world_.now().time_since_epoch())); }
  UnixMillis wall() const override { return world_.now(); }

 private:
  const FakeWorld& world_;
};

}  // namespace guccho::ops
