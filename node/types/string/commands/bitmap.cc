// Bits of strings: SETBIT, GETBIT, BITCOUNT, BITPOS, BITOP. BITFIELD is in bitfield.cc.
#include <algorithm>
#include <bit>
#include <string>
#include <vector>

#include "node/base/byte_kernels.h"
#include "node/base/copy.h"
#include "node/commands/numbers.h"
#include "node/commands/replicated.h"
#include "node/commands/room.h"
#include "node/commands/text.h"
#include "node/config/directives.h"
#include "node/store/keyspace.h"
#include "node/types/string/commands/bits.h"
#include "node/types/string/commands/handlers.h"
#include "node/types/string/string_value.h"

namespace guccho::commands {

std::optional<uint64_t> read_bit_offset(Context& c, std::string_view text, std::optional<unsigned> field_width) {
  const bool in_fields = field_width && text.starts_with('#');
  const auto number = parse_integer(in_fields ? text.substr(1) : text);
  const int64_t scale = in_fields ? *field_width : 1;
  int64_t offset = 0;
  const uint64_t limit = c.caller.from_primary ? uint64_t{config::kMaxBulkLength} : c.config.proto_max_bulk_len;
  const bool fits = number && *number >= 0 && !__builtin_mul_overflow(*number, scale, &offset) &&
                    static_cast<uint64_t>(offset) / 8 < limit;
  if (fits) return static_cast<uint64_t>(offset);
  c.reply.error("ERR bit offset is not an integer or out of range");
  return std::nullopt;
}

namespace handlers {
namespace {

using store::Entry;
using store::IntText;
using store::KeyRef;

uint8_t byte_at(std::string_view bytes, uint64_t i) {
  return static_cast<uint8_t>(bytes[i]);
}

bool bit_at(std::string_view bytes, uint64_t bit) {
  return bit / 8 < bytes.size() && (byte_at(bytes, bit / 8) >> (7 - bit % 8) & 1) != 0;
}

// Bits from `first` to `last`, both included, both within the string.
int64_t count_bits(std::string_view bytes, uint64_t first, uint64_t last) {
  const auto count = static_cast<int64_t>(byte_kernels().count_ones(bytes.substr(first / 8, last / 8 - first / 8 + 1)));
  const uint8_t before = static_cast<uint8_t>(~(0xffu >> first % 8));      // bits of the first byte left of the range
  const uint8_t after = static_cast<uint8_t>((1u << (7 - last % 8)) - 1);  // bits of the last byte right of it
  return count - std::popcount(static_cast<uint8_t>(byte_at(bytes, first / 8) & before)) -
         std::popcount(static_cast<uint8_t>(byte_at(bytes, last / 8) & after));
}

// The first bit of that value in the range, or nothing.
std::optional<uint64_t> find_bit(std::string_view bytes, bool value, uint64_t first, uint64_t last) {
  const uint8_t uninteresting = value ? 0x00 : 0xff;
  for (uint64_t bit = first; bit <= last;) {
    if (bit % 8 == 0 && byte_at(bytes, bit / 8) == uninteresting) {
      bit += 8 * byte_kernels().count_leading(bytes.substr(bit / 8, last / 8 - bit / 8 + 1), uninteresting);
    } else if (bit_at(bytes, bit) == value) {
      return bit;
    } else {
      ++bit;
    }
  }
  return std::nullopt;
}

// A range given by two arguments, in bytes or bits; resolved to bits. An empty one has first > last.
struct BitRange {
  int64_t first = 0;
  int64_t last = -1;
  bool in_bits = false;

