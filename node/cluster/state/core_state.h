// The parts of the state that several rules share. Each rule gets references to only those that it needs.
#pragma once

#include "node/cluster/common/current_step.h"
#include "node/cluster/common/node.h"
#include "node/cluster/common/node_table.h"
#include "node/cluster/config.h"
#include "node/cluster/persisted.h"
#include "node/cluster/state/service_state.h"

namespace guccho::cluster {

struct CoreState {
  CoreState(Config settings, const PersistedData& stored, Rng rng);
  CoreState(const CoreState&) = delete;
  CoreState& operator=(const CoreState&) = delete;

  Config config;
  CurrentStep step;
  NodeTable nodes;
  const Node* self = &nodes.self();
  ServiceState service;
};

}  // namespace guccho::cluster
