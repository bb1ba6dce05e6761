// Divides the memory of each index among its keys.
#include "operator/transfer/keys/index_footprint.h"

namespace guccho::transfer {

IndexFootprint::IndexFootprint(const search::Catalog& catalog, const search::IndexSizes& sizes) {
  for (const auto& [name, definition] : catalog.contents().indexes) {
    if (const auto size = sizes.find(name); size != sizes.end()) indexes_.push_back({definition, size->second});
  }
}

uint64_t IndexFootprint::take_share(std::string_view key, store::Type type) {
  if (type != store::Type::kHash && type != store::Type::kJson) return 0;
  const search::KeyType key_type = type == store::Type::kJson ? search::KeyType::kJson : search::KeyType::kHash;
  uint64_t bytes = 0;
  for (auto& [definition, left] : indexes_) {
    if (left.documents == 0 || definition->key_type != key_type || !definition->covers(key)) continue;
    const uint64_t share = left.bytes / left.documents--;
    left.bytes -= share;
    bytes += share;
  }
  return bytes;
}

}  // namespace guccho::transfer
