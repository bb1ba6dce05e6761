// Keys as the requests that make them at another node. The target passes them on to its replicas and its AOF, so they
// are commands of Redis 7.0, but for the expiries of hash fields.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "node/migration/requests.h"
#include "node/store/snapshot.h"

namespace guccho::migration {

// Small values, each in one piece. Short strings share one request until flush(), so they must be of one slot.
class WholeValues {
 public:
  // `old_target`: it takes nothing but RESTORE-ASKING, and DEL behind ASKING.
  WholeValues(Requests& out, bool old_target) : out_(out), old_target_(old_target) {}

  void add(Database db, const store::Entry& entry);
  void add_removal(Database db, std::string_view key);
  void flush() { strings_.flush(out_, strings_db_, {"MSET"}); }

 private:
  void add_timed_hash(Database db, const store::Entry& entry);

  Requests& out_;
  const bool old_target_;
  LongRequest strings_;
  Database strings_db_;
};

// One big value in parts, as it was when its walk began.
class ValueParts final : public store::SnapshotSink {
 public:
  explicit ValueParts(Database db) : db_(db) {}

  // The requests that are whole.
  Requests& requests() { return out_; }

  void entry(Slot /*slot*/, const store::Entry& /*entry*/) override {}
  void begin_value(uint64_t id, const store::Entry& entry) override;
  void elements(uint64_t id, store::Type type, std::span<void* const> items) override;
  void list_block(uint64_t id, const store::ListBlock& block) override;
  void stream_block(uint64_t id, const store::StreamId& master, std::string_view listpack) override;
  void string_part(uint64_t id, std::string_view bytes) override;
  void end_value(uint64_t id) override;

 private:
  void flush_if_long();
  void flush();

  const Database db_;
  std::string key_;
  std::string_view command_;  // that adds elements
  LongRequest elements_;
  Requests out_;
  Requests field_expiries_;  // of the fields in elements_
  Requests at_end_;
};

}  // namespace guccho::migration
