// The data that some replicas cannot read, and the gate that a keyspace asks before it takes such data.
#pragma once

#include <array>
#include <cstdint>
#include <optional>

#include "node/store/entry.h"

namespace guccho::store {

// What Redis 7.0 lacks, and what we cannot replicate in other words.
// Types that came with one release share a feature.
enum class Feature : uint8_t { kFieldExpiry, kJson, kBloomOrSuggestions, kSketches };
inline constexpr std::array kAllFeatures = {Feature::kFieldExpiry, Feature::kJson, Feature::kBloomOrSuggestions,
                                            Feature::kSketches};

constexpr std::optional<Feature> feature_of(Type type) {
  if (type == Type::kBloom || type == Type::kSuggestions) return Feature::kBloomOrSuggestions;
  if (type >= Type::kSeries && type <= Type::kTDigest) return Feature::kSketches;
  return type == Type::kJson ? std::optional(Feature::kJson) : std::nullopt;
}

// Leaves a command's handler, which must not have changed anything yet.
struct FeatureRefused {
  Feature feature;
};

class FeatureGate {
 public:
  // The keyspace is about to get its first value with this feature. Throws FeatureRefused.
  virtual void admit(Feature feature) = 0;
  // The keyspace has lost its last such value. The running command may still replace it.
  virtual void note_last_gone(Feature feature) = 0;

 protected:
  ~FeatureGate() = default;
};

}  // namespace guccho::store
