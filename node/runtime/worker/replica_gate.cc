// Which replicas count, and which commands are refused.
#include "node/runtime/worker/replica_gate.h"

#include <algorithm>

#include "node/runtime/state/running_handler.h"
#include "node/runtime/worker/node_state.h"

namespace guccho::runtime {
namespace {

uint8_t bit_of(store::Feature feature) {
  return static_cast<uint8_t>(1U << std::to_underlying(feature));
}

// A member counts while its link is down too, since it would be refused on its return. Only its link tells whether
// another server knows fields that expire.
bool has_replica_without(store::Feature feature, const cluster::View& view) {
  const auto is_other_replica = [](const cluster::NodeView& node) {
    return node.primary == 0 && node.is_other_server();
  };
  return feature != store::Feature::kFieldExpiry && std::ranges::any_of(view.nodes, is_other_replica);
}

}  // namespace

void ReplicaGate::set_unknown_features(std::span<const store::Feature> features) {
  uint8_t bits = 0;
  for (const store::Feature feature : features) bits |= bit_of(feature);
  unknown_features_.store(bits);
}

bool ReplicaGate::is_closed(store::Feature feature) const {
  const bool is_unknown =
      (unknown_features_.load() & bit_of(feature)) != 0 || has_replica_without(feature, *node_.routes.view());
  const auto has_it = [feature](const store::Keyspace* keyspace) { return keyspace->values_with(feature) != 0; };
  return is_unknown && std::ranges::none_of(node_.workers.keyspaces(), has_it);
}

std::string_view ReplicaGate::refusal_for(store::Feature feature) {
  if (feature == store::Feature::kJson) return "ERR JsonUnknown: a replica of this shard is not Guccho";
  if (feature == store::Feature::kBloomOrSuggestions) return "ERR TypeUnknown: a replica of this shard is not Guccho";
  if (feature == store::Feature::kSketches) return "ERR TypeUnknown: a replica of this shard is older or is not Guccho";
  return "ERR FieldExpiryUnknown: a replica of this shard did not say that it knows fields that expire (for Redis 7.4, "
         "set repl-assume-field-expiry)";
}

// A write that the log has decided must pass. A restore or an import has asked before it began to fill the shard.
void ReplicaGate::admit(store::Feature feature) {
  const RunningHandler* running = RunningHandler::innermost();
  if (running == nullptr || running->spec.keys.empty() || !running->spec.has(commands::kWrite)) return;
  const commands::Caller& caller = running->caller;
  if (caller.from_primary && (caller.client_id == 0 || node_.intake.is_partial())) return;
  if ((running->replaced_features & bit_of(feature)) == 0 && is_closed(feature)) throw store::FeatureRefused{feature};
}

void ReplicaGate::note_last_gone(store::Feature feature) {
  if (RunningHandler* running = RunningHandler::innermost()) running->replaced_features |= bit_of(feature);
}

}  // namespace guccho::runtime
