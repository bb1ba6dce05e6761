// Learns epochs, and ends the collision of two config epochs.
#pragma once

#include <optional>

#include "node/cluster/acceptor/round.h"
#include "node/cluster/context.h"

namespace guccho::cluster {

class EpochGrants : Context {
 public:
  using Context::Context;

  void observe_epochs(const Node& sender, const bus::Header& h);
  void resolve_collision(const Node& sender, ConfigEpoch epoch);
  void on_epoch_request(const Node& sender, const bus::Claim& claim);
  void on_epoch_granted(const Node& sender, const bus::Message& m);
  void cancel_round();

 private:
  bool needs_votes();
  void take_epoch(ConfigEpoch epoch);
  bool grant_epoch(const Node& primary, const bus::Claim& claim);
  void count_grants();
  void ask_for_epoch();

  std::optional<Round> round_;
};

}  // namespace guccho::cluster
