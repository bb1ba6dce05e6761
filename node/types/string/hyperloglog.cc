// Registers and runs, and the estimate of O. Ertl, "New cardinality estimation algorithms for HyperLogLog sketches"
// (arXiv:1702.01284).
#include "node/types/string/hyperloglog.h"

#include <algorithm>
#include <bit>
#include <cmath>
#include <cstring>
#include <limits>
#include <utility>

#include "node/base/byte_kernels.h"
#include "node/base/murmur.h"

namespace guccho::store {
namespace {

constexpr unsigned kIndexBits = 14;
constexpr unsigned kHashBits = 64 - kIndexBits;  // of the hash beyond the index
constexpr size_t kZeroMax = 64;
constexpr size_t kXZeroMax = 16384;
constexpr size_t kValMax = 4;

uint64_t hash(std::string_view bytes) {
  constexpr uint64_t kSeedOfRedis = 0xadc83b19ULL;
  return murmur_hash_64a(bytes, kSeedOfRedis);
}
static_assert(std::endian::native == std::endian::little);

// ---- dense registers ----

uint8_t dense_get(std::string_view bytes, size_t index) {
  const size_t bit = index * 6;
  const size_t at = HyperLogLog::kHeader + bit / 8;
  const unsigned low = static_cast<uint8_t>(bytes[at]);
  // The last register ends with the last byte.
  const unsigned high = at + 1 < bytes.size() ? static_cast<uint8_t>(bytes[at + 1]) : 0;
  return ((low | high << 8) >> (bit % 8)) & 63;
}

void dense_set(std::span<char> bytes, size_t index, uint8_t value) {
  const size_t bit = index * 6;
  const size_t at = HyperLogLog::kHeader + bit / 8;
  const unsigned shift = bit % 8;
  const auto put = [&](size_t i, unsigned mask, unsigned b) {
    bytes[i] = static_cast<char>((static_cast<uint8_t>(bytes[i]) & ~mask) | b);
  };
  put(at, (63u << shift) & 0xff, (unsigned{value} << shift) & 0xff);
  if (shift > 2) put(at + 1, 63u >> (8 - shift), unsigned{value} >> (8 - shift));
}

// ---- sparse runs ----

struct Run {
  size_t bytes = 1;
  size_t length = 0;
  uint8_t value = 0;
};

constexpr Run run_at(std::string_view bytes, size_t at) {
  const unsigned b = static_cast<uint8_t>(bytes[at]);
  if ((b & 0x80) != 0) return {1, (b & 3) + 1, static_cast<uint8_t>(((b >> 2) & 31) + 1)};
  if ((b & 0x40) == 0) return {1, (b & 63) + 1, 0};
  const unsigned low = at + 1 < bytes.size() ? static_cast<uint8_t>(bytes[at + 1]) : 0;
  return {2, (((b & 63) << 8) | low) + 1, 0};
}

void append_val(std::string& out, uint8_t value, size_t length) {
  out.push_back(static_cast<char>(0x80u | ((value - 1u) << 2) | (length - 1)));
}

void append_zeros(std::string& out, size_t length) {
  if (length > kZeroMax) out.push_back(static_cast<char>(0x40u | ((length - 1) >> 8)));
  out.push_back(static_cast<char>(length - 1));
}

void append_run(std::string& out, uint8_t value, size_t length) {
  if (length == 0) return;
  value == 0 ? append_zeros(out, length) : append_val(out, value, length);
}

// Calls `visit(first register, run)` for each run; false when they do not cover all registers exactly.
template <class Visit>
bool for_each_run(std::string_view bytes, const Visit& visit) {
  size_t first = 0;
  for (size_t at = HyperLogLog::kHeader; at < bytes.size();) {
    const Run run = run_at(bytes, at);
    if (at + run.bytes > bytes.size() || first + run.length > HyperLogLog::kRegisters) return false;
    visit(first, run);
    at += run.bytes;
    first += run.length;
  }
  return first == HyperLogLog::kRegisters;
}

struct Place {
  size_t at = 0;        // of the run that covers the register
  size_t previous = 0;  // of the run before it; the first run's place when there is none
  size_t first = 0;     // register
  Run run;
};

constexpr Place kFirstPlace{.at = HyperLogLog::kHeader, .previous = HyperLogLog::kHeader, .first = 0, .run = {}};

// Reads runs byte by byte, without a branch: their kinds alternate at random.
class RunBytes {
 public:
  struct Part {
    uint16_t length;
    uint8_t counter;  // the value; a run of zeros has one of those above kMaxSparseValue, so that additions overlap
  };

