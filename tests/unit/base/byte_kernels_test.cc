// Each kernel against a plain loop, for each instruction set of this processor, at odd lengths and offsets.
#include "node/base/byte_kernels.h"

#include <gtest/gtest.h>
#include <hwy/targets.h>

#include <algorithm>
#include <bit>
#include <cstring>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "node/base/crc.h"
#include "node/base/random.h"

namespace guccho {
namespace {

std::map<std::string_view, ByteKernels> kernels_of_this_processor() {
  std::map<std::string_view, ByteKernels> by_name;
  for (int64_t targets = hwy::SupportedTargets(); targets != 0; targets &= targets - 1) {
    hwy::SetSupportedTargetsForTest(targets);
    const ByteKernels kernels = select_byte_kernels();
    by_name.emplace(kernels.instruction_set, kernels);
  }
  hwy::SetSupportedTargetsForTest(0);
  return by_name;
}

class ByteKernelsTest : public ::testing::Test {
 protected:
  // The bytes end with their allocation, so that AddressSanitizer sees a read behind them.
  std::span<char> random_bytes(size_t size) {
    const size_t offset = random_.below(33);
    std::vector<char>& block = blocks_.emplace_back(offset + size);
    for (char& byte : block) byte = static_cast<char>(random_.next());
    return std::span(block).subspan(offset);
  }
  static std::string_view text(std::span<const char> bytes) { return {bytes.data(), bytes.size()}; }
  void for_each_case(const std::function<void(const ByteKernels&, size_t size)>& check) {
    for (const auto& [name, kernels] : kernels_of_this_processor()) {
      for (size_t size = 0; size < 700 && !HasFailure(); ++size) {
        SCOPED_TRACE(std::string(name) + ", size " + std::to_string(size));
        check(kernels, size);
        blocks_.clear();
      }
    }
  }

