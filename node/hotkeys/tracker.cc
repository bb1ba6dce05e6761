// A command is one call of each of its keys, and these share its time and bytes.
#include "node/hotkeys/tracker.h"

#include <algorithm>
#include <chrono>
#include <cmath>

namespace guccho::hotkeys {
namespace {

// A load that has ended fades by a factor of e in this time.
constexpr double kAverageSeconds = 5;
// By Measure. One ordinary command, or one preemption of the worker, must not make a key hot.
constexpr std::array<uint64_t, 3> kLeastRates = {1, 2000, 1000};
// Of a command with more keys, a sample takes a random run of this length.
constexpr size_t kMostKeysOfSample = 8;

}  // namespace

void Tracker::add(std::span<const std::string_view> keys, uint16_t database, Cost cost) {
  const std::array<uint64_t, 3> own = {1, cost.nanos, cost.bytes};
  const size_t taken = std::min(keys.size(), kMostKeysOfSample);
  for (const Measure measure : {kCalls, kCpuMicros, kNetBytes}) {
    if (!samplers_[measure].is_due()) continue;
    const uint64_t amount = samplers_[measure].take_sample(rng_);
    if (keys.empty()) continue;
    const bool is_estimate = amount >= 2 * own[measure] || taken < keys.size();
    const auto weight = static_cast<double>(measure == kCalls ? amount * keys.size() : amount);
    const size_t first = rng_.below(keys.size());
    for (size_t i = first; i < first + taken; ++i)
      sketches_[measure].add(keys[i % keys.size()], database, weight / static_cast<double>(taken), is_estimate);
  }
}

void Tracker::tick() {
  for (Sampler& sampler : samplers_) sampler.tick();
}

// A steady rate r gives a counter of r * seconds / (1 - kept) just before each decay.
Rankings Tracker::take_rates(Millis elapsed) {
  const double seconds = std::chrono::duration<double>(elapsed).count();
  const double kept = std::exp(-seconds / kAverageSeconds);
  Rankings rates;
  for (const Measure measure : {kCalls, kCpuMicros, kNetBytes}) {
    const double unit = measure == kCpuMicros ? 1e-3 : 1;
    rates[measure] = sketches_[measure].heaviest(unit * (1 - kept) / seconds, kLeastRates[measure]);
    sketches_[measure].decay(kept);
  }
  return rates;
}

void Tracker::start_session(const SessionOptions& options, UnixMillis now) {
  session_ = std::make_unique<SessionCounts>(options);
  session_end_ = options.duration ? now + *options.duration : UnixMillis::max();
  is_in_session_ = true;
}

void Tracker::add_to_session(std::span<const std::string_view> keys, Cost cost, UnixMillis now) {
  now < session_end_ ? session_->add(keys, cost, rng_) : stop_session();
}

void Tracker::drop_session() {
  stop_session();
  session_.reset();
}

}  // namespace guccho::hotkeys
