// The encoding of a hit of FT.SEARCH.
#include "node/search/request/hit.h"

#include <cmath>
#include <utility>

namespace guccho::search {

void encode_hit(WireWriter& out, const SearchHit& hit) {
  out.text(hit.key);
  out.real(hit.score);
  out.real(hit.distance);
  out.integer(std::to_underlying(hit.sort.kind));
  if (hit.sort.kind == HitSortKey::Kind::kNumber) out.real(hit.sort.number);
  if (hit.sort.kind == HitSortKey::Kind::kText) out.text(hit.sort.text);
  out.text(hit.content);
}

std::optional<SearchHit> decode_hit(WireReader& in) {
  SearchHit hit;
  hit.key = in.text();
  hit.score = in.real();
  hit.distance = in.real();
  const uint64_t kind = in.integer();
  if (kind > std::to_underlying(HitSortKey::Kind::kMissing)) return std::nullopt;
  hit.sort.kind = static_cast<HitSortKey::Kind>(kind);
  if (hit.sort.kind == HitSortKey::Kind::kNumber) hit.sort.number = in.real();
  if (hit.sort.kind == HitSortKey::Kind::kText) hit.sort.text = in.text();
  hit.content = in.text();
  if (in.failed() || std::isnan(hit.score) || std::isnan(hit.distance) || std::isnan(hit.sort.number))
    return std::nullopt;
  return hit;
}

}  // namespace guccho::search
