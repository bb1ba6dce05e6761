// The form of a chunk of samples in memory. No file has this form.
//
// The times and the values are two columns of integers with a fixed number of bits each. A column holds each integer's
// distance from the least one, or that of its change, whichever is narrower. A value's integer is its decimal digits if
// nearly all values have few decimals, and else its bits. Fixed widths let a reader decode a chunk without a branch.
#pragma once

#include <array>
#include <string_view>

#include "node/types/series/sample.h"

namespace guccho::series {

inline constexpr size_t kMostChunkSamples = 256;

class PackedRun {
 public:
  // The run has 1 to kMostChunkSamples samples.
  explicit PackedRun(Run run);
  std::string_view bytes() const { return {bytes_.data(), size_}; }

 private:
  std::array<char, kMostChunkSamples * (sizeof(Sample) + 2)> bytes_;
  size_t size_ = 0;
};

using RunBuffer = std::array<Sample, kMostChunkSamples>;
// `packed` came from a PackedRun.
Run unpack(std::string_view packed, RunBuffer& buffer);

}  // namespace guccho::series
