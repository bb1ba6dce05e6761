// Increments and decays buckets. All chance follows from the list's seed.
#include "node/types/top_k/buckets.h"

#include <cmath>

#include "node/base/random.h"

namespace guccho::top_k {
namespace {

uint64_t bucket_of(const Item& item, uint32_t row, const Shape& shape) {
  return sketches::cell_of(item.name, row, shape.width) * sizeof(Bucket);
}

// Unlike std::pow, it rounds in the same way on every machine.
double power(double base, uint32_t exponent) {
  constexpr double kNegligible = 0x1p-64;
  double result = 1;
  for (; exponent != 0; exponent /= 2, base *= base) {
    if (base < kNegligible) return 0;
    if (exponent % 2 != 0) result *= base;
  }
  return result;
}

// Draws how many units fail before one lowers the count. The result may exceed `units`.
double draw_failures(Rng& rng, double probability, uint32_t units) {
  const double uniform = static_cast<double>((rng.next() >> 11) + 1) * 0x1p-53;
  if (uniform <= probability) return 0;
  if (uniform > probability * units) return units;
  return std::floor(std::log1p(-uniform) / std::log1p(-probability));
}

// Returns the units that are left for the item, which are 0 unless it has emptied the bucket. The unit that empties the
// bucket is among them.
uint32_t wear_down(Bucket& bucket, uint32_t units, double decay, Rng& rng) {
  if (decay == 1 && units > 1) {
    const uint32_t certain = std::min(units, bucket.count) - 1;
    bucket.count -= certain;
    units -= certain;
  }
  for (; units > 0; --units) {
    const double failures = draw_failures(rng, power(decay, bucket.count), units);
    if (failures >= units) break;
    units -= static_cast<uint32_t>(failures);
    if (--bucket.count == 0) return units;
  }
  return 0;
}

}  // namespace

uint32_t increase(sketches::Editor& list, const Item& item, uint32_t increment) {
  auto shape = list.sketch().head().as<Shape>();
  Rng rng(shape.seed);
  uint32_t greatest = 0;
  for (uint32_t row = 0; row < shape.depth; ++row) {
    const uint64_t offset = bucket_of(item, row, shape);
    auto bucket = list.sketch().get<Bucket>(offset);
    const bool is_taken = bucket.count != 0 && bucket.fingerprint != item.fingerprint;
    const uint64_t units = is_taken ? wear_down(bucket, increment, shape.decay, rng) : increment;
    if (!is_taken || units != 0) {
      bucket = {item.fingerprint, static_cast<uint32_t>(std::min<uint64_t>(bucket.count + units, UINT32_MAX))};
      greatest = std::max(greatest, bucket.count);
    }
    list.set(offset, bucket);
  }
  shape.seed = rng.next();
  list.set_shape(shape);
  return greatest;
}

// As in Redis, a bucket says nothing about an item of the heap once it has decayed below the heap's smallest count.
uint32_t estimate(const sketches::Sketch& list, const Item& item) {
  const auto shape = list.head().as<Shape>();
  uint32_t greatest = 0;
  for (uint32_t row = 0; row < shape.depth; ++row) {
    const auto bucket = list.get<Bucket>(bucket_of(item, row, shape));
    if (bucket.fingerprint == item.fingerprint) greatest = std::max(greatest, bucket.count);
  }
  const Heap heap(list);
  return greatest < heap.at(0).count && heap.find(item) ? 0 : greatest;
}

}  // namespace guccho::top_k
