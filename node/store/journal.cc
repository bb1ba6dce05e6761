// The list of steps, and the steps that a keyspace adds for whole keys.
#include "node/store/journal.h"

#include "node/base/copy.h"
#include "node/store/active_snapshot.h"
#include "node/store/keyspace.h"
#include "node/store/structure.h"

namespace guccho::store {

namespace {

bool is_journaled_by_elements(const Entry& entry) {
  if (!entry.is_external()) return false;
  const External value = entry.external();
  return value.is_structure() || (entry.type() == Type::kString && value.size > Journal::kLongestWholeString);
}

}  // namespace

bool Journal::admit(size_t bytes) {
  const size_t more = bytes + kBytesPerStep;
  if (!given_up_ && bytes_ + more > admitted_) {
    const bool fits = has_room_(bytes_, more + kBytesPerCheck);
    if (!fits && when_full_ == WhenFull::kThrow) throw Full();
    given_up_ = !fits;
    admitted_ = bytes_ + more + kBytesPerCheck;
  }
  bytes_ += more;
  return !given_up_;
}

std::string_view Journal::copy(std::string_view text) {
  char* bytes = allocate(text.size());
  copy_bytes(text, bytes);
  return {bytes, text.size()};
}

void Journal::select(Keyspace& keyspace, const KeyRef& key) {
  if (place_ != nullptr && place_->keyspace == &keyspace && place_->key.bytes == key.bytes) return;
  admit(key.bytes.size());
  Place* place = make(Place{&keyspace, key});
  place->key.bytes = copy(key.bytes);
  place_ = place;
}

void Journal::cover_selected() {
  covered_->insert({place_->key.hash, place_->keyspace, place_->key.bytes});
  wants_elements_ = false;
}

bool Journal::cover_part(const void* value, std::string_view name) {
  const uint64_t hash = hash_bytes(name) ^ std::hash<const void*>()(value);
  return !covered_->contains({hash, value, name}) && covered_->insert({hash, value, copy(name)}).second;
}

void Journal::undo(const std::function<void(const KeyRef&)>& undone) {
  const Scope unjournaled(nullptr);
  for (const Step* step = last_; step != nullptr; step = step->previous) {
    step->run(*step);
    if (undone && (step->previous == nullptr || step->previous->place != step->place)) undone(step->place->key);
  }
  clear();
}

void Journal::commit() {
  for (const auto& [place, entry] : kept_) place->keyspace->discard_kept(place->key, entry);
  clear();
}

void Journal::clear() {
  if (bytes_ == 0) return;
  kept_.clear();
  covered_.reset();
  arena_.release();
  covered_.emplace(&arena_);
  last_ = nullptr;
  place_ = nullptr;
  bytes_ = 0;
  admitted_ = kBytesPerCheck;
  wants_elements_ = given_up_ = false;
}

// ---- the keyspace's side ----

struct Keyspace::SavedValue {
  Type type;
  uint8_t repr;
  uint32_t access;
  uint32_t capacity;  // of an external value, or 0
  std::optional<UnixMillis> expiry;
  std::string_view bytes;
};

void Keyspace::journal_key(const KeyRef& key) {
  Journal& journal = *Journal::active_;
  journal.stop_if_asked();
  journal.wants_elements_ = false;
  if (!journaled_ || journal.given_up_ || journal.covers(*this, key)) return;
  journal.select(*this, key);
  const Entry* entry = find(key);
  if (entry == nullptr) {
    if (!journal.admit(0)) return;
    journal.add([](Keyspace& keyspace, const KeyRef& name) { keyspace.erase(name); });
    return journal.cover_selected();
  }
  journal.wants_elements_ = is_journaled_by_elements(*entry);
  if (journal.wants_elements_) return;
  const External block = entry->is_external() ? entry->external() : External();
  const std::string_view bytes =
      entry->is_external() ? std::string_view(static_cast<const char*>(block.data), block.size) : entry->payload();
  if (!journal.admit(bytes.size())) return;
  const SavedValue saved{entry->type(),  entry->repr(),   entry->access(),
                         block.capacity, entry->expiry(), journal.copy(bytes)};
  journal.add([saved](Keyspace& keyspace, const KeyRef& name) { keyspace.restore(name, saved); });
  journal.cover_selected();
}

void Keyspace::restore(const KeyRef& key, const SavedValue& saved) {
  erase(key);
  before_change(key);
  const Charge charge(*this, key.slot);
  Entry* entry =
      create(key, saved.type, saved.repr, saved.capacity != 0 ? sizeof(External) : saved.bytes.size(), saved.expiry);
  entry->set_access(saved.access);
  if (saved.capacity != 0)
    entry->set_external({alloc_.allocate(saved.capacity), static_cast<uint32_t>(saved.bytes.size()), saved.capacity});
  copy_bytes(saved.bytes, saved.capacity != 0 ? entry->external().data : entry->payload_data());
  note_arrival(key, *entry);
}

void Keyspace::journal_expiry(const Entry& entry) {
  Journal* journal = Journal::of_elements();
  if (journal == nullptr) return;
  journal->add([expiry = entry.expiry()](Keyspace& keyspace, const KeyRef& key) {
    expiry ? keyspace.set_expiry(key, keyspace.find(key), *expiry) : keyspace.persist(key, keyspace.find(key));
  });
}

// The value must be as it is now when the step takes it back, so its changes under the new name need steps again.
void Keyspace::journal_move(Keyspace& source, const KeyRef& from, const KeyRef& to) {
  Journal& journal = *Journal::active_;
  journal.select(*this, to);
  const Journal::Place* moved = journal.place_;
  journal.select(source, from);
  journal.covered_->erase({to.hash, this, to.bytes});
  journal.add(
      [moved](Keyspace& keyspace, const KeyRef& key) { keyspace.move_from(*moved->keyspace, moved->key, key); });
  journal.cover_selected();
}

bool Keyspace::erase_into_journal(const KeyRef& key, Entry* entry) {
  if (!is_journaled_by_elements(*entry)) return false;
  before_change(key);
  Journal* journal = Journal::of_elements();
  if (journal == nullptr) return false;
  const Charge charge(*this, key.slot);
  detach(key, entry);
  counters(key.slot).bytes.subtract(memory_usage(*entry));
  journal->kept_.emplace_back(journal->place_, entry);
  journal->add([entry](Keyspace& keyspace, const KeyRef& name) { keyspace.put_back(name, entry); });
  journal->cover_selected();
  return true;
}

void Keyspace::put_back(const KeyRef& key, Entry* entry) {
  erase(key);
  before_change(key);
  const Charge charge(*this, key.slot);
  attach(key, entry, entry->expiry());
  counters(key.slot).bytes.add(memory_usage(*entry));
  note_arrival(key, *entry);
}

void Keyspace::discard_kept(const KeyRef& key, Entry* entry) {
  const bool is_walked = entry->external().is_structure() && entry->external().structure()->walk() != nullptr;
  if (!is_walked || !snapshot_->keep_erased_entry(key, *entry)) discard(entry);
}

}  // namespace guccho::store
