// LZF in steps; liblzf decodes only a whole string at once.
#include "node/rdb/long_string.h"

#include <algorithm>
#include <cstring>

namespace guccho::rdb {
namespace {

constexpr size_t kLzfWindow = 8192;
constexpr size_t kLzfLongestRun = 264;

std::unexpected<Error> bad_compression() {
  return fail("a compressed string that does not decompress");
}

}  // namespace

Result<size_t> LongString::decode(std::string_view input, size_t most, std::string& out) {
  input = input.substr(0, input_left_);
  if (!compressed_) {
    input = input.substr(0, most);
    out.append(input);
    input_left_ -= input.size();
    return input.size();
  }
  const size_t known = window_.size();
  Result<size_t> taken = decompress(input, most);
  if (!taken) return taken;
  if (*taken == 0 && input.size() == input_left_) return bad_compression();
  input_left_ -= *taken;
  if (input_left_ == 0 && left_ != 0) return bad_compression();
  out.append(window_, known);
  window_.erase(0, window_.size() - std::min(window_.size(), kLzfWindow));
  return taken;
}

// Decodes whole codes to the end of the window.
Result<size_t> LongString::decompress(std::string_view input, size_t most) {
  const auto byte = [input](size_t i) -> size_t { return static_cast<uint8_t>(input[i]); };
  size_t end = window_.size();
  const size_t enough = end + std::min(most, input.size() * kLzfLongestRun);
  window_.resize(enough + kLzfLongestRun);
  char* const text = window_.data();
  size_t at = 0;
  while (at < input.size() && end < enough) {
    const size_t kind = byte(at) >> 5;
    const size_t code = kind == 0 ? byte(at) + 2 : kind == 7 ? 3 : 2;
    if (code > input.size() - at) break;
    const size_t run = kind == 0 ? code - 1 : kind + 2 + (kind == 7 ? byte(at + 1) : 0);
    if (run > left_) return bad_compression();
    if (kind == 0) {
      std::memcpy(text + end, input.data() + at + 1, run);
    } else {
      const size_t back = ((byte(at) & 0x1f) << 8) + byte(at + code - 1) + 1;
      if (back > end) return bad_compression();
      // A run may repeat its own first bytes.
      if (back == 1) {
        std::memset(text + end, text[end - 1], run);
      } else {
        for (size_t i = end; i < end + run; ++i) text[i] = text[i - back];
      }
    }
    at += code;
    end += run;
    left_ -= run;
  }
  window_.resize(end);
  return at;
}

}  // namespace guccho::rdb
