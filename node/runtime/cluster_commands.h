// CLUSTER and MIGRATE: each call goes to the control thread or to migration's threads.
#pragma once

#include <memory>
#include <vector>

#include "node/commands/host.h"

namespace guccho::runtime {

class Node;
class NodeState;

class ClusterCommands final : public commands::ClusterHost {
 public:
  ClusterCommands(Node& node, NodeState& state) : node_(node), state_(state) {}

  std::shared_ptr<const cluster::View> view() const override;
  NodeId my_id() const override;
  void cluster_request(cluster::Request request, commands::Deferred reply_to) override;
  std::vector<commands::ClusterLink> cluster_links() const override;
  uint64_t cluster_links_over_limit() const override;
  void migrate(commands::Migration migration, commands::Deferred reply_to) override;
  void import_slots(commands::SlotImport import, commands::Deferred reply_to) override;
  Status export_slots(const std::vector<commands::SlotExport>& moves) override;
  bool cancel_exports() override;
  std::vector<commands::SlotMigration> slot_migrations() const override;

 private:
  Node& node_;
  NodeState& state_;
};

}  // namespace guccho::runtime
