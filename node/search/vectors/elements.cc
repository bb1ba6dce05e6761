// Converts between numbers and the element types of vectors.
#include "node/search/vectors/elements.h"

#include <fmt/core.h>

#include <algorithm>
#include <bit>
#include <cmath>
#include <cstring>
#include <limits>
#include <utility>

namespace guccho::search {
namespace {

// A floating-point format of 16 bits: the sign, the exponent, then the fraction.
struct HalfFormat {
  int fraction_bits;
  int least_exponent;
  uint16_t infinity;
};
constexpr HalfFormat kFloat16Format{10, -14, 0x7c00};
constexpr HalfFormat kBfloat16Format{7, -126, 0x7f80};
constexpr uint16_t kHalfSign = 0x8000;

template <class T>
T load_element(std::string_view bytes, size_t position) {
  T value;
  std::memcpy(&value, bytes.data() + position * sizeof value, sizeof value);
  return value;
}

template <class T>
bool append_as(double value, std::string& out) {
  if (value < std::numeric_limits<T>::lowest() || value > std::numeric_limits<T>::max()) return false;
  const auto element = static_cast<T>(value);
  out.append(reinterpret_cast<const char*>(&element), sizeof element);
  return true;
}

bool append_half(const HalfFormat& format, double value, std::string& out) {
  const int exponent = std::max(std::ilogb(value), format.least_exponent);
  // The significand's leading bit carries into the exponent. A subnormal number has no such bit.
  const double significand = std::nearbyint(std::ldexp(std::abs(value), format.fraction_bits - exponent));
  const double bits = ((exponent - format.least_exponent) << format.fraction_bits) + significand;
  return bits < format.infinity && append_as<uint16_t>(std::signbit(value) ? bits + kHalfSign : bits, out);
}

// In a float's bit positions, the exponent is too small by the difference of the biases: 127 - 15.
float widen_float16(uint32_t bits) {
  return std::bit_cast<float>((bits & kHalfSign) << 16 | (bits & (kHalfSign - 1)) << 13) * 0x1p112F;
}

template <class Bits>
std::optional<size_t> find_bits(std::string_view bytes, Bits mask) {
  for (size_t i = 0; i < bytes.size() / sizeof mask; ++i) {
    if ((load_element<Bits>(bytes, i) & mask) == mask) return i;
  }
  return std::nullopt;
}

// NaN and infinity have all bits of the exponent set.
std::optional<size_t> find_not_finite(ElementType type, std::string_view bytes) {
  switch (type) {
    case ElementType::kFloat32:
      return find_bits(bytes, uint32_t{0xff} << 23);
    case ElementType::kFloat64:
      return find_bits(bytes, uint64_t{0x7ff} << 52);
    case ElementType::kFloat16:
      return find_bits(bytes, kFloat16Format.infinity);
    case ElementType::kBfloat16:
      return find_bits(bytes, kBfloat16Format.infinity);
    case ElementType::kInt8:
    case ElementType::kUint8:
      return std::nullopt;
  }
  std::unreachable();
}

size_t element_bytes(ElementType type) {
  switch (type) {
    case ElementType::kFloat32:
      return 4;
    case ElementType::kFloat64:
      return 8;
    case ElementType::kFloat16:
    case ElementType::kBfloat16:
      return 2;
    case ElementType::kInt8:
    case ElementType::kUint8:
      return 1;
  }
  std::unreachable();
}

}  // namespace

size_t vector_bytes(const VectorOptions& options) {
  return options.dimensions * element_bytes(options.type);
}

bool append_element(ElementType type, double value, std::string& out) {
  if (!std::isfinite(value)) return false;
  switch (type) {
    case ElementType::kFloat32:
      return append_as<float>(value, out);
    case ElementType::kFloat64:
      return append_as<double>(value, out);
    case ElementType::kFloat16:
      return append_half(kFloat16Format, value, out);
    case ElementType::kBfloat16:
      return append_half(kBfloat16Format, value, out);
    case ElementType::kInt8:
      return append_as<int8_t>(std::nearbyint(value), out);
    case ElementType::kUint8:
      return append_as<uint8_t>(std::nearbyint(value), out);
  }
  std::unreachable();
}

Status check_vector(const VectorOptions& options, std::string_view bytes) {
  if (bytes.size() != vector_bytes(options)) {
    return fail(fmt::format("vector blob size ({}) does not match index's expected size ({}).", bytes.size(),
                            vector_bytes(options)));
  }
  if (const auto position = find_not_finite(options.type, bytes)) {
    return fail(fmt::format("vector element {} is not a finite number.", *position));
  }
  return {};
}

double element_at(ElementType type, std::string_view bytes, size_t position) {
  switch (type) {
    case ElementType::kFloat32:
      return load_element<float>(bytes, position);
    case ElementType::kFloat64:
      return load_element<double>(bytes, position);
    case ElementType::kFloat16:
      return widen_float16(load_element<uint16_t>(bytes, position));
    case ElementType::kBfloat16:
      return std::bit_cast<float>(uint32_t{load_element<uint16_t>(bytes, position)} << 16);
    case ElementType::kInt8:
      return load_element<int8_t>(bytes, position);
    case ElementType::kUint8:
      return load_element<uint8_t>(bytes, position);
  }
  std::unreachable();
}

}  // namespace guccho::search
