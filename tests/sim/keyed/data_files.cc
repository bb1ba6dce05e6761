// A model of node/persistence. While the AOF follows the memory, its content is computed when a test asks for it.
#include "tests/sim/keyed/data_files.h"

#include <utility>

namespace guccho::sim {

void DataFiles::open(Persistence mode) {
  mode_ = mode;
  follows_ = false;
  generation_ = 0;
}

void DataFiles::follow_memory() {
  follows_ = mode_ >= Persistence::kEverySecond;
  sync();
}

void DataFiles::detach() {
  stored_ = written();
  follows_ = false;
}

void DataFiles::sync() {
  synced_ = memory_.end();
  synced_generation_ = generation_;
}

void DataFiles::save(bool is_last) {
  sync();
  if (mode_ == Persistence::kNone || (follows_ && !is_last)) return;
  stored_ = StoredData{memory_.snapshot(), generation_, is_last};
  follows_ = false;
}

std::optional<StoredData> DataFiles::written() const {
  return follows_ ? StoredData{memory_.snapshot(), generation_, mode_ == Persistence::kAlways} : stored_;
}

void DataFiles::cut_power(Rng& rng) {
  if (!std::exchange(follows_, false)) return;
  const auto unsynced = memory_.records_after(synced_);
  const size_t kept = rng.below(unsynced.size() + 1);
  const ReplOffset end = kept == 0 ? synced_ : unsynced[kept - 1]->end;
  stored_ =
      StoredData{memory_.ending_at(end), kept == 0 ? synced_generation_ : generation_, mode_ == Persistence::kAlways};
}

}  // namespace guccho::sim
