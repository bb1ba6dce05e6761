// The store of spec.backup.archive for a cluster on this machine.
#pragma once

#include "operator/backend/local/state_dir.h"

namespace guccho::ops::app {

// The flags of `guccho backup` for the spec of a RedisBackupStore. A claim's name is that of a folder in `directory`.
Result<std::vector<std::string>> local_store_flags(const std::string& spec, const ObjectKey& cluster,
                                                   const std::string& directory);

// So `guccho up` needs no file the next time.
Status write_store_flags(const local::StateDir& state, const std::vector<std::string>& flags);
Result<std::vector<std::string>> read_store_flags(const local::StateDir& state);

}  // namespace guccho::ops::app
