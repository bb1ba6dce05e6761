// Parses KNN and VECTOR_RANGE, and collects the names of their distances.
#pragma once

#include "node/search/query/field_clauses.h"

namespace guccho::search {

class VectorParser {
 public:
  VectorParser(QueryScanner& in, const Definition& definition) : in_(in), definition_(definition) {}

  // Reads `[KNN k @field $vector options]` with its attributes.
  Knn knn();
  // Reads what follows `@field:[VECTOR_RANGE`.
  Clause range(FieldReference field);
  // Reads the attribute's value. Returns false if a range has no such attribute.
  bool range_attribute(std::string_view name, VectorRange& range);

  std::vector<std::string> take_distance_names() { return std::move(distance_names_); }

 private:
  bool knn_option(std::string_view name, Knn& knn, std::string& distance_name);
  HybridPolicy hybrid_policy();
  std::string vector(size_t field);
  void require_graph(size_t field, std::string_view option);
  size_t add_distance_name(std::string name);

  QueryScanner& in_;
  const Definition& definition_;
  std::vector<std::string> distance_names_;
};

}  // namespace guccho::search
