// Refuses a shard's first value of a kind that one of its replicas cannot read. That value would cut the replica off,
// and leave all keys with one copy less. Any thread.
#pragma once

#include <atomic>
#include <span>
#include <string_view>

#include "node/store/feature_gate.h"

namespace guccho::runtime {

class NodeState;

class ReplicaGate final : public store::FeatureGate {
 public:
  explicit ReplicaGate(NodeState& node) : node_(node) {}

  // What any connected replica lacks.
  void set_unknown_features(std::span<const store::Feature> features);
  // Once the node has such data, those replicas are refused instead, so the gate is open.
  bool is_closed(store::Feature feature) const;
  static std::string_view refusal_for(store::Feature feature);

  void admit(store::Feature feature) override;
  void note_last_gone(store::Feature feature) override;

 private:
  NodeState& node_;
  std::atomic<uint8_t> unknown_features_{0};
};

}  // namespace guccho::runtime
