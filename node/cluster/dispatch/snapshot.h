// Makes the view and the text of nodes.conf.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "node/cluster/config.h"
#include "node/cluster/messages/digests.h"
#include "node/cluster/persisted.h"
#include "node/cluster/queries/copy.h"
#include "node/cluster/queries/roster_checks.h"
#include "node/cluster/queries/shards.h"
#include "node/cluster/quorum/acceptor.h"
#include "node/cluster/quorum/voters.h"
#include "node/cluster/state/local_data.h"
#include "node/cluster/state/membership.h"
#include "node/cluster/state/move_state.h"
#include "node/cluster/state/node.h"
#include "node/cluster/state/service_state.h"
#include "node/cluster/state/slot_owners.h"
#include "node/cluster/state/step_context.h"
#include "node/cluster/state/voter_register.h"

namespace guccho::cluster {

struct SnapshotsUses {
  const Config& config_;
  StepContext& step_;
  const Membership& nodes_;
  Node* const self_;
  const SlotOwners& slots_;
  const OwnRecords& own_;
  const VoterRegister& electorate_;
  const LocalData& data_;
  const MoveState& moves_;
  const ManualFailover& manual_;
  const MemberState& members_;
  ServiceState& service_;
  const Acceptor& acceptor_;
  const Voters& voters_;
  const Shards& shards_;
  const RosterChecks& roster_checks_;
  const Copies& copies_;
  ClusterDigests& digests_;
};

class Snapshots : private SnapshotsUses {
 public:
  explicit Snapshots(const SnapshotsUses& uses) : SnapshotsUses(uses) {}

  void publish_view();
  std::string nodes_conf_text();
  void publish_if_due(bool tick);

 private:
  NodeView node_view(const Node& n);
  std::vector<Node*> view_order() const;
  void add_moving(const std::map<uint16_t, NodeId>& by_key, const WholeSlots& whole, bool ours, bool in_doubt,
                  std::vector<SlotTable::Moving>& out) const;
  std::shared_ptr<const SlotTable> slot_table() const;
  std::string_view slot_text_of(Node& n);

  Instant view_at_{};
};

}  // namespace guccho::cluster
