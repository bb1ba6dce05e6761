// The memory that indexes take in a cluster. Each worker has a dictionary of its own, so it depends on the workers.
// Pure.
#pragma once

#include <vector>

#include "node/search/index/footprint.h"
#include "operator/transfer/keys/distinct_sample.h"

namespace guccho::transfer {

struct PrimaryWorkers {
  SlotSet slots;
  uint16_t workers = 1;
};

class IndexFootprint {
 public:
  // It counts nothing, but can take the sum of others.
  IndexFootprint() = default;
  explicit IndexFootprint(std::span<const PrimaryWorkers> primaries);

  // `index` is the hash of the index's name.
  void add_document(uint64_t index, Slot slot, uint64_t own_bytes, uint32_t first_document_bytes);
  void add_shared_part(uint64_t index, Slot slot, const search::SharedPart& part);
  // Both have the same primaries.
  IndexFootprint& operator+=(const IndexFootprint& other);

  // These take the slots of whole primaries.
  uint64_t bytes_in(const SlotSet& slots) const;
  uint64_t shared_bytes_in(const SlotSet& slots) const { return parts_.bytes_in(slots) + tables_.bytes_in(slots); }

 private:
  uint64_t hash_at_worker(uint64_t hash, Slot slot) const;

  std::vector<uint32_t> worker_of_;  // by slot; each worker of each primary has its own number
  std::vector<uint64_t> own_bytes_ = std::vector<uint64_t>(kSlotCount);
  DistinctSample parts_;
  DistinctSample tables_;
};

}  // namespace guccho::transfer
