// One database of one partition: a table per owned slot, the allocator behind them, expiry, scanning, eviction candidates
// and snapshots.
//
// Single-threaded: only the holder of the partition calls it. The counters marked "any
// thread" are relaxed atomics. Time is passed in. Nothing here replicates, announces or deletes by policy: an expired
// key stays until the caller erases it, since a replica must wait for its primary's DEL.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "node/base/random.h"
#include "node/base/relaxed.h"
#include "node/base/time.h"
#include "node/slots/slots.h"
#include "node/store/access.h"
#include "node/store/change_log.h"
#include "node/store/defragment.h"
#include "node/store/entry.h"
#include "node/store/feature_gate.h"
#include "node/store/journal.h"
#include "node/store/key.h"
#include "node/store/key_observer.h"
#include "node/store/slab.h"
#include "node/store/slot_sums.h"
#include "node/store/snapshot.h"
#include "node/store/table.h"

namespace guccho::store {

class Snapshot;
class Structure;
struct Posting;

// Thresholds of the packed encodings, named as their directives. Changing them affects later writes only.
struct PackedLimits {
  size_t hash_max_listpack_entries = 128;
  size_t hash_max_listpack_value = 64;
  size_t zset_max_listpack_entries = 128;
  size_t zset_max_listpack_value = 64;
  size_t set_max_intset_entries = 512;
  size_t set_max_listpack_entries = 128;
  size_t set_max_listpack_value = 64;
  int32_t list_max_listpack_size = -2;  // elements of a packed list or block; negative: -1 to -5 are 4 KiB to 64 KiB
  size_t stream_node_max_bytes = 4096;
  size_t stream_node_max_entries = 100;

  // A hash or set with a long text stays packed up to this size, since a table's header would be much of its memory.
  static constexpr bool fits_small_table(size_t elements, size_t bytes) { return elements <= 16 && bytes <= 960; }
};

// What becomes of a key's expiry when its value is replaced.
struct Ttl {
  enum class Kind : uint8_t { kClear, kKeep, kAt };
  Kind kind = Kind::kClear;
  UnixMillis when{};
  static constexpr Ttl clear() { return {}; }
  static constexpr Ttl keep() { return {Kind::kKeep, {}}; }
  static constexpr Ttl at(UnixMillis when) { return {Kind::kAt, when}; }
};

// Whether a lookup counts as an access for OBJECT IDLETIME / FREQ and eviction (CLIENT NO-TOUCH, TYPE, TTL: no).
enum class Touch : bool { kNo, kYes };

// maxmemory-policy, without noeviction.
enum class EvictionPolicy : uint8_t {
  kAllkeysLru,
  kAllkeysLfu,
  kAllkeysRandom,
  kVolatileLru,
  kVolatileLfu,
  kVolatileRandom,
  kVolatileTtl,
};

struct EvictionCandidate {
  Slot slot;
  std::string key;
  uint64_t score = 0;  // comparable between workers of one node under one policy; greater goes first
};

// SCAN's cursor (slot, position in hash order). Printed as one 64-bit number below 2^63; 0 starts, and 0
// is what a finished scan answers.
struct ScanCursor {
  Slot slot{};
  uint64_t position = 0;  // 48 bits: the next hash prefix to visit in the slot
  uint64_t encode() const { return (position << 14) | slot.value; }
  static ScanCursor decode(uint64_t text) { return {Slot(text & (kSlotCount - 1)), (text >> 14) & ((1ULL << 48) - 1)}; }

  // Below 2^53, for clients that keep it in a double. No table is deep enough to use the bits that are left out.
  static constexpr int kUnusedBits = 9;
  uint64_t encode_short() const { return ScanCursor{slot, position >> kUnusedBits}.encode(); }
  static ScanCursor decode_short(uint64_t text) {
    const ScanCursor read = decode(text & ((1ULL << 53) - 1));
    return {read.slot, read.position << kUnusedBits};
  }
};

struct EntryTraits {
  static std::string_view key(const Entry& entry) { return entry.key(); }
  static uint64_t hash(std::string_view key) { return hash_bytes(key); }
};
using SlotTable = Table<Entry, EntryTraits>;

class Keyspace {
 public:
  using Visit = std::function<void(const Entry&)>;

