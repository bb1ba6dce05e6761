// Space-Saving (Metwally, Agrawal and El Abbadi, 2005), with one small table for each part of the hash range.
#include "node/hotkeys/sketch.h"

#include <algorithm>
#include <cmath>
#include <span>

#include "node/store/key.h"

namespace guccho::hotkeys {
namespace {

constexpr size_t kWays = 8;
constexpr uint8_t kTrustedSamples = 4;

}  // namespace

void Sketch::add(std::string_view key, uint16_t database, double weight, bool is_estimate) {
  counters_.resize(size_);
  owners_.resize(size_);
  const uint64_t hash = store::hash_bytes(key) + database;
  const std::span ways = std::span(counters_).subspan(hash % (size_ / kWays) * kWays, kWays);
  const auto known = std::ranges::find(ways, hash, &Counter::hash);
  Counter& counter = known != ways.end() ? *known : *std::ranges::min_element(ways, {}, &Counter::weight);
  Owner& owner = owners_[static_cast<size_t>(&counter - counters_.data())];
  if (known == ways.end()) {
    counter.hash = hash;
    assign_name(owner.name, key);
    owner.weight = owner.exact_weight = 0;
    owner.database = database;
    owner.samples = 0;
  }
  counter.weight += weight;
  owner.weight += weight;
  if (!is_estimate) owner.exact_weight += weight;
  if (owner.samples < kTrustedSamples) ++owner.samples;
}

void Sketch::decay(double factor) {
  constexpr double kNegligible = 1e-3;
  for (size_t i = 0; i < counters_.size(); ++i) {
    counters_[i].weight *= factor;
    owners_[i].weight *= factor;
    owners_[i].exact_weight *= factor;
    if (counters_[i].weight >= kNegligible) continue;
    counters_[i] = {};
    owners_[i] = {};
  }
}

Ranking Sketch::heaviest(double scale, uint64_t least) const {
  Ranking keys;
  for (const Owner& owner : owners_) {
    const double weight = owner.samples == kTrustedSamples ? owner.weight : owner.exact_weight;
    const auto amount = static_cast<uint64_t>(std::round(weight * scale));
    if (owner.samples != 0 && amount >= least) keys.push_back({owner.name, owner.database, amount});
  }
  rank(keys, kCalls, kMostListed);
  return keys;
}

}  // namespace guccho::hotkeys
