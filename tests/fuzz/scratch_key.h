// A key into which the targets load the values of modules.
#pragma once

#include "node/rdb/dump.h"
#include "node/rdb/load.h"
#include "node/rdb/modules.h"
#include "node/store/keyspace.h"
#include "node/types/definition.h"
#include "tests/fuzz/target.h"

namespace guccho::fuzz {

// An empty keyspace for one key, whose memory is freed at the end of the scope.
class ScratchKey {
 public:
  ScratchKey() = default;
  ScratchKey(const ScratchKey&) = delete;
  ScratchKey& operator=(const ScratchKey&) = delete;
  ~ScratchKey() {
    keyspace().erase(key);
    while (keyspace().free_step(SIZE_MAX)) {
    }
    require(keyspace().slot_bytes(key.slot) == 0);
  }

  static store::Keyspace& keyspace() {
    static store::Keyspace one_slot(0, kSlotCount);
    return one_slot;
  }
  store::Entry& entry() const { return *keyspace().find(key); }

  // The input is the module's version in one byte, and then the fields.
  bool load_fields(std::string_view module, std::string_view input) const {
    if (input.empty()) return false;
    std::string payload(1, static_cast<char>(rdb::ValueType::kModule));
    rdb::append_length(payload, rdb::module_id(module, static_cast<uint8_t>(input[0])));
    payload += input.substr(1);
    rdb::append_footer(payload, rdb::kWrittenVersion);
    return load(payload).has_value();
  }
  // The inverse of load_fields().
  std::string fields() const {
    constexpr size_t kBeforeVersion = 9;
    constexpr size_t kFooter = 10;
    const std::string payload = rdb::dump(entry());
    return payload.substr(kBeforeVersion, payload.size() - kBeforeVersion - kFooter);
  }
  void require_same_after_dump() const {
    const std::optional<uint64_t> digest = load(rdb::dump(entry()));
    require(digest && digest == load(rdb::dump(entry())));
  }

  const store::KeyRef key{Slot(0), "key"};

 private:
  // Returns the value's digest.
  std::optional<uint64_t> load(std::string_view payload) const {
    Result<rdb::Record> record = rdb::restore(payload);
    if (!record) return std::nullopt;
    const std::unique_ptr<types::Digest> digest = types::definition_of(record->image()->type()).digest({});
    digest->add(*record->image());
    record->key = key.bytes;
    require(rdb::load(keyspace(), key.slot, std::move(*record)).has_value());
    return digest->result();
  }
};

}  // namespace guccho::fuzz
