// Writes and reads the Gorilla stream.
#include "node/types/series/rdb_chunks.h"

#include <bit>

#include "node/rdb/module_fields.h"
#include "node/types/series/head.h"

namespace guccho::series {
namespace {

// So many bits of a change of the step follow 0 to 6 ones. A zero ends fewer than 6 ones.
constexpr std::array<int, 7> kStepBits = {0, 5, 8, 11, 15, 32, 64};
constexpr int kMostOnes = 6;
constexpr int kLeadingBits = 5;
constexpr int kLengthBits = 6;

constexpr uint64_t low_bits(uint64_t number, int count) {
  return count == 64 ? number : number & ((uint64_t{1} << count) - 1);
}

constexpr uint64_t sign_extended(uint64_t number, int count) {
  return count == 0 ? 0 : static_cast<uint64_t>(static_cast<int64_t>(number << (64 - count)) >> (64 - count));
}

// The reference for the next sample. Arithmetic on times wraps around.
struct StreamState {
  uint64_t time = 0;
  uint64_t value = 0;
  uint64_t step = 0;
  int leading = 32;
  int trailing = 32;

  int window() const { return 64 - leading - trailing; }
};

class StreamWriter {
 public:
  explicit StreamWriter(Sample first)
      : state{static_cast<uint64_t>(first.time), std::bit_cast<uint64_t>(first.value)} {}

  void add(Sample sample) {
    const uint64_t step = static_cast<uint64_t>(sample.time) - state.time;
    const uint64_t change = step - std::exchange(state.step, step);
    state.time += step;
    int ones = 0;
    while (sign_extended(change, kStepBits[ones]) != change) ++ones;
    put(low_bits(UINT64_MAX, ones), std::min(ones + 1, kMostOnes));
    put(change, kStepBits[ones]);
    const auto value = std::bit_cast<uint64_t>(sample.value);
    add_difference(value ^ std::exchange(state.value, value));
  }
  uint64_t bits() const { return 8 * bytes_.size() + static_cast<uint64_t>(used_); }
  // Redis may read the word behind the last bit, and adds further samples while there is room.
  std::string finish() {
    rdb::append_little_endian(bytes_, word_);
    bytes_.resize(std::max<size_t>(bytes_.size() + sizeof word_, kLeastChunkSize));
    return std::move(bytes_);
  }

  StreamState state;

 private:
  void add_difference(uint64_t difference) {
    if (difference == 0) return put(0, 1);
    const int leading = std::min(std::countl_zero(difference), (1 << kLeadingBits) - 1);
    const int trailing = std::countr_zero(difference);
    const int length = 64 - leading - trailing;
    if (leading >= state.leading && trailing >= state.trailing &&
        state.window() < length + kLeadingBits + kLengthBits) {
      put(0b01, 2);
    } else {
      put(0b11, 2);
      put(static_cast<uint64_t>(state.leading = leading), kLeadingBits);
      put(static_cast<uint64_t>(length - 1), kLengthBits);
      state.trailing = trailing;
    }
    put(difference >> state.trailing, state.window());
  }

  void put(uint64_t number, int count) {
    number = low_bits(number, count);
    word_ |= number << used_;
    if (used_ + count >= 64) {
      bytes_.append(reinterpret_cast<const char*>(&word_), sizeof word_);
      word_ = used_ == 0 ? 0 : number >> (64 - used_);
    }
    used_ = (used_ + count) % 64;
  }

  std::string bytes_;
  uint64_t word_ = 0;
  int used_ = 0;
};

class StreamReader {
 public:
  StreamReader(std::string_view bytes, uint64_t bits, StreamState state) : bytes_(bytes), bits_(bits), state_(state) {}

