// The encoding of partial results between nodes: little-endian numbers, and texts behind their lengths.
#pragma once

#include <bit>
#include <cstdint>
#include <cstring>
#include <string>
#include <string_view>

namespace guccho::search {

static_assert(std::endian::native == std::endian::little);

class WireWriter {
 public:
  explicit WireWriter(std::string& out) : out_(&out) {}

  // Seven bits in each byte.
  void integer(uint64_t value) {
    for (; value >= 0x80; value >>= 7) out_->push_back(static_cast<char>(value | 0x80));
    out_->push_back(static_cast<char>(value));
  }
  void real(double value) { out_->append(reinterpret_cast<const char*>(&value), sizeof value); }
  void text(std::string_view value) {
    integer(value.size());
    out_->append(value);
  }

 private:
  std::string* out_;
};

// After a read past the end, failed() is true and all values are zero or empty.
class WireReader {
 public:
  explicit WireReader(std::string_view bytes) : rest_(bytes) {}

  bool failed() const { return failed_; }
  bool at_end() const { return rest_.empty(); }
  std::string_view rest() const { return rest_; }

  uint64_t integer() {
    uint64_t value = 0;
    for (unsigned shift = 0; shift < 64 && !rest_.empty(); shift += 7) {
      const auto byte = static_cast<uint8_t>(take(1).front());
      value |= uint64_t{byte & 0x7fU} << shift;
      if (byte < 0x80) return value;
    }
    give_up();
    return 0;
  }
  double real() {
    double value = 0;
    const std::string_view bytes = take(sizeof value);
    if (!failed_) std::memcpy(&value, bytes.data(), bytes.size());
    return value;
  }
  std::string_view text() { return take(integer()); }

 private:
  void give_up() {
    failed_ = true;
    rest_ = {};
  }
  std::string_view take(uint64_t size) {
    if (size > rest_.size()) give_up();
    const std::string_view bytes = rest_.substr(0, size);
    rest_.remove_prefix(bytes.size());
    return bytes;
  }

  std::string_view rest_;
  bool failed_ = false;
};

}  // namespace guccho::search
