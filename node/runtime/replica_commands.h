// The commands of replication: REPLCONF and PSYNC of a replica, WAIT and ROLE of a client.
#pragma once

#include <string_view>

#include "node/commands/host.h"
#include "node/runtime/worker/core/receipts.h"

namespace guccho::runtime {

class Node;
class NodeState;

class ReplicaCommands final : public commands::ReplicationHost {
 public:
  ReplicaCommands(Node& node, NodeState& state) : node_(node), state_(state) {}

  commands::ReplicationStatus replication_status() const override;
  void note_archive(std::optional<Millis> checkpoint_age) override;
  void note_archiver(ArchiverReport report) override;
  std::vector<ArchiverReport> archivers() override;
  timelines::TimelineHistory timeline_history() override;
  void wait_for_replicas(commands::Acknowledged what, int64_t replicas, Millis timeout,
                         commands::Deferred reply_to) override;
  void replication_command(commands::Session& session, commands::Context& context) override;
  // outcome_commands.cc
  void number_requests(commands::Context& context) override;
  void tell_outcomes(commands::Context& context) override;
  void reopen_slot(uint64_t client, Slot slot) override;
  bool uses_lock(uint64_t lock) override;
  std::vector<uint64_t> used_locks() override;
  std::optional<Slot> next_slot_with_open_writes(Slot after) override;
  std::optional<Micros> age_of_last_commit() override;
  std::vector<std::string> shared_settings() override;
  void note_shared_settings(std::span<const std::string_view> words) override;
  void list_doubtful_transactions(commands::Context& context) override;
  bool decide_transaction(uint64_t id, bool commits) override;
  bool may_have_taken(uint32_t receipt, Millis within) const override;
  // As dataset::Host::note_receipt().
  void note_receipt(std::string_view text);

 private:
  Node& node_;
  NodeState& state_;
  Receipts receipts_;
};

}  // namespace guccho::runtime
