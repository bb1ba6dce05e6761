// One worker's counts between HOTKEYS START and HOTKEYS STOP.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string_view>

#include "node/base/random.h"
#include "node/base/time.h"
#include "node/hotkeys/sketch.h"
#include "node/slots/slots.h"

namespace guccho::hotkeys {

struct Cost {
  uint64_t nanos = 0;
  uint64_t bytes = 0;  // of the request and the reply

  void operator+=(const Cost& more) {
    nanos += more.nanos;
    bytes += more.bytes;
  }
};

struct SessionOptions {
  bool by_cpu = false;
  bool by_net = false;
  size_t count = 10;
  std::optional<Millis> duration;
  uint64_t sample_ratio = 1;
  std::optional<SlotSet> slots;
};

struct SessionResult {
  Cost all;
  Cost selected;  // by SessionOptions::slots
  Cost sampled;   // of the selected commands
  Ranking by_cpu;
  Ranking by_net;
};

class SessionCounts {
 public:
  explicit SessionCounts(const SessionOptions& options) : options_(options) {}

  void add(std::span<const std::string_view> keys, Cost cost, Rng& rng);
  // The caller ranks the joined lists.
  void add_to(SessionResult& result) const;

 private:
  static constexpr size_t kCounters = 16 * kMostListed;

  SessionOptions options_;
  Cost all_;
  Cost selected_;
  Cost sampled_;
  Sketch nanos_{kCounters};
  Sketch bytes_{kCounters};
};

}  // namespace guccho::hotkeys
