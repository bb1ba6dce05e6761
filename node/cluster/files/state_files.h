// Decides when nodes.conf and the state file are written, and builds their text at the end of a step.
//
// States:    The disk works, or the last write has failed. A failed write is repeated every 250 ms.
// No disk:   The node still serves and gossips, and gives up slots that other nodes have taken. It makes no promise
//            that needs saving: it does not vote, stand for election, change the voter list, or take an epoch or slot.
#pragma once

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "node/cluster/context.h"
#include "node/cluster/files/disk_delay.h"
#include "node/cluster/persisted.h"

namespace guccho::cluster {

class StateFiles : Context {
 public:
  using Context::Context;

  bool can_save() const { return !failure_; }
  // Returns why the last write failed. Call this only if can_save() is false.
  const std::string& error() const { return failure_->text; }
  // Returns how much longer a write takes on this node's disk than on a healthy disk.
  Millis disk_delay() const { return delay_.get(); }
  bool has_unsaved_news() const { return due_.soon; }
  bool will_save_state_file() const { return due_.state_file; }

  // --- Changes that a crash may lose ---
  // Writes nodes.conf within a second.
  void save_later() { due_.later = true; }
  // Writes nodes.conf within 100 ms, or within a second in a large cluster.
  void save_soon() { due_.soon = true; }
  // Called when this node learns a fact that another node has already saved. The write to nodes.conf can wait, since
  // after a crash this node would learn the fact again.
  void note_news();
  // Rewrites the state file within a second, to drop records that are no longer needed, such as a vote in a finished
  // election. The election's outcome is in nodes.conf, so that file is written too. If the state file were written
  // alone, a crash could leave a disk that shows neither the vote nor its outcome.
  void prune_state_file_later() { due_.pruning = due_.later = true; }
  void note_ended_move();

  // --- Writes in this step. If one fails, the node drops the step's votes and goes on. ---
  void save_nodes_conf() { due_.nodes_conf = true; }
  void save_state_file() { due_.state_file = true; }
  // Writes nodes.conf, and publishes a view.
  void save_now();
  // Writes the state file, and also nodes.conf if that has unsaved changes. The state file refers to nodes and slots,
  // and after a restart this node must find them in nodes.conf.
  void save_state_file_with_nodes();

  // --- Writes in this step. If one fails, the node takes no further step until a retry succeeds. ---
  // Writes nodes.conf. Called after this node takes a role, an epoch or slots, or obeys an administrator's command.
  void must_save();
  // Writes the state file. Called when this node has begun a data generation or a move, or has adopted a voter list.
  void must_save_state_file() { due_.state_file = due_.blocks = true; }

  void restore(const PersistedData& stored);
  Answer handle(const request::SaveConfig&);
  void on_event(const DiskStatus& e);
  void begin_step();
  // Adds a write to the step's effects for each file that is due.
  void end_step();

 private:
  struct Due {
    bool nodes_conf = false;
    bool state_file = false;
    bool blocks = false;  // True if a failure of this write must stop all further steps until a retry succeeds.
    bool later = false;
    bool soon = false;
    bool pruning = false;
  };

  // The values that must be on disk before any peer hears of them.
  struct Commitments {
    CurrentEpoch last_vote;
    ConfigEpoch config_epoch;
    bool is_primary = false;
  };

  void schedule_delayed_writes();
  std::vector<NodeId> shard_members() const;
  std::vector<std::pair<NodeId, NodeId>> shards_to_remember() const;
  void write_state_file();
  void write_new_release();
  void write_nodes_conf();

  Due due_;
  Commitments before_step_;
  std::optional<Error> failure_;
  DiskDelay delay_;
  std::optional<Instant> saved_at_;
  std::optional<Instant> later_since_;
  OwnState saved_;  // as it was last read or written
};

}  // namespace guccho::cluster
