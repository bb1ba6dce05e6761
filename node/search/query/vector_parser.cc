// Parses KNN and VECTOR_RANGE.
#include "node/search/query/vector_parser.h"

#include <fmt/core.h>

#include <algorithm>

#include "node/search/query/attributes.h"
#include "node/search/schema/arguments.h"
#include "node/search/schema/limits.h"
#include "node/search/vectors/elements.h"

namespace guccho::search {

Knn VectorParser::knn() {
  Knn knn;
  in_.expect("[");
  if (!in_.consume_keyword("KNN")) in_.reject_syntax();
  knn.k = in_.integer("KNN", 0, kMostNeighbours);
  if (in_.in_dialect_1()) in_.reject_value("KNN needs DIALECT 2");
  in_.expect("@");
  const FieldReference field = read_field_reference(in_, definition_);
  if (!check_field_type(in_, definition_, field, FieldType::kVector)) return knn;
  knn.field = *field.place;
  knn.vector = vector(knn.field);

  std::string distance_name = fmt::format("__{}_score", definition_.fields[knn.field].name);
  while (!in_.error() && !in_.consume("]")) {
    const size_t start = in_.offset();
    if (!knn_option(in_.word(), knn, distance_name)) in_.reject_at(start, "Invalid option");
  }
  if (consume_attributes(in_))
    read_attributes(in_, [&](std::string_view name) { return knn_option(name, knn, distance_name); });
  knn.distance_place = add_distance_name(std::move(distance_name));
  return knn;
}

Clause VectorParser::range(FieldReference field) {
  const double radius = in_.real("VECTOR_RANGE", 0, std::numeric_limits<double>::infinity());
  if (in_.in_dialect_1()) in_.reject_value("VECTOR_RANGE needs DIALECT 2");
  if (!check_field_type(in_, definition_, field, FieldType::kVector)) return {};
  Clause clause{VectorRange{*field.place, vector(*field.place), radius}};
  in_.expect("]");
  return clause;
}

bool VectorParser::range_attribute(std::string_view name, VectorRange& range) {
  if (same_word(name, "YIELD_DISTANCE_AS") && !range.distance_place) {
    range.distance_place = add_distance_name(without_escapes(in_.value()));
  } else if (same_word(name, "EPSILON")) {
    range.epsilon = in_.real("EPSILON", 0, kMostEpsilon);
    require_graph(range.field, "EPSILON");
  } else {
    return false;
  }
  return true;
}

bool VectorParser::knn_option(std::string_view name, Knn& knn, std::string& distance_name) {
  if (same_word(name, "AS") || same_word(name, "YIELD_DISTANCE_AS")) {
    distance_name = without_escapes(in_.value());
  } else if (same_word(name, "EF_RUNTIME")) {
    knn.ef = static_cast<uint32_t>(in_.integer("EF_RUNTIME", 1, kMostEfRuntime));
    require_graph(knn.field, "EF_RUNTIME");
  } else if (same_word(name, "HYBRID_POLICY")) {
    knn.policy = hybrid_policy();
  } else if (same_word(name, "BATCH_SIZE")) {
    in_.integer("BATCH_SIZE", 1, INT64_MAX);  // The graph filters while it searches, so it needs no batches.
  } else {
    return false;
  }
  return true;
}

HybridPolicy VectorParser::hybrid_policy() {
  const std::string_view policy = in_.value();
  if (same_word(policy, "ADHOC_BF")) return HybridPolicy::kScan;
  if (!same_word(policy, "BATCHES")) in_.reject_value("HYBRID_POLICY must be ADHOC_BF or BATCHES");
  return HybridPolicy::kGraph;
}

std::string VectorParser::vector(size_t field) {
  in_.expect("$");
  const std::string_view bytes = in_.parameter();
  if (const Status valid = check_vector(definition_.fields[field].vector, bytes); !valid)
    in_.reject("Error parsing vector similarity query: query " + valid.error().text);
  return std::string(bytes);
}

void VectorParser::require_graph(size_t field, std::string_view option) {
  if (definition_.fields[field].vector.algorithm != Algorithm::kHnsw)
    in_.reject_value(fmt::format("Invalid option {} for a FLAT field", option));
}

size_t VectorParser::add_distance_name(std::string name) {
  if (definition_.find(name)) in_.reject(fmt::format("Property `{}` already exists in schema", excerpt(name)));
  if (std::ranges::count(distance_names_, name) > 0)
    in_.reject(fmt::format("Property `{}` specified more than once", excerpt(name)));
  if (distance_names_.size() == kMostDistanceNames)
    in_.reject_at(in_.offset(), fmt::format("The query exceeds {} named distances", kMostDistanceNames));
  distance_names_.push_back(std::move(name));
  return distance_names_.size() - 1;
}

}  // namespace guccho::search
