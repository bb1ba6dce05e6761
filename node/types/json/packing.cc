// The shortest forms of numbers and containers.
#include "node/types/json/packing.h"

#include <algorithm>
#include <cmath>
#include <tuple>
#include <utility>
#include <vector>

#include "node/store/key.h"

namespace guccho::json {
namespace {

template <class T>
void pack_tagged(Buffer& out, size_t tag, T field) {
  pack_tag(out, tag);
  pack_field(out, field);
}

// Returns the number of members, if they are few and their names differ.
std::optional<uint32_t> count_if_surely_unique(std::string_view members) {
  constexpr uint32_t kMostCompared = 48;
  std::array<uint64_t, 4> seen{};
  uint32_t count = 0;
  for (const Element member : Children(Kind::kObject, members)) {
    const std::string_view name = member.name();
    const auto hash = static_cast<uint8_t>(name.empty() ? 0 : 41 * name.size() + 11 * name.front() + name.back());
    const uint64_t bit = uint64_t{1} << (hash % 64);
    const bool repeats =
        (seen[hash / 64] & bit) != 0 && Children(Kind::kObject, {members.begin(), member.begin}).find(name).value;
    if (repeats || ++count > kMostCompared) return std::nullopt;
    seen[hash / 64] |= bit;
  }
  return count;
}

// The members begin at `first`, and end with the buffer. Returns how many are left.
uint32_t remove_repeated_names(Buffer& out, size_t first) {
  struct Name {
    uint32_t hash;
    uint32_t offset;
    uint32_t last_offset;  // of the member that has the name's value
  };
  const std::string_view members = out.view().substr(first);
  const auto member_at = [members](uint32_t offset) { return *Children(Kind::kObject, members.substr(offset)); };
  std::vector<Name> names;
  for (const Element member : Children(Kind::kObject, members)) {
    const auto offset = static_cast<uint32_t>(member.begin - members.begin());
    names.push_back({static_cast<uint32_t>(store::hash_bytes(member.name())), offset, offset});
  }
  const auto compare = [&](const Name& a, const Name& b) {
    return a.hash != b.hash ? a.hash <=> b.hash : member_at(a.offset).name() <=> member_at(b.offset).name();
  };
  std::ranges::stable_sort(names, [&](const Name& a, const Name& b) { return std::is_lt(compare(a, b)); });
  uint32_t count = 0;
  for (const Name name : names) {
    if (count == 0 || std::is_neq(compare(names[count - 1], name))) names[count++] = name;
    names[count - 1].last_offset = name.offset;
  }
  if (count == names.size()) return count;

  names.resize(count);
  std::ranges::sort(names, {}, &Name::offset);
  Buffer kept;
  for (const Name& name : names) kept.append(member_at(name.last_offset).bytes());
  out.truncate(first);
  out.append(kept.view());
  return count;
}

}  // namespace

void pack_integer(Buffer& out, int64_t value) {
  if (value >= 0 && value < kDecimal - kSmallInteger) return pack_tag(out, kSmallInteger + static_cast<size_t>(value));
  if (std::in_range<int16_t>(value)) return pack_tagged(out, kInt16, static_cast<int16_t>(value));
  if (std::in_range<int32_t>(value)) return pack_tagged(out, kInt32, static_cast<int32_t>(value));
  pack_tagged(out, kInt64, value);
}

void pack_unsigned(Buffer& out, uint64_t value) {
  std::in_range<int64_t>(value) ? pack_integer(out, static_cast<int64_t>(value)) : pack_tagged(out, kUint64, value);
}

// Prices and embeddings have at most nine digits, so most real numbers become decimals.
void pack_real(Buffer& out, double value) {
  const auto fits = [value](double power) { return std::abs(value) * power < INT32_MAX; };
  const auto fitting = static_cast<size_t>(std::ranges::partition_point(kPowersOfTen, fits) - kPowersOfTen.begin());
  if (fitting == 0 || (value == 0 && std::signbit(value))) return pack_tagged(out, kDouble, value);
  size_t places = fitting - 1;
  auto digits = static_cast<int32_t>(std::lrint(value * kPowersOfTen[places]));
  if (digits / kPowersOfTen[places] != value) return pack_tagged(out, kDouble, value);
  for (; places > 0 && digits % 10 == 0; --places) digits /= 10;
  pack_tagged(out, kDecimal + places, digits);
}

// Truncating keeps the buffer's bytes, so the header is written in front of the elements.
void close_container(Buffer& out, size_t start, Kind kind, uint32_t count) {
  const std::string_view elements = out.view().substr(start + kLongHeaderBytes);
  out.truncate(start);
  if (elements.size() > UINT8_MAX) {
    pack_tagged(out, kind == Kind::kArray ? kLongArray : kLongObject, static_cast<uint32_t>(elements.size()));
    pack_field(out, count);
  } else {
    pack_tagged(out, kind == Kind::kArray ? kShortArray : kShortObject, static_cast<uint8_t>(elements.size()));
    pack_field(out, static_cast<uint8_t>(count));
    std::memmove(out.reserve(elements.size()), elements.data(), elements.size());
  }
  out.commit(elements.size());
}

void close_unchecked_object(Buffer& out, size_t start) {
  const size_t first = start + kLongHeaderBytes;
  const std::optional<uint32_t> count = count_if_surely_unique(out.view().substr(first));
  close_container(out, start, Kind::kObject, count ? *count : remove_repeated_names(out, first));
}

void pack_copy(Buffer& out, Value value) {
  if (value.chunked() == nullptr) return out.append(value.bytes());
  const size_t start = open_container(out);
  pack_elements(out, value, 0, value.count());
  close_container(out, start, value.kind(), value.count());
}

void pack_elements(Buffer& out, Value container, uint32_t from, uint32_t count) {
  for (Children each = container.children(from); count > 0; --count, ++each) {
    out.append((*each).packed_name());
    pack_copy(out, (*each).value);
  }
}

void pack_spliced(Buffer& out, Value root, Splice splice) {
  auto [elements, count] = root.run();
  const size_t start = open_container(out);
  if (splice.container.empty()) {
    Children each = root.children(splice.position);
    out.append({elements.begin(), each.address()});
    out.append(splice.added.bytes);
    out.append({each.skip_to(splice.position + splice.removed).address(), elements.end()});
    count += splice.added.count - splice.removed;
  } else {
    const Value child = root.child(splice.container.front()).value;
    splice.container = splice.container.subspan(1);
    out.append({elements.begin(), child.bytes().begin()});
    pack_spliced(out, child, splice);
    out.append({child.bytes().end(), elements.end()});
  }
  close_container(out, start, root.kind(), count);
}

}  // namespace guccho::json
