// The index that finds the series of a keyspace by a label and its value.
//
// It is a treap whose nodes lie in the series' own memory, so it needs no accounting of its own, and it never grows in
// one large step. A series leaves it when its memory is freed, which can be later than its key's deletion.
#pragma once

#include <cstdint>
#include <functional>
#include <string_view>

namespace guccho::series {
class Series;
}

namespace guccho::store {

struct Posting {
  Posting* left;
  Posting* right;
  uint64_t label;  // by hash_of_label()
  uint64_t place;  // of the series' key (key_place.h)
  const series::Series* series;
};

}  // namespace guccho::store

namespace guccho::series {

using store::Posting;

uint64_t hash_of_label(std::string_view name, std::string_view value);

void link_posting(Posting*& root, Posting& posting);
void unlink_posting(Posting*& root, const Posting& posting);
// Visits a label's postings in the order of their places, from `from` on. Returns false once `visit` has.
bool visit_postings(const Posting* root, uint64_t label, uint64_t from,
                    const std::function<bool(const Posting&)>& visit);

}  // namespace guccho::series
