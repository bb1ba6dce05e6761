// Framing one value.
#include "node/rdb/dump.h"

#include <functional>
#include <optional>
#include <unordered_set>

#include "node/base/crc.h"
#include "node/rdb/format.h"
#include "node/rdb/writer.h"

namespace guccho::rdb {
namespace {

constexpr size_t kVersionBytes = 2;
constexpr size_t kFooterBytes = kVersionBytes + 8;
// Opcode and milliseconds.
constexpr size_t kExpiryBytes = 1 + 8;

void append_little_endian(std::string& out, uint64_t value, size_t bytes) {
  for (size_t i = 0; i < bytes; ++i) out.push_back(static_cast<char>(value >> (8 * i)));
}

uint64_t little_endian(std::string_view bytes) {
  uint64_t value = 0;
  for (size_t i = 0; i < bytes.size(); ++i) value |= uint64_t{static_cast<uint8_t>(bytes[i])} << (8 * i);
  return value;
}

class OneRecord final : public RecordSink {
 public:
  Status record(Record&& record) override {
    record_ = std::move(record);
    return {};
  }
  Status aux(std::string_view, std::string_view) override { return fail("not a value"); }
  Status function(std::string_view) override { return fail("not a value"); }
  std::optional<Record>& get() { return record_; }

 private:
  std::optional<Record> record_;
};

// What load() would find only when it has begun: a field or a member twice.
template <class List, class Name>
bool repeats(const List& list, Name name) {
  std::unordered_set<std::string_view> seen;
  for (const auto& element : list) {
    if (!seen.insert(std::invoke(name, element)).second) return true;
  }
  return false;
}

bool repeats_itself(const Record& record) {
  if (const auto* fields = std::get_if<FieldList>(&record.value)) return repeats(*fields, &FieldList::value_type::first);
  if (const auto* fields = std::get_if<TimedFieldList>(&record.value)) return repeats(*fields, &TimedField::field);
  if (const auto* members = std::get_if<MemberList>(&record.value)) return repeats(*members, std::identity());
  if (const auto* scored = std::get_if<ScoredList>(&record.value)) return repeats(*scored, &ScoredList::value_type::first);
  return false;
}

void append_footer(std::string& payload, int version) {
  append_little_endian(payload, static_cast<uint64_t>(version), kVersionBytes);
  append_little_endian(payload, crc64(0, payload), 8);
}

uint64_t version_of(std::string_view payload) {
  return little_endian(payload.substr(payload.size() - kFooterBytes, kVersionBytes));
}

std::string dump_fields(const TimedFieldList& fields, ValueType type, int version) {
  std::string payload(1, static_cast<char>(type));
  append_length(payload, fields.size());
  for (const auto& [field, value, expiry] : fields) {
    append_string(payload, field, true);
    append_string(payload, value, true);
    if (type == ValueType::kHashTimedValkey) append_valkey_expiry(payload, expiry);
  }
  append_footer(payload, version);
  return payload;
}

}  // namespace

// The record of the stream without expiry and key.
std::string dump(const store::Entry& entry, bool compress) {
  std::string payload;
  append_entry(payload, entry, {.compress = compress});
  if (entry.expiry()) payload.erase(0, kExpiryBytes);
  std::string key;
  append_string(key, entry.key(), compress);
  payload.erase(1, key.size());
  append_footer(payload, entry.has_timed_fields() ? kTimedFieldsVersion : kWrittenVersion);
  return payload;
}

std::string dump_stream_groups(const store::Entry& entry) {
  std::string payload;
  append_stream_groups(payload, entry);
  append_footer(payload, kWrittenVersion);
  return payload;
}

std::string dump_for_valkey(const TimedFieldList& fields) {
  return dump_fields(fields, ValueType::kHashTimedValkey, kValkeyFormatVersion);
}

std::string dump_without_expiries(const TimedFieldList& fields) {
  return dump_fields(fields, ValueType::kHash, kWrittenVersion);
}

bool is_newer(std::string_view payload) {
  return payload.size() >= kFooterBytes && version_of(payload) > kWrittenVersion;
}

bool is_dump(std::string_view payload) {
  if (payload.size() < kFooterBytes) return false;
  const std::string_view checked = payload.substr(0, payload.size() - 8);
  return can_read_version(version_of(payload)) && little_endian(payload.substr(checked.size())) == crc64(0, checked);
}

Result<Record> restore(std::string_view payload) {
  OneRecord sink;
  Reader reader(sink);
  if (Status s =
          reader.read_value(payload.substr(0, payload.size() - kFooterBytes), static_cast<int>(version_of(payload)));
      !s) {
    return std::unexpected(s.error());
  }
  if (!sink.get()) return fail("rdb: an empty collection");
  if (repeats_itself(*sink.get())) return fail("rdb: a field or a member twice");
  return std::move(*sink.get());
}

}  // namespace guccho::rdb
