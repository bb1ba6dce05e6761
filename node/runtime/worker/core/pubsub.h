// Who subscribes to what: each worker's own connections (LocalSubscriptions), and for the whole node how many there are
// on which worker (SubscriptionDirectory), so that PUBLISH knows its receivers and goes only where there are any.
#pragma once

#include <array>
#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <mutex>
#include <string>
#include <string_view>
#include <unordered_set>
#include <utility>
#include <vector>

#include "node/metrics/snapshot.h"
#include "node/runtime/worker/core/string_map.h"
#include "node/slots/slots.h"

namespace guccho::runtime {

class Connection;

// The subscriptions of one worker's connections. That worker only, or anybody in the exclusive section.
class LocalSubscriptions {
 public:
  using Receivers = std::unordered_set<Connection*>;

  StringMap<Receivers> channels;
  StringMap<Receivers> shard_channels;
  StringMap<Receivers> patterns;
};

// Any thread. A channel costs its stripe's mutex for one look-up, and nothing at all while nobody subscribes to
// anything. Workers keep an immutable list of the patterns, which the first reader after a change makes anew.
class SubscriptionDirectory {
 public:
  explicit SubscriptionDirectory(uint16_t workers) : workers_(workers) {}

  struct Pattern {
    std::string text;
    std::vector<uint32_t> counts;  // by worker
  };
  using Patterns = std::vector<std::shared_ptr<const Pattern>>;

  // `by`: so many subscribers come, or go if it is negative.
  void change(bool sharded, uint16_t worker, std::string_view channel, int64_t by);
  void change_pattern(uint16_t worker, std::string_view pattern, int64_t by);

  // How many subscribers a channel has; adds the workers where they are to `workers` (each once).
  uint64_t receivers(bool sharded, std::string_view channel, std::vector<uint16_t>& workers) const;
  uint64_t subscribers(bool sharded, std::string_view channel) const;
  // Likewise of the patterns that match it. A worker may be added again.
  static uint64_t matching(const Patterns& patterns, std::string_view channel, std::vector<uint16_t>& workers);

  uint64_t patterns_version() const { return patterns_version_.load(std::memory_order_acquire); }
  std::pair<std::shared_ptr<const Patterns>, uint64_t> patterns() const;
  std::vector<std::string> channels(bool sharded) const;
  metrics::PubsubPart measure() const;

 private:
  static constexpr size_t kStripes = 64;
  struct Stripe {
    mutable std::mutex mutex;
    StringMap<std::vector<uint32_t>> channels;  // subscribers by worker
  };
  struct Space {
    std::array<Stripe, kStripes> stripes;
    std::atomic<uint64_t> channels{0};
  };
  Space& space(bool sharded) { return spaces_[sharded ? 1 : 0]; }
  const Space& space(bool sharded) const { return spaces_[sharded ? 1 : 0]; }
  // A stripe's map uses the low bits.
  static size_t stripe_of(std::string_view channel) { return (store::hash_bytes(channel) >> 32) % kStripes; }

  const uint16_t workers_;
  std::array<Space, 2> spaces_;
  mutable std::mutex patterns_mutex_;
  StringMap<std::shared_ptr<const Pattern>> patterns_;
  mutable std::shared_ptr<const Patterns> pattern_list_;  // null: outdated
  std::atomic<uint64_t> patterns_version_{1};
};

// One thread's way into a directory. It keeps the patterns until they change.
class DirectoryReader {
 public:
  explicit DirectoryReader(const SubscriptionDirectory& directory) : directory_(directory) {}

  // How many get a message, by channel or by pattern. Adds their workers, some perhaps twice.
  uint64_t receivers(bool sharded, std::string_view channel, std::vector<uint16_t>& workers) {
    const uint64_t count = directory_.receivers(sharded, channel, workers);
    return sharded ? count : count + by_pattern(channel, workers);
  }
  uint64_t by_pattern(std::string_view channel, std::vector<uint16_t>& workers) {
    if (directory_.patterns_version() != version_) std::tie(patterns_, version_) = directory_.patterns();
    return SubscriptionDirectory::matching(*patterns_, channel, workers);
  }

 private:
  const SubscriptionDirectory& directory_;
  std::shared_ptr<const SubscriptionDirectory::Patterns> patterns_;
  uint64_t version_ = 0;
};

}  // namespace guccho::runtime
