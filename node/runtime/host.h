// The node as the folders below see it: the Host of dataset, migration, persistence and replication.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "node/dataset/snapshot.h"
#include "node/migration/host.h"
#include "node/persistence/host.h"
#include "node/replication/host.h"
#include "node/runtime/worker/worker.h"

namespace guccho::runtime {

class Node;

class Host final : public migration::Host, public replication::Host, public persistence::Host {
 public:
  Host(Node& node, NodeState& state) : node_(node), state_(state) {}

  uint16_t worker_count() const override { return state_.workers.size(); }
  uint16_t owner_of(Slot slot) const override { return state_.workers.owner_of(slot); }
  Worker& worker(uint16_t index) override { return state_.workers.at(index); }
  std::vector<store::Keyspace*> keyspaces() const override { return state_.workers.keyspaces(); }
  uint64_t key_count() const override { return state_.workers.key_count(); }
  uint64_t keys_in_slot(Slot slot) const override { return state_.workers.keys_in_slot(slot); }
  uint64_t bytes_in_slot(Slot slot) const override { return state_.workers.bytes_in_slot(slot); }
  bool uses_other_databases() const override { return state_.workers.uses_other_databases(); }
  uint32_t database_count() const override { return state_.config()->database_count(); }
  std::shared_ptr<const config::Config> config() const override { return state_.config(); }
  std::shared_ptr<const net::TlsContexts> tls() const override { return state_.tls(); }
  std::shared_ptr<const cluster::View> view() const override { return state_.view(); }
  NodeId my_id() const override { return state_.routes.view()->self().id; }
  bool paused(UnixMillis now, bool writes) const override { return state_.pauses.holds(now, writes); }
  bool paused_for_failover() const override { return state_.pauses.is_for_failover(); }
  bool fenced() const override { return state_.fence.is_up(); }
  bool loading() const override { return state_.loading(); }
  void set_loading(bool loading) override { state_.set_loading(loading); }
  bool stopping() const override { return state_.shutdown.is_stopping(); }
  bool stop_requested() const override { return state_.shutdown.is_requested(); }
  oplog::ReplicationLog& replication_log() override { return state_.log; }
  oplog::LogHistory& log_history() override { return state_.log_history; }
  timelines::TimelineHistory timeline_history() const override { return state_.log_history.current(); }
  replication::LogDialect& log_dialect() override { return state_.log_dialect; }
  void set_unknown_features(std::span<const store::Feature> features) override {
    state_.replica_gate.set_unknown_features(features);
  }
  size_t replication_writer() const override { return state_.workers.size(); }
  void log_grew() override { state_.host.log_grew(); }
  Status sync_aof() override { return state_.host.sync_aof(); }
  void tell_core(cluster::Event event) override;
  void request_section(std::function<void()> work) override { state_.exclusive.request(std::move(work)); }
  uint64_t next_client_id() override { return state_.clients.next_id(); }
  void complete(commands::Deferred reply_to, std::string resp_bytes) override {
    state_.workers.complete(reply_to, std::move(resp_bytes));
  }
  void answer_source(commands::Deferred reply_to, std::string resp_bytes) override {
    const auto errors = resp_bytes.starts_with("-TRYAGAIN") ? Workers::Errors::kUncounted : Workers::Errors::kCounted;
    state_.workers.complete(reply_to, std::move(resp_bytes), errors);
  }
  void end_wait_by_role(commands::Deferred reply_to) override { state_.workers.end_wait_by_role(reply_to); }
  dataset::SnapshotQueue& snapshots() override { return snapshots_; }

  std::shared_ptr<void> try_snapshot_turn() override { return snapshots_.try_turn(); }

  void hold_slots(const SlotSet& slots, migration::HoldKind kind, Millis longest) override;
  void release_slots() override;
  bool has_locks(const SlotSet& slots) override;
  commands::ReplicationStatus replication_status() const override;
  bool has_diverged() const override;
  void save_snapshot(std::function<void(const Status&)> done) override;
  files::DataDir& data_dir() override;
  void run_exclusively(const std::function<void()>& work) override;
  void note_receipt(std::string_view text) override;
  Status take_commit_record(std::string_view record) override;
  std::vector<std::string> cut_transactions() override;
  uint64_t write_count() const override;
  void wake_aof() override;
  void after_full_sync(int fd, const std::function<void()>& between) override;
  void submit_to_core(cluster::Request request, std::function<void(const cluster::Answer&)> done) override;
  void request_cut(std::function<void()> work) override;
  std::string function_records() override;
  Status load_library(std::string_view code) override;
  void clear_data(const discard::Permit& permit) override;
  IntakeMark intake_mark() const override;
  void set_intake_mark(const IntakeMark& mark) override;
  std::string checkpoints() const override;
  search::CatalogPtr catalog() const override { return state_.search.catalog(); }
  std::string index_catalog() const override { return catalog()->encoded(); }
  Status load_index_catalog(std::string_view encoded) override;
  void update_checkpoints(std::string_view notes) override;
  void timeline_changed(const std::string& id) override;
  void aof_advanced() override;
  uint64_t lookups() const override;
  bool must_pause_stream() const override;
  void keep_boot(uint64_t boot) override;
  bool erase_kept_boot() override;
  Result<std::optional<discard::Permit>> prepare_full_sync(const timelines::Remainder& remainder,
                                                           const std::function<void()>& between) override;
  bool is_setting_copy_aside() const override;
  void before_full_sync() override;
  replication::SharedOutcomes& outcomes() override { return state_.outcomes; }
  replication::MemberGate& member_gate() override { return state_.member_gate; }
  void members_advanced() override;

 private:
  Node& node_;
  NodeState& state_;
  dataset::SnapshotQueue snapshots_{*this};
  uint64_t told_sync_order_ = 0;
};

}  // namespace guccho::runtime
