// The node's data files: restoring them at the start, their marks, and the commands that write them.
#pragma once

#include <atomic>

#include "node/cluster/view.h"
#include "node/commands/host.h"
#include "node/persistence/persistence.h"

namespace guccho::runtime {

class Node;
class NodeState;

class DataFiles final : public commands::FilesHost {
 public:
  DataFiles(Node& node, NodeState& state) : node_(node), state_(state) {}

  // Loads the data files, unless they were so small that start() did. Clients are answered LOADING meanwhile. Succeeds
  // without them when a stop is requested.
  Status restore();
  bool is_restoring() const { return restoring_.load(); }
  // The files say whose data they hold, by this view.
  void mark_origin(const cluster::View& view);

  // ---- inside the exclusive section ----
  // Erases all keys. The replication log and the files follow.
  void flush_and_log();
  // Erases the keys of slots that another node owns now. Without a proof they are written to a file first.
  void drop_keys(const SlotSet& slots, discard::Proof proof);

  void save(bool reload, commands::Deferred reply_to) override;
  commands::FileOrder save_in_background() override;
  commands::FileOrder rewrite_aof() override;
  int64_t last_save() const override;
  bool cancel_save() override;

 private:
  Node& node_;
  NodeState& state_;
  std::atomic<bool> restoring_{true};
};

}  // namespace guccho::runtime