  // Owns the slots with slot mod `workers` == `worker`. Calls with any other slot are a programming error (asserted).
  Keyspace(size_t worker, size_t workers);
  ~Keyspace();
  Keyspace(const Keyspace&) = delete;
  Keyspace& operator=(const Keyspace&) = delete;

  bool owns(Slot slot) const { return slot.value % workers_ == worker_; }
  size_t worker() const { return worker_; }

  // ---- reading; expected constant time ----

  // Batch execution: first all keys' buckets, then all keys' entries, then execute. Any thread may ask for a table.
  void prefetch_table(const KeyRef& key) const;
  // What a new or deleted key changes besides the table. Any thread.
  void prefetch_counters(Slot slot) const { prefetch(&counters(slot)); }
  void prefetch_bucket(const KeyRef& key) const;
  // See TableCore::prefetch_items.
  bool prefetch_entry(const KeyRef& key, size_t places = 0) const;
  // Asks for the first bytes of the key's structure, and returns it. Null: the key has none.
  const Structure* prefetch_structure(const KeyRef& key) const;

  // The entry whatever its expiry, or nullptr. Does not count as an access.
  Entry* find(const KeyRef& key);
  // The entry unless it has expired by `now`. Does not delete.
  Entry* find_live(const KeyRef& key, UnixMillis now, Touch touch = Touch::kYes);

  // ---- changing; each call first hands the old value to a running snapshot ----

  // SET: makes the key or replaces its value, whatever its type. Constant time plus the copy. `value` may be a view
  // into the old value. Strings up to 4 GiB - 1. The access clock starts fresh, as in Redis.
  Entry* set_string(const KeyRef& key, std::string_view value, Ttl ttl = Ttl::clear());
  // True when the key was there. Large values are freed later by free_step(): UNLINK and DEL are the same.
  bool erase(const KeyRef& key);
  // The entry, which may have moved.
  Entry* set_expiry(const KeyRef& key, Entry* entry, UnixMillis when);
  Entry* persist(const KeyRef& key, Entry* entry);
  // Moves value and expiry of an existing key to another name, replacing what is there. The same name twice changes
  // nothing. Linear in the value only when it leaves its slot's table while a snapshot runs there.
  Entry* rename(const KeyRef& from, const KeyRef& to) { return move_from(*this, from, to); }
  // The same from any keyspace.
  Entry* move_from(Keyspace& source, const KeyRef& from, const KeyRef& to);
  // Copies value and expiry to another name, replacing what is there. Linear in the value.
  Entry* copy(const KeyRef& from, const KeyRef& to) { return copy_from(*this, from, to); }
  Entry* copy_from(Keyspace& source, const KeyRef& from, const KeyRef& to);

  // Forgets all keys now, frees their memory in later free_step() calls. A running snapshot still delivers them.
  void flush_slot(Slot slot);
  void flush_all();
  // Frees what erase and flush left, until `budget` (free_cost) is used up; false when nothing is left. Call it until
  // false for FLUSHALL SYNC.
  bool free_step(size_t budget);
  // Slots, entries and big values waiting for free_step (INFO lazyfree_pending_objects); 0 when it has nothing to do.
  // Any thread.
  size_t pending_frees() const;

  // Moves up to about `budget` objects out of sparse pages; true while the walk through all keys goes on. Entries move:
  // call it between commands. The parts of structures with more than `max_elements` stay where they are, since a step
  // must end. When to do so: defragment.h.
  bool defragment_step(size_t budget, size_t max_elements);
  // The next step begins a walk. A thorough one also empties pages that are nearly full.
  void begin_defragment(bool thorough);
  const DefragmentCounts& defragmented() const { return defragmented_; }

  // ---- the access clock (access.h): set once per loop turn ----

