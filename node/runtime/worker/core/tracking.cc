// Which clients have read which keys.
#include "node/runtime/worker/core/tracking.h"

#include <algorithm>

#include "node/base/memory_limit.h"

namespace guccho::runtime {

// Each worker has two tables, its partition's and its router's. So all tables together take a 16th of the limit at most.
bool TrackingTable::is_too_large(size_t workers) const {
  constexpr size_t kShares = 32;
  constexpr size_t kBytesPerKey = 128;                    // the map's node and bucket, and the place in order_
  constexpr size_t kBytesPerReader = 2 * sizeof(Reader);  // a vector grows by doubling
  const uint64_t limit = memory_limit();
  return limit != 0 && name_bytes_ + size() * kBytesPerKey + items_ * kBytesPerReader > limit / kShares / workers;
}

void TrackingTable::add(std::string_view key, Reader reader) {
  auto it = keys_.find(key);
  if (it == keys_.end()) {
    it = keys_.emplace(std::string(key), Entry()).first;
    it->second.at = order_.size();
    order_.push_back(&*it);
    name_bytes_ += key.size();
  }
  Readers& readers = it->second.readers;
  if (std::ranges::any_of(readers, [&](const Reader& r) { return r.client == reader.client; })) return;
  readers.push_back(reader);
  ++items_;
}

TrackingTable::Readers TrackingTable::take(std::string_view key) {
  const auto it = keys_.find(key);
  if (it == keys_.end()) return {};
  Readers readers = std::move(it->second.readers);
  items_ -= readers.size();
  erase(it);
  return readers;
}

std::string TrackingTable::any_key() {
  return order_[random_.next() % order_.size()]->first;
}

void TrackingTable::clear() {
  keys_.clear();
  order_.clear();
  items_ = 0;
  name_bytes_ = 0;
}

void TrackingTable::erase(Map::iterator it) {
  const size_t at = it->second.at;
  order_[at] = order_.back();
  order_[at]->second.at = at;
  order_.pop_back();
  name_bytes_ -= it->first.size();
  keys_.erase(it);
}

void TrackingState::count() {
  client_count.set(clients.size());
  prefix_count.set(prefixes.size());
}

}  // namespace guccho::runtime
