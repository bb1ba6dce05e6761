// generation.h says what a data generation is.
#include "node/cluster/roles/generations.h"

#include "node/cluster/files/state_files.h"
#include "node/cluster/persisted.h"
#include "node/cluster/roles/roots.h"
#include "node/cluster/state/local_data.h"

namespace guccho::cluster {

// Generations grow with the wall clock too, so that a lost file of ours does not make an old number new.
DataGeneration Generations::next_generation() const {
  const auto seconds = static_cast<uint64_t>(std::max<int64_t>(step_->wall.time_since_epoch().count() / 1000, 1));
  return DataGeneration(std::max(own_.generation.value + 1, seconds));
}

// Files count as complete only for the generation that they name.
void Generations::on_event(const FilesEnded&) {
  if (!data_.loaded || !self_->is_primary() || own_.held.source != self_->id) return;
  own_.held.generation = own_.generation = next_generation();
  files_->save_state_file();
  step_->changed(Urgency::kNow);
}

void Generations::on_event(const SyncedFrom& e) {
  const Node* primary = nodes_->find(e.primary);
  // A node that was promoted while it loaded holds its own data by now.
  if (primary == nullptr || self_->is_primary()) return;
  data_.held_partial = false;
  data_.primary_reached = ReplOffset();
  data_.sightings.clear();
  data_.history = e.history;
  if (primary == self_->primary) roots_.note_root_of_sync(*primary);
  // A primary that awaits a takeover feeds nobody, so the data is of one of its earlier starts.
  const bool known = primary->generation_heard && !primary->generation.awaiting_takeover;
  const HeldData held{.source = e.primary, .generation = known ? primary->generation.generation : DataGeneration()};
  if (held == own_.held) return;
  own_.held = held;
  files_->save_state_file();
  step_->changed(Urgency::kTick);
}

// Elected, or ordered by an administrator: from now on our data is the shard's truth, whatever we held earlier.
void Generations::begin_generation_as_primary() {
  own_.generation = next_generation();
  own_.base = DataGeneration();
  own_.loss_accepted = false;
  own_.held = {.source = self_->id, .generation = own_.generation};
  data_.held_partial = false;
  data_.awaiting = AwaitingTakeover();
  files_->save_state_file();
}

}  // namespace guccho::cluster
