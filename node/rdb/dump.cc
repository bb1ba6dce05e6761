// Framing one value.
#include "node/rdb/dump.h"

#include <fmt/core.h>

#include <optional>

#include "node/base/crc.h"
#include "node/rdb/format.h"
#include "node/rdb/module_fields.h"
#include "node/rdb/writer.h"

namespace guccho::rdb {
namespace {

constexpr size_t kVersionBytes = 2;
constexpr size_t kFooterBytes = kVersionBytes + 8;
// Opcode and milliseconds.
constexpr size_t kExpiryBytes = 1 + 8;

uint64_t little_endian(std::string_view bytes) {
  uint64_t value = 0;
  for (size_t i = 0; i < bytes.size(); ++i) value |= uint64_t{static_cast<uint8_t>(bytes[i])} << (8 * i);
  return value;
}

class OneRecord final : public RecordSink {
 public:
  explicit OneRecord(const LoadPart& load_part) : load_part_(load_part) {}

  Status record(Record&& record) override {
    if (!record.last) return load_part_(std::move(record));
    record_ = std::move(record);
    return {};
  }
  Status aux(std::string_view, std::string_view) override { return fail("not a value"); }
  Status function(std::string_view) override { return fail("not a value"); }
  std::optional<Record>& get() { return record_; }

 private:
  const LoadPart& load_part_;
  std::optional<Record> record_;
};

uint64_t version_of(std::string_view payload) {
  return little_endian(payload.substr(payload.size() - kFooterBytes, kVersionBytes));
}

}  // namespace

void append_footer(std::string& payload, int version) {
  append_little_endian(payload, static_cast<uint16_t>(version));
  append_little_endian(payload, crc64(0, payload));
}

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

bool is_newer(std::string_view payload) {
  return payload.size() >= kFooterBytes && version_of(payload) > kWrittenVersion;
}

bool is_dump(std::string_view payload) {
  if (payload.size() < kFooterBytes) return false;
  const std::string_view checked = payload.substr(0, payload.size() - 8);
  return little_endian(payload.substr(checked.size())) == crc64(0, checked);
}

std::string name_unknown_type(std::string_view payload) {
  Input in(payload.substr(0, payload.size() - kFooterBytes));
  const uint8_t type = in.u8();
  const uint64_t id = type == static_cast<uint8_t>(ValueType::kModule) ? in.length() : 0;
  if (!in.whole()) return {};
  if (id != 0) {
    if (find_module_form(id) != nullptr) return {};
    return fmt::format("the module type {} in version {}", module_type_name(id), version_in_module_id(id));
  }
  const auto version = static_cast<int>(version_of(payload));
  const TypeInfo* info = type_info(type, known_version_for(version));
  // A known version has no further types, so such a payload is damaged.
  if (info == nullptr && known_version_for(version) == version) return {};
  if (info == nullptr) return fmt::format("type {} of RDB version {}", type, version);
  return info->shape == Shape::kUnsupported ? fmt::format("type {} ({})", type, info->name) : "";
}

Result<Record> restore(std::string_view payload, Duplicates duplicates, const LoadPart& load_part) {
  OneRecord sink(load_part);
  // The other types are built faster from the whole value, or may be refused halfway for a feature.
  const auto type = static_cast<ValueType>(payload.front());
  const bool in_parts = load_part && (type == ValueType::kHash || type == ValueType::kSet);
  Reader reader(sink, in_parts ? std::optional(Parts{.stream_bytes = payload.size()}) : std::nullopt);
  if (Status s =
          reader.read_value(payload.substr(0, payload.size() - kFooterBytes), static_cast<int>(version_of(payload)));
      !s) {
    return std::unexpected(s.error());
  }
  if (!sink.get()) return fail("rdb: an empty collection");
  if (const Image* image = sink.get()->image(); duplicates == Duplicates::kRefused && image != nullptr && image->has_duplicates())
    return fail("rdb: a field or a member twice");
  return std::move(*sink.get());
}

}  // namespace guccho::rdb
