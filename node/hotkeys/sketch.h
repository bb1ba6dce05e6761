// Finds the heaviest keys of a stream with a fixed number of counters. See docs/internals/hot-keys.md.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "node/hotkeys/ranking.h"

namespace guccho::hotkeys {

class Sketch {
 public:
  // `counters` is a multiple of 8. The first add() allocates them.
  explicit Sketch(size_t counters) : size_(counters) {}

  // An estimate stands for other commands too, so it counts only once its key has had several samples.
  void add(std::string_view key, uint16_t database, double weight, bool is_estimate);
  void decay(double factor);
  // Lower bounds of the weights, multiplied by `scale`. It leaves out amounts below `least`.
  Ranking heaviest(double scale, uint64_t least) const;

 private:
  struct Counter {
    uint64_t hash = 0;
    double weight = 0;  // includes that of the keys which had this counter before
  };
  struct Owner {
    std::string name;
    double weight = 0;
    double exact_weight = 0;  // without the estimates
    uint16_t database = 0;
    uint8_t samples = 0;
  };

  size_t size_;
  std::vector<Counter> counters_;
  std::vector<Owner> owners_;  // of the counters
};

}  // namespace guccho::hotkeys
