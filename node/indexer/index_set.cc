// Creates and drops a worker's indexes, and indexes the keys that have changed.
#include "node/indexer/index_set.h"

#include <algorithm>

#include "node/indexer/answers.h"

namespace guccho::indexer {

using search::Progress;

void IndexSet::adopt(const search::Catalog& catalog, store::Keyspace& keyspace) {
  const auto& definitions = catalog.contents().indexes;
  const bool has_other_keys = std::exchange(keyspace_, &keyspace) != &keyspace;
  std::erase_if(indexes_, [&](const auto& named) {
    const bool is_dropped = has_other_keys || !definitions.contains(named.first);
    if (is_dropped) retire(named.second.index);
    return is_dropped;
  });
  by_prefix_ = {};
  for (const auto& [name, definition] : definitions) {
    Held& held = indexes_[name];
    if (!held.index || arguments_of(*held.index->definition()) != arguments_of(*definition)) {
      replace(held, definition);
      held.gave_up_at.reset();
    }
    by_prefix_.add(definition->prefixes, &held);
  }
  if (indexes_.empty()) notes_.clear();
  list_work();
}

IndexSet::IndexPtr IndexSet::find(std::string_view name) const {
  const auto found = indexes_.find(name);
  return found != indexes_.end() ? found->second.index : nullptr;
}

void IndexSet::retire(const IndexPtr& index) {
  large_.forget(*index);
  retired_.push_back(index);
}

// The caller must list the work again.
void IndexSet::replace(Held& held, search::DefinitionPtr definition) {
  if (held.index) {
    held.claimed_bytes = std::max<uint64_t>(held.claimed_bytes, held.index->bytes());
    retire(held.index);
  }
  held.index = std::make_shared<LiveIndex>(std::move(definition), *keyspace_, scan_);
}

void IndexSet::list_work() {
  building_.clear();
  linking_.clear();
  lost_.clear();
  for (auto& [name, held] : indexes_) {
    if (held.index->is_building()) (held.index->lacks_memory() ? lost_ : building_).push_back(&held);
    held.is_linking = false;
    list_if_linking(held);
  }
}

void IndexSet::list_if_linking(Held& held) {
  if (held.is_linking || held.index->index().backlog() == 0) return;
  held.is_linking = true;
  linking_.push_back(&held);
}

// ---- notes ----

void IndexSet::note(const store::KeyRef& key, bool is_locked) {
  constexpr size_t kBytesPerNote = 96;
  if (noted_bytes_ > kMostNotedBytes) return;
  if (const auto known = notes_.find(key.bytes); known != notes_.end()) {
    known->second.was_locked |= is_locked;
    return;
  }
  notes_.emplace(key.bytes, Note{key.slot, ++last_note_, is_locked});
  noted_bytes_ += kBytesPerNote + key.bytes.size();
}

void IndexSet::note_transaction(std::string_view key, TransactionObserver& observer, Instant now) const {
  by_prefix_.for_each_owner(key, [&](const Held* held) { observer.note(held->index->definition()->name, now); });
}

bool IndexSet::note_expired_fields(LiveIndex& index, UnixMillis now) {
  const uint64_t before = last_note_;
  while (const std::optional<std::string> key = index.take_outdated(now))
    notes_.emplace(*key, Note{key_slot(*key), ++last_note_});
  return last_note_ != before;
}

void IndexSet::follow_unnamed_changes() {
  const bool has_overflowed = noted_bytes_ > kMostNotedBytes;
  const bool is_empty = std::exchange(was_flushed_, false) && keyspace_->keys() == 0;
  for (auto& [name, held] : indexes_) {
    if (is_empty) {
      if (held.index->index().size() != 0 || held.index->lacks_memory() || is_changing(*held.index))
        replace(held, held.index->definition());
      held = {held.index};
    } else if (held.index->index().size() != 0) {
      held.index->begin_sweep();
    }
    if (has_overflowed) held.index->begin_scan();
  }
  if (has_overflowed) {
    notes_.clear();
    noted_bytes_ = 0;
  }
  large_.follow_flush();
  list_work();
}

size_t IndexSet::update(Held& held, const store::KeyRef& key, const Turn& turn, LargeDocuments::Source source) {
  const size_t cost = large_.update(*held.index, key, turn.now, source);
  list_if_linking(held);
  return cost;
}

// The writes are acknowledged already, so they may use the room up to the ceiling. Notes that wait there count towards
// the limit of the next turn.
Progress IndexSet::apply_notes(const Turn& turn, const std::function<bool()>& has_time) {
  if (was_flushed_ || noted_bytes_ > kMostNotedBytes) follow_unnamed_changes();
  auto note = notes_.begin();
  for (bool may_go_on = true; may_go_on && note != notes_.end();) {
    const store::KeyRef key(note->second.slot, note->first);
    if (turn.tentative.contains(key.slot)) {
      ++note;
      continue;
    }
    if (turn.room.is_full() && keyspace_->find(key) != nullptr) return Progress::kBlocked;
    by_prefix_.for_each_owner(key.bytes, [&](Held* held) { update(*held, key, turn, LargeDocuments::Source::kWrite); });
    if (note->second.was_locked) note_transaction(key.bytes, turn.transactions, turn.began);
    note = notes_.erase(note);
    may_go_on = notes_.size() > kMostWaitingNotes || has_time();
  }
  noted_bytes_ = 0;
  return note == notes_.end() ? Progress::kDone : Progress::kMore;
}

Result<bool> IndexSet::is_ready(LiveIndex& index, uint64_t note) const {
  if (index.lacks_memory()) return fail(std::string(kNoRoomForIndex));
  const auto is_awaited = [&](const auto& noted) { return noted.second.number <= note && index.covers(noted.first); };
  if (index.is_building() || std::ranges::any_of(notes_, is_awaited)) return false;
  return large_.is_complete(index);
}

std::vector<search::DocumentId> IndexSet::noted_documents(LiveIndex& index) const {
  std::vector<search::DocumentId> ids;
  for (const auto& [key, note] : notes_) {
    if (const std::optional<search::DocumentId> id = index.index().find(key)) ids.push_back(*id);
  }
  std::ranges::sort(ids);
  return ids;
}

}  // namespace guccho::indexer
