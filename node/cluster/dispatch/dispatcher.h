// Passes each event to the protocols that it concerns, in a fixed order.
#pragma once

#include "node/cluster/context.h"
#include "node/cluster/persisted.h"

namespace guccho::cluster {

class Dispatcher : Context {
 public:
  using Context::Context;

  // Gives each protocol its part of the two files, and makes the first view.
  void restore(const PersistedData& stored);
  // Handles one event, and leaves the effects in the current step. A ConfigChanged changes `config`.
  void run_step(const Event& event, Config& config);

 private:
  void on_event(const Tick&);
  void on_event(const LinkEstablished& e);
  void on_event(const LinkFailed& e);
  void on_event(const DatasetLoaded& e);
  void on_event(const DatasetStatus& e);
  void on_event(const ReplicationStatus& e);
  void on_event(const DataDropped& e);
  template <class Kind>
  void on_event(const Kind& e);
  void visit_peers();
  void review();

  Instant reminded_at_{};
};

}  // namespace guccho::cluster
