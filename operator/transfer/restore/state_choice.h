// Which backup or checkpoint `restore --at` takes. docs/internals/archive.md has the rules.
#pragma once

#include "operator/transfer/backups/checkpoint_search.h"

namespace guccho::transfer {

// As `--at latest`.
inline constexpr UnixMillis kLatestState = UnixMillis::max();

struct ChosenState {
  Backup backup;
  std::optional<FoundCheckpoint> checkpoint = std::nullopt;  // nullopt: the backup's files alone

  UnixMillis time() const { return checkpoint ? checkpoint->time() : backup.time; }
};

// The catalog has its chains. A time that fits two clusters or two moments is an error that names both.
Result<ChosenState> choose_state(Store& store, Catalog catalog, Wish wish, UnixMillis time);

}  // namespace guccho::transfer
