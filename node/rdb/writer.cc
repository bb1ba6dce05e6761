// Serialising entries and framing the stream.
#include "node/rdb/writer.h"

#include <algorithm>

#include "node/base/crc.h"
#include "node/rdb/codec.h"
#include "node/rdb/format.h"
#include "node/rdb/lzf.h"
#include "node/store/integer.h"

namespace guccho::rdb {

namespace {

// Redis: shorter strings are not worth the attempt, and a gain of fewer than four bytes is none. Longer ones would hold
// up a worker's turn: it is not a forked child that compresses here, and a megabyte takes milliseconds.
constexpr size_t kMinCompress = 21;
constexpr size_t kMaxCompress = size_t{1} << 20;
constexpr size_t kMinGain = 4;
// "-2147483648": what INT8 to INT32 can hold is never longer.
constexpr size_t kMaxIntegerText = 11;

void append_opcode(std::string& out, Opcode opcode) {
  out.push_back(static_cast<char>(opcode));
}

void append_special(std::string& out, StringEncoding encoding) {
  out.push_back(static_cast<char>(0xc0 | static_cast<unsigned>(encoding)));
}

bool append_integer(std::string& out, int64_t value) {
  if (value >= INT8_MIN && value <= INT8_MAX) {
    append_special(out, StringEncoding::kInt8);
    append_little_endian(out, static_cast<int8_t>(value));
  } else if (value >= INT16_MIN && value <= INT16_MAX) {
    append_special(out, StringEncoding::kInt16);
    append_little_endian(out, static_cast<int16_t>(value));
  } else if (value >= INT32_MIN && value <= INT32_MAX) {
    append_special(out, StringEncoding::kInt32);
    append_little_endian(out, static_cast<int32_t>(value));
  } else {
    return false;
  }
  return true;
}

bool append_compressed(std::string& out, std::string_view bytes) {
  if (bytes.size() < kMinCompress || bytes.size() > kMaxCompress) return false;
  const std::optional<std::string> packed = lzf::compress(bytes, bytes.size() - kMinGain);
  if (!packed) return false;
  append_special(out, StringEncoding::kLzf);
  append_length(out, packed->size());
  append_length(out, bytes.size());
  out += *packed;
  return true;
}

}  // namespace

void append_length(std::string& out, uint64_t length) {
  if (length < (1 << 6)) {
    out.push_back(static_cast<char>(length));
  } else if (length < (1 << 14)) {
    out.push_back(static_cast<char>(0x40 | (length >> 8)));
    out.push_back(static_cast<char>(length));
  } else if (length <= UINT32_MAX) {
    out.push_back('\x80');
    append_big_endian(out, length, 4);
  } else {
    out.push_back('\x81');
    append_big_endian(out, length, 8);
  }
}

void append_string(std::string& out, std::string_view bytes, bool compress) {
  if (bytes.size() <= kMaxIntegerText) {
    const auto integer = store::parse_integer(bytes);
    if (integer && append_integer(out, *integer)) return;
  }
  if (compress && append_compressed(out, bytes)) return;
  append_length(out, bytes.size());
  out.append(bytes);
}

void append_expiry(std::string& out, const store::Entry& entry) {
  if (const auto expiry = entry.expiry()) {
    append_opcode(out, Opcode::kExpireMillis);
    append_little_endian(out, expiry->time_since_epoch().count());
  }
}

void append_big_endian(std::string& out, uint64_t value, int bytes) {
  for (int i = bytes - 1; i >= 0; --i) out.push_back(static_cast<char>(value >> (8 * i)));
}

void append_type_and_key(std::string& out, ValueType type, const store::Entry& entry, bool compress) {
  out.push_back(static_cast<char>(type));
  append_string(out, entry.key(), compress);
}

ValueForm append_head(std::string& out, const store::Entry& entry, const WriteOptions& options) {
  append_expiry(out, entry);
  return codec_of(entry.type()).save_head(out, entry, options);
}

void append_entry(std::string& out, const store::Entry& entry, const WriteOptions& options) {
  append_expiry(out, entry);
  codec_of(entry.type()).save(out, entry, options);
}

void StreamWriter::write(std::string_view bytes) {
  if (checksum_) crc_ = crc64(crc_, bytes);
  size_ += bytes.size();
  sink_.write(bytes);
}

std::string aux_record(std::string_view name, std::string_view value) {
  std::string out(1, static_cast<char>(Opcode::kAux));
  append_string(out, name, false);
  append_string(out, value, false);
  return out;
}

std::string select_record(Database database) {
  std::string out;
  append_opcode(out, Opcode::kSelectDb);
  append_length(out, database.value);
  return out;
}

void StreamWriter::begin(const AuxFields& aux, std::string_view functions, uint64_t keys, uint64_t expires,
                         bool timed_fields) {
  static_assert(kWrittenVersion == 10 && kTimedFieldsVersion == 12 && kValkeyFormatVersion == 80);
  std::string out = !timed_fields ? "REDIS0010" : flavor_ == Flavor::kValkey ? "VALKEY080" : "REDIS0012";
  for (const auto& [name, value] : aux) {
    append_opcode(out, Opcode::kAux);
    append_string(out, name, false);
    append_string(out, value, false);
  }
  out += functions;
  out += select_record(Database());
  append_opcode(out, Opcode::kResizeDb);
  append_length(out, keys);
  append_length(out, expires);
  write(out);
}

void StreamWriter::finish() {
  std::string out;
  append_opcode(out, Opcode::kEof);
  write(out);
  out.clear();
  append_little_endian(out, crc_);
  size_ += out.size();
  sink_.write(out);
}

}  // namespace guccho::rdb
