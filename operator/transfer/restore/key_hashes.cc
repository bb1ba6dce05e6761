// Filling and sorting the bins.
#include "operator/transfer/restore/key_hashes.h"

#include <algorithm>
#include <cstring>

namespace guccho::transfer {

uint64_t KeyHashes::hash_of(Database db, std::string_view key) {
  return std::hash<std::string_view>()(key) + db.value;
}

Status KeyHashes::add(uint64_t hash) {
  Bin& bin = bins_[hash % bins_.size()];
  const std::lock_guard lock(bin.mutex);
  bin.newest.push_back(hash);
  if (bin.newest.size() < kBlockHashes) return {};
  const std::lock_guard file_lock(file_mutex_);
  bin.blocks.push_back(static_cast<uint32_t>(file_.size() / kBlockBytes));
  Status kept = file_.append({reinterpret_cast<const char*>(bin.newest.data()), kBlockBytes});
  bin.newest.clear();
  return kept;
}

Result<std::set<uint64_t>> KeyHashes::repeated() const {
  constexpr size_t kMostRepeated = 1000;
  std::set<uint64_t> out;
  for (const Bin& bin : bins_) {
    std::vector<uint64_t> hashes(bin.blocks.size() * kBlockHashes + bin.newest.size());
    uint64_t* next = std::ranges::copy(bin.newest, hashes.data()).out;
    for (const uint32_t block : bin.blocks) {
      const Result<std::string> bytes = file_.part(block * kBlockBytes, kBlockBytes);
      if (!bytes) return std::unexpected(bytes.error());
      std::memcpy(next, bytes->data(), kBlockBytes);
      next += kBlockHashes;
    }
    std::ranges::sort(hashes);
    for (size_t i = 1; i < hashes.size(); ++i) {
      if (hashes[i] == hashes[i - 1]) out.insert(hashes[i]);
      if (out.size() == kMostRepeated) return out;
    }
  }
  return out;
}

}  // namespace guccho::transfer
