// What a replica understands. All replicas read one log, so commands go into it in the words of Redis 7.0: a newer
// command or option is replicated as its result. The data of a store::Feature has no such words. A replica that
// does not know a feature is refused while there is such data, since it would skip what it cannot apply and call itself
// in sync.
#pragma once

#include <atomic>
#include <cstdint>
#include <span>
#include <string_view>

#include "node/cluster/view.h"
#include "node/commands/dialects.h"
#include "node/config/config.h"
#include "node/rdb/format.h"
#include "node/replication/replica_hello.h"

namespace guccho::replication {

using commands::Feature;

std::string_view refusal_for(Feature unknown);

inline constexpr std::string_view kDatabasesRefusal =
    "DatabasesUnknown: other databases than 0 hold keys, and the replica is not Guccho";

// Whether the replica at `ip` is a member of the cluster that runs Redis or Valkey.
bool is_other_server(const ReplicaHello& hello, std::string_view ip, const cluster::View& view);

// By what the replica told; one that told nothing is taken for Redis 7.0.
std::vector<Feature> unknown_features(const ReplicaHello& hello, const config::Config& config);

// Our own replicas tell Valkey's version too, and the capability besides.
inline rdb::Flavor flavor_of(const ReplicaHello& hello) {
  return hello.major_version != 0 && !hello.can_field_expiry ? rdb::Flavor::kValkey : rdb::Flavor::kRedis;
}

// For each feature, the part of the replication log that does not use it.
class LogDialect {
 public:
  // Any thread, before the request is appended.
  void note(std::span<const std::string_view> request) {
    const std::optional<Feature> feature = commands::needed_feature(request);
    // A store for each request would make all workers share a cache line.
    if (feature && unused_from(*feature).load() != kNowhere) unused_from(*feature).store(kNowhere);
  }
  // Inside the exclusive section: at this position no data has the feature.
  void note_unused(Feature feature, int64_t position) {
    if (unused_from(feature).load() == kNowhere) unused_from(feature).store(position);
  }
  // One of the features that the log may use from `position` on. Ask after reading how far the log reaches.
  std::optional<Feature> find_used(std::span<const Feature> features, int64_t position) {
    for (const Feature feature : features) {
      if (position < unused_from(feature).load()) return feature;
    }
    return std::nullopt;
  }
  // The log begins anew, at any position.
  void restart() {
    for (std::atomic<int64_t>& position : unused_from_) position.store(0);
  }

 private:
  static constexpr int64_t kNowhere = INT64_MAX;

  std::atomic<int64_t>& unused_from(Feature feature) { return unused_from_[static_cast<size_t>(feature)]; }

  std::array<std::atomic<int64_t>, commands::kAllFeatures.size()> unused_from_{};
};

}  // namespace guccho::replication
