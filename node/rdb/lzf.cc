// Compresses and decodes LZF, eight or more bytes at a time.
#include "node/rdb/lzf.h"

#include <algorithm>
#include <bit>
#include <cstdint>
#include <cstring>
#include <utility>
#include <vector>

namespace guccho::rdb::lzf {
namespace {

constexpr size_t kLongestLiteral = 32;
constexpr size_t kShortestRun = 3;
constexpr size_t kExtendedLength = 7;

template <class Word>
Word load(const char* from) {
  static_assert(std::endian::native == std::endian::little);
  Word word = 0;
  std::memcpy(&word, from, sizeof word);
  return word;
}

// Where each hash of three bytes was last seen. The positions of a text go on behind those of the text before it, and
// beyond the window, so the table is cleared only when they overflow.
class LastSeen {
 public:
  // Returns the position of the text's first byte.
  uint32_t begin_text(size_t size) {
    if (next_ + size + kWindow > UINT32_MAX) {
      std::ranges::fill(positions_, 0);
      next_ = kWindow + 1;
    }
    next_ += size + kWindow;
    return static_cast<uint32_t>(next_ - size - kWindow);
  }
  uint32_t* positions() { return positions_.data(); }

  // Redis' hash function. It loads the byte before the three too, which does not affect the result.
  static uint16_t hash(const char* at) {
    const uint32_t four = std::byteswap(load<uint32_t>(at - 1));
    return static_cast<uint16_t>((four >> 8) - (5 * four));
  }

 private:
  std::vector<uint32_t> positions_ = std::vector<uint32_t>(size_t{1} << 16);
  uint64_t next_ = kWindow + 1;
};

// `left` bytes remain at `here`, of which the first three are equal to those at `before`.
size_t run_length(const char* before, const char* here, size_t left) {
  // Redis leaves the last two bytes of a text out of a run, except where its unrolled loop passes them.
  constexpr size_t kUnrolled = 19;
  const size_t most = std::clamp(left - 2, left >= kUnrolled ? kUnrolled : kShortestRun, kLongestRun);
  size_t length = kShortestRun;
  // Lists of similar elements have many shortest runs. After this branch, the processor goes on without the length.
  if (length < most && before[length] != here[length]) return length;
  for (; length + sizeof(uint64_t) <= most; length += sizeof(uint64_t)) {
    if (const uint64_t different = load<uint64_t>(before + length) ^ load<uint64_t>(here + length); different != 0)
      return length + (static_cast<size_t>(std::countr_zero(different)) / 8);
  }
  while (length < most && before[length] == here[length]) ++length;
  return length;
}

// May write kSlack bytes more.
[[gnu::always_inline]] inline char* write_literals(char* out, const char* from, const char* to, const char* text_end) {
  while (from != to) {
    const size_t count = std::min<size_t>(static_cast<size_t>(to - from), kLongestLiteral);
    *out = static_cast<char>(count - 1);
    if (static_cast<size_t>(text_end - from) >= kLongestLiteral) {
      std::memcpy(out + 1, from, kLongestLiteral);
    } else {
      std::memcpy(out + 1, from, count);
    }
    out += count + 1;
    from += count;
  }
  return out;
}

char* write_run(char* out, size_t length, size_t back) {
  const size_t offset = back - 1;
  const size_t short_length = std::min(length - 2, kExtendedLength);
  out[0] = static_cast<char>((short_length << 5) | (offset >> 8));
  out[1] = static_cast<char>(length - 2 - kExtendedLength);
  out += short_length == kExtendedLength ? 2 : 1;
  *out = static_cast<char>(offset);
  return out + 1;
}

// Returns 0 if the result does not fit.
size_t compress_into(char* const begin, std::string_view text, size_t room) {
  thread_local LastSeen last_seen;
  const uint32_t base = last_seen.begin_text(text.size());
  uint32_t* const positions = last_seen.positions();
  const char* const first = text.data();
  const char* const end = first + text.size();
  const auto position_of = [=](const char* at) { return base + static_cast<uint32_t>(at - first); };

  char* out = begin;
  const char* literals = first;
  // As in Redis, no run refers to the first byte.
  const char* at = first + std::min<size_t>(1, text.size());
  while (end - at > 2) {
    const uint32_t back = position_of(at) - std::exchange(positions[LastSeen::hash(at)], position_of(at));
    if (back > kWindow || (load<uint32_t>(at - back - 1) ^ load<uint32_t>(at - 1)) >> 8 != 0) {
      ++at;
      continue;
    }
    const size_t length = run_length(at - back, at, static_cast<size_t>(end - at));
    out = write_literals(out, literals, at, end);
    if (static_cast<size_t>(out - begin) + 4 >= room) return 0;
    out = write_run(out, length, back);
    literals = at += length;
    if (end - at <= 2) break;
    positions[LastSeen::hash(at - 2)] = position_of(at - 2);
    positions[LastSeen::hash(at - 1)] = position_of(at - 1);
  }
  // Redis wants room for three more bytes before it writes the last two, with the header of their code.
  const auto waiting = static_cast<size_t>(at - literals);
  if (static_cast<size_t>(out - begin) + waiting + (waiting / kLongestLiteral) + 4 > room) return 0;
  return static_cast<size_t>(write_literals(out, literals, end, end) - begin);
}

// A run may repeat its own first bytes.
void repeat(char* to, size_t back, size_t length) {
  constexpr size_t kStep = 16;
  if (back >= kStep) {
    for (size_t done = 0; done < length; done += kStep) std::memcpy(to + done, to + done - back, kStep);
  } else if (back == 1) {
    std::memset(to, to[-1], length);
  } else {
    for (char* at = to; at != to + length; ++at) *at = *(at - back);
  }
}

}  // namespace

std::optional<std::string> compress(std::string_view text, size_t room) {
  std::string packed;
  packed.resize_and_overwrite(text.size() + (text.size() / kLongestLiteral) + 1 + kSlack,
                              [&](char* out, size_t /*size*/) { return compress_into(out, text, room); });
  return packed.empty() ? std::nullopt : std::optional(std::move(packed));
}

std::optional<Decoded> decode(std::string_view input, char* text, size_t end, size_t enough, size_t limit) {
  const auto byte = [input](size_t index) -> size_t { return static_cast<uint8_t>(input[index]); };
  size_t at = 0;
  while (at < input.size() && end < enough) {
    const size_t left = input.size() - at;
    const size_t first = byte(at);
    const size_t kind = first >> 5;
    if (kind == 0) {
      const size_t count = first + 1;
      if (count >= left) break;
      if (count > limit - end) return std::nullopt;
      if (left > kLongestLiteral) {
        std::memcpy(text + end, input.data() + at + 1, kLongestLiteral);
      } else {
        std::memcpy(text + end, input.data() + at + 1, count);
      }
      at += count + 1;
      end += count;
      continue;
    }
    const size_t code = kind == kExtendedLength ? 3 : 2;
    if (code > left) break;
    const size_t length = kind + 2 + (kind == kExtendedLength ? byte(at + 1) : 0);
    const size_t back = ((first & 0x1f) << 8) + byte(at + code - 1) + 1;
    if (length > limit - end || back > end) return std::nullopt;
    repeat(text + end, back, length);
    at += code;
    end += length;
  }
  return Decoded{.taken = at, .end = end};
}

}  // namespace guccho::rdb::lzf
