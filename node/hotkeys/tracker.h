// One worker's hot keys. Only that worker calls it, or any thread inside the exclusive section.
#pragma once

#include <array>
#include <cstdint>
#include <memory>
#include <span>
#include <string_view>

#include "node/base/random.h"
#include "node/base/time.h"
#include "node/hotkeys/sampler.h"
#include "node/hotkeys/session.h"
#include "node/hotkeys/sketch.h"

namespace guccho::hotkeys {

class alignas(64) Tracker {
 public:
  explicit Tracker(uint64_t seed) : rng_(seed) {}

  // After each command. If it returns true, the caller finds the command's keys and calls add().
  bool count(Cost cost) {
    const int64_t signs =
        samplers_[kCalls].count(1) | samplers_[kCpuMicros].count(cost.nanos) | samplers_[kNetBytes].count(cost.bytes);
    return signs < 0 || is_in_session_;
  }
  void add(std::span<const std::string_view> keys, uint16_t database, Cost cost);

  // About ten times a second.
  void tick();
  // Moving averages per second. `elapsed` is the time since the last call.
  Rankings take_rates(Millis elapsed);

  // ---- HOTKEYS START ----
  void start_session(const SessionOptions& options, UnixMillis now);
  void add_to_session(std::span<const std::string_view> keys, Cost cost, UnixMillis now);
  bool is_in_session() const { return is_in_session_; }
  void stop_session() { is_in_session_ = false; }
  void drop_session();
  const SessionCounts* session() const { return session_.get(); }

 private:
  static constexpr size_t kCounters = 256;

  // By Measure.
  std::array<Sampler, 3> samplers_;
  bool is_in_session_ = false;
  std::array<Sketch, 3> sketches_{Sketch(kCounters), Sketch(kCounters), Sketch(kCounters)};
  Rng rng_;
  std::unique_ptr<SessionCounts> session_;
  UnixMillis session_end_;
};

}  // namespace guccho::hotkeys
