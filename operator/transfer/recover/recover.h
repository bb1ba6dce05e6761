// Compares the keys that nodes have set aside with the cluster, and brings them back. It deletes no key.
#pragma once

#include <array>
#include <functional>

#include "operator/transfer/keys/selection.h"
#include "operator/transfer/recover/set_aside_files.h"

namespace guccho::transfer {

// How a key of a file relates to the cluster. The writes that were set aside have deleted a key of the last kind.
enum class KeyState : uint8_t { kAbsent, kEqual, kDifferent, kDeleted };

struct RecoverOrder {
  Selection selection;
  bool applies = false;
  bool overwrites = false;
  std::function<void(const SetAsideFile&, KeyState, Database, std::string_view key)> on_key = nullptr;
};

struct RecoveredFile {
  struct Keys {
    uint64_t count = 0;
    std::vector<std::string> examples;  // quoted
  };
  const Keys& keys_in(KeyState state) const { return keys.at(static_cast<size_t>(state)); }

  SetAsideFile file;
  std::string reason = {};  // why the node has set it aside
  std::array<Keys, 4> keys = {};
  uint64_t expired = 0;
  uint64_t superseded = 0;  // a newer file has these keys too
  uint64_t written = 0;
  std::string error = {};
};

// Each key comes from the newest of the files that has it. An error in one file does not end the others.
std::vector<RecoveredFile> recover(Cluster& cluster, const std::vector<SetAsideFile>& files, const RecoverOrder& order,
                                   const Run& run);

}  // namespace guccho::transfer
