// Decides when a primary's replies must wait for its disk. With `appendfsync auto`, a write must outlast the power cut
// of one machine. So the primary syncs each write unless an in-sync replica runs on another machine.
#include <algorithm>

#include "node/cluster/copy/local_copy.h"
#include "node/cluster/in_sync/in_sync_replicas.h"

namespace guccho::cluster {

// A replica whose machine is not known counts as running on this one.
bool InSyncReplicas::is_on_other_machine(const InSyncSet::Entry& replica) const {
  const Node* node = nodes_->find(replica.node);
  if (node == nullptr) return false;
  const std::string& machine = config_.announce.machine;
  if (!machine.empty() && node->placement.machine == machine) return false;
  const uint64_t kernel = node->generation.kernel;
  return config_.assumes_separate_machines || (kernel != 0 && config_.kernel != 0 && kernel != config_.kernel);
}

// Replies stop waiting for the disk only when the voters have stored a set with a replica on another machine. From
// then on, each set has such a replica until the next sync order is done.
void InSyncReplicas::review_sync_order() {
  const InSyncSet* set = is_open() ? own_set() : nullptr;
  const auto outlasts_this_machine = [&](const Awaited& a) {
    return a.keeps_up && std::ranges::count(set->members, a.entry) != 0 && is_on_other_machine(a.entry);
  };
  const bool has_second_machine = set != nullptr && (sync_order_ == 0 || is_confirmed()) &&
                                  std::ranges::any_of(primary_.awaited, outlasts_this_machine);
  // A primary that stops may be killed before it ends its AOF, together with its replicas. If it then starts on another
  // machine, only a synced AOF proves that no write is missing.
  const bool needs_disk = !has_second_machine || copy_->fitness().stopping;
  const bool syncs = config_.syncs_without_second_machine && self_->is_primary() && needs_disk;
  if (syncs == (sync_order_ != 0)) return;
  sync_order_ = syncs ? ++sync_orders_ : 0;
  step_->changed(Urgency::kNow);
}

// Once the voters have stored a set without a replica on another machine, no copy there can be elected. So the writes
// that were acknowledged for the sake of such a copy must first be on this node's disk.
bool InSyncReplicas::outlasts_power_cut(const Entries& entries) const {
  return !config_.syncs_without_second_machine || (sync_order_ != 0 && synced_order_ == sync_order_) ||
         std::ranges::any_of(entries, [this](const InSyncSet::Entry& entry) { return is_on_other_machine(entry); });
}

}  // namespace guccho::cluster
