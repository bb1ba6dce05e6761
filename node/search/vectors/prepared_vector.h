// A vector in the form that an index stores and compares.
#pragma once

#include <array>
#include <cstddef>
#include <vector>

namespace guccho::search {

class PreparedVector {
 public:
  static constexpr size_t kAlignment = 64;

  static constexpr size_t padded(size_t bytes) { return (bytes + kAlignment - 1) / kAlignment * kAlignment; }

  PreparedVector() = default;
  explicit PreparedVector(size_t bytes) : lines_(padded(bytes) / kAlignment) {}

  void* data() { return lines_.data(); }
  const void* data() const { return lines_.data(); }

 private:
  struct alignas(kAlignment) Line {
    std::array<std::byte, kAlignment> bytes;
  };
  std::vector<Line> lines_;
};

}  // namespace guccho::search
