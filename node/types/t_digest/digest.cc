// Adds values, and compresses.
#include "node/types/t_digest/digest.h"

#include <cmath>
#include <numbers>

namespace guccho::t_digest {
namespace {

void absorb(Centroid& into, const Centroid& next) {
  const double weight = into.weight + next.weight;
  const double mean = into.mean + (next.mean - into.mean) * next.weight / weight;
  into = {std::isfinite(mean) ? std::min(mean, next.mean) : mean_of(into, next), weight};
}

// A centroid may weigh more the nearer it lies to the median. The first and the last one never absorb another.
void absorb_neighbours(std::vector<Centroid>& sorted, double total, double compression) {
  const double scale = compression / (2 * std::numbers::pi * total * std::log(total));
  const auto limit_at = [total](double position) { return position / total * (1 - position / total); };
  size_t last = 0;
  double before = 0;
  for (size_t i = 1; i < sorted.size(); ++i) {
    const double weight = sorted[last].weight + sorted[i].weight;
    if (weight * scale <= std::min(limit_at(before), limit_at(before + weight))) {
      absorb(sorted[last], sorted[i]);
    } else {
      before += sorted[last].weight;
      sorted[++last] = sorted[i];
    }
  }
  sorted.resize(last + 1);
}

}  // namespace

void Shape::count(const Centroid& added) {
  ++centroids;
  weight += added.weight;
  min = std::min(min, added.mean);
  max = std::max(max, added.mean);
}

double mean_of(const Centroid& low, const Centroid& high) {
  const double weight = low.weight + high.weight;
  const double mean = (low.mean * low.weight + high.mean * high.weight) / weight;
  return std::isfinite(mean) ? std::clamp(mean, low.mean, high.mean)
                             : std::lerp(low.mean, high.mean, high.weight / weight);
}

Digest Digest::copy_of(const sketches::Sketch& sketch) {
  Digest copy{.shape = sketch.head().as<Shape>()};
  copy.centroids.resize(copy.shape.centroids);
  sketch.read(0, copy.centroids.size() * sizeof(Centroid), copy.centroids.data());
  return copy;
}

Digest Digest::compressed_copy_of(const sketches::Sketch& sketch) {
  Digest copy = copy_of(sketch);
  copy.compress();
  return copy;
}

void Digest::sort() {
  std::ranges::sort(centroids, [](const Centroid& a, const Centroid& b) {
    return a.mean < b.mean || (a.mean == b.mean && a.weight < b.weight);
  });
}

void Digest::compress() {
  if (centroids.empty()) return;
  sort();
  // A tiny compression can leave no room if the weight is huge. Then a coarser pass follows.
  double compression = shape.compression;
  do {
    absorb_neighbours(centroids, shape.weight, compression);
    shape.centroids = static_cast<uint32_t>(centroids.size());
    compression /= 2;
  } while (shape.is_full());
  shape.merged_centroids = shape.centroids;
  shape.merged_weight = shape.weight;
  ++shape.compressions;
}

void Digest::merge(const Digest& other) {
  if (shape.centroids != shape.merged_centroids) compress();
  for (const Centroid& centroid : other.centroids) {
    if (shape.is_full()) compress();
    centroids.push_back(centroid);
    shape.count(centroid);
  }
  shape.min = std::min(shape.min, other.shape.min);
  shape.max = std::max(shape.max, other.shape.max);
}

void Digest::store(sketches::Editor& sketch) const {
  sketch.write(0, sketches::as_text(centroids));
  sketch.set_shape(shape);
}

void add(sketches::Editor& sketch, double value) {
  if (sketch.sketch().head().as<Shape>().is_full()) Digest::compressed_copy_of(sketch.sketch()).store(sketch);
  auto shape = sketch.sketch().head().as<Shape>();
  const Centroid centroid{value + 0.0, 1};  // The sum turns -0 into 0, since no sort tells them apart.
  sketch.set(shape.centroids * sizeof centroid, centroid);
  shape.count(centroid);
  sketch.set_shape(shape);
}

}  // namespace guccho::t_digest
