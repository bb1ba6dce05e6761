// A move of keys from one KeyedNode to another. Its progress is in the source's volume.
#pragma once

#include <functional>
#include <string>

#include "tests/sim/keyed/keyed_cluster.h"
#include "tests/sim/mover.h"

namespace guccho::sim {

class KeyMover final : public Mover {
 public:
  struct Order {
    std::string id;
    SlotSet slots;  // the source's
    size_t slots_total = 0;
    uint64_t bytes_per_second = 0;  // 0: no limit
  };
  // Called once: when the move has begun, or with the reason why it does not.
  using OnAnswer = std::function<void(const Status&)>;

  KeyMover(KeyedCluster& cluster, KeyedNode& source, KeyedNode& target, Order order, OnAnswer on_answer);

  const std::string& id() const { return order_.id; }
  bool runs() const { return state() == State::kRunning && source_runs(); }

 private:
  void hold(cluster::MoveStep::Hold hold) override;
  bool send_data() override;
  bool confirms(const NodeId& peer) override;
  void purge_data(CoreProcess& node, const SlotSet& slots) override;
  bool retries(const cluster::Refusal& refusal) override;
  void on_open() override;
  bool save(const std::vector<NodeId>& peers) override;
  void on_switch() override;
  void on_end() override;
  void note_wait(std::string reason);

  KeyedCluster& cluster_;
  KeyedNode& source_;
  KeyedNode& target_;
  const NodeId target_id_;
  const Order order_;
  OnAnswer on_answer_;
  const Lineage source_lineage_;
  const Lineage target_lineage_;
  Instant began_;
  Instant moved_on_;
  KeySet sent_;
};

}  // namespace guccho::sim
