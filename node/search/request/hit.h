// A hit of FT.SEARCH: its order and its encoding.
#pragma once

#include <optional>

#include "node/search/schema/wire.h"

namespace guccho::search {

// A partial result is this number, the count of all matches, and the best hits in any order.
inline constexpr uint64_t kSearchPartialFormat = 1;

struct HitSortKey {
  enum class Kind : uint8_t { kNumber, kText, kMissing };
  Kind kind = Kind::kMissing;
  double number = 0;
  std::string_view text;
};

// No number in it is NaN.
struct SearchHit {
  std::string_view key;
  double score = 0;
  double distance = 0;  // of KNN
  HitSortKey sort;
  std::string_view content;  // see hit_content.h
};

struct HitOrder {
  bool by_distance = false;
  bool descending = false;

  // In both directions, missing values come last, and ties go by ascending key.
  bool before(const SearchHit& a, const SearchHit& b) const {
    if (by_distance) return a.distance != b.distance ? a.distance < b.distance : a.key < b.key;
    if (a.sort.kind != b.sort.kind) return a.sort.kind < b.sort.kind;
    if (a.sort.number != b.sort.number) return (a.sort.number < b.sort.number) != descending;
    if (const int order = a.sort.text.compare(b.sort.text); order != 0) return (order < 0) != descending;
    return a.key < b.key;
  }
};

void encode_hit(WireWriter& out, const SearchHit& hit);
// The hit refers to the reader's bytes. Returns nullopt if they are damaged.
std::optional<SearchHit> decode_hit(WireReader& in);

}  // namespace guccho::search
