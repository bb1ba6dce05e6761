// What the store asks of a value type. Each folder of node/types answers for one type.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <span>
#include <string_view>

#include "node/store/entry.h"
#include "node/store/key.h"

namespace guccho::store {

class Keyspace;
class SnapshotSink;
class ValueWalk;

// An entry has room for seven types with representations, and for eight without (entry.h).
inline constexpr size_t kMostTypes = 15;

// The latest expiry that a field can have, in milliseconds since 1970.
inline constexpr int64_t kMaxFieldExpiry = (int64_t{1} << 48) - 1;
// The latest that a command gives, in the year 4199: two bits stay free, as in Redis. Valkey's later ones end here.
inline constexpr int64_t kMaxGivenFieldExpiry = kMaxFieldExpiry >> 2;

// For the active expiry of an entry that has_timed_fields().
class TimedFields {
 public:
  // Gets fields just before their deletion. `last`: the value has no other fields.
  using OnExpire = std::function<void(std::span<const std::string_view> fields, bool last)>;

  virtual ~TimedFields() = default;
  // No field expires earlier.
  virtual int64_t expiry_bound(const Entry& entry) const = 0;
  virtual bool is_empty(const Entry& entry) const = 0;
  // Erases the fields that have expired. Reads about `budget` fields at most, and returns how many it has read.
  virtual size_t expire(Keyspace& keyspace, const KeyRef& key, Entry* entry, UnixMillis now, size_t budget,
                        const OnExpire& on_expire) const = 0;
};

// The store measures, copies and frees a value by itself: as one block of bytes, or as a Structure.
class StoredType {
 public:
  virtual ~StoredType() = default;
  virtual Type id() const = 0;
  // The reply to TYPE.
  virtual std::string_view name() const = 0;
  virtual Encoding encoding(const Entry& entry) const = 0;
  // Begins a snapshot's walk through a value for which ValueWalk::suits() holds.
  virtual std::unique_ptr<ValueWalk> walk(uint64_t id, Slot slot, const Entry& entry, SnapshotSink& sink,
                                          SlabAllocator& alloc) const = 0;
  // A Structure has come to this key from another one, or an undo has put it back.
  virtual void note_arrival(Keyspace& /*keyspace*/, const KeyRef& /*key*/, const Entry& /*entry*/) const {}
  // Null if the type's values have no fields that expire.
  virtual const TimedFields* timed_fields() const { return nullptr; }
};

// Defined in node/types/registry.cc.
const StoredType& stored_type(Type type);

}  // namespace guccho::store
