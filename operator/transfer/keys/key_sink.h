// Takes the keys of some slots out of an RDB stream. A snapshot also has copies of slots that its node does not own.
#pragma once

#include <functional>

#include "node/rdb/reader.h"
#include "node/slots/slots.h"

namespace guccho::transfer {

class KeySink : public rdb::RecordSink {
 public:
  explicit KeySink(const SlotSet& slots) : slots_(slots) {}

  Status record(rdb::Record&& record) final;
  Status string_record(std::string_view key, std::string_view value, std::optional<UnixMillis> expiry) final;
  Status select(uint64_t database) final;
  // Refuses the snapshot of a shard that a restore or an import had not filled.
  Status aux(std::string_view name, std::string_view value) final;

  // Keys that have begun, in the slots and in all.
  uint64_t keys() const { return keys_; }
  uint64_t all_keys() const { return all_keys_; }
  bool is_of_partial_shard() const { return is_partial_; }
  // The database that the stream behind the snapshot begins in.
  Database stream_database() const { return stream_database_; }

 protected:
  virtual Status take(Slot slot, rdb::Record&& record) = 0;
  virtual Status take_string(Slot slot, std::string_view key, std::string_view value, std::optional<UnixMillis> expiry);
  Database database() const { return database_; }

 private:
  const SlotSet slots_;
  Database database_;
  Database stream_database_;
  bool is_partial_ = false;
  uint64_t keys_ = 0;
  uint64_t all_keys_ = 0;
};

// Keeps no key, only the needs of all.
class Census final : public KeySink {
 public:
  using KeySink::KeySink;
  Status function(std::string_view /*code*/) override { return {}; }

  // A lower bound of the memory for the keys of these slots.
  uint64_t least_bytes(const SlotSet& slots) const;
  uint32_t databases() const { return databases_; }

 private:
  Status take(Slot slot, rdb::Record&& record) override;
  Status take_string(Slot slot, std::string_view key, std::string_view value, std::optional<UnixMillis>) override;
  Status count(Slot slot, size_t bytes);

  std::vector<uint64_t> bytes_ = std::vector<uint64_t>(kSlotCount);
  uint32_t databases_ = 0;
};

// One whole RDB stream, in pieces. Its own errors begin with `name`.
class RdbInput {
 public:
  RdbInput(std::string name, KeySink& sink, uint64_t size = UINT64_MAX)
      : name_(std::move(name)), reader_(sink, rdb::Parts{.stream_bytes = size}) {}
  Status feed(std::string_view bytes);
  Status finish() const;

 private:
  const std::string name_;
  rdb::Reader reader_;
};

// A key's name for a message: quoted, printable and short.
std::string quoted_key(std::string_view key);

}  // namespace guccho::transfer
