// A move completes only after each replica of its target has stored the keys. So a replica that starts from files, and
// has neither heard of the move nor logged its epoch, has probably returned from a snapshot of its volume.
#include "node/cluster/roles/outdated_copy.h"

#include "node/cluster/failures/failure_detector.h"
#include "node/cluster/files/state_files.h"
#include "node/cluster/persisted.h"
#include "node/cluster/state/local_data.h"
#include "node/cluster/state/service_state.h"

namespace guccho::cluster {

void OutdatedCopy::note(ConfigEpoch epoch) {
  own_.outdated = std::max(epoch, own_.outdated.value_or(epoch));
  files_->save_state_file();
}

void OutdatedCopy::note_gained_slots(ConfigEpoch epoch) {
  const bool has_run_with_shard = data_.linked_until || service_.served_until;
  if (!has_run_with_shard && !own_.held.source.is_null()) note(epoch);
}

void OutdatedCopy::end() {
  if (own_.outdated.has_value()) files_->save_state_file();
  own_.outdated.reset();
}

// Redis logs no epochs, so a replica has also caught up when it has reached the offset that its primary last told.
void OutdatedCopy::review() {
  const Node* primary = self_->primary;
  if (!own_.outdated || primary == nullptr || !data_.loaded) return;
  const bool has_caught_up =
      data_.replication.link_up && failures_->has_answered(*primary) && data_.replication.offset >= primary->offset;
  if (has_caught_up || data_.history.epoch >= *own_.outdated) end();
}

}  // namespace guccho::cluster
