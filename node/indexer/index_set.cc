// The lives of a worker's indexes, and the notes of changed keys.
#include "node/indexer/index_set.h"

#include <algorithm>

namespace guccho::indexer {

using search::Progress;

void IndexSet::adopt(const search::Catalog& catalog, store::Keyspace& keyspace) {
  auto old = std::exchange(indexes_, {});
  for (const auto& [name, definition] : catalog.contents().indexes) {
    const auto same = old.find(name);
    if (same != old.end() && &same->second.index->keyspace() == &keyspace &&
        arguments_of(*same->second.index->definition()) == arguments_of(*definition)) {
      indexes_.insert(old.extract(same));
    } else {
      indexes_[name].index = std::make_shared<LiveIndex>(definition, keyspace);
    }
  }
  if (indexes_.empty()) notes_.clear();
  for (auto& [name, held] : old) retired_.push_back(std::move(held.index));
}

IndexSet::IndexPtr IndexSet::find(std::string_view name) const {
  const auto found = indexes_.find(name);
  return found != indexes_.end() ? found->second.index : nullptr;
}

void IndexSet::restart(Held& held) {
  retired_.push_back(held.index);
  held = {std::make_shared<LiveIndex>(held.index->definition(), held.index->keyspace())};
}

// An empty index takes the place of the incomplete one, and refuses queries until the next attempt.
void IndexSet::release_if_lacking(Held& held, UnixMillis now) {
  if (!held.index->lacks_memory()) return;
  if (!held.gave_up_at) {
    restart(held);
    held.index->give_up();
    held.gave_up_at = now;
  } else if (std::chrono::abs(now - *held.gave_up_at) >= kRetryPause) {
    restart(held);
  }
}

// ---- notes ----

void IndexSet::note(const store::KeyRef& key) {
  constexpr size_t kBytesPerNote = 96;
  const auto covers = [&key](const auto& named) { return named.second.index->covers(key.bytes); };
  if (noted_bytes_ > kMostNotedBytes || std::ranges::none_of(indexes_, covers) || notes_.contains(key.bytes)) return;
  notes_.emplace(key.bytes, Note{key.slot, ++last_note_});
  noted_bytes_ += kBytesPerNote + key.bytes.size();
}

void IndexSet::follow_unnamed_changes(Held& held, const Turn& turn) {
  const bool has_overflowed = noted_bytes_ > kMostNotedBytes;
  if (was_flushed_ && held.index->keyspace().keys() == 0) return restart(held);
  if (was_flushed_ || has_overflowed) held.index->begin_sweep();
  if (has_overflowed) held.index->begin_scan();
  while (const std::optional<std::string> key = held.index->take_outdated(turn.now))
    notes_.emplace(*key, Note{key_slot(*key), ++last_note_});
}

// The writes are acknowledged already. So at the memory limit, only giving indexes up keeps the node alive.
void IndexSet::update(const store::KeyRef& key, const Turn& turn) {
  constexpr int64_t kGrowthPerCheck = int64_t{1} << 20;
  const bool is_checked = unchecked_growth_ >= kGrowthPerCheck;
  const bool has_room = !is_checked || turn.has_room(0);
  if (is_checked || unchecked_growth_ < 0) unchecked_growth_ = 0;
  for (const auto& [name, held] : indexes_) {
    LiveIndex& index = *held.index;
    if (!index.covers(key.bytes)) continue;
    if (!has_room) index.give_up();
    const size_t before = index.bytes();
    index.update(key, turn);
    unchecked_growth_ += static_cast<int64_t>(index.bytes() - before);
  }
}

bool IndexSet::apply_notes(const Turn& turn, const std::function<bool()>& has_time) {
  for (auto& [name, held] : indexes_) follow_unnamed_changes(held, turn);
  was_flushed_ = false;
  if (std::exchange(noted_bytes_, 0) > kMostNotedBytes) notes_.clear();
  auto note = notes_.begin();
  for (bool may_go_on = true; may_go_on && note != notes_.end();) {
    if (turn.tentative.contains(note->second.slot)) {
      ++note;
      continue;
    }
    update({note->second.slot, note->first}, turn);
    note = notes_.erase(note);
    may_go_on = notes_.size() > kMostWaitingNotes || has_time();
  }
  for (auto& [name, held] : indexes_) release_if_lacking(held, turn.now);
  return note == notes_.end();
}

bool IndexSet::has_notes_until(const LiveIndex& index, uint64_t number) const {
  return std::ranges::any_of(
      notes_, [&](const auto& noted) { return noted.second.number <= number && index.covers(noted.first); });
}

std::vector<search::DocumentId> IndexSet::noted_documents(LiveIndex& index) const {
  std::vector<search::DocumentId> ids;
  for (const auto& [key, note] : notes_) {
    if (const std::optional<search::DocumentId> id = index.index().find(key)) ids.push_back(*id);
  }
  std::ranges::sort(ids);
  return ids;
}

// ---- work between commands ----

// Freeing comes first, so that an index and its successor need not fit together.
Progress IndexSet::work(size_t budget, const Turn& turn, const std::function<bool()>& is_full) {
  if (!retired_.empty()) {
    // A query lets go of a retired index at its next step.
    if (retired_.back().use_count() == 1 && !retired_.back()->free_step(budget)) retired_.pop_back();
    return Progress::kMore;
  }
  Progress progress = Progress::kDone;
  search::Index* most_behind = nullptr;
  for (const auto& [name, held] : indexes_) {
    LiveIndex& live = *held.index;
    if (live.lacks_memory()) continue;
    if (live.index().backlog() > (most_behind != nullptr ? most_behind->backlog() : 0)) most_behind = &live.index();
    if (!live.is_building()) continue;
    const size_t before = live.bytes();
    const bool has_advanced = live.build_step(budget, turn);
    if (live.bytes() > before && is_full()) live.give_up();
    if (has_advanced) return Progress::kMore;
    progress = Progress::kBlocked;
  }
  if (most_behind == nullptr) return progress;
  most_behind->work(budget);
  return Progress::kMore;
}

size_t IndexSet::retired_bytes() const {
  size_t bytes = 0;
  for (const IndexPtr& index : retired_) bytes += index->bytes();
  for (const auto& [name, held] : indexes_) bytes += held.index->index().retired_bytes();
  return bytes;
}

void IndexSet::add_sizes(search::IndexSizes& sizes) const {
  for (const auto& [name, held] : indexes_) {
    const size_t bytes = held.index->bytes();
    sizes[name].bytes += bytes - std::min(bytes, held.index->index().retired_bytes());
    sizes[name].documents += held.index->index().size();
  }
}

IndexSet::Totals IndexSet::totals() const {
  Totals totals;
  for (const IndexPtr& index : retired_) totals.bytes += index->bytes();
  for (const auto& [name, held] : indexes_) {
    totals.documents += held.index->index().size();
    totals.bytes += held.index->bytes();
    totals.vector_backlog += held.index->index().backlog();
    if (held.index->is_building()) ++(held.index->lacks_memory() ? totals.without_memory : totals.building);
  }
  return totals;
}

}  // namespace guccho::indexer
