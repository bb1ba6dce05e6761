// Chooses the nodes that a heartbeat tells of.
#pragma once

#include <optional>
#include <vector>

#include "node/cluster/context.h"

namespace guccho::cluster {

class GossipChoice : Context {
 public:
  using Context::Context;

  std::vector<bus::Gossip> choose(const Node* to);
  // Adds entries by which the receiver of a MEET can tell that the sender is of its own cluster.
  void add_slot_owners(std::vector<bus::Gossip>& gossip);
  // These two add entries to the result of choose(). A node asks by telling that it does not reach another one.
  void add_answers(const bus::PingBody& ping, std::vector<bus::Gossip>& gossip);
  void add_questions(std::vector<bus::Gossip>& gossip);

 private:
  uint32_t to_seconds(const std::optional<Instant>& t) const;
  bus::Gossip gossip_about(const Node& n) const;
  bool worth_gossip(const Node& n) const;
  void add_entry(const Node& n, std::vector<bus::Gossip>& gossip);
  void add_random_nodes(const Node* to, std::vector<bus::Gossip>& gossip);
  void add_suspects(const Node* to, std::vector<bus::Gossip>& gossip);

  uint64_t gossip_round_ = 0;  // of choosing whom to gossip about
};

}  // namespace guccho::cluster
