// Sums the bytes of documents by slot, and samples the parts that the documents of a worker share.
#include "operator/transfer/keys/index_footprint.h"

#include <algorithm>
#include <array>

#include "node/store/key.h"

namespace guccho::transfer {
namespace {

// The error is then about 1 % of a primary's shared parts, and a sample takes at most 16 MB.
size_t sample_capacity(size_t primaries) {
  constexpr size_t kItemsPerPrimary = 8192;
  constexpr size_t kMaxItems = size_t{1} << 18;
  return std::min(primaries * kItemsPerPrimary, kMaxItems);
}

}  // namespace

IndexFootprint::IndexFootprint(std::span<const PrimaryWorkers> primaries)
    : worker_of_(kSlotCount), parts_(sample_capacity(primaries.size())), tables_(sample_capacity(primaries.size())) {
  uint32_t first = 0;
  for (const PrimaryWorkers& primary : primaries) {
    const uint32_t workers = std::max<uint32_t>(primary.workers, 1);
    primary.slots.for_each([&](Slot slot) { worker_of_[slot.value] = first + slot.value % workers; });
    first += workers;
  }
}

uint64_t IndexFootprint::hash_at_worker(uint64_t hash, Slot slot) const {
  const std::array<uint64_t, 2> both = {hash, worker_of_[slot.value]};
  return store::hash_bytes({reinterpret_cast<const char*>(both.data()), sizeof both});
}

void IndexFootprint::add_document(uint64_t index, Slot slot, uint64_t own_bytes, uint32_t first_document_bytes) {
  own_bytes_[slot.value] += own_bytes;
  tables_.add(hash_at_worker(index, slot), {.slot = slot, .bytes = first_document_bytes});
}

void IndexFootprint::add_shared_part(uint64_t index, Slot slot, const search::SharedPart& part) {
  parts_.add(hash_at_worker(index + 3 * store::hash_bytes(part.name), slot),
             {.slot = slot, .bytes = part.first_bytes, .bytes_of_repeat = part.second_bytes});
}

IndexFootprint& IndexFootprint::operator+=(const IndexFootprint& other) {
  std::ranges::transform(own_bytes_, other.own_bytes_, own_bytes_.begin(), std::plus());
  parts_ += other.parts_;
  tables_ += other.tables_;
  return *this;
}

uint64_t IndexFootprint::bytes_in(const SlotSet& slots) const {
  uint64_t bytes = shared_bytes_in(slots);
  slots.for_each([&](Slot slot) { bytes += own_bytes_[slot.value]; });
  return bytes;
}

}  // namespace guccho::transfer
