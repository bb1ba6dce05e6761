// Decoding a long string of RDB as its bytes arrive, plain or compressed, so that nobody holds it twice.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "node/base/result.h"

namespace guccho::rdb {

class LongString {
 public:
  // `packed_size`: of the compressed bytes; nothing for a plain string.
  LongString(uint64_t size, std::optional<uint64_t> packed_size)
      : size_(size), left_(size), input_left_(packed_size.value_or(size)), compressed_(packed_size.has_value()) {}

  uint64_t size() const { return size_; }
  uint64_t input_left() const { return input_left_; }
  bool done() const { return input_left_ == 0; }

  // Appends about `most` more bytes of the string to `out`, or fewer when `input` ends. Returns how many bytes of
  // `input` it took; 0 asks for more of them.
  Result<size_t> decode(std::string_view input, size_t most, std::string& out);

 private:
  Result<size_t> decompress(std::string_view input, size_t most);

  uint64_t size_;
  uint64_t left_;
  uint64_t input_left_;
  bool compressed_;
  std::string window_;  // the last bytes that were decoded, which later codes repeat
};

}  // namespace guccho::rdb
