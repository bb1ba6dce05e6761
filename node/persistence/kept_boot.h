// A replica's boot ID, in a file beside its AOF. The file exists only while the AOF has each write that the replica has
// acknowledged. So the replica is still in sync after a restart. See docs/internals/in-sync-replicas.md.
#pragma once

#include <cstdint>
#include <utility>

#include "node/persistence/aof_files.h"

namespace guccho::persistence {

// One thread at a time.
class KeptBoot {
 public:
  KeptBoot(files::Disk& disk, AofNames names) : disk_(disk), names_(std::move(names)) {}

  // Returns the ID that belongs to an AOF of this era (mark.h) which ends at `offset`. Otherwise it returns 0.
  uint64_t read(uint64_t era, int64_t offset) const;
  // A failure is only logged: the replica then counts as out of sync after a restart.
  void keep(uint64_t boot, uint64_t era, int64_t offset);
  bool has(uint64_t boot) const { return kept_ == boot; }
  // Returns false while a restart could still find the file.
  bool erase();

 private:
  std::string name() const { return names_.stem + ".in-sync"; }

  files::Disk& disk_;
  const AofNames names_;
  uint64_t kept_ = 0;
  bool needs_sync_ = false;  // erase() has seen the file
  bool is_erased_ = false;
};

}  // namespace guccho::persistence
