// Which files leave the folder set-aside by themselves, and how large a new one may be. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "node/base/time.h"
#include "node/config/config.h"
#include "node/files/disk.h"

namespace guccho::persistence {

// One file, or the two files of a tail under the name of its RDB.
struct SetAsideEntry {
  std::string name;
  uint64_t bytes = 0;
  uint64_t record_bytes = 0;  // of the tail's commands beside its RDB
  UnixMillis written{};
  Instant first_seen{};  // by this process

  bool is_tail() const { return name.starts_with("tail-"); }
};

struct SetAsideLimits {
  static constexpr size_t kMaxTails = 16;

  uint32_t max_copies = 0;  // 0: no file is added, and only their age removes the copies that exist
  config::Seconds max_age{};
  uint64_t max_bytes = 0;      // 0: a third of the file system
  uint64_t bytes_of_sync = 0;  // what a full sync or a rewrite writes before it frees the old files
};

struct Removal {
  std::string name;
  bool is_old = false;  // otherwise newer files exceed a limit on their number
};
std::vector<Removal> files_to_remove(std::vector<SetAsideEntry> entries, const SetAsideLimits& limits, UnixMillis wall,
                                     Instant now);

struct SetAsideRoom {
  uint64_t bytes = UINT64_MAX;
  std::string reason = {};  // why a larger file is refused
};
SetAsideRoom room_for_file(std::span<const SetAsideEntry> entries, const SetAsideLimits& limits,
                           const std::optional<files::Space>& space);

}  // namespace guccho::persistence
