// A simulated node as the operator sees it: its status, and the calls of its admin service.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "node/admin/orders.h"
#include "node/config/live_settings.h"
#include "operator/backend/node_admin.h"
#include "operator/model/redis_cluster.h"
#include "tests/sim/keyed/key_mover.h"
#include "tests/sim/whole/status_reader.h"

namespace guccho::ops {

class SimNode {
 public:
  SimNode(sim::KeyedCluster& cluster, InstanceId where)
      : place(where), process(cluster.add_node()), cluster_(cluster) {}

  void start(const RedisCluster& resource, sim::NodeSettings settings);
  bool answers() const { return process.running() && process.view() != nullptr; }
  // Returns nullopt while the node does not answer.
  std::optional<NodeStatus> status();

  // Each order lets simulated time pass until the core has answered.
  Answer meet(const Endpoints& peer, const NodeId& expected);
  Answer assign(std::span<const SlotRange> slots, ConfigEpoch epoch);
  Answer replicate(const NodeId& primary);
  Answer failover(FailoverMode mode, const ProofOfDeath* proof);
  Answer forget(const NodeId& forgotten, const ProofOfDeath* proof);
  // Does nothing while another move from this node runs.
  void begin_move(sim::KeyedNode& target, sim::KeyMover::Order order, sim::KeyMover::OnAnswer on_answer);
  Answer migrate(const MigrationOrder& order);
  Answer cancel_migration(const std::string& id);
  Answer set_config(const std::map<std::string, std::string>& values);
  void take_live_settings(config::LiveSettings settings);
  void set_memory_limit(uint64_t bytes);

  // These parts of the state are there also while the process is frozen.
  const NodeId& id() const { return process.id(); }
  uint64_t keys() const { return process.data().keys().size(); }
  std::vector<SlotRange> slots() const;
  Role role() const { return primary().is_null() ? Role::kPrimary : Role::kReplica; }
  NodeId primary() const { return process.view() != nullptr ? process.view()->self().primary_id : NodeId(); }
  std::map<NodeId, PeerView> peers();
  bool in_sync() const { return process.link.state() == sim::ReplicaLink::State::kOnline; }
  bool awaiting_data() const { return process.view() == nullptr || process.view()->lacks_valid_data(); }
  uint64_t& fencing_term() const { return process.volume.fencing_term; }
  const std::string& zone() const { return process.settings().cluster.announce.zone; }

  InstanceId place;
  sim::KeyedNode& process;
  Incarnation incarnation;
  config::LiveSettings live;
  std::string version;  // of its program

 private:
  Answer carry_out(const admin::Decision& decision);
  // Returns false if the process ends, or if the call's timeout passes.
  bool wait_until(const std::function<bool()>& is_answered);
  sim::NodeSettings with_directives(sim::NodeSettings settings) const;

  sim::KeyedCluster& cluster_;
  RedisClusterSpec spec_;
  std::string live_digest_;
  StatusReader reader_;
  std::shared_ptr<sim::KeyMover> mover_;
};

}  // namespace guccho::ops
