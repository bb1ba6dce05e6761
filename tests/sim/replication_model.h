// A minimal model of a node's data and replication: writes with offsets, a lagging replica, partial and full syncs with
// the core's own decision about data generations, restarts that lost the data.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "node/cluster/events.h"
#include "node/cluster/view.h"
#include "tests/sim/aof_model.h"
#include "tests/sim/dataset.h"
#include "tests/sim/gate_model.h"

namespace guccho::sim {

class World;
class Process;

class ReplicationModel {
 public:
  using Loaded = cluster::DatasetLoaded::Outcome;

  // The content of a snapshot of the node's volume.
  struct Files {
    Position position;
    cluster::TimelineHistory timelines;
  };

  ReplicationModel(World& world, Process& self) : gate(world, self), aof(world, self), world_(world), self_(self) {}

  GateModel gate;
  AofModel aof;  // only with the default settings

  // What the node holds; of a process that is down, what its disk holds.
  const Position& position() const { return position_; }
  // The origin of that data, as the node itself knows it.
  cluster::TimelineHistory history() const;
  // Whom it follows, also while down; null: nobody.
  const NodeId& following() const { return following_; }
  bool in_sync() const { return state_ == State::kOnline; }
  // Receives or loads a full sync.
  bool in_full_sync() const { return state_ == State::kSyncing || state_ == State::kLoading; }
  // Since it last was empty, it has finished a sync or served a shard.
  bool has_copy() const { return has_copy_; }
  // The last time that this process was in sync, or served.
  const std::optional<Instant>& current_at() const { return current_at_; }
  bool is_loaded() const { return loaded_; }
  // Started without (all of) its data, and has followed nobody since.
  bool was_emptied() const { return emptied_; }
  // Accepts writes for its slots, as a client would see it.
  bool serves() const;

  Cells cells() const;
  // Writes of a primary.
  void write(int64_t bytes);
  void set_cell(size_t cell, Version version);
  // A primary's record that changes no cell. With `joined`, it is one unit with the write before it.
  bool may_append() const;
  void append_note(std::string text, bool joined = false);
  // A replica takes what its primary has, if its link allows that.
  void catch_up();

  // Process life: load() when it starts, loaded() when loading has ended, process_ended() when it stopped.
  void load(Loaded outcome);
  void loaded();
  void process_ended();
  Files files() const { return {position_, timelines_}; }
  // While the process is down, its volume returns from a snapshot.
  void restore_files(const Files& snapshot);
  // Its disk is gone, and with it the node.
  void lose_for_good();

  // Effects of the core.
  void take_view(const cluster::View& view);
  void follow(const NodeId& primary);
  void promote();
  void drop(const char* why);
  void drop_slots(const SlotSet& slots);
  void pause(Instant until);
  void resume() { paused_until_.reset(); }

  // Every 100 ms: produce or pull writes, keep the link, report.
  void tick();
  cluster::DatasetStatus status() const;

 private:
  enum class State { kOff, kConnecting, kSyncing, kLoading, kOnline };

  Process* primary() const;
  bool reachable(const Process& peer) const;
  void write_some();
  void pull();
  void connect();
  void begin_full_sync(Process& from);
  void finish_full_sync(int from, uint32_t incarnation, uint32_t attempt);
  void finish_load(uint32_t attempt, const NodeId& source, uint32_t incarnation);
  void online(Process& from);
  void link_down();
  void report();
  void take_data_of(const Process& primary);
  cluster::TimelineName new_name();
  void replace(const Position& with, const char* why);
  SlotSet non_empty() const;

  World& world_;
  Process& self_;
  Position position_;
  cluster::TimelineHistory timelines_;
  NodeId following_;
  bool loaded_ = false;
  bool emptied_ = false;
  std::optional<Instant> current_at_;
  bool has_copy_ = false;
  Loaded outcome_ = Loaded::kNothing;
  State state_ = State::kOff;
  uint32_t peer_incarnation_ = 0;  // of the primary's process that the link leads to
  uint32_t attempt_ = 0;           // numbers syncs, so that an abandoned one does not finish
  Instant next_connect_{};
  Instant last_interaction_{};           // world time
  std::optional<Instant> down_since_;    // world time
  std::optional<Instant> paused_until_;  // own clock
};

}  // namespace guccho::sim
