// Delivers a consumer group as it was at the cut.
#include "node/types/stream/group_parts.h"

#include <algorithm>

namespace guccho::store {
namespace {

constexpr size_t kMostInItem = 128;

}  // namespace

GroupParts::GroupParts(StreamGroup& group)
    : head_{std::string(group.name()), group.last_id, group.entries_read, group.pending().size()},
      last_(group.pending().empty() ? StreamId::min() : group.pending().last().id()) {
  consumers_.reserve(group.consumers().size());
  for (const StreamConsumer* consumer : group.consumers())
    consumers_.push_back({{std::string(consumer->name()), consumer->seen, consumer->pending().size()}, {}});
  group.set_walk(this);
}

// An entry that has not changed since the cut still has a consumer of the cut.
GroupParts::Kept GroupParts::copy_of(const StreamId& id, const PendingEntry& entry) const {
  const auto name_of = [](const Consumer& each) { return std::string_view(each.head.name); };
  const auto consumer = std::ranges::lower_bound(consumers_, entry.consumer->name(), {}, name_of);
  return {{id, entry.delivered, entry.deliveries}, static_cast<size_t>(consumer - consumers_.begin())};
}

void GroupParts::before_change(const StreamGroup& group, const StreamId& id) {
  if (phase_ == Phase::kConsumers || id > last_ || (passed_ && id <= *passed_)) return;
  const auto [place, is_first] = kept_.try_emplace(id);
  if (const PendingEntry* entry = is_first ? group.find(id) : nullptr) place->second = copy_of(id, *entry);
}

// Merges the group's entries with the kept ones, which take the place of those with the same ID.
std::vector<StreamImage::Pending> GroupParts::next_pending(const StreamGroup* live) {
  IdTree::Cursor at;
  if (live != nullptr) at = passed_ ? live->pending().at_or_after(*passed_) : live->pending().first();
  std::vector<StreamImage::Pending> entries;
  entries.reserve(kMostInItem);
  for (size_t looked_at = 0; looked_at < kMostInItem; ++looked_at) {
    if (at && passed_ && at.id() == *passed_) at.next();
    const bool has_live = at && at.id() <= last_;
    if (!has_live && kept_.empty()) break;
    std::optional<Kept> next;
    if (has_live && (kept_.empty() || at.id() < kept_.begin()->first)) {
      passed_ = at.id();
      next = copy_of(at.id(), *StreamGroup::entry(at));
    } else {
      passed_ = kept_.begin()->first;
      next = kept_.extract(kept_.begin()).mapped();
    }
    if (!next) continue;
    Consumer& consumer = consumers_[next->consumer];
    consumer.ids.reserve(consumer.head.pending);
    consumer.ids.push_back(next->entry.id);
    entries.push_back(next->entry);
  }
  return entries;
}

size_t GroupParts::step(const StreamGroup* live, const std::function<void(const Item&)>& deliver) {
  if (phase_ == Phase::kConsumers) return step_consumer(deliver);
  if (phase_ == Phase::kHead) {
    phase_ = Phase::kPending;
    deliver(&head_);
    return sizeof head_ + head_.name.size();
  }
  const std::optional<StreamId> before = passed_;
  const std::vector<StreamImage::Pending> entries = next_pending(live);
  if (passed_ != before) {
    deliver(PendingEntries(entries));
    return kMostInItem * sizeof(StreamImage::Pending);
  }
  phase_ = Phase::kConsumers;
  deliver(ConsumerCount{consumers_.size()});
  return sizeof(ConsumerCount);
}

size_t GroupParts::step_consumer(const std::function<void(const Item&)>& deliver) {
  Consumer& consumer = consumers_[next_consumer_];
  if (!next_id_) deliver(&consumer.head);
  const ConsumerIds rest = ConsumerIds(consumer.ids).subspan(next_id_.value_or(0));
  const ConsumerIds ids = rest.first(std::min(rest.size(), kMostInItem));
  deliver(ids);
  next_id_ = next_id_.value_or(0) + ids.size();
  const size_t bytes = sizeof consumer.head + ids.size_bytes();
  if (ids.size() == rest.size()) {
    consumer = {};
    next_id_.reset();
    ++next_consumer_;
  }
  return bytes;
}

}  // namespace guccho::store