  // What this byte adds.
  Part read(char next) {
    const unsigned byte = static_cast<uint8_t>(next);
    const Part part = kParts[byte | is_inside_ << 8];
    is_inside_ = unsigned{(byte >> 6) == 1} & ~is_inside_;
    return part;
  }
  // Whether the last byte was the first of two.
  bool is_inside() const { return is_inside_ != 0; }

 private:
  // By the byte, and from 256 on for the second byte of a run.
  static constexpr auto kParts = [] {
    std::array<Part, 512> parts{};
    for (size_t b = 0; b < 256; ++b) {
      const char first[] = {static_cast<char>(b), 0};
      const Run run = run_at({first, 2}, 0);
      const auto of_zeros = static_cast<uint8_t>(HyperLogLog::kMaxSparseValue + 1 + b % 16);
      parts[b] = {static_cast<uint16_t>(run.length), run.value != 0 ? run.value : of_zeros};
      parts[256 + b] = {static_cast<uint16_t>(b), of_zeros};
    }
    return parts;
  }();

  unsigned is_inside_ = 0;
};

struct Stretch {
  size_t length;
  size_t ends_inside;  // 1 if its last byte is the first of two
};

// Sums the runs of eight bytes, the first of which begins a run. Each flag is the lowest bit of a byte.
Stretch sum_runs(uint64_t word) {
  constexpr uint64_t kAll = 0x0101'0101'0101'0101;
  constexpr uint64_t kEven = 0x0001'0001'0001'0001;
  const uint64_t values = (word >> 7) & kAll;
  const uint64_t openers = (word >> 6) & kAll & ~values;
  // In a row of bytes that look like the first of two, every other one is. The carry of an addition marks the rows that
  // begin at an odd place.
  const uint64_t followers = openers << 8;
  const uint64_t seconds = followers & (kEven ^ (((openers & ~kEven & ~followers) + (openers * 0xff)) << 8));
  const uint64_t firsts = openers & ~seconds;
  const uint64_t low = (word & ((seconds * 0xff) | (values * 0x03) | ((kAll ^ values ^ openers) * 0x3f))) + (kAll ^ seconds);
  const uint64_t pairs = (low & (kEven * 0xff)) + ((low >> 8) & (kEven * 0xff));
  return {.length = ((pairs * kEven) >> 48) + ((((word & (firsts * 0x3f)) * kAll) >> 56) << 8), .ends_inside = firsts >> 56};
}

// Moves `place` over whole stretches that end before the register. One of them stays ahead, so that the caller's walk
// learns of the runs before its result.
void skip_stretches(std::string_view bytes, size_t index, Place& place) {
  size_t inside = 0;  // 1 if the stretch's first byte was counted with the stretch before it
  for (size_t at = place.at, first = place.first; at + sizeof(uint64_t) < bytes.size(); at += sizeof(uint64_t)) {
    uint64_t word = 0;
    std::memcpy(&word, &bytes[at], sizeof word);
    const Stretch stretch = sum_runs(word & ~(inside * 0xff));
    const size_t length = stretch.length - inside + (static_cast<uint8_t>(bytes[at + sizeof word]) * stretch.ends_inside);
    if (index < first + length) return;
    place.at = at + std::exchange(inside, stretch.ends_inside);
    place.first = std::exchange(first, first + length);
  }
}

// It searches from `start` on, and moves that to the run before the result. No change of the result moves that run.
std::optional<Place> find_run(std::string_view bytes, size_t index, Place& start) {
  Place place = start;
  skip_stretches(bytes, index, place);
  size_t at = place.at;
  size_t first = place.first;
  size_t previous = place.previous;
  size_t previous_first = first;
  size_t before_previous = previous;
  while (at < bytes.size()) {
    RunBytes runs;
    size_t length = runs.read(bytes[at]).length;
    const size_t end = at + 1 + runs.is_inside();
    if (end > bytes.size()) break;
    length += static_cast<uint8_t>(bytes[end - 1]) & -size_t{runs.is_inside()};
    if (index < first + length) {
      if (at != start.at) start = {.at = previous, .previous = before_previous, .first = previous_first, .run = {}};
      return Place{.at = at, .previous = previous, .first = first, .run = run_at(bytes, at)};
    }
    before_previous = std::exchange(previous, std::exchange(at, end));
    previous_first = std::exchange(first, first + length);
  }
  return std::nullopt;
}

std::optional<Place> find_run(std::string_view bytes, size_t index) {
  Place start = kFirstPlace;
  return find_run(bytes, index, start);
}

// Joins neighbouring runs of one value, looking at five runs from `at` on: as far as Redis looks, so that the bytes are
// the same.
void join_runs(std::string& bytes, size_t at) {
  for (int looks = 5; looks > 0 && at < bytes.size(); --looks) {
    const Run run = run_at(bytes, at);
    if (run.value != 0 && at + 1 < bytes.size()) {
      const Run next = run_at(bytes, at + 1);
      if (next.value == run.value && run.length + next.length <= kValMax) {
        std::string joined;
        append_val(joined, run.value, run.length + next.length);
        bytes.replace(at, 2, joined);
        continue;
      }
    }
    at += run.bytes;
  }
}

// False: the value must become dense, and is unchanged.
bool raise_in_run(std::string& bytes, const Place& place, HyperLogLog::Effect effect, size_t max_sparse) {
  if (effect.value > HyperLogLog::kMaxSparseValue) return false;
  const size_t before = effect.index - place.first;
  const size_t after = place.run.length - before - 1;
  std::string runs;
  append_run(runs, place.run.value, before);
  append_val(runs, effect.value, 1);
  append_run(runs, place.run.value, after);
  const bool grows = runs.size() > place.run.bytes;
  if (grows && bytes.size() + runs.size() - place.run.bytes > max_sparse) return false;
  bytes.replace(place.at, place.run.bytes, runs);
  join_runs(bytes, place.previous);
  return true;
}

// ---- the estimate ----

double sigma(double x) {
  if (x == 1.0) return std::numeric_limits<double>::infinity();
  double before;
  double y = 1;
  double z = x;
  do {
    x *= x;
    before = z;
    z += x * y;
    y += y;
  } while (before != z);
  return z;
}

double tau(double x) {
  if (x == 0.0 || x == 1.0) return 0;
  double before;
  double y = 1;
  double z = 1 - x;
  do {
    x = std::sqrt(x);
    before = z;
    y *= 0.5;
    z -= std::pow(1 - x, 2) * y;
  } while (before != z);
  return z / 3;
}

using Counts = std::array<uint32_t, 64>;  // how many registers have each value

uint64_t estimate(const Counts& counts) {
  constexpr double kAlphaInfinity = 0.721347520444481703680;
  constexpr double m = HyperLogLog::kRegisters;
  double z = m * tau((m - counts[kHashBits + 1]) / m);
  for (size_t value = kHashBits; value >= 1; --value) {
    z += counts[value];
    z *= 0.5;
  }
  z += m * sigma(counts[0] / m);
  return static_cast<uint64_t>(std::llroundl(kAlphaInfinity * m * m / z));
}

}  // namespace

HyperLogLog::Effect HyperLogLog::effect_of(std::string_view element) {
  const uint64_t h = hash(element);
  // The bit above the hash ends the count of zeros.
  const uint64_t rest = (h >> kIndexBits) | (uint64_t{1} << kHashBits);
  return {static_cast<uint16_t>(h & (kRegisters - 1)), static_cast<uint8_t>(std::countr_zero(rest) + 1)};
}

std::string HyperLogLog::empty() {
  std::string bytes(kHeader, '\0');
  bytes.replace(0, 5, "HYLL\1", 5);
  append_zeros(bytes, kXZeroMax);
  return bytes;
}

bool HyperLogLog::valid(std::string_view bytes) {
  if (bytes.size() < kHeader || !bytes.starts_with("HYLL") || static_cast<uint8_t>(bytes[4]) > 1) return false;
  return !dense(bytes) || bytes.size() == kDenseSize;
}

std::optional<uint64_t> HyperLogLog::cached_count(std::string_view bytes) {
  if ((static_cast<uint8_t>(bytes[15]) & 0x80) != 0) return std::nullopt;
  uint64_t count;
  std::memcpy(&count, bytes.data() + 8, sizeof count);
  return count;
}

void HyperLogLog::set_cached_count(std::span<char> bytes, uint64_t count) {
  std::memcpy(bytes.data() + 8, &count, sizeof count);
}

std::optional<uint8_t> HyperLogLog::get(std::string_view bytes, uint16_t index) {
  if (dense(bytes)) return dense_get(bytes, index);
  const std::optional<Place> place = find_run(bytes, index);
  if (!place) return std::nullopt;
  return place->run.value;
}

void HyperLogLog::set_dense(std::span<char> bytes, Effect effect) {
  dense_set(bytes, effect.index, effect.value);
}

namespace {

// As raise(). `start` is kept between calls, and shortens the search for a later register.
std::optional<bool> raise_from(std::string& bytes, HyperLogLog::Effect effect, size_t max_sparse, Place& start) {
  if (!HyperLogLog::dense(bytes)) {
    if (effect.index < start.first) start = kFirstPlace;
    const std::optional<Place> place = find_run(bytes, effect.index, start);
    if (!place) return std::nullopt;
    if (place->at == start.at) start = kFirstPlace;  // this run may be joined with the one before it
    if (place->run.value >= effect.value) return false;
    if (raise_in_run(bytes, *place, effect, max_sparse)) return true;
  }
  if (!HyperLogLog::make_dense(bytes)) return std::nullopt;
  if (dense_get(bytes, effect.index) >= effect.value) return false;
  dense_set(bytes, effect.index, effect.value);
  return true;
}

}  // namespace

std::optional<bool> HyperLogLog::raise(std::string& bytes, Effect effect, size_t max_sparse) {
  Place start = kFirstPlace;
  return raise_from(bytes, effect, max_sparse, start);
}

std::optional<size_t> HyperLogLog::add(std::string& bytes, std::span<const std::string_view> elements, size_t max_sparse) {
  Place start = kFirstPlace;
  size_t raised = 0;
  for (const std::string_view element : elements) {
    const std::optional<bool> rose = raise_from(bytes, effect_of(element), max_sparse, start);
    if (!rose) return std::nullopt;
    raised += *rose ? 1 : 0;
  }
  return raised;
}

bool HyperLogLog::raise_all(std::string& bytes, const Registers& registers, size_t max_sparse) {
  const std::string_view all(reinterpret_cast<const char*>(registers.data()), registers.size());
  Place start = kFirstPlace;
  for (size_t index = 0; !dense(bytes); ++index) {
    index += byte_kernels().count_leading(all.substr(index), 0);
    if (index == kRegisters) return true;
    if (!raise_from(bytes, {static_cast<uint16_t>(index), registers[index]}, max_sparse, start).has_value()) return false;
  }
  byte_kernels().pack(registers, std::span(bytes).subspan(kHeader));
  return true;
}

bool HyperLogLog::make_dense(std::string& bytes) {
  if (dense(bytes)) return true;
  std::string fresh(kDenseSize, '\0');
  fresh.replace(0, kHeader, bytes, 0, kHeader);
  fresh[4] = 0;
  const bool whole = for_each_run(bytes, [&](size_t first, const Run& run) {
    for (size_t i = 0; run.value != 0 && i < run.length; ++i) dense_set(fresh, first + i, run.value);
  });
  if (whole) bytes = std::move(fresh);
  return whole;
}

bool HyperLogLog::merge(Registers& registers, std::string_view bytes) {
  if (!dense(bytes)) {
    return for_each_run(bytes, [&](size_t first, const Run& run) {
      for (size_t i = first; run.value != 0 && i < first + run.length; ++i) {
        registers[i] = std::max(registers[i], run.value);
      }
    });
  }
  byte_kernels().raise_to_packed(registers, bytes.substr(kHeader));
  return true;
}

std::optional<uint64_t> HyperLogLog::count(std::string_view bytes) {
  if (dense(bytes)) {
    Registers registers{};
    byte_kernels().raise_to_packed(registers, bytes.substr(kHeader));
    return count(registers);
  }
  Counts counts{};
  RunBytes runs;
  size_t total = 0;
  for (const char byte : bytes.substr(kHeader)) {
    const RunBytes::Part part = runs.read(byte);
    counts[part.counter] += part.length;
    total += part.length;
  }
  if (runs.is_inside() || total != kRegisters) return std::nullopt;
  for (size_t counter = kMaxSparseValue + 1; counter < counts.size(); ++counter) counts[0] += std::exchange(counts[counter], 0);
  return estimate(counts);
}

uint64_t HyperLogLog::count(const Registers& registers) {
  Counts counts{};
  byte_kernels().count_values(registers, counts);
  return estimate(counts);
}

std::string HyperLogLog::decode(std::string_view bytes) {
  std::string out;
  for (size_t at = kHeader; at < bytes.size();) {
    const Run run = run_at(bytes, at);
    if (!out.empty()) out += ' ';
    if (run.value != 0) {
      out += "v:" + std::to_string(run.value) + "," + std::to_string(run.length);
    } else {
      out += (run.bytes == 2 ? "Z:" : "z:") + std::to_string(run.length);
    }
    at += run.bytes;
  }
  return out;
}

}  // namespace guccho::store
