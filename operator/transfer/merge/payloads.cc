// A payload is a value as the RDB encodes it, between its type and a footer.
#include "operator/transfer/merge/payloads.h"

#include <fmt/format.h>

#include <cstring>

#include "node/base/clock.h"
#include "node/base/crc.h"
#include "node/rdb/writer.h"
#include "node/types/string/codec.h"
#include "operator/transfer/attempt.h"
#include "operator/transfer/merge/field_shift.h"

namespace guccho::transfer {

class Payloads::Sink final : public KeySink, private rdb::ValueTap {
 public:
  Sink(Payloads& into, const SlotSet& slots) : KeySink(slots), into_(into) {
    set_filter([&selection = into.selection_](Database db, std::string_view key) {
      return selection.has_database(db) && selection.has_name(key);
    });
    skip_modules(into.skips_modules_);
  }
  ~Sink() override { into_.skipped_ += skipped(); }

  Status function(std::string_view /*code*/) override { return {}; }
  rdb::ValueTap* tap() override { return this; }

 private:
  void take_field(std::string_view name, std::string_view value) override {
    if (into_.take_field_) into_.take_field_(name, value);
  }

  void begin_value(const rdb::Record& head, uint8_t type, int version) override {
    if (!wants(head.key)) return;
    const int64_t expiry = head.expiry ? shifted_expiry(head.expiry->time_since_epoch().count(), into_.shift_) : 0;
    open_ = {{.number = into_.count_,
              .db = database().value,
              .expiry = expiry,
              .offset = into_.values_.size(),
              .key_bytes = head.key.size()},
             head.key};
    version_ = static_cast<uint16_t>(version);
    crc_ = 0;
    if (into_.shift_ != Millis(0) && FieldShift::takes(type)) fields_.emplace(type, into_.shift_);
    keep(std::string(1, static_cast<char>(fields_ ? FieldShift::kNewType : type)));
  }

  void value_bytes(std::string_view bytes) override {
    if (open_) fields_ ? keep(fields_->feed(bytes)) : keep(bytes);
  }

  void keep(std::string_view bytes) {
    crc_ = crc64(crc_, bytes);
    open_->facts.bytes += bytes.size();
    into_.append(into_.values_, bytes);
  }

  // The reader passes no empty collection to take(), and RESTORE would refuse one.
  void end_value() override {
    if (!open_) return;
    if (fields_) keep(fields_->finish());
    fields_.reset();
    std::string footer;
    rdb::append_little_endian(footer, version_);
    open_->facts.checksum = crc64(crc_, footer);
    rdb::append_little_endian(footer, open_->facts.checksum);
    value_bytes(footer);
    if (open_->facts.memory != 0) into_.add(*open_);
    open_.reset();
  }

  Status take(Slot /*slot*/, rdb::Record&& record) override {
    into_.need_.add_value(record, has_all_slots());
    const Result<uint64_t> memory = measure_footprint(std::move(record), {});
    if (!memory) return error_of(memory);
    open_->facts.memory += std::max<uint64_t>(*memory, 1);
    return into_.status_;
  }

  Status take_string(Slot /*slot*/, std::string_view key, std::string_view value,
                     std::optional<UnixMillis> expiry) override {
    begin_value({.key = std::string(key), .expiry = expiry}, static_cast<uint8_t>(rdb::ValueType::kString),
                rdb::kWrittenVersion);
    std::string length;
    rdb::append_length(length, value.size());
    value_bytes(length);
    value_bytes(value);
    open_->facts.memory = rdb::string_footprint(key, value, expiry.has_value());
    end_value();
    return into_.status_;
  }

  Payloads& into_;
  std::optional<Payload> open_;
  std::optional<FieldShift> fields_;
  uint16_t version_ = 0;
  uint64_t crc_ = 0;
};

Payloads::Payloads(const Selection& selection, bool skips_modules)
    : selection_(selection), unmatched_(selection), now_(wall_now()), skips_modules_(skips_modules) {}

std::unique_ptr<KeySink> Payloads::sink(const SlotSet& slots) {
  return std::make_unique<Sink>(*this, slots);
}

void Payloads::append(Buffered& to, std::string_view bytes) {
  constexpr size_t kBuffered = size_t{128} << 10;
  to.buffer += bytes;
  if (to.buffer.size() >= kBuffered) flush(to);
}

void Payloads::flush(Buffered& to) {
  if (status_) status_ = to.file.append(to.buffer);
  to.buffer.clear();
}

void Payloads::add(const Payload& payload) {
  std::erase_if(unmatched_.patterns, [&](const std::string& each) { return Selection::matches(each, payload.key); });
  std::erase(unmatched_.databases, payload.db().value);
  if (is_unwanted_ && is_unwanted_(payload)) return;
  const bool has_expired = payload.facts.expiry != 0 && UnixMillis(Millis(payload.facts.expiry)) < now_;
  ++(has_expired ? expired_ : count_);
  if (has_expired) return;
  append(index_, {reinterpret_cast<const char*>(&payload.facts), sizeof payload.facts});
  append(index_, payload.key);
}

Status Payloads::finish() {
  flush(index_);
  flush(values_);
  return status_;
}

Status Payloads::finish(std::string_view source) {
  if (!finish() || !unmatched_.is_given()) return status_;
  if (unmatched_.patterns.empty()) {
    return fail(fmt::format("{} has no {}key in database {}", source, selection_.patterns.empty() ? "" : "matching ",
                            unmatched_.databases.front()));
  }
  return fail(fmt::format("the pattern {} matches no key of {}{}{}", quoted_key(unmatched_.patterns.front()), source,
                          selection_.databases.empty() ? "" : " in database ",
                          fmt::join(selection_.databases, " or ")));
}

Status Payloads::for_each_batch(const std::function<Status(const std::vector<Payload>&)>& take) const {
  constexpr size_t kBatchKeys = 1000;
  constexpr uint64_t kBatchPayloadBytes = uint64_t{4} << 20;
  std::vector<Payload> batch;
  uint64_t batch_bytes = 0;
  std::string unread;
  const Status read = index_.file.read([&](std::string_view bytes) -> Status {
    std::string_view rest = unread += bytes;
    for (Payload::Facts facts; rest.size() >= sizeof facts; rest.remove_prefix(sizeof facts + facts.key_bytes)) {
      std::memcpy(&facts, rest.data(), sizeof facts);
      if (rest.size() < sizeof facts + facts.key_bytes) break;
      batch.push_back({facts, std::string(rest.substr(sizeof facts, facts.key_bytes))});
      batch_bytes += facts.key_bytes + facts.bytes;
      if (batch.size() < kBatchKeys && batch_bytes < kBatchPayloadBytes) continue;
      if (Status taken = take(std::exchange(batch, {})); !taken) return taken;
      batch_bytes = 0;
    }
    unread.erase(0, unread.size() - rest.size());
    return {};
  });
  return read && !batch.empty() ? take(batch) : read;
}

Status Payloads::read(const Payload& payload, const TakeBytes& take) const {
  return values_.file.read(payload.facts.offset, payload.facts.bytes, take);
}

}  // namespace guccho::transfer
