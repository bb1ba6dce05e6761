// A t-digest (Dunning and Ertl, 2019), with the scale and the capacity of Redis' module. The sketch's array holds
// centroids: first those of the last compression, and then one for each value that came later.
//
// All answers and all later states follow from the set of centroids, whatever their order. Reads compress a copy. So
// neither a read nor a snapshot makes a primary differ from its replica.
#pragma once

#include <cfloat>
#include <vector>

#include "node/types/sketches/format.h"

namespace guccho::t_digest {

// Each read sorts up to 6 * compression centroids.
inline constexpr uint32_t kMaxCompression = 10'000;
// A double holds each count up to this one.
inline constexpr double kMaxWeight = 0x1p53;

struct Centroid {
  double mean = 0;
  double weight = 0;
};

struct Shape {
  uint32_t compression = 0;
  uint32_t centroids = 0;
  double min = DBL_MAX;
  double max = -DBL_MAX;
  double weight = 0;
  // Only TDIGEST.INFO needs these. The first two describe the result of the last compression.
  uint64_t merged_centroids = 0;
  double merged_weight = 0;
  uint64_t compressions = 0;

  uint64_t capacity() const { return 6 * uint64_t{compression} + 10; }
  // The next value makes the digest compress.
  bool is_full() const { return centroids + 1 >= capacity(); }
  void count(const Centroid& added);
};

const sketches::Format& format();

// A digest outside of the keyspace.
struct Digest {
  static Digest copy_of(const sketches::Sketch& sketch);
  static Digest compressed_copy_of(const sketches::Sketch& sketch);

  void sort();
  void compress();
  void merge(const Digest& other);
  // The sketch has the same compression.
  void store(sketches::Editor& sketch) const;

  Shape shape;
  std::vector<Centroid> centroids;
};

void add(sketches::Editor& sketch, double value);

// Returns the weighted mean of two centroids' means, also where their products with the weights overflow.
double mean_of(const Centroid& low, const Centroid& high);

}  // namespace guccho::t_digest
