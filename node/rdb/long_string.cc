// Keeps the window of an LZF string between its steps.
#include "node/rdb/long_string.h"

#include <algorithm>

#include "node/rdb/lzf.h"

namespace guccho::rdb {
namespace {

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
  window_.erase(0, window_.size() - std::min(window_.size(), lzf::kWindow));
  return taken;
}

// Decodes whole codes to the end of the window.
Result<size_t> LongString::decompress(std::string_view input, size_t most) {
  const size_t known = window_.size();
  const size_t enough = known + std::min(most, input.size() * lzf::kLongestRun);
  window_.resize(enough + lzf::kLongestRun + lzf::kSlack);
  const std::optional<lzf::Decoded> decoded = lzf::decode(input, window_.data(), known, enough, known + left_);
  if (!decoded) return bad_compression();
  left_ -= decoded->end - known;
  window_.resize(decoded->end);
  return decoded->taken;
}

}  // namespace guccho::rdb
