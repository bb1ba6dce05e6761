// Delivering a stream as it was.
#include "node/types/stream/stream_parts.h"

#include <algorithm>

namespace guccho::store {

StreamParts::Numbers::Numbers(const Stream& stream)
    : length(stream.length),
      entries_added(stream.entries_added),
      last_id(stream.last_id),
      first_id(stream.first_id),
      max_deleted_id(stream.max_deleted_id),
      groups(stream.groups().size()) {}

// Without blocks, last_ is 0-0, which is no entry's ID.
StreamParts::StreamParts(uint64_t id, Slot slot, const Entry& entry, SnapshotSink& sink)
    : ValueWalk(id, slot, entry, sink), numbers_(stream()) {
  if (const auto last = stream().blocks().last()) last_ = last.id();
  for (StreamGroup* group : stream().groups()) groups_.emplace_back(*group);
}

StreamParts::~StreamParts() {
  while (!groups_.empty()) drop_group();
}

// Defragmentation may have moved the group, and a new one may have its name.
StreamGroup* StreamParts::live_group(const GroupParts& parts) const {
  StreamGroup* group = stream().find_group(parts.name());
  return group != nullptr && group->walk() == &parts ? group : nullptr;
}

void StreamParts::drop_group() {
  if (StreamGroup* group = live_group(groups_.front())) group->set_walk(nullptr);
  groups_.pop_front();
}

void StreamParts::before_change(const StreamId& master, const StreamBlock& block) {
  if (ahead(master) && !fresh_.contains(master)) kept_.emplace(master, block.listpack());
}

void StreamParts::added(const StreamId& master) {
  if (ahead(master)) fresh_.insert(master);
}

size_t StreamParts::step(size_t budget_bytes) {
  size_t spent = has_blocks_ ? step_blocks(budget_bytes) : 0;
  while (!has_blocks_ && !groups_.empty() && spent < budget_bytes) {
    GroupParts& group = groups_.front();
    spent += group.step(live_group(group), [this](const GroupParts::Item& item) { deliver(item); });
    if (group.done()) drop_group();
  }
  if (!has_blocks_ && groups_.empty()) finish();
  return std::max<size_t>(1, spent);
}

size_t StreamParts::step_blocks(size_t budget_bytes) {
  size_t spent = 0;
  auto live = delivered_ ? stream().blocks().at_or_after(*delivered_) : stream().blocks().first();
  if (live && delivered_ && live.id() == *delivered_) live.next();
  while (spent < budget_bytes && has_blocks_) {
    while (live && (fresh_.contains(live.id()) || kept_.contains(live.id()))) live.next();
    const bool from_live = live && live.id() <= last_ && (kept_.empty() || live.id() < kept_.begin()->first);
    if (from_live) {
      const std::string_view bytes = Stream::block(live).listpack();
      deliver(Block{live.id(), bytes});
      spent += bytes.size();
      delivered_ = live.id();
      live.next();
    } else if (!kept_.empty()) {
      const auto first = kept_.extract(kept_.begin());
      deliver(Block{first.key(), first.mapped()});
      spent += first.mapped().size();
      delivered_ = first.key();
      if (live && live.id() == *delivered_) live.next();
    } else {
      has_blocks_ = false;
      deliver(numbers_);
    }
  }
  return spent;
}

}  // namespace guccho::store
