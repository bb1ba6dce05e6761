// Bits of strings: SETBIT, GETBIT, BITCOUNT, BITPOS, BITOP. BITFIELD is in bitfield.cc.
#include <algorithm>
#include <bit>
#include <string>
#include <vector>

#include "node/commands/numbers.h"
#include "node/commands/replicated.h"
#include "node/commands/room.h"
#include "node/commands/text.h"
#include "node/config/directives.h"
#include "node/store/keyspace.h"
#include "node/types/string/byte_kernels.h"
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

using store::BitMerge;
using store::byte_kernels;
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

// Shorter sources count as padded with zeros.
std::string fold_bytes(std::string out, std::span<const std::string_view> sources, BitMerge how) {
  for (const std::string_view other : sources) {
    const std::span<char> bytes(out);
    byte_kernels().merge(how, bytes.first(other.size()), other);
    if (how == BitMerge::kAnd || how == BitMerge::kSelect) std::ranges::fill(bytes.subspan(other.size()), '\0');
  }
  return out;
}

// `size` is that of the longest source.
std::string combine_bits(Operation operation, std::span<const std::string_view> sources, size_t size) {
  const auto fold_all = [size](std::span<const std::string_view> all, BitMerge how) {
    std::string first;
    first.reserve(size);
    first.append(all.front()).resize(size);
    return fold_bytes(std::move(first), all.subspan(1), how);
  };
  const auto first_with_others = [&](BitMerge how) {
    return fold_bytes(fold_all(sources.subspan(1), BitMerge::kOr), sources.first(1), how);
  };
  switch (operation) {
    case Operation::kAnd:
      return fold_all(sources, BitMerge::kAnd);
    case Operation::kOr:
      return fold_all(sources, BitMerge::kOr);
    case Operation::kXor:
      return fold_all(sources, BitMerge::kXor);
    case Operation::kNot:
      return fold_bytes(std::string(size, '\xff'), sources, BitMerge::kClear);
    case Operation::kDiff:
      return first_with_others(BitMerge::kSelect);
    case Operation::kDiff1:
      return first_with_others(BitMerge::kClear);
    case Operation::kAndOr:
      return first_with_others(BitMerge::kAnd);
    case Operation::kOne:
      break;
  }
  std::string any(size, '\0');
  std::string twice(size, '\0');
  for (const std::string_view& source : sources) {
    std::string again = any.substr(0, source.size());
    byte_kernels().merge(BitMerge::kAnd, again, source);
    byte_kernels().merge(BitMerge::kOr, std::span(twice).first(again.size()), again);
    any = fold_bytes(std::move(any), {&source, 1}, BitMerge::kOr);
  }
  byte_kernels().merge(BitMerge::kClear, any, twice);
  return any;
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
  const std::string result = combine_bits(*operation, sources, size);
  const KeyRef target = c.key(2);
  const bool found = c.find_for_write(target) != nullptr;
  if (!result.empty()) {
    // Without the expiry of what was there, and kept as text, which OBJECT ENCODING tells.
    store::StringValue(c.data(target), target, c.data(target).set_string(target, {})).assign_text(result);
    if (!found) c.created(target.bytes);
    c.changed(target.bytes, config::kNotifyString, "set");
  } else if (found) {
    c.data(target).erase(target);
    c.changed(target.bytes, config::kNotifyGeneric, "del");
  }
  if (*operation >= Operation::kOne) replicate_stored(c, target);
  c.reply.integer(static_cast<int64_t>(result.size()));
}

}  // namespace handlers
}  // namespace guccho::commands