  void set_access_clock(UnixMillis now) { access_.set_now(now); }
  void set_access_policy(const AccessPolicy& policy) { access_.set_policy(policy); }
  const AccessPolicy& access_policy() const { return access_.policy(); }
  // OBJECT IDLETIME, in seconds; meaningful under LRU policies.
  int64_t idle_seconds(const Entry& entry) const { return access_.idle_seconds(entry.access()); }
  // OBJECT FREQ; meaningful under LFU policies.
  uint8_t frequency(const Entry& entry) const { return static_cast<uint8_t>(access_.frequency(entry.access())); }
  // RESTORE IDLETIME / FREQ and the RDB opcodes of the same name.
  void set_idle_seconds(Entry& entry, int64_t seconds) { entry.set_access(access_.with_idle(seconds)); }
  void set_frequency(Entry& entry, uint8_t frequency) { entry.set_access(access_.lfu(frequency)); }

  // ---- walking ----

  // At least `count` entries of a slot from `position` on in hash order, where there are as many (entries of equal hash
  // prefix come together). Returns the next position, or nothing when the slot is done. Expired keys are included; the
  // caller filters. Starting over from a returned position is right after any growth, also on another node. `visit`
  // must not change the keyspace.
  std::optional<uint64_t> scan_slot(Slot slot, uint64_t position, size_t count, const Visit& visit);
  // All entries of a slot. `visit` must not change the keyspace.
  void for_each_in_slot(Slot slot, const Visit& visit);
  // An entry of any owned slot, chosen nearly evenly; nullptr when there are none.
  Entry* random_entry();
  // MEMORY USAGE: bytes allocated for the key and its value. Constant time.
  size_t memory_usage(const Entry& entry) const;

  // ---- expiry and eviction ----

  struct ExpireProgress {
    size_t examined = 0;
    size_t expired = 0;
    size_t expired_fields = 0;
    bool more = false;  // the budget ended before the due keys did
  };
  using OnExpire = std::function<void(Slot, const Entry&)>;
  // Some fields of the hash at a key; `last`: none are left, and the key goes with them.
  using OnExpireFields =
      std::function<void(Slot, std::string_view key, std::span<const std::string_view> fields, bool last)>;
  // Erases keys, and fields of hashes, that have expired by `now`, visiting at most about `budget` of them. What is
  // called runs just before each deletion and must not change the keyspace. Cost is in proportion to what is due:
  // slots, segments, and the tables of hashes carry a lower bound of their expiries.
  ExpireProgress expire_cycle(UnixMillis now, size_t budget, const OnExpire& on_expire,
                              const OnExpireFields& on_fields = {});

  // The best of `samples` random keys under the policy; nothing when no key qualifies.
  std::optional<EvictionCandidate> evict_candidate(EvictionPolicy policy, size_t samples);

  // ---- snapshots ----

  // From here on `sink` receives every entry of the selected owned slots as it is now, exactly once. One at a time.
  void begin_snapshot(const SlotSet& slots, SnapshotSink& sink);
  // The same for one value, which must suit a ValueWalk.
  void begin_value_snapshot(Slot slot, const Entry& entry, SnapshotSink& sink);
  // Delivers about `budget_bytes` more (at least one group of entries); false once everything was delivered, which ends
  // the snapshot.
  bool snapshot_step(size_t budget_bytes);
  // Ends it early; the sink receives nothing more.
  void abort_snapshot();
  bool snapshot_active() const { return snapshot_ != nullptr; }
  // Of used_bytes(), values that were deleted and that the snapshot has yet to deliver. Any thread.
  size_t bytes_kept_for_snapshot() const { return kept_for_snapshot_.get(); }
  // The snapshot's memory outside held_bytes(): its notes, and old bytes of big strings. Any thread.
  size_t snapshot_overhead() const { return snapshot_copies_.get() + alloc_.mapped().pinned(); }

  // ---- changes ----

  // An active Journal records the changes from now on. Such a journal must end before this keyspace does.
  void allow_journals() { journaled_ = true; }

  // From here on the names of keys of these slots that are made, changed or removed are kept, for take_changes(). No
  // slots: none are.
  void note_changes(const SlotSet& slots);
  size_t noted_changes() const { return changes_ ? changes_->size() : 0; }
  // Up to `most` of the keys since the last call. `flushed`: slots were emptied as a whole, which names no keys.
  struct Changes {
    std::vector<std::string> keys;
    bool flushed = false;
  };
  Changes take_changes(size_t most = SIZE_MAX);
  // Null: none.
  void observe(KeyObserver* observer);

