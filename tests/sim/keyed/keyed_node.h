// A simulated node with keys: the real core, and a model of the runtime around it.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "node/cluster/move_protocol.h"
#include "node/discard/door.h"
#include "tests/sim/core_process.h"
#include "tests/sim/keyed/data_files.h"
#include "tests/sim/keyed/replica_link.h"
#include "tests/sim/keyed/reply_gate.h"

namespace guccho::sim {

class KeyedCluster;

struct NodeSettings {
  cluster::Config cluster;
  Persistence persistence = Persistence::kNone;
  uint64_t memory_limit = 0;  // in bytes; 0: none
  CoreFactory make_core = make_current_core;
};

class KeyedNode final : public CoreProcess {
  DataCopy data_;

 public:
  KeyedNode(KeyedCluster& cluster, int index, NodeClock clock);

  // --- the life of its processes ---
  void start(const NodeSettings& settings);
  void cut_power();
  void reconfigure(const NodeSettings& settings);
  const NodeSettings& settings() const { return settings_; }
  bool is_loaded() const { return is_loaded_; }
  // A stopping node tells its core so, and refuses to take a role.
  void set_stopping();
  bool is_stopping() const { return is_stopping_; }
  void refuse_writes() { refuses_writes_ = true; }

  // The volume as a kill at this moment would leave it.
  Volume snapshot_of_volume() const;
  // Replaces the volume of a node that is down.
  void mount(Volume other);

  // --- data ---
  const DataCopy& data() const { return data_; }
  // The history as the core and the operator get it.
  cluster::TimelineHistory history() const;
  size_t room_for_keys() const;
  bool serves(Slot slot) const;
  bool takes_write(Slot slot) const;
  // Writes wait for a planned failover.
  bool is_paused() const { return paused_until_.has_value(); }
  void write(const KeySet& keys);
  // Appends to the log of a primary.
  void append(LogRecord record);
  void hold(const SlotSet& slots, cluster::MoveStep::Hold hold);
  // The replicas that have the stream and may be elected.
  std::vector<KeyedNode*> synced_replicas() const;

  // --- for the link to its primary ---
  void apply(const DataCopy::Record& record);
  void continue_as(cluster::TimelineHistory history) { data_.set_history(std::move(history)); }
  // Returns nullopt if the data must stay.
  std::optional<discard::Permit> prepare_full_sync(const timelines::Remainder& remainder);
  void replace_data(const DataCopy& payload, const discard::Permit& permit);
  void report();

  Volume volume;  // its field `state` is current only in snapshot_of_volume()
  DataFiles files{data_, volume.data};
  ReplicaLink link;
  ReplyGate gate;

  // Faults, which outlast a process.
  Millis extra_load_time{0};
  bool lacks_room_to_set_aside = false;
  std::function<void()> on_set_aside;  // before the file is whole

 private:
  void report_fitness();
  void on_effect(const cluster::Effect& effect) override;
  void on_view(const cluster::View* old) override;
  void on_stop() override;
  cluster::DatasetStatus dataset_status() const override { return {data_.keys().slots()}; }

  void finish_load();
  Result<bool> set_aside(const KeySet& keys, bool is_tail);
  void follow(const NodeId& primary);
  void promote();
  void drop_keys(const cluster::DropKeysInSlots& order);
  void tick();
  void log_epoch();
  void log_grew();
  // Runs the action in this process, after a thaw if it is frozen.
  void later(Micros delay, std::function<void()> action);

  KeyedCluster& cluster_;
  NodeSettings settings_;
  bool is_loaded_ = false;
  bool is_stopping_ = false;
  bool is_stalled_ = false;
  bool refuses_writes_ = false;
  bool is_sync_due_ = false;
  uint64_t ticks_ = 0;
  std::optional<ReplOffset> reported_end_;
  std::optional<cluster::TimelineHistory> history_of_files_;  // until the node follows or is promoted
  std::optional<Instant> paused_until_;                       // on its own clock
  SlotSet held_slots_;
  cluster::MoveStep::Hold hold_ = cluster::MoveStep::Hold::kNone;
};

}  // namespace guccho::sim
