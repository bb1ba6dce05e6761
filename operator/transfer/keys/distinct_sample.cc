// The limit of the hashes falls as items come, and says which share of all items the sample is.
#include "operator/transfer/keys/distinct_sample.h"

#include <algorithm>

namespace guccho::transfer {

void DistinctSample::add(uint64_t hash, const Item& item) {
  if (hash >= hash_limit_) return;
  const auto [known, is_new] = items_.try_emplace(hash, item);
  known->second.is_repeated |= !is_new;
  if (items_.size() > capacity_) hash_limit_ = items_.extract(std::prev(items_.end())).key();
}

DistinctSample& DistinctSample::operator+=(const DistinctSample& other) {
  capacity_ = std::max(capacity_, other.capacity_);
  hash_limit_ = std::min(hash_limit_, other.hash_limit_);
  items_.erase(items_.lower_bound(hash_limit_), items_.end());
  for (const auto& [hash, item] : other.items_) add(hash, item);
  return *this;
}

uint64_t DistinctSample::bytes_in(const SlotSet& slots) const {
  uint64_t bytes = 0;
  for (const auto& [hash, item] : items_) {
    if (slots.contains(item.slot)) bytes += item.bytes + (item.is_repeated ? item.bytes_of_repeat : 0);
  }
  const double share = static_cast<double>(hash_limit_) / static_cast<double>(UINT64_MAX);
  return bytes == 0 ? 0 : static_cast<uint64_t>(static_cast<double>(bytes) / share);
}

}  // namespace guccho::transfer