  // ---- data that some replicas cannot read ----

  // Null: any data may enter.
  void set_gate(FeatureGate* gate) { gate_ = gate; }
  // Before a value gets the feature, and before anything is erased for that value. create() calls it too.
  void admit(Feature feature) {
    if (gate_ != nullptr && values_with(feature) == 0) gate_->admit(feature);
  }
  // Any thread.
  size_t values_with(Feature feature) const { return total_.with_feature[std::to_underlying(feature)].get(); }
  size_t slot_values_with(Slot slot, Feature feature) const {
    return counters(slot).with_feature[std::to_underlying(feature)].get();
  }

  // ---- copies of another node's keys ----

  // Expiry and eviction leave the keys of these slots alone. Null: none.
  void spare(std::shared_ptr<const SlotSet> slots);
  bool spares(Slot slot) const { return spared_ && spared_->contains(slot); }
  // Keys that eviction may take: all, or those with an expiry. Any thread; spared keys count as of estimate_step().
  size_t evictable_keys(bool volatile_only) const;

  // ---- counters ----

  // Any thread.
  size_t slot_keys(Slot slot) const { return counters(slot).keys.get(); }
  size_t slot_expires(Slot slot) const { return counters(slot).expires.get(); }
  size_t slot_bytes(Slot slot) const { return counters(slot).bytes.get(); }
  SlotSet non_empty_slots() const;
  // The first slot with keys from `first` on, or kSlotCount. The search may give up at `end`, and then returns no less.
  size_t next_slot_with_keys(size_t first, size_t end) const;
  size_t keys() const { return total_.keys.get(); }
  size_t keys_with_expiry() const { return total_.expires.get(); }
  // Hashes with fields that expire.
  size_t slot_timed_hashes(Slot slot) const { return slot_values_with(slot, Feature::kFieldExpiry); }
  size_t timed_hashes() const { return values_with(Feature::kFieldExpiry); }
  // Bytes taken from the allocator by data, tables and values waiting to be freed (used_memory_dataset and overhead).
  size_t used_bytes() const { return alloc_.used(); }
  // A little work for the two estimates that follow: some tables, some keys. Call it about ten times a second.
  void estimate_step(UnixMillis now);
  // Of used_bytes(), buckets and directories of the slots' tables, as of the last round through all of them.
  size_t table_bytes() const { return table_bytes_; }
  // Of the keys that expire. Any thread.
  Millis average_ttl() const { return Millis(average_ttl_.get()); }
  // Slots, entries and big values that free_step() freed since the last call.
  size_t take_freed() { return std::exchange(freed_, 0); }
  // Bytes the allocator holds from the system (close to this keyspace's share of the resident size).
  size_t held_bytes() const { return alloc_.held(); }
  // The same without free pages, which go back without any compaction.
  size_t occupied_bytes() const { return alloc_.held() - std::min(alloc_.held(), alloc_.kept()); }
  // See SlabAllocator.
  bool has_filled_parts() const { return alloc_.has_filled_parts(); }
  std::vector<void*> take_filled_parts() { return alloc_.take_filled_parts(); }

  PackedLimits& packed_limits() { return packed_limits_; }

  // ---- for node/types ----

  // While it lives, what the allocator hands out and takes back is charged to the slot.
  class Charge {
   public:
    Charge(Keyspace& keyspace, Slot slot) : keyspace_(keyspace), slot_(slot), before_(keyspace.alloc_.used()) {}
    ~Charge() {
      // Most changes take and give back nothing: they do not touch the counters' cache line.
      const size_t delta = keyspace_.alloc_.used() - before_;
      if (delta != 0) keyspace_.counters(slot_).bytes.add(delta);
    }
    Charge(const Charge&) = delete;
    Charge& operator=(const Charge&) = delete;

   private:
    Keyspace& keyspace_;
    const Slot slot_;
    const size_t before_;
  };