  // Negative positions count from the end; what is out of the string is cut off.
  void resolve(uint64_t size) {
    const auto length = static_cast<int64_t>(in_bits ? size * 8 : size);
    first = std::max<int64_t>(first < 0 ? length + first : first, 0);
    last = std::min(std::max<int64_t>(last < 0 ? length + last : last, 0), length - 1);
    if (first > last) {
      first = 0;
      last = -1;
    } else if (!in_bits) {
      first *= 8;
      last = last * 8 + 7;
    }
  }
  bool empty() const { return first > last; }
};

// BIT or BYTE; false after an error reply.
bool read_unit(Context& c, std::string_view word, BitRange& range) {
  range.in_bits = equals_ignore_case("bit", word);
  if (range.in_bits || equals_ignore_case("byte", word)) return true;
  c.syntax_error();
  return false;
}

bool read_position(Context& c, std::string_view text, int64_t& position) {
  const auto number = parse_integer(text);
  if (!number) {
    c.not_an_integer();
    return false;
  }
  position = *number;
  return true;
}

// Redis 8.2 added those from kOne on. Those from kDiff on compare the first source with all others.
enum class Operation { kAnd, kOr, kXor, kNot, kOne, kDiff, kDiff1, kAndOr };
constexpr std::string_view kOperationNames[] = {"AND", "OR", "XOR", "NOT", "ONE", "DIFF", "DIFF1", "ANDOR"};

std::optional<Operation> operation_by_name(std::string_view name) {
  for (size_t i = 0; i < std::size(kOperationNames); ++i) {
    if (same_word(kOperationNames[i], name)) return static_cast<Operation>(i);
  }
  return std::nullopt;
}

// Fills `out`, where `first` may lie. Shorter operands count as padded with zeros.
std::string_view merge_into(std::span<char> out, BitMerge how, std::string_view first, std::string_view second) {
  const size_t both = std::min(first.size(), second.size());
  byte_kernels().merge(how, out.data(), first.substr(0, both), second.data());
  const bool is_first_longer = first.size() > both;
  const bool keeps_rest = how != BitMerge::kAnd && how != (is_first_longer ? BitMerge::kSelect : BitMerge::kClear);
  const std::string_view rest = keeps_rest ? (is_first_longer ? first : second).substr(both) : std::string_view();
  copy_bytes(rest, out.data() + both);
  std::ranges::fill(out.subspan(both + rest.size()), '\0');
  return {out.data(), out.size()};
}

std::string_view fold_into(std::span<char> out, BitMerge how, std::span<const std::string_view> sources) {
  if (sources.size() == 1) return merge_into(out, BitMerge::kOr, sources[0], {});
  std::string_view sum = sources[0];
  for (const std::string_view source : sources.subspan(1)) sum = merge_into(out, how, sum, source);
  return sum;
}

// A result is made in parts of this size, so that the processor reads ahead in all sources at once.
constexpr size_t kPart = 1024;

// The bits that exactly one source has.
void keep_single_bits(std::span<char> out, std::span<const std::string_view> sources) {
  std::array<char, 2 * kPart> room{};
  const std::span<char> again = std::span(room).first(out.size());
  const std::span<char> twice = std::span(room).last(out.size());
  std::string_view any;
  for (const std::string_view source : sources) {
    merge_into(twice, BitMerge::kOr, std::string_view(twice), merge_into(again, BitMerge::kAnd, any, source));
    any = merge_into(out, BitMerge::kOr, any, source);
  }
  merge_into(out, BitMerge::kClear, any, std::string_view(twice));
}

void combine_part(Operation operation, std::span<const std::string_view> sources, std::span<char> out) {
  const auto others_with_first = [&](BitMerge how) {
    merge_into(out, how, fold_into(out, BitMerge::kOr, sources.subspan(1)), sources[0]);
  };
  switch (operation) {
    case Operation::kAnd:
      return void(fold_into(out, BitMerge::kAnd, sources));
    case Operation::kOr:
      return void(fold_into(out, BitMerge::kOr, sources));
    case Operation::kXor:
      return void(fold_into(out, BitMerge::kXor, sources));
    case Operation::kNot:
      std::ranges::fill(out, '\xff');
      return void(merge_into(out, BitMerge::kClear, {out.data(), out.size()}, sources[0]));
    case Operation::kDiff:
      return others_with_first(BitMerge::kSelect);
    case Operation::kDiff1:
      return others_with_first(BitMerge::kClear);
    case Operation::kAndOr:
      return others_with_first(BitMerge::kAnd);
    case Operation::kOne:
      return keep_single_bits(out, sources);
  }
}

// `out` is as long as the longest source.
void combine_bits(Operation operation, std::span<const std::string_view> sources, std::span<char> out) {
  if (out.size() <= kPart) return combine_part(operation, sources, out);
  std::vector<std::string_view> parts(sources.size());
  for (size_t at = 0; at < out.size(); at += kPart) {
    for (size_t i = 0; i < parts.size(); ++i) parts[i] = sources[i].substr(std::min(at, sources[i].size()), kPart);
    combine_part(operation, parts, out.subspan(at, std::min(kPart, out.size() - at)));
  }
}

}  // namespace

void setbit(Context& c) {
  const auto offset = read_bit_offset(c, c.arg(2), std::nullopt);
  if (!offset) return;
  if (c.arg(3) != "0" && c.arg(3) != "1") return c.reply.error("ERR bit is not an integer or out of range");
  const bool on = c.arg(3) == "1";
  const KeyRef key = c.key(1);
  Entry* entry = c.find_for_write(key);
  if (entry != nullptr && entry->type() != store::Type::kString) return c.wrong_type();

  IntText scratch;
  const std::string_view old_bytes = entry != nullptr ? store::string_bytes(*entry, scratch) : std::string_view();
  const bool was_on = bit_at(old_bytes, *offset);
  const bool grows = *offset / 8 >= old_bytes.size();
  if (!check_room_to_grow(c, old_bytes.size(), *offset / 8 + 1)) return;
  if (grows || on != was_on) {
    const store::StringValue::Range range{*offset / 8, 1};
    const auto bytes = store::StringValue(c.data(key), key, entry).writable(*offset / 8 + 1, {&range, 1});
    const auto mask = static_cast<char>(1u << (7 - *offset % 8));
    char& byte = bytes[*offset / 8];
    byte = static_cast<char>(on ? byte | mask : byte & ~mask);
    if (entry == nullptr) c.created(key.bytes);
    c.changed(key.bytes, config::kNotifyString, "setbit");
  }
  c.reply.integer(was_on ? 1 : 0);
}

void getbit(Context& c) {
  const auto offset = read_bit_offset(c, c.arg(2), std::nullopt);
  if (!offset) return;
  const Entry* entry = c.find_for_read(c.key(1));
  if (entry == nullptr) return c.reply.integer(0);
  if (entry->type() != store::Type::kString) return c.wrong_type();
  IntText scratch;
  c.reply.integer(bit_at(store::string_bytes(*entry, scratch), *offset) ? 1 : 0);
}

void bitcount(Context& c) {
  BitRange range;
  if (c.argc() > 5) return c.syntax_error();
  if (c.argc() >= 3 && !read_position(c, c.arg(2), range.first)) return;
  if (c.argc() >= 4 && !read_position(c, c.arg(3), range.last)) return;
  if (c.argc() == 5 && !read_unit(c, c.arg(4), range)) return;
  const Entry* entry = c.find_for_read(c.key(1));
  if (entry == nullptr) return c.reply.integer(0);
  if (entry->type() != store::Type::kString) return c.wrong_type();
  if (range.first < 0 && range.last < 0 && range.first > range.last) return c.reply.integer(0);
  IntText scratch;
  const std::string_view bytes = store::string_bytes(*entry, scratch);
  range.resolve(bytes.size());
  if (range.empty()) return c.reply.integer(0);
  c.reply.integer(count_bits(bytes, static_cast<uint64_t>(range.first), static_cast<uint64_t>(range.last)));
}

void bitpos(Context& c) {
  const auto bit = parse_integer(c.arg(2));
  if (!bit) return c.not_an_integer();
  if (*bit != 0 && *bit != 1) return c.reply.error("ERR The bit argument must be 1 or 0.");
  BitRange range;
  if (c.argc() > 6) return c.syntax_error();
  if (c.argc() >= 4 && !read_position(c, c.arg(3), range.first)) return;
  if (c.argc() == 6 && !read_unit(c, c.arg(5), range)) return;
  const bool has_end = c.argc() >= 5;
  if (has_end && !read_position(c, c.arg(4), range.last)) return;
  const Entry* entry = c.find_for_read(c.key(1));
  if (entry == nullptr) return c.reply.integer(*bit == 1 ? -1 : 0);
  if (entry->type() != store::Type::kString) return c.wrong_type();

  IntText scratch;
  const std::string_view bytes = store::string_bytes(*entry, scratch);
  range.resolve(bytes.size());
  if (range.empty()) return c.reply.integer(-1);
  const auto found = find_bit(bytes, *bit == 1, static_cast<uint64_t>(range.first), static_cast<uint64_t>(range.last));
  if (found) return c.reply.integer(static_cast<int64_t>(*found));
  // Without an end the string counts as followed by zeros.
  c.reply.integer(*bit == 0 && !has_end ? static_cast<int64_t>(bytes.size() * 8) : -1);
}

void bitop(Context& c) {
  const auto operation = operation_by_name(c.arg(1));
  if (!operation) return c.syntax_error();
  if (*operation == Operation::kNot && c.argc() != 4) {
    return c.reply.error("ERR BITOP NOT must be called with a single source key.");
  }
  if (*operation >= Operation::kDiff && c.argc() < 5) {
    return c.reply.error("ERR BITOP " + std::string(kOperationNames[static_cast<size_t>(*operation)]) +
                         " must be called with at least two source keys.");
  }
  std::vector<std::string_view> sources;
  sources.reserve(c.argc());
  std::vector<IntText> integers(c.argc());
  size_t size = 0;
  for (size_t i = 3; i < c.argc(); ++i) {
    const Entry* entry = c.find_for_read(c.key(i));
    if (entry != nullptr && entry->type() != store::Type::kString) return c.wrong_type();
    sources.push_back(entry != nullptr ? store::string_bytes(*entry, integers[i]) : std::string_view());
    size = std::max(size, sources.back().size());
  }
  // The result is made and then stored. That of a newer operation also goes to the log, as a payload.
  if (!check_room(c, (*operation >= Operation::kOne ? 5 : 2) * size)) return;
  const KeyRef target = c.key(2);
  // A result that replaces one of its sources is made aside.
  std::string aside(std::ranges::contains(c.args.subspan(3), target.bytes) ? size : 0, '\0');
  if (!aside.empty()) combine_bits(*operation, sources, aside);
  const bool found = c.find_for_write(target) != nullptr;
  if (size != 0) {
    // Without the expiry of what was there, and kept as text, which OBJECT ENCODING tells.
    const std::span<char> result = store::StringValue(c.data(target), target, c.data(target).set_string(target, {})).overwrite(size);
    aside.empty() ? combine_bits(*operation, sources, result) : copy_bytes(aside, result.data());
    if (!found) c.created(target.bytes);
    c.changed(target.bytes, config::kNotifyString, "set");
  } else if (found) {
    c.data(target).erase(target);
    c.changed(target.bytes, config::kNotifyGeneric, "del");
  }
  if (*operation >= Operation::kOne) replicate_stored(c, target);
  c.reply.integer(static_cast<int64_t>(size));
}

}  // namespace handlers
}  // namespace guccho::commands
