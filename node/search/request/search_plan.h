// The arguments of FT.SEARCH, resolved against a definition.
#pragma once

#include "node/search/query/query.h"
#include "node/search/request/markup_options.h"
#include "node/search/request/request.h"

namespace guccho::search {

inline constexpr size_t kMostReturnArguments = 3 * Definition::kMostFields;

// A value that a reply shows, or by which it is sorted.
struct HitProperty {
  std::string name;                // in the reply
  std::string identifier;          // a hash's field, or a JSON path
  std::optional<size_t> field;     // in Definition::fields
  std::optional<size_t> distance;  // in Query::distance_names

  // A hash's own field of that name comes first.
  bool may_be_key() const { return identifier == "__key"; }
};

struct SearchPlan {
  DefinitionPtr definition;
  Query query;
  std::optional<Millis> timeout;

  std::optional<HitProperty> sort;  // nullopt: by score
  bool descending = false;
  size_t offset = 0;
  size_t count = 10;

  bool with_scores = false;
  bool with_payloads = false;
  bool with_sort_keys = false;
  bool with_content = true;
  std::vector<HitProperty> returned;
  bool whole_document = false;  // it follows `returned`
  bool json_arrays = false;     // from dialect 3 on
  MarkupOptions markup;

  // Whether the k nearest are chosen first, and then sorted in another order.
  bool reorders_neighbours() const {
    return query.knn && count > 0 && (descending || sort->distance != query.knn->distance_place);
  }
  // The best hits that each worker must keep.
  size_t candidates() const {
    if (!query.knn) return offset + count;
    return reorders_neighbours() ? query.knn->k : std::min(query.knn->k, offset + count);
  }
};

Result<SearchPlan> plan_search(DefinitionPtr definition, Args args, int default_dialect);

}  // namespace guccho::search