  // Must run before the key's entry or value changes, once per command at least: the running snapshot takes what it
  // has not taken yet, and so does an active journal.
  void before_change(const KeyRef& key) {
    ++changes_of_thread;
    if (Journal::active_ != nullptr) [[unlikely]]
      journal_key(key);
    if (snapshot_) before_change_slow(key);
    if (is_observed_) [[unlikely]]
      tell_observers(key);
  }
  // After before_change(), before bytes of the external string at `data` are overwritten.
  void before_bytes_change(const void* data, size_t offset, size_t length);
  // Grows before each change of a key, in any keyspace.
  static inline thread_local constinit uint64_t changes_of_thread = 0;
  // Makes an absent key; the payload is left to the caller. Call within a Charge, after before_change().
  Entry* create(const KeyRef& key, Type type, uint8_t repr, size_t payload_size,
                std::optional<UnixMillis> expiry = std::nullopt);
  // Gives the entry another representation and payload size, keeping the first bytes. May move it. Within a Charge.
  Entry* resize_payload(const KeyRef& key, Entry* entry, uint8_t repr, size_t payload_size);
  // Frees a structure now when it is small, else in later free_step() calls. Within a Charge.
  void release_structure(Slot slot, Structure* structure);
  // A field of the hash at a key expires at `millis`: where the active cycle is to look.
  void note_field_expiry(const KeyRef& key, int64_t millis) { note_bound(key, millis); }
  // A hash got its first field that expires (1), or lost its last one (-1).
  void count_timed_hash(Slot slot, size_t delta) { count_feature(slot, Feature::kFieldExpiry, delta); }
  SlabAllocator& allocator() { return alloc_; }
  Rng& rng() { return rng_; }
  // The root of the index that finds time series by their labels.
  Posting*& postings() { return postings_; }
  // The entry that has this value, unless the value was deleted.
  Entry* find_holder(Slot slot, uint64_t hash, const Structure* value);
  // Whether a value has ever named a key of another slot, which may lie in another partition. Any thread.
  bool links_slots() const { return links_slots_.get(); }
  void note_link_between_slots() { links_slots_.set(true); }

 private:
  friend class IncomingValue;
  friend class Journal;
  friend class Snapshot;
  struct SavedValue;

  struct Counters {
    Relaxed<size_t> keys;
    Relaxed<size_t> expires;
    Relaxed<size_t> bytes;
    std::array<Relaxed<uint32_t>, kAllFeatures.size()> with_feature;
  };
  // What waits for free_step(); `resume` is where its drain goes on.
  struct DetachedSlot {
    SlotTable table;
    uint32_t resume = 0;
  };

  // slot / workers_, without a division. It is exact, since both are below 2^16.
  size_t index_of(Slot slot) const { return (slot.value * reciprocal_) >> 32; }
  Slot slot_at(size_t index) const { return Slot(static_cast<uint16_t>(index * workers_ + worker_)); }
  SlotTable& table(Slot slot) { return tables_[index_of(slot)]; }
  Counters& counters(Slot slot) { return counters_[index_of(slot)]; }
  const Counters& counters(Slot slot) const { return counters_[index_of(slot)]; }

  void journal_key(const KeyRef& key);
  static void journal_expiry(const Entry& entry);
  void journal_move(Keyspace& source, const KeyRef& from, const KeyRef& to);
  // False: the journal does not keep this entry, which is still there.
  bool erase_into_journal(const KeyRef& key, Entry* entry);
  void restore(const KeyRef& key, const SavedValue& saved);
  void put_back(const KeyRef& key, Entry* entry);
  void discard_kept(const KeyRef& key, Entry* entry);

