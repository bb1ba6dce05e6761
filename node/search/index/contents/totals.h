// Counts documents and their words for each slot, so that statistics need no scan while slots move.
#pragma once

#include "node/search/index/contents/record.h"

namespace guccho::search::indexing {

class Totals {
 public:
  struct Sum {
    uint64_t documents = 0;
    uint64_t length = 0;
  };

  explicit Totals(Memory& memory) : memory_(memory) {}

  void add(const Record& record) { count(record, 1); }
  void subtract(const Record& record) { count(record, -1); }

  // Null stands for all slots.
  Sum of(const SlotSet* slots) const;
  bool any_expires() const { return expiring_ > 0; }

  bool free_step(Budget& budget) { return slots_.free_step(memory_, budget); }

 private:
  struct SlotSum {
    Slot slot;
    uint32_t documents = 0;
    uint64_t length = 0;

    bool operator<(const SlotSum& other) const { return slot < other.slot; }
  };

  void count(const Record& record, int sign);

  Memory& memory_;
  SortedSet<SlotSum> slots_;  // only those with documents
  Sum all_;
  size_t expiring_ = 0;
};

}  // namespace guccho::search::indexing
