// Keeps the sums of each slot.
#include "node/search/index/contents/totals.h"

namespace guccho::search::indexing {

void Totals::count(const Record& record, int sign) {
  const int64_t length = sign * int64_t{record.length};
  all_.documents += sign;
  all_.length += length;
  if (record.expires()) expiring_ += sign;

  const auto old = slots_.lower_bound({.slot = record.slot()});
  if (old.at_end() || old->slot != record.slot()) {
    slots_.insert_at(memory_, old, {record.slot(), 1, record.length});
  } else if (old->documents + sign == 0) {
    slots_.erase_at(memory_, old);
  } else {
    slots_.replace_at(old, {old->slot, old->documents + sign, old->length + length});
  }
}

Totals::Sum Totals::of(const SlotSet* slots) const {
  if (slots == nullptr) return all_;
  Sum sum;
  for (auto entry = slots_.first(); !entry.at_end(); entry.next()) {
    if (!slots->contains(entry->slot)) continue;
    sum.documents += entry->documents;
    sum.length += entry->length;
  }
  return sum;
}

}  // namespace guccho::search::indexing