  void tell_observers(const KeyRef& key);
  void before_change_slow(const KeyRef& key);
  Entry* move_by_copy(Keyspace& source, const KeyRef& from, const KeyRef& to);
  Entry* allocate_entry(const KeyRef& key, Type type, uint8_t repr, size_t payload_size,
                        std::optional<UnixMillis> expiry);
  void count_key(Slot slot, size_t delta);
  void count_expiry(Slot slot, size_t delta);
  void count_feature(Slot slot, Feature feature, size_t delta);
  void note_expiry(const KeyRef& key, UnixMillis when) { note_bound(key, when.time_since_epoch().count()); }
  void note_bound(const KeyRef& key, int64_t millis);
  void note_arrival(const KeyRef& key, const Entry& entry);
  // Puts `fresh` (of the same key) where `old` is; frees old's allocation, not what its External refers to.
  void exchange(const KeyRef& key, Entry* old, Entry* fresh);
  Entry* reformat(const KeyRef& key, Entry* old, uint8_t repr, size_t payload_size, std::optional<UnixMillis> expiry);
  bool set_in_place(Entry& entry, uint8_t repr, std::string_view payload, std::optional<UnixMillis> expiry);
  void release_value(Slot slot, Entry& entry);
  void release_entry(Slot slot, Entry* entry);
  // Takes the entry out of its table and the counters; the memory is the caller's.
  void detach(const KeyRef& key, Entry* entry);
  void attach(const KeyRef& key, Entry* entry, std::optional<UnixMillis> expiry);
  // Frees an entry that belongs to no slot any more, all at once but for structures; says what it cost.
  size_t discard(Entry* entry);
  void free_later(SlotTable&& table);
  void* move_if_sparse(void* object, size_t size);
  Entry* defragment_entry(Entry* entry, size_t max_elements);
  size_t random_slot_index(bool with_expiry);
  std::vector<Entry*> sample_volatile(size_t samples);
  std::vector<Entry*> sample_victims(EvictionPolicy policy, size_t samples);
  void count_spared();
  uint64_t eviction_score(const Entry& entry, EvictionPolicy policy);
  // What one call of expire_cycle() is about.
  struct ExpireTask {
    UnixMillis now;
    int64_t limit;
    size_t budget;
    const OnExpire& on_expire;
    const OnExpireFields& on_fields;
    ExpireProgress progress;
  };
  bool expire_slot(size_t index, ExpireTask& task);
  int64_t expire_fields(const KeyRef& key, Entry* entry, ExpireTask& task);

  const size_t worker_;
  const size_t workers_;
  const uint64_t reciprocal_ = (uint64_t{1} << 32) / workers_ + 1;
  const size_t slot_count_;  // owned
  SlabAllocator alloc_;
  std::vector<SlotTable> tables_;
  std::unique_ptr<Counters[]> counters_;
  Counters total_;
  SlotSums key_sums_;
  SlotSums expiry_sums_;
  std::span<char> incoming_;  // the block of an IncomingValue, until set_string() takes it
  AccessClock access_;
  Rng rng_;
  PackedLimits packed_limits_;

  // A lower bound of the expiries in each slot, and of all of them.
  std::vector<int64_t> slot_bounds_;
  int64_t bound_ = TableCore::kNoBound;
  size_t expire_index_ = 0;  // where the active cycle goes on
  uint64_t expire_position_ = 0;

  DefragmentCounts defragmented_;
  size_t defragment_index_ = 0;  // where the walk of defragment_step goes on
  uint64_t defragment_position_ = 0;
  size_t defragment_place_ = 0;  // in that segment
  uint64_t defragment_cost_ = 0;  // objects that were offered, and KiB that were moved

  size_t estimate_index_ = 0;  // where estimate_step goes on
  size_t estimate_table_bytes_ = 0;
  size_t table_bytes_ = 0;
  Relaxed<int64_t> average_ttl_;

  std::array<Relaxed<uint64_t>, kSlotCount / 64> non_empty_;  // a bit for each slot

  size_t freed_ = 0;
  std::deque<DetachedSlot> detached_slots_;
  // A flush would spend most of its time on the page faults of so many DetachedSlots.
  std::deque<TableCore::Packed> packed_slots_;
  std::vector<Structure*> detached_structures_;
  Relaxed<size_t> pending_;
  Relaxed<size_t> kept_for_snapshot_;
  Relaxed<size_t> snapshot_copies_;
  Posting* postings_ = nullptr;
  Relaxed<bool> links_slots_;
  bool journaled_ = false;
  bool is_observed_ = false;  // by changes_ or observer_
  std::unique_ptr<Snapshot> snapshot_;
  std::unique_ptr<ChangeLog> changes_;
  KeyObserver* observer_ = nullptr;
  FeatureGate* gate_ = nullptr;
  std::shared_ptr<const SlotSet> spared_;
  Relaxed<size_t> spared_keys_;
  Relaxed<size_t> spared_expires_;
};

}  // namespace guccho::store
