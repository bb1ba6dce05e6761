// A local cluster's state directory remembers its newest backup, for `guccho status`.
#pragma once

#include "operator/backend/local/state_dir.h"
#include "operator/model/transfers.h"

namespace guccho::ops::app {

Status note_backup(const local::StateDir& state, const std::string& id, UnixMillis time);
std::optional<BackupStatus> last_backup(const local::StateDir& state);

}  // namespace guccho::ops::app
