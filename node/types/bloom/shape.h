// All that a Bloom filter knows beside its bits. The numbers and formulas are those of Redis' module, so that a filter
// gives the same answers on both servers.
//
// A filter is a list of layers, which Redis calls sub-filters. A new item enters the last layer. When that is full, the
// filter gets a further layer with a larger capacity and half the error rate.
#pragma once

#include <cstdint>
#include <limits>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "node/base/result.h"

namespace guccho::bloom {

// The limits of a command's arguments. A greater error rate counts as kMaxErrorRate.
inline constexpr int64_t kMaxCapacity = int64_t{1} << 30;
inline constexpr int64_t kMaxExpansion = 1 << 15;
inline constexpr double kMaxErrorRate = 0.25;

// RDB stores the bits of a layer as one string.
inline constexpr uint64_t kMaxLayerBytes = UINT32_MAX;
inline constexpr uint64_t kMaxFilterBytes = uint64_t{8} << 30;
// A double can be halved only 1,074 times, which bounds the layers, and the hashes of an item in one layer.
inline constexpr uint32_t kMaxLayers = 1100;
inline constexpr uint32_t kMaxHashes = 1100;

struct Rules {
  static constexpr uint32_t kExactSize = 1;  // without it, the bits of a layer are a power of two
  static constexpr uint32_t kWideHash = 4;   // 64 bits instead of 32
  static constexpr uint32_t kFixed = 8;      // the filter never gets a second layer

  uint32_t flags = 0;
  uint32_t expansion = 0;

  bool has(uint32_t flag) const { return (flags & flag) != 0; }
};

struct LayerShape {
  uint64_t capacity = 0;
  uint64_t items = 0;
  uint64_t bits = 0;
  double error_rate = 0;
  double bits_per_item = 0;
  uint32_t hashes = 0;
  uint8_t exponent = 0;  // if it is not 0, only the first 2^exponent bits are in use

  uint64_t bytes() const { return bits / 8; }
  uint64_t used_bits() const { return exponent != 0 ? uint64_t{1} << exponent : bits; }
  bool is_full() const { return items >= capacity; }
  // RedisBloom up to 2.0 knows only the exponent, and saves 0 as the number of bits.
  void fill_in_bits() {
    if (bits == 0 && exponent < std::numeric_limits<uint64_t>::digits) bits = used_bits();
  }
};

struct Shape {
  Rules rules;
  std::vector<LayerShape> layers;

  uint64_t items() const;
  uint64_t bytes() const;
};

// The settings of a new filter come from its command, or else from the bf-* directives.
struct Settings {
  uint64_t capacity = 0;
  double error_rate = 0;
  uint32_t expansion = 0;
  bool is_fixed = false;
};

// Both return nullopt if the layer would exceed a limit. `filter_bytes` is the size of all earlier layers.
std::optional<Shape> plan_filter(const Settings& settings);
std::optional<LayerShape> plan_next_layer(Rules rules, const LayerShape& last, uint64_t filter_bytes);

// These check untrusted input. `earlier` has the layers before `layer`.
Status check_rules(uint64_t flags, uint64_t expansion, uint64_t layers);
Status check_layer(const LayerShape& layer, const Shape& earlier);

// The header is the first chunk of BF.SCANDUMP and BF.LOADCHUNK. Its fields are little-endian and not padded:
//
//   items u64, layers u32, flags u32, expansion u32
//   for each layer: bytes u64, bits u64, items u64, error rate f64, bits per item f64, hashes u32, capacity u64,
//                   exponent u8
std::string encode_header(const Shape& shape);
Result<Shape> decode_header(std::string_view header);

}  // namespace guccho::bloom