  Rng random_{1};
  std::vector<std::vector<char>> blocks_;
};

TEST_F(ByteKernelsTest, AscendingIntegers) {
  for_each_case([&](const ByteKernels& kernels, size_t size) {
    const size_t width = size_t{2} << (size % 3);
    const auto shift = static_cast<int>(64 - (8 * width));
    std::set<int64_t> distinct;
    while (distinct.size() < size / 3) distinct.insert(static_cast<int64_t>(random_.next()) >> shift);
    const std::vector<int64_t> values(distinct.begin(), distinct.end());
    const std::span<char> bytes = random_bytes(values.size() * width);
    for (size_t i = 0; i < values.size(); ++i) std::memcpy(&bytes[i * width], &values[i], width);
    ASSERT_TRUE(kernels.ascends(text(bytes), width));
    std::vector<int64_t> sought = {INT64_MIN, INT64_MAX, 0};
    for (const int64_t value : values) sought.insert(sought.end(), {value - 1, value, value + 1});
    for (const int64_t value : sought) {
      const auto expected = std::ranges::count_if(values, [value](int64_t each) { return each < value; });
      ASSERT_EQ(kernels.count_below(text(bytes), width, value), static_cast<size_t>(expected)) << value;
    }
    for (size_t i = 1; i < values.size(); ++i) {
      std::memcpy(&bytes[i * width], &values[i - 1], width);
      ASSERT_FALSE(kernels.ascends(text(bytes), width)) << i;
      std::memcpy(&bytes[i * width], &values[i], width);
    }
  });
}

TEST_F(ByteKernelsTest, CountOnes) {
  for_each_case([&](const ByteKernels& kernels, size_t size) {
    const std::span<char> bytes = random_bytes(size);
    uint64_t expected = 0;
    for (const char byte : bytes) expected += static_cast<uint64_t>(std::popcount(static_cast<uint8_t>(byte)));
    EXPECT_EQ(kernels.count_ones(text(bytes)), expected);
  });
}

TEST_F(ByteKernelsTest, CountLeading) {
  for_each_case([&](const ByteKernels& kernels, size_t size) {
    for (const char byte : {'\0', '\xff'}) {
      const std::span<char> bytes = random_bytes(size);
      std::ranges::fill(bytes, byte);
      EXPECT_EQ(kernels.count_leading(text(bytes), static_cast<uint8_t>(byte)), size);
      if (size == 0) continue;
      const size_t other = random_.below(size);
      bytes[other] = static_cast<char>(byte ^ (1 << random_.below(8)));
      EXPECT_EQ(kernels.count_leading(text(bytes), static_cast<uint8_t>(byte)), other);
    }
  });
}

TEST_F(ByteKernelsTest, Find) {
  for_each_case([&](const ByteKernels& kernels, size_t size) {
    const std::span<char> bytes = random_bytes(size);
    for (char& byte : bytes) byte = static_cast<char>(byte & 0x81);  // four letters give many near misses
    for (const size_t length : {2UL, 3UL, 5UL, 11UL, 64UL}) {
      const std::string other(text(random_bytes(length)));
      const size_t last = size - std::min(size, length);
      for (const std::string_view wanted :
           {text(bytes).substr(random_.below(last + 1), length), text(bytes).substr(last), std::string_view(other)}) {
        if (wanted.size() < 2) continue;
        EXPECT_EQ(kernels.find(text(bytes), wanted), text(bytes).find(wanted));
      }
    }
  });
}

TEST_F(ByteKernelsTest, Crc64) {
  for_each_case([&](const ByteKernels& /*kernels*/, size_t size) {
    const std::span<char> bytes = random_bytes(size * 3);
    const uint64_t start = random_.next();
    uint64_t expected = start;
    for (const char byte : bytes) {
      expected ^= static_cast<uint8_t>(byte);
      for (int bit = 0; bit < 8; ++bit) expected = (expected >> 1) ^ ((expected & 1) * kCrc64Polynomial);
    }
    EXPECT_EQ(crc64(start, text(bytes)), expected);
  });
}

TEST_F(ByteKernelsTest, CountValues) {
  for_each_case([&](const ByteKernels& kernels, size_t size) {
    std::vector<uint8_t> registers(size % 3 * 512);
    std::array<uint32_t, 64> expected{};
    for (uint8_t& value : registers) ++expected[value = static_cast<uint8_t>(random_.below(1 + size % 64))];
    std::array<uint32_t, 64> counts{};
    kernels.count_values(registers, counts);
    EXPECT_EQ(counts, expected);
  });
}

TEST_F(ByteKernelsTest, Merge) {
  using Plain = int (*)(int result, int source);
  const std::vector<std::pair<BitMerge, Plain>> merges = {{BitMerge::kAnd, [](int a, int b) { return a & b; }},
                                                          {BitMerge::kOr, [](int a, int b) { return a | b; }},
                                                          {BitMerge::kXor, [](int a, int b) { return a ^ b; }},
                                                          {BitMerge::kClear, [](int a, int b) { return a & ~b; }},
                                                          {BitMerge::kSelect, [](int a, int b) { return b & ~a; }}};
  for_each_case([&](const ByteKernels& kernels, size_t size) {
    for (const auto& [how, plain] : merges) {
      const std::span<char> result = random_bytes(size);
      const std::span<char> source = random_bytes(size);
      std::string expected(size, '\0');
      for (size_t i = 0; i < size; ++i)
        expected[i] = static_cast<char>(plain(static_cast<uint8_t>(result[i]), static_cast<uint8_t>(source[i])));
      kernels.merge(how, result.data(), text(result), source.data());
      EXPECT_EQ(text(result), expected);
    }
  });
}

TEST_F(ByteKernelsTest, RegistersOfSixBits) {
  for_each_case([&](const ByteKernels& kernels, size_t size) {
    const size_t count = size % 20 * 32;
    const std::span<char> packed = random_bytes(count * 6 / 8);
    std::vector<uint8_t> unpacked(count);
    for (size_t bit = 0; bit < count * 6; ++bit)
      unpacked[bit / 6] |=
          static_cast<uint8_t>(((static_cast<uint8_t>(packed[bit / 8]) >> (bit % 8)) & 1) << (bit % 6));
    std::vector<uint8_t> registers(count);
    std::vector<uint8_t> expected(count);
    for (size_t i = 0; i < count; ++i) {
      registers[i] = static_cast<uint8_t>(random_.below(64));
      expected[i] = std::max(registers[i], unpacked[i]);
    }
    kernels.raise_to_packed(registers, text(packed));
    EXPECT_EQ(registers, expected);
    const std::span<char> again = random_bytes(packed.size());
    kernels.pack(unpacked, again);
    EXPECT_EQ(text(again), text(packed));
  });
}

}  // namespace
}  // namespace guccho