  Sample sample() const { return {static_cast<Time>(state_.time), std::bit_cast<double>(state_.value)}; }
  // Returns false if the stream is damaged.
  bool advance() {
    int ones = 0;
    while (ones < kMostOnes && take(1) != 0) ++ones;
    state_.step += sign_extended(take(kStepBits[ones]), kStepBits[ones]);
    state_.time += state_.step;
    if (take(1) == 0) return position_ <= bits_;
    if (take(1) != 0) {
      state_.leading = static_cast<int>(take(kLeadingBits));
      state_.trailing = 64 - state_.leading - (static_cast<int>(take(kLengthBits)) + 1);
      if (state_.trailing < 0) return false;
    }
    state_.value ^= take(state_.window()) << state_.trailing;
    return position_ <= bits_;
  }

 private:
  uint64_t take(int count) {
    if (count > 32) {
      const uint64_t low = take(32);
      return low | take(count - 32) << 32;
    }
    uint64_t word = 0;
    if (position_ / 8 < bytes_.size()) bytes_.copy(reinterpret_cast<char*>(&word), sizeof word, position_ / 8);
    return low_bits(word >> std::exchange(position_, position_ + static_cast<uint64_t>(count)) % 8, count);
  }

  std::string_view bytes_;
  uint64_t bits_;
  uint64_t position_ = 0;
  StreamState state_;
};

void append_fields_and_bytes(std::string& out, std::initializer_list<uint64_t> fields, std::string_view bytes) {
  for (const uint64_t field : fields) rdb::append_unsigned_field(out, field);
  rdb::append_tag(out, rdb::ModuleTag::kString);
  rdb::append_string(out, bytes, false);
}

Status damaged_chunk() {
  return fail("a time series with a damaged chunk");
}

}  // namespace

void append_rdb_chunk(std::string& out, Run run, bool is_compressed) {
  const Sample first = run.empty() ? Sample{0, 0} : run.front();
  const auto first_time = static_cast<uint64_t>(first.time);
  if (!is_compressed) {
    std::string bytes(std::string_view(reinterpret_cast<const char*>(run.data()), run.size_bytes()));
    bytes.resize(std::max<size_t>(bytes.size(), kLeastChunkSize));
    return append_fields_and_bytes(out, {first_time, run.size(), bytes.size()}, bytes);
  }
  StreamWriter writer(first);
  for (size_t i = 1; i < run.size(); ++i) writer.add(run[i]);
  const uint64_t bits = writer.bits();
  const std::string bytes = writer.finish();
  const StreamState& end = writer.state;
  append_fields_and_bytes(
      out,
      {bytes.size(), run.size(), bits, std::bit_cast<uint64_t>(first.value), first_time, end.time, end.step, end.value,
       static_cast<uint64_t>(end.leading), static_cast<uint64_t>(end.trailing)},
      bytes);
}

Status read_rdb_chunk(rdb::Input& in, bool is_compressed, const std::function<bool(Sample)>& take) {
  std::array<uint64_t, 10> fields{};
  for (uint64_t& field : std::span(fields).first(is_compressed ? fields.size() : 3))
    field = rdb::read_unsigned_field(in);
  rdb::expect_tag(in, rdb::ModuleTag::kString);
  const std::string bytes = in.string();
  if (!in.whole()) return {};
  const uint64_t count = fields[1];
  if (!is_compressed) {
    if (count > bytes.size() / sizeof(Sample)) return damaged_chunk();
    for (uint64_t i = 0; i < count; ++i) {
      Sample sample{};
      bytes.copy(reinterpret_cast<char*>(&sample), sizeof sample, i * sizeof sample);
      if (!take(sample)) return damaged_chunk();
    }
    return {};
  }
  if (fields[2] > 8 * bytes.size()) return damaged_chunk();
  StreamReader reader(bytes, fields[2], {.time = fields[4], .value = fields[3]});
  for (uint64_t i = 0; i < count; ++i) {
    if ((i != 0 && !reader.advance()) || !take(reader.sample())) return damaged_chunk();
  }
  return count == 0 || std::cmp_equal(reader.sample().time, fields[5]) ? Status() : damaged_chunk();
}

}  // namespace guccho::series
