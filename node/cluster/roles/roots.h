// Keeps the root of each shard, which says which data the shard should hold.
#pragma once

#include <utility>
#include <vector>

#include "node/cluster/context.h"

namespace guccho::cluster {

class Roots : Context {
 public:
  using Context::Context;

  void on_history_info(const Node& sender, const bus::HistoryInfo& info);
  // After each event.
  void review();
  // This replica has just synced with the primary.
  void note_root_of_sync(const Node& primary);
  // Before this node follows another shard. If the keys are safe elsewhere, these let the sync replace the copy.
  void release_redundant_copy();
  void release_moved_copy(const Node& target);
  std::vector<std::pair<NodeId, bus::ShardRoot>> roots_to_store();

 private:
  bool must_store_root(const Node& primary);
  void set_root(const Node& primary, const bus::ShardRoot& root);
  void rename_root(const Node& primary, TimelineName name);
  void learn_root_of_own_shard(const Node& sender, const bus::ShardRoot& told);
  bool has_moved_its_slots_to(const Node& former, const Node& target) const;
};

}  // namespace guccho::cluster
