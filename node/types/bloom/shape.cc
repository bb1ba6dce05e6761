// Sizes new layers, checks foreign ones, and converts the header.
#include "node/types/bloom/shape.h"

#include <algorithm>
#include <bit>
#include <cmath>

#include "node/rdb/input.h"
#include "node/rdb/writer.h"

namespace guccho::bloom {
namespace {

// Redis has exactly these digits of ln 2 and its square.
constexpr double kLn2 = 0.693147180559945;
constexpr double kLn2Squared = 0.480453013918201;
// With this bound, the counts of all layers add up within an int64_t.
constexpr uint64_t kMaxCount = uint64_t{1} << 52;
constexpr uint64_t kWordBits = 64;

double hashes_for(double bits_per_item) {
  return std::ceil(kLn2 * bits_per_item);
}

std::optional<LayerShape> plan_layer(Rules rules, double capacity, double error_rate, uint64_t filter_bytes) {
  if (capacity < 1 || error_rate <= 0) return std::nullopt;
  const double bits_per_item = -(std::log(error_rate) / kLn2Squared);
  const double needed_bits = std::max(1.0, capacity * bits_per_item);
  if (needed_bits > 8.0 * kMaxLayerBytes || 2 * capacity > kMaxCount) return std::nullopt;
  LayerShape layer{.capacity = static_cast<uint64_t>(capacity),
                   .bits = static_cast<uint64_t>(needed_bits),
                   .error_rate = error_rate,
                   .bits_per_item = bits_per_item,
                   .hashes = static_cast<uint32_t>(hashes_for(bits_per_item))};
  if (!rules.has(Rules::kExactSize)) {
    layer.exponent = static_cast<uint8_t>(std::bit_width(layer.bits));
    layer.bits = layer.used_bits();
    const double spare_bits = std::floor(static_cast<double>(layer.bits) - needed_bits);
    layer.capacity += static_cast<uint64_t>(spare_bits / bits_per_item);
  }
  layer.bits = (layer.bits + kWordBits - 1) / kWordBits * kWordBits;
  if (layer.bytes() > kMaxLayerBytes || filter_bytes + layer.bytes() > kMaxFilterBytes) return std::nullopt;
  return layer;
}

}  // namespace

uint64_t Shape::items() const {
  uint64_t sum = 0;
  for (const LayerShape& layer : layers) sum += layer.items;
  return sum;
}

uint64_t Shape::bytes() const {
  uint64_t sum = 0;
  for (const LayerShape& layer : layers) sum += layer.bytes();
  return sum;
}

// The rates of a growing filter's layers are 1/2, 1/4, 1/8 ... of the rate asked for, so their sum stays below it.
std::optional<Shape> plan_filter(const Settings& settings) {
  const Rules rules{.flags = Rules::kExactSize | Rules::kWideHash | (settings.is_fixed ? Rules::kFixed : 0),
                    .expansion = settings.expansion};
  const double error_rate = std::min(settings.error_rate, kMaxErrorRate) / (settings.is_fixed ? 1 : 2);
  const std::optional<LayerShape> first = plan_layer(rules, static_cast<double>(settings.capacity), error_rate, 0);
  return first ? std::optional(Shape{rules, {*first}}) : std::nullopt;
}

std::optional<LayerShape> plan_next_layer(Rules rules, const LayerShape& last, uint64_t filter_bytes) {
  return plan_layer(rules, static_cast<double>(last.capacity) * rules.expansion, last.error_rate / 2, filter_bytes);
}

Status check_rules(uint64_t flags, uint64_t expansion, uint64_t layers) {
  if ((flags & ~uint64_t{Rules::kExactSize | Rules::kWideHash | Rules::kFixed}) != 0)
    return fail("a Bloom filter with unknown flags");
  if (expansion > UINT32_MAX) return fail("a Bloom filter with an impossible expansion");
  return layers >= 1 && layers <= kMaxLayers ? Status() : fail("a Bloom filter with an impossible number of layers");
}

Status check_layer(const LayerShape& layer, const Shape& earlier) {
  if (!(layer.error_rate > 0 && layer.error_rate < 1)) return fail("a Bloom filter with an impossible error rate");
  if (layer.hashes < 1 || layer.hashes > kMaxHashes || layer.hashes != hashes_for(layer.bits_per_item))
    return fail("a Bloom filter with a wrong number of hashes");
  if (layer.bits == 0 || layer.bits % 8 != 0 || layer.exponent >= kWordBits || layer.used_bits() > layer.bits)
    return fail("a Bloom filter with a wrong number of bits");
  if (layer.capacity < 1 || layer.capacity > kMaxCount || layer.items > kMaxCount)
    return fail("a Bloom filter with an impossible capacity or count");
  if (layer.bytes() > kMaxLayerBytes || earlier.bytes() + layer.bytes() > kMaxFilterBytes)
    return fail("a Bloom filter of more than 8 GiB, or with a layer of 4 GiB or more");
  return {};
}

std::string encode_header(const Shape& shape) {
  std::string out;
  rdb::append_little_endian(out, shape.items());
  rdb::append_little_endian(out, static_cast<uint32_t>(shape.layers.size()));
  rdb::append_little_endian(out, shape.rules.flags);
  rdb::append_little_endian(out, shape.rules.expansion);
  for (const LayerShape& layer : shape.layers) {
    rdb::append_little_endian(out, layer.bytes());
    rdb::append_little_endian(out, layer.bits);
    rdb::append_little_endian(out, layer.items);
    rdb::append_little_endian(out, std::bit_cast<uint64_t>(layer.error_rate));
    rdb::append_little_endian(out, std::bit_cast<uint64_t>(layer.bits_per_item));
    rdb::append_little_endian(out, layer.hashes);
    rdb::append_little_endian(out, layer.capacity);
    rdb::append_little_endian(out, layer.exponent);
  }
  return out;
}

Result<Shape> decode_header(std::string_view header) {
  rdb::Input in(header);
  const uint64_t items = in.little_endian(8);
  const uint64_t layers = in.little_endian(4);
  Shape shape;
  shape.rules.flags = static_cast<uint32_t>(in.little_endian(4));
  shape.rules.expansion = static_cast<uint32_t>(in.little_endian(4));
  if (Status s = check_rules(shape.rules.flags, shape.rules.expansion, layers); !s) return std::unexpected(s.error());
  while (shape.layers.size() < layers) {
    LayerShape layer;
    const uint64_t bytes = in.little_endian(8);
    layer.bits = in.little_endian(8);
    layer.items = in.little_endian(8);
    layer.error_rate = std::bit_cast<double>(in.little_endian(8));
    layer.bits_per_item = std::bit_cast<double>(in.little_endian(8));
    layer.hashes = static_cast<uint32_t>(in.little_endian(4));
    layer.capacity = in.little_endian(8);
    layer.exponent = in.u8();
    layer.fill_in_bits();
    if (Status s = check_layer(layer, shape); !s) return std::unexpected(s.error());
    if (bytes != layer.bytes()) return fail("a Bloom filter whose bytes and bits disagree");
    shape.layers.push_back(layer);
  }
  if (!in.whole() || in.position() != header.size()) return fail("a Bloom filter's header of a wrong length");
  if (items != shape.items()) return fail("a Bloom filter whose counts disagree");
  return shape;
}

}  // namespace guccho::bloom
