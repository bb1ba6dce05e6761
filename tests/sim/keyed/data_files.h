// How the data files of a running node follow its memory, and what an end of the process leaves in them.
#pragma once

#include <cstdint>
#include <optional>

#include "node/base/random.h"
#include "tests/sim/keyed/volume.h"

namespace guccho::sim {

enum class Persistence : uint8_t { kNone, kSnapshot, kEverySecond, kAlways };

class DataFiles {
 public:
  // `stored` is the part of the volume that this class writes.
  DataFiles(const DataCopy& memory, std::optional<StoredData>& stored) : memory_(memory), stored_(stored) {}

  void open(Persistence mode);
  Persistence mode() const { return mode_; }
  // Only appendfsync changes while the node runs.
  void set_mode(Persistence mode) { mode_ = mode; }
  // From now on the AOF has the data in memory, and each later record.
  void follow_memory();
  // The files stay as they are until the next follow_memory().
  void detach();
  void set_generation(uint64_t generation) { generation_ = generation; }

  // Syncs the AOF.
  void sync();
  ReplOffset synced() const { return synced_; }
  // Makes all data durable, in each mode that has files. `is_last`: no write follows.
  void save(bool is_last);

  // The files after a kill, which loses nothing that the kernel has.
  std::optional<StoredData> written() const;
  // A power cut keeps what was synced, and any prefix of the rest.
  void cut_power(Rng& rng);

 private:
  const DataCopy& memory_;
  std::optional<StoredData>& stored_;
  Persistence mode_ = Persistence::kNone;
  bool follows_ = false;
  uint64_t generation_ = 0;
  ReplOffset synced_;
  uint64_t synced_generation_ = 0;
};

}  // namespace guccho::sim
