// How far a transfer has come. Its threads add to it, and the program's screen reads it.
#pragma once

#include <atomic>
#include <functional>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>

#include "node/base/time.h"

namespace guccho::transfer {

class Progress {
 public:
  enum class Unit : bool { kKeys, kBytes };
  struct View {
    std::string_view phase;  // empty: none has begun
    Unit unit = Unit::kKeys;
    uint64_t done = 0;
    uint64_t total = 0;
    std::optional<Millis> left = std::nullopt;            // at the pace of this phase so far
    std::optional<Millis> lag = std::nullopt;             // of an import that has all keys
    std::optional<UnixMillis> checkpoint = std::nullopt;  // the last one that an archiver has stored
    std::string problem = {};                             // that keeps the archiver from storing the next one
  };

  // `say` gets one line for a person, from any thread.
  explicit Progress(std::function<void(const std::string&)> say) : say_(std::move(say)) {}

  // `phase` must be a literal.
  void begin(std::string_view phase, Unit unit, uint64_t total);
  void expect_more(uint64_t amount) { total_ += amount; }
  void add(uint64_t amount) { done_ += amount; }
  void set_lag(Millis lag);
  // Also begins the phase "archiving".
  void set_checkpoint(UnixMillis time);
  // It stays through all phases.
  void set_problem(std::string problem);
  View view() const;
  // A line that repeats the last one is left out.
  void say(const std::string& line);

 private:
  const std::function<void(const std::string&)> say_;
  std::atomic<uint64_t> done_{0};
  std::atomic<uint64_t> total_{0};
  mutable std::mutex mutex_;  // guards the rest
  View view_;
  Instant began_{};
  std::string problem_;
  std::string last_line_;
};

}  // namespace guccho::transfer
