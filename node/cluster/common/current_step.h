// The time of the current step, and the effects that it has produced so far.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "node/base/random.h"
#include "node/cluster/common/view_changes.h"
#include "node/cluster/effects.h"
#include "node/cluster/marks.h"
#include "node/cluster/view.h"

namespace guccho::cluster {

// Returns the first instant at which a timeout that ends at `time` has passed.
inline Instant just_after(Instant time) {
  return time + Micros(1);
}

struct CurrentStep {
  Rng rng;
  const uint32_t incarnation = static_cast<uint32_t>(rng.next()) | 1U;  // a random, nonzero ID of this process
  Instant now{};
  UnixMillis wall{};
  std::optional<Instant> started = {};  // the time of the first step

  ViewChanges changes = {};
  MessageStats stats = {};
  std::vector<Effect> promises = {};
  Effects fx = {};
  std::shared_ptr<const View> view = {};  // the last published view

  // Queues an effect that is performed only after this step's file writes are on disk.
  void emit(Effect effect) { promises.push_back(std::move(effect)); }
  // Queues an effect that depends on no saved state, and so does not wait for the disk.
  void act(Effect effect) { fx.immediate.push_back(std::move(effect)); }
  void log(LogLevel level, std::string text) { act(LogLine{.level = level, .text = std::move(text)}); }
  void notice(std::string text) { log(LogLevel::kNotice, std::move(text)); }
  void count(const char* name) { act(Count{.name = name}); }
  void mark(Mark branch) { fx.marks.set(static_cast<size_t>(branch)); }
  void changed(Urgency urgency) { changes.note(urgency); }
  // Asks for another step at `time`, unless that time has already come: this step does all work that is due.
  void wake_at(Instant time) {
    if (time > now && (!fx.wake_at || time < *fx.wake_at)) fx.wake_at = time;
  }

  Millis jitter(Millis most) {
    return Millis(static_cast<int64_t>(rng.below(static_cast<uint64_t>(most.count()) + 1)));
  }
  UnixMillis to_wall(Instant time) const { return wall - std::chrono::duration_cast<Millis>(now - time); }
};

}  // namespace guccho::cluster
