// Which clients have read which keys.
#include "node/runtime/worker/core/tracking.h"

#include <algorithm>

#include "node/base/memory_limit.h"

namespace guccho::runtime {

// Each worker has two tables, its partition's and its router's. So all tables together take a 16th of the limit at most.
bool TrackingTable::is_too_large(size_t workers) const {
  constexpr size_t kShares = 32;
  constexpr size_t kBytesPerKey = 128;                    // the map's node and bucket
  constexpr size_t kBytesPerReader = 2 * sizeof(Reader);  // a vector grows by doubling
  const uint64_t limit = memory_limit();
  return limit != 0 && name_bytes_ + size() * kBytesPerKey + items_ * kBytesPerReader > limit / kShares / workers;
}

void TrackingTable::add(std::string_view key, Reader reader) {
  free_some(4);
  Readers& readers = keys_[key];
  if (readers.empty()) name_bytes_ += key.size();
  if (std::ranges::any_of(readers, [&](const Reader& r) { return r.client == reader.client; })) return;
  readers.push_back(reader);
  ++items_;
}

TrackingTable::Readers TrackingTable::take(std::string_view key) {
  Readers* known = keys_.find(key);
  if (known == nullptr) return {};
  Readers readers = std::move(*known);
  items_ -= readers.size();
  name_bytes_ -= key.size();
  keys_.erase(key);
  return readers;
}

std::string TrackingTable::any_key() {
  return keys_.any_name(random_);
}

void TrackingTable::clear() {
  if (!keys_.empty()) keys_.swap(forgotten_.emplace_back());
  items_ = 0;
  name_bytes_ = 0;
}

void TrackingTable::free_some(size_t most) {
  if (forgotten_.empty()) return;
  forgotten_.front().erase_some(most);
  if (forgotten_.front().empty()) forgotten_.pop_front();
}

void TrackingState::count() {
  client_count.set(clients.size());
  prefix_count.set(prefixes.size());
}

}  // namespace guccho::runtime
