// Figures of a keyspace that are looked up little by little, since counting them with each change would cost each
// write.
#include <algorithm>
#include <utility>

#include "node/store/keyspace.h"

namespace guccho::store {
namespace {

constexpr size_t kTablesAtOnce = 1024;  // 64 KiB of them
constexpr size_t kKeysAtOnce = 16;
// The mean of one sample counts for so many parts less than all before it.
constexpr int64_t kWeight = 4;

}  // namespace

void Keyspace::estimate_step(UnixMillis now) {
  if (spared_) count_spared();
  const size_t end = std::min(estimate_index_ + kTablesAtOnce, slot_count_);
  for (; estimate_index_ < end; ++estimate_index_) {
    estimate_table_bytes_ += tables_[estimate_index_].structure_bytes();
  }
  if (estimate_index_ < slot_count_) return;
  table_bytes_ = std::exchange(estimate_table_bytes_, 0);
  estimate_index_ = 0;
  if (total_.expires.get() == 0) {
    average_ttl_.set(0);
    return;
  }
  const std::vector<Entry*> sample = sample_volatile(kKeysAtOnce);
  if (sample.empty()) return;
  int64_t sum = 0;
  for (const Entry* entry : sample) sum += std::max<int64_t>(0, (*entry->expiry() - now).count());
  const int64_t mean = sum / static_cast<int64_t>(sample.size());
  const int64_t before = average_ttl_.get();
  average_ttl_.set(before == 0 ? mean : before + (mean - before) / kWeight);
}

}  // namespace guccho::store
