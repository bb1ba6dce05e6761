// Lookups, changes and accounting of a Keyspace.
#include "node/store/keyspace.h"

#include <algorithm>
#include <cassert>
#include <cstring>

#include "node/base/copy.h"
#include "node/base/prefetch.h"
#include "node/store/active_snapshot.h"
#include "node/store/integer.h"
#include "node/store/stored_type.h"
#include "node/store/structure.h"

namespace guccho::store {

namespace {

// Redis' limit between "embstr" and "raw".
constexpr size_t kMaxEmbstr = 44;

struct StringForm {
  Entry::StringRepr repr;
  std::optional<int64_t> integer;
  size_t payload_size;
};

StringForm form_of(std::string_view value) {
  if (const auto integer = parse_integer(value)) {
    return {Entry::StringRepr::kInt, integer, packed_integer_size(*integer)};
  }
  if (value.size() <= kMaxEmbstr) return {Entry::StringRepr::kEmbstr, std::nullopt, value.size()};
  if (value.size() <= Entry::kMaxInlineString) return {Entry::StringRepr::kRawInline, std::nullopt, value.size()};
  return {Entry::StringRepr::kRawExternal, std::nullopt, sizeof(External)};
}

}  // namespace

Keyspace::Keyspace(size_t worker, size_t workers)
    : worker_(worker),
      workers_(workers),
      slot_count_((kSlotCount - worker + workers - 1) / workers),
      tables_(slot_count_),
      counters_(std::make_unique<Counters[]>(slot_count_)),
      key_sums_(slot_count_),
      expiry_sums_(slot_count_),
      rng_(worker),
      slot_bounds_(slot_count_, TableCore::kNoBound) {}

Keyspace::~Keyspace() {
  abort_snapshot();
  flush_all();
  while (free_step(SIZE_MAX)) {
  }
}

// ---- reading ----

void Keyspace::prefetch_table(const KeyRef& key) const {
  prefetch(&tables_[index_of(key.slot)]);
}
void Keyspace::prefetch_bucket(const KeyRef& key) const {
  tables_[index_of(key.slot)].prefetch(key.hash);
  if (snapshot_) [[unlikely]]
    snapshot_->notes(index_of(key.slot)).prefetch(key.hash);
}
bool Keyspace::prefetch_entry(const KeyRef& key, size_t places) const {
  return tables_[index_of(key.slot)].prefetch_items(key.hash, places);
}

const Structure* Keyspace::prefetch_structure(const KeyRef& key) const {
  constexpr size_t kCacheLine = 64;
  const Entry* entry = tables_[index_of(key.slot)].find(key.bytes, key.hash);
  if (entry == nullptr || !entry->is_external()) return nullptr;
  const External external = entry->external();
  if (!external.is_structure()) return nullptr;
  const Structure* structure = external.structure();
  prefetch(structure);
  prefetch(reinterpret_cast<const char*>(structure) + kCacheLine);
  return structure;
}

Entry* Keyspace::find(const KeyRef& key) {
  assert(owns(key.slot));
  return table(key.slot).find(key.bytes, key.hash);
}

Entry* Keyspace::find_live(const KeyRef& key, UnixMillis now, Touch touch) {
  Entry* entry = find(key);
  if (!entry || entry->expired(now)) return nullptr;
  if (touch == Touch::kYes) {
    const uint32_t clock = access_.touched(entry->access(), rng_);
    if (clock != entry->access()) entry->set_access(clock);
  }
  return entry;
}

Entry* Keyspace::find_holder(Slot slot, uint64_t hash, const Structure* value) {
  std::vector<void*> found;
  table(slot).find_all(hash, found);
  for (void* item : found) {
    auto* entry = static_cast<Entry*>(item);
    if (entry->is_external() && entry->external().data == value) return entry;
  }
  return nullptr;
}

size_t Keyspace::memory_usage(const Entry& entry) const {
  size_t bytes = SlabAllocator::footprint(entry.allocation_size());
  if (entry.is_external()) {
    const External external = entry.external();
    bytes += external.is_structure() ? external.structure()->bytes() : SlabAllocator::footprint(external.capacity);
  }
  return bytes;
}

// ---- counters ----

void Keyspace::count_key(Slot slot, size_t delta) {
  Relaxed<size_t>& keys = counters(slot).keys;
  const bool was_empty = keys.get() == 0;
  keys.add(delta);
  if (was_empty != (keys.get() == 0)) {
    Relaxed<uint64_t>& bits = non_empty_[slot.value / 64];
    bits.set(bits.get() ^ (uint64_t{1} << (slot.value % 64)));
  }
  total_.keys.add(delta);
  key_sums_.add(index_of(slot), delta);
}

SlotSet Keyspace::non_empty_slots() const {
  std::array<uint64_t, kSlotCount / 64> words{};
  std::ranges::transform(non_empty_, words.begin(), &Relaxed<uint64_t>::get);
  return SlotSet::from_bytes(std::bit_cast<std::array<uint8_t, SlotSet::kBytes>>(words));
}

size_t Keyspace::next_slot_with_keys(size_t first, size_t end) const {
  for (; first < end; first = (first | 63) + 1) {
    if (const uint64_t bits = non_empty_[first / 64].get() >> (first % 64); bits != 0)
      return first + static_cast<size_t>(std::countr_zero(bits));
  }
  return first;
}

void Keyspace::count_expiry(Slot slot, size_t delta) {
  counters(slot).expires.add(delta);
  total_.expires.add(delta);
  expiry_sums_.add(index_of(slot), delta);
}

void Keyspace::count_feature(Slot slot, Feature feature, size_t delta) {
  counters(slot).with_feature[std::to_underlying(feature)].add(static_cast<uint32_t>(delta));
  total_.with_feature[std::to_underlying(feature)].add(static_cast<uint32_t>(delta));
  if (delta != 0 && values_with(feature) == 0 && gate_ != nullptr) gate_->note_last_gone(feature);
}

void Keyspace::note_bound(const KeyRef& key, int64_t millis) {
  table(key.slot).lower_bound(key.hash, millis);
  int64_t& slot_bound = slot_bounds_[index_of(key.slot)];
  slot_bound = std::min(slot_bound, millis);
  bound_ = std::min(bound_, millis);
}

// For an entry whose value came from elsewhere.
void Keyspace::note_arrival(const KeyRef& key, const Entry& entry) {
  if (entry.has_timed_fields()) note_bound(key, stored_type(entry.type()).timed_fields()->expiry_bound(entry));
  if (entry.is_external() && entry.external().is_structure()) stored_type(entry.type()).note_arrival(*this, key, entry);
}

// ---- entries ----

Entry* Keyspace::allocate_entry(const KeyRef& key, Type type, uint8_t repr, size_t payload_size,
                                std::optional<UnixMillis> expiry) {
  const size_t size = Entry::allocation_size(key.bytes.size(), payload_size, expiry.has_value());
  Entry* entry = Entry::format(alloc_.allocate(size), type, repr, key.bytes, payload_size, expiry);
  entry->set_access(access_.fresh());
  return entry;
}

Entry* Keyspace::create(const KeyRef& key, Type type, uint8_t repr, size_t payload_size,
                        std::optional<UnixMillis> expiry) {
  assert(owns(key.slot));
  if (const std::optional<Feature> feature = feature_of(type)) admit(*feature);
  Entry* entry = allocate_entry(key, type, repr, payload_size, expiry);
  attach(key, entry, expiry);
  return entry;
}

void Keyspace::attach(const KeyRef& key, Entry* entry, std::optional<UnixMillis> expiry) {
  table(key.slot).insert(key.hash, entry, alloc_);
  count_key(key.slot, 1);
  if (entry->has_timed_fields()) count_timed_hash(key.slot, 1);
  if (const std::optional<Feature> feature = feature_of(entry->type())) count_feature(key.slot, *feature, 1);
  if (expiry) {
    count_expiry(key.slot, 1);
    note_expiry(key, *expiry);
  }
}

void Keyspace::exchange(const KeyRef& key, Entry* old, Entry* fresh) {
  table(key.slot).replace(key.hash, old, fresh);
  if (fresh->has_expiry() != old->has_expiry()) count_expiry(key.slot, fresh->has_expiry() ? 1 : size_t(-1));
  if (fresh->has_expiry()) note_expiry(key, *fresh->expiry());
  alloc_.free(old, old->allocation_size());
}

Entry* Keyspace::reformat(const KeyRef& key, Entry* old, uint8_t repr, size_t payload_size,
                          std::optional<UnixMillis> expiry) {
  const size_t size = Entry::allocation_size(key.bytes.size(), payload_size, expiry.has_value());
  if (old->can_hold(payload_size, expiry.has_value()) &&
      SlabAllocator::footprint(size) == SlabAllocator::footprint(old->allocation_size()) &&
      size <= old->usable_size()) {
    old->set_payload_size(payload_size);
    old->set_repr(repr);
    if (expiry) {
      old->set_expiry_in_place(*expiry);
      note_expiry(key, *expiry);
    }
    return old;
  }
  // The old entry's own copy of the key: the caller's may be what it was found by and gone by now.
  Entry* fresh = Entry::format(alloc_.allocate(size), old->type(), repr, old->key(), payload_size, expiry);
  fresh->set_access(old->access());
  std::copy_n(old->payload().data(), std::min(payload_size, old->payload().size()), fresh->payload_data());
  exchange(key, old, fresh);
  return fresh;
}

Entry* Keyspace::resize_payload(const KeyRef& key, Entry* entry, uint8_t repr, size_t payload_size) {
  return reformat(key, entry, repr, payload_size, entry->expiry());
}

Entry* Keyspace::set_expiry(const KeyRef& key, Entry* entry, UnixMillis when) {
  before_change(key);
  journal_expiry(*entry);
  Charge charge(*this, key.slot);
  return reformat(key, entry, entry->repr(), entry->payload().size(), when);
}

Entry* Keyspace::persist(const KeyRef& key, Entry* entry) {
  if (!entry->has_expiry()) return entry;
  before_change(key);
  journal_expiry(*entry);
  Charge charge(*this, key.slot);
  return reformat(key, entry, entry->repr(), entry->payload().size(), std::nullopt);
}

// ---- strings ----

// SET on a key whose entry has the right shape already: no allocation, no change of the table. `payload` may overlap.
bool Keyspace::set_in_place(Entry& entry, uint8_t repr, std::string_view payload, std::optional<UnixMillis> expiry) {
  if (entry.is_external() || !entry.can_hold(payload.size(), expiry.has_value())) return false;
  const size_t size = entry.allocation_size() - entry.payload().size() + payload.size();
  if (SlabAllocator::footprint(size) != SlabAllocator::footprint(entry.allocation_size()) ||
      size > entry.usable_size()) {
    return false;
  }
  if (!payload.empty()) std::memmove(entry.payload_data(), payload.data(), payload.size());
  entry.set_payload_size(payload.size());
  entry.set_repr(repr);
  if (expiry) entry.set_expiry_in_place(*expiry);
  entry.set_access(access_.fresh());
  return true;
}

Entry* Keyspace::set_string(const KeyRef& key, std::string_view value, Ttl ttl) {
  Entry* old = find(key);
  std::optional<UnixMillis> expiry;
  if (ttl.kind == Ttl::Kind::kAt) expiry = ttl.when;
  if (ttl.kind == Ttl::Kind::kKeep && old) expiry = old->expiry();
  if (old && Journal::active_ != nullptr && erase_into_journal(key, old)) old = nullptr;
  if (old && old->type() != Type::kString) {
    erase(key);  // a running snapshot may take a big value over
    old = nullptr;
  }
  before_change(key);
  Charge charge(*this, key.slot);

  const StringForm form = form_of(value);
  char number[sizeof(int64_t)];
  std::string_view payload = value;
  if (form.integer) {
    pack_integer(*form.integer, number, form.payload_size);
    payload = {number, form.payload_size};
  }
  const auto repr = static_cast<uint8_t>(form.repr);
  const bool external = form.repr == Entry::StringRepr::kRawExternal;
  if (old && !external && set_in_place(*old, repr, payload, expiry)) {
    if (expiry) note_expiry(key, *expiry);
    return old;
  }
  const bool is_incoming = external && value.data() == incoming_.data() && value.size() == incoming_.size();
  void* const incoming = is_incoming ? std::exchange(incoming_, {}).data() : nullptr;
  if (incoming) counters(key.slot).bytes.add(SlabAllocator::footprint(value.size()));
  // A running snapshot may still read the old bytes.
  if (old && external && !incoming && !snapshot_ && old->is_external() && old->has_expiry() == expiry.has_value() &&
      old->external().capacity == SlabAllocator::usable(value.size())) {
    const External block = old->external();
    copy_bytes(value, block.data);
    old->set_external({block.data, static_cast<uint32_t>(value.size()), block.capacity});
    old->set_access(access_.fresh());
    if (expiry) {
      old->set_expiry_in_place(*expiry);
      note_expiry(key, *expiry);
    }
    return old;
  }
  Entry* fresh = old ? allocate_entry(key, Type::kString, repr, form.payload_size, expiry)
                     : create(key, Type::kString, repr, form.payload_size, expiry);
  if (external) {
    const auto size = static_cast<uint32_t>(value.size());
    void* data = incoming ? incoming : alloc_.allocate(size);
    if (!incoming) copy_bytes(value, data);
    fresh->set_external({data, size, static_cast<uint32_t>(SlabAllocator::usable(size))});
  } else {
    copy_bytes(payload, fresh->payload_data());
  }
  if (old) {
    release_value(key.slot, *old);
    exchange(key, old, fresh);
  }
  return fresh;
}

// ---- removal ----

void Keyspace::release_value(Slot slot, Entry& entry) {
  if (!entry.is_external()) return;
  const External external = entry.external();
  if (external.is_structure()) {
    release_structure(slot, external.structure());
  } else {
    alloc_.free(external.data, external.capacity);
  }
}

void Keyspace::release_entry(Slot slot, Entry* entry) {
  release_value(slot, *entry);
  alloc_.free(entry, entry->allocation_size());
}

void Keyspace::detach(const KeyRef& key, Entry* entry) {
  table(key.slot).remove(key.hash, entry, alloc_);
  count_key(key.slot, size_t(-1));
  if (entry->has_expiry()) count_expiry(key.slot, size_t(-1));
  if (entry->has_timed_fields()) count_timed_hash(key.slot, size_t(-1));
  if (const std::optional<Feature> feature = feature_of(entry->type())) count_feature(key.slot, *feature, size_t(-1));
}

bool Keyspace::erase(const KeyRef& key) {
  Entry* entry = find(key);
  if (!entry) return false;
  if (Journal::active_ != nullptr && erase_into_journal(key, entry)) return true;
  Charge charge(*this, key.slot);
  ++changes_of_thread;
  // A running snapshot may take a big value over instead of serialising it here.
  const bool taken = snapshot_ && snapshot_->keep_erased_entry(key, *entry);
  if (taken) {
    tell_observers(key);
  } else {
    before_change(key);
  }
  detach(key, entry);
  if (taken) {
    counters(key.slot).bytes.subtract(memory_usage(*entry));
  } else {
    release_entry(key.slot, entry);
  }
  return true;
}

// ---- names ----

Entry* Keyspace::move_from(Keyspace& source, const KeyRef& from, const KeyRef& to) {
  // A smaller value is copied to another keyspace, which is cheaper than to hand its objects back later.
  constexpr size_t kLeastBorrowed = 2048;
  Entry* entry = source.find(from);
  const bool stays = &source == this;
  if (!entry || (stays && from.bytes == to.bytes)) return entry;
  const size_t value_bytes = memory_usage(*entry) - SlabAllocator::footprint(entry->allocation_size());
  // The walk through a big value belongs to the value's slot.
  if ((source.snapshot_ && (!stays || from.slot != to.slot)) || (!stays && value_bytes < kLeastBorrowed))
    return move_by_copy(source, from, to);
  source.before_change(from);
  const bool needs_step = Journal::of_elements() != nullptr;
  erase(to);
  before_change(to);
  if (needs_step) journal_move(source, from, to);
  Entry* moved = nullptr;
  {
    Charge charge(*this, to.slot);
    moved = create(to, entry->type(), entry->repr(), entry->payload().size(), entry->expiry());
  }
  copy_bytes(entry->payload(), moved->payload_data());
  moved->set_access(entry->access());
  note_arrival(to, *moved);
  if (!stays) alloc_.borrow(source.alloc_, value_bytes);
  if (moved->is_external() && moved->external().is_structure()) moved->external().structure()->change_allocator(alloc_);
  counters(to.slot).bytes.add(value_bytes);
  source.counters(from.slot).bytes.subtract(value_bytes);
  Charge charge(source, from.slot);
  source.detach(from, entry);
  source.alloc_.free(entry, entry->allocation_size());
  return moved;
}

Entry* Keyspace::move_by_copy(Keyspace& source, const KeyRef& from, const KeyRef& to) {
  Entry* moved = copy_from(source, from, to);
  if (moved == nullptr) return nullptr;
  moved->set_access(source.find(from)->access());
  source.erase(from);
  return moved;
}

Entry* Keyspace::copy_from(Keyspace& source, const KeyRef& from, const KeyRef& to) {
  const Entry* entry = source.find(from);
  if (!entry || (&source == this && from.bytes == to.bytes)) return nullptr;
  erase(to);
  before_change(to);
  Charge charge(*this, to.slot);
  Entry* made = create(to, entry->type(), entry->repr(), entry->payload().size(), entry->expiry());
  if (!entry->is_external()) {
    copy_bytes(entry->payload(), made->payload_data());
    return made;
  }
  External external = entry->external();
  if (external.is_structure()) {
    const Journal::Scope unjournaled(nullptr);  // no write may be stopped while the entry lacks its value
    external = External::of(external.structure()->copy(alloc_));
  } else {
    void* data = alloc_.allocate(external.capacity);
    std::memcpy(data, external.data, external.size);
    external.data = data;
  }
  made->set_external(external);
  note_arrival(to, *made);
  return made;
}

// ---- walking ----

std::optional<uint64_t> Keyspace::scan_slot(Slot slot, uint64_t position, size_t count, const Visit& visit) {
  assert(owns(slot));
  // Most walks go on to the next slots, and most slots have few keys.
  constexpr size_t kAhead = 3;
  if (const size_t index = index_of(slot); position == 0 && index + 2 * kAhead < slot_count_) {
    tables_[index + 2 * kAhead].prefetch_first_bucket();
    tables_[index + kAhead].prefetch_first_items();
  }
  if (position == 0 && table(slot).size() <= count) {
    for_each_in_slot(slot, visit);
    return std::nullopt;
  }
  std::vector<void*> found;
  const auto next = table(slot).scan(position, count, found);
  for (void* item : found) visit(*static_cast<Entry*>(item));
  return next;
}

void Keyspace::for_each_in_slot(Slot slot, const Visit& visit) {
  assert(owns(slot));
  table(slot).for_each([&](void* item) { visit(*static_cast<Entry*>(item)); });
}

// An owned slot, chosen by its number of keys (or of keys with expiry); there must be one.
size_t Keyspace::random_slot_index(bool with_expiry) {
  const auto count_of = [&](size_t index) { return (with_expiry ? counters_[index].expires : counters_[index].keys).get(); };
  return (with_expiry ? expiry_sums_ : key_sums_).find(rng_.below(with_expiry ? keys_with_expiry() : keys()), count_of);
}

Entry* Keyspace::random_entry() {
  if (keys() == 0) return nullptr;
  return static_cast<Entry*>(tables_[random_slot_index(false)].random(rng_));
}

}  // namespace guccho::store
