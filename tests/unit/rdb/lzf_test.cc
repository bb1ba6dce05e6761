// Compares the codec with liblzf, of which Redis and Valkey have a copy.
#include "node/rdb/lzf.h"

#include <gtest/gtest.h>
#include <liblzf/lzf.h>

#include <algorithm>
#include <array>
#include <cstring>
#include <optional>
#include <string>
#include <vector>

#include "node/base/random.h"

namespace guccho::rdb::lzf {
namespace {

// Noise and repetitions of any length and distance.
std::string random_text(Rng& random, size_t size) {
  const uint64_t letters = 1 + random.below(256);
  const uint64_t longest = 1 + random.below(random.below(2) == 0 ? 20 : 400);
  std::string text;
  while (text.size() < size) {
    const size_t distance = random.below(2) * random.below(std::min<size_t>(text.size(), kWindow + 100) + 1);
    for (size_t left = 1 + random.below(longest); left > 0; --left)
      text += distance == 0 ? static_cast<char>(random.below(letters)) : text[text.size() - distance];
  }
  text.resize(size);
  return text;
}

// liblzf does not clear its table, which lies on the stack. The entries of an earlier call could change its choices.
[[gnu::noinline]] void clear_stack() {
  std::array<char, size_t{1} << 20> stack;  // NOLINT(cppcoreguidelines-pro-type-member-init): it is cleared below
  explicit_bzero(stack.data(), stack.size());
}

std::optional<std::string> reference_compress(const std::string& text, size_t room) {
  std::string packed(room + 1, '\0');
  clear_stack();
  packed.resize(
      lzf_compress(text.data(), static_cast<unsigned>(text.size()), packed.data(), static_cast<unsigned>(room)));
  return packed.empty() ? std::nullopt : std::optional(packed);
}

// The buffers end with their allocations, for AddressSanitizer.
std::optional<std::string> decode_whole(const std::string& packed, size_t size) {
  const std::vector<char> input(packed.begin(), packed.end());
  std::vector<char> text(size + kSlack);
  const auto decoded = decode({input.data(), input.size()}, text.data(), 0, SIZE_MAX, size);
  if (!decoded || decoded->taken != input.size() || decoded->end != size) return std::nullopt;
  return std::string(text.data(), size);
}

void expect_as_the_reference(const std::string& text, size_t room) {
  const std::vector<char> bytes(text.begin(), text.end());
  const std::optional<std::string> packed = compress({bytes.data(), bytes.size()}, room);
  ASSERT_TRUE(packed == reference_compress(text, room)) << text.size() << " bytes into " << room;
  if (packed) {
    ASSERT_TRUE(decode_whole(*packed, text.size()) == text);
  }
}

TEST(Lzf, ChoosesTheCodesOfTheReference) {
  Rng random(1);
  for (size_t round = 0; round < 3000 && !HasFailure(); ++round) {
    const std::string text =
        random_text(random, round % 100 == 0 ? 70'000 + random.below(70'000) : 21 + random.below(400));
    expect_as_the_reference(text, text.size() - 4);
    // Around the least room that is enough.
    if (const auto packed = compress(text, 2 * text.size()))
      expect_as_the_reference(text, packed->size() + random.below(6));
  }
}

TEST(Lzf, DistancesAroundTheWindow) {
  for (const size_t distance : {kWindow - 1, kWindow, kWindow + 1, size_t{65536}}) {
    const std::string name = "-a-rare-name-";
    expect_as_the_reference("." + name + std::string(distance - name.size(), '\0') + name, distance);
  }
}

TEST(Lzf, DamagedInputIsJudgedAsByTheReference) {
  Rng random(2);
  for (int round = 0; round < 20'000; ++round) {
    const std::string text = random_text(random, 21 + random.below(600));
    std::string packed = compress(text, 2 * text.size()).value_or("?");
    packed[random.below(packed.size())] = static_cast<char>(random.next());
    packed.resize(packed.size() - random.below(2));
    std::string expected(text.size(), '\0');
    const bool is_sound = lzf_decompress(packed.data(), static_cast<unsigned>(packed.size()), expected.data(),
                                         static_cast<unsigned>(expected.size())) == text.size();
    ASSERT_TRUE(decode_whole(packed, text.size()) == (is_sound ? std::optional(expected) : std::nullopt)) << round;
  }
}

}  // namespace
}  // namespace guccho::rdb::lzf
