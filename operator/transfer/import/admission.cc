// Collects the followers' reports.
#include "operator/transfer/import/admission.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace guccho::transfer {

bool Admission::awaits(const SlotSet& slots) const {
  const std::lock_guard lock(mutex_);
  return awaited_.intersects(slots);
}

void Admission::offer(const SlotSet& slots, std::shared_ptr<const Census> census) {
  const std::lock_guard lock(mutex_);
  std::erase_if(offers_, [&](const Offer& earlier) { return earlier.slots.intersects(slots); });
  offers_.push_back({slots, std::move(census)});
  awaited_ -= slots;
  missed_since_.reset();
}

void Admission::refuse(const SlotSet& slots, const std::string& server, const Rewind& rewind) {
  const std::lock_guard lock(mutex_);
  refusals_.insert(fmt::format("the source {} {}", server, rewind.reason));
  names_.insert(rewind.name);
  awaited_ -= slots;
}

void Admission::resume(const SlotSet& slots) {
  const std::lock_guard lock(mutex_);
  awaited_ -= slots;
}

Status Admission::miss(const SlotSet& slots, std::string_view why, Instant now) {
  const std::lock_guard lock(mutex_);
  if (!needs_all_) awaited_ -= slots;
  if (!awaited_.intersects(slots)) return {};
  if (!missed_since_) missed_since_ = now;
  if (now - *missed_since_ < patience_) return {};
  return fail(fmt::format("{} slots of the source cannot be read, so nothing is replaced: {}", slots.size(), why));
}

void Admission::note_accepted(const Rewind& rewind) {
  const std::lock_guard lock(mutex_);
  names_.insert(rewind.name);
}

std::optional<Status> Admission::verdict(const std::vector<Room>& rooms) const {
  const std::lock_guard lock(mutex_);
  if (!awaited_.empty()) return std::nullopt;
  if (!refusals_.empty()) {
    const std::string others = refusals_.size() > 1 ? fmt::format(" (one of {} such primaries)", refusals_.size()) : "";
    return Status(
        fail(fmt::format("{}{}. It may have lost its data, so the copy stays. To serve the copy, run "
                         "`guccho takeover --force`. To give it up, import with --accept-rewind {}",
                         *refusals_.begin(), others, fmt::join(names_, ""))));
  }
  std::vector<const Census*> counts;
  for (const Offer& each : offers_) counts.push_back(each.census.get());
  return check_room(rooms, counts);
}

}  // namespace guccho::transfer
