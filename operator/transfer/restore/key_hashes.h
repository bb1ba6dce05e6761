// Finds keys that come twice, without holding the keys. Their hashes wait in a temporary file, sorted into bins.
#pragma once

#include <array>
#include <mutex>
#include <set>

#include "node/base/types.h"
#include "node/slots/slots.h"
#include "operator/transfer/store/spool.h"

namespace guccho::transfer {

class KeyHashes {
 public:
  static uint64_t hash_of(Database db, std::string_view key);

  // Any thread.
  Status add(uint64_t hash);
  // Up to a thousand of the hashes that came twice. Different keys may share one. It holds one bin at a time, which is
  // 8 MB for a billion keys.
  Result<std::set<uint64_t>> repeated() const;

 private:
  static constexpr size_t kBlockHashes = 512;
  static constexpr size_t kBlockBytes = kBlockHashes * sizeof(uint64_t);
  struct Bin {
    std::mutex mutex;
    std::vector<uint64_t> newest;
    std::vector<uint32_t> blocks;  // their numbers in the file
  };

  std::array<Bin, 1024> bins_;
  std::mutex file_mutex_;
  Spool file_;
};

}  // namespace guccho::transfer
