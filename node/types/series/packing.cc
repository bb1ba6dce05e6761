// A chunk is its header, the two columns, the values that have no decimal form, and padding for reads of whole words.
#include "node/types/series/packing.h"

#include <bit>
#include <cmath>
#include <cstring>
#include <optional>

namespace guccho::series {
namespace {

constexpr std::array<double, 10> kPowersOfTen = {1, 1e1, 1e2, 1e3, 1e4, 1e5, 1e6, 1e7, 1e8, 1e9};
constexpr uint8_t kPlainBits = 0xff;
constexpr size_t kExceptionBytes = 1 + sizeof(double);  // the sample's index and its value

// Arithmetic on the integers wraps around.
struct Column {
  uint64_t before_first = 0;  // for a column of changes
  uint64_t least = 0;
  uint8_t bits = 0;
  uint8_t shift = 0;  // so many low bits are zero in each distance
  bool has_changes = false;

  size_t bytes(size_t count) const { return (count * bits + 7) / 8; }
};

struct PackedHeader {
  Column times;
  Column values;
  uint16_t count = 0;
  uint8_t decimals = kPlainBits;
  uint8_t exceptions = 0;
};

template <class Number>
Column fit_column(size_t first, size_t count, const Number& number) {
  int64_t least = first < count ? INT64_MAX : 0;
  for (size_t i = first; i < count; ++i) least = std::min(least, static_cast<int64_t>(number(i)));
  Column column{.least = static_cast<uint64_t>(least)};
  uint64_t all = 0;
  for (size_t i = first; i < count; ++i) all |= number(i) - column.least;
  if (all == 0) return column;
  column.shift = static_cast<uint8_t>(std::countr_zero(all));
  // One read of a word must get all bits, wherever they begin in their first byte.
  constexpr int kWidestUnaligned = 57;
  const int bits = std::bit_width(all >> column.shift);
  column.bits = static_cast<uint8_t>(bits > kWidestUnaligned ? 64 : bits);
  return column;
}

Column write_column(std::span<const uint64_t> numbers, char*& out) {
  const auto change = [numbers](size_t i) { return numbers[i] - numbers[i - 1]; };
  Column column = fit_column(0, numbers.size(), [numbers](size_t i) { return numbers[i]; });
  if (const Column changes = fit_column(1, numbers.size(), change); changes.bits < column.bits) {
    column = changes;
    column.has_changes = true;
    column.before_first = numbers[0] - column.least;
  }
  uint64_t word = 0;
  unsigned used = 0;
  for (size_t i = 0; i < numbers.size() && column.bits != 0; ++i) {
    const uint64_t number = !column.has_changes ? numbers[i] : i == 0 ? column.least : change(i);
    word |= (number - column.least) >> column.shift << used;
    std::memcpy(out, &word, sizeof word);
    used += column.bits;
    out += used / 8;
    word = used == 64 ? 0 : word >> (used / 8 * 8);
    used %= 8;
  }
  if (used != 0) ++out;
  return column;
}

template <class Take>
void read_column(const Column column, size_t count, const char* in, const Take& take) {
  const uint64_t mask = column.bits == 64 ? UINT64_MAX : (uint64_t{1} << column.bits) - 1;
  const uint64_t kept = column.has_changes ? UINT64_MAX : 0;
  uint64_t number = column.before_first;
  if (column.bits == 0) {
    for (size_t i = 0; i < count; ++i) take(i, number = (number & kept) + column.least);
    return;
  }
  for (size_t i = 0, bit = 0; i < count; ++i, bit += column.bits) {
    uint64_t word = 0;
    std::memcpy(&word, in + bit / 8, sizeof word);
    take(i, number = (number & kept) + (column.least + ((word >> bit % 8 & mask) << column.shift)));
  }
}

double value_of_digits(uint64_t digits, double power) {
  return static_cast<double>(static_cast<int64_t>(digits)) / power;
}

std::optional<uint64_t> digits_of(double value, size_t decimals) {
  constexpr double kLargestExact = 0x1p53;
  const double scaled = value * kPowersOfTen[decimals];
  if (!(std::abs(scaled) < kLargestExact)) return std::nullopt;
  const auto digits = static_cast<uint64_t>(static_cast<int64_t>(scaled + std::copysign(0.5, scaled)));
  const double again = value_of_digits(digits, kPowersOfTen[decimals]);
  return std::bit_cast<uint64_t>(again) == std::bit_cast<uint64_t>(value) ? std::optional(digits) : std::nullopt;
}

size_t most_exceptions(Run run) {
  return run.size() / 8;
}

uint8_t choose_decimals(Run run) {
  size_t chosen = 0;
  size_t exceptions = 0;
  for (const Sample& sample : run) {
    size_t decimals = chosen;
    while (decimals < kPowersOfTen.size() && !digits_of(sample.value, decimals)) ++decimals;
    if (decimals < kPowersOfTen.size()) {
      chosen = decimals;
    } else if (++exceptions > most_exceptions(run)) {
      return kPlainBits;
    }
  }
  return static_cast<uint8_t>(chosen);
}

}  // namespace

PackedRun::PackedRun(Run run) {
  PackedHeader header{.count = static_cast<uint16_t>(run.size()), .decimals = choose_decimals(run)};
  std::array<uint64_t, kMostChunkSamples> numbers;
  char* out = bytes_.data() + sizeof header;
  for (size_t i = 0; i < run.size(); ++i) numbers[i] = static_cast<uint64_t>(run[i].time);
  header.times = write_column({numbers.data(), run.size()}, out);

  std::array<uint8_t, kMostChunkSamples> exceptions;
  for (size_t i = 0; i < run.size() && header.decimals != kPlainBits; ++i) {
    const std::optional<uint64_t> digits = digits_of(run[i].value, header.decimals);
    numbers[i] = digits.value_or(i == 0 ? 0 : numbers[i - 1]);
    if (!digits) exceptions[header.exceptions++] = static_cast<uint8_t>(i);
    if (header.exceptions > most_exceptions(run)) header.decimals = kPlainBits;
  }
  if (header.decimals == kPlainBits) {
    header.exceptions = 0;
    for (size_t i = 0; i < run.size(); ++i) numbers[i] = std::bit_cast<uint64_t>(run[i].value);
  }
  header.values = write_column({numbers.data(), run.size()}, out);
  for (size_t i = 0; i < header.exceptions; ++i, out += kExceptionBytes) {
    *out = static_cast<char>(exceptions[i]);
    std::memcpy(out + 1, &run[exceptions[i]].value, sizeof(double));
  }
  std::memset(out, 0, sizeof(uint64_t));
  std::memcpy(bytes_.data(), &header, sizeof header);
  size_ = static_cast<size_t>(out - bytes_.data()) + sizeof(uint64_t);
}

Run unpack(std::string_view packed, RunBuffer& buffer) {
  PackedHeader header;
  std::memcpy(&header, packed.data(), sizeof header);
  const char* in = packed.data() + sizeof header;
  Sample* const out = buffer.data();
  read_column(header.times, header.count, in,
              [out](size_t i, uint64_t time) { out[i].time = static_cast<Time>(time); });
  in += header.times.bytes(header.count);
  if (header.decimals == kPlainBits) {
    read_column(header.values, header.count, in,
                [out](size_t i, uint64_t bits) { out[i].value = std::bit_cast<double>(bits); });
  } else {
    read_column(header.values, header.count, in,
                [out, power = kPowersOfTen[header.decimals]](size_t i, uint64_t digits) {
                  out[i].value = value_of_digits(digits, power);
                });
  }
  in += header.values.bytes(header.count);
  for (size_t i = 0; i < header.exceptions; ++i, in += kExceptionBytes)
    std::memcpy(&out[static_cast<uint8_t>(*in)].value, in + 1, sizeof(double));
  return {out, header.count};
}

}  // namespace guccho::series
