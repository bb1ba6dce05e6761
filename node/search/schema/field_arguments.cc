// One field of a schema, from its arguments and back.
#include "node/search/schema/field_arguments.h"

#include <fmt/core.h>

#include "node/search/schema/keywords.h"
#include "node/search/schema/limits.h"

namespace guccho::search {
namespace {

bool read_graph_option(ArgumentReader& args, VectorOptions& vector) {
  if (args.consume("M")) {
    vector.m = static_cast<uint32_t>(args.integer(kLeastM, kMostM));
  } else if (args.consume("EF_CONSTRUCTION")) {
    vector.ef_construction = static_cast<uint32_t>(args.integer(1, kMostEfConstruction));
  } else if (args.consume("EF_RUNTIME")) {
    vector.ef_runtime = static_cast<uint32_t>(args.integer(1, kMostEfRuntime));
  } else if (args.consume("EPSILON")) {
    vector.epsilon = args.real(0, kMostEpsilon);
  } else {
    return false;
  }
  return true;
}

VectorOptions read_vector_options(ArgumentReader& args) {
  VectorOptions vector;
  if (args.consume("SVS-VAMANA")) args.reject_unsupported();
  vector.algorithm = kAlgorithms.read(args);
  const size_t count = args.count(args.rest().size());
  if (count % 2 != 0) args.reject_value("Expected pairs of a name and a value");
  bool has_type = false;
  bool has_metric = false;
  for (size_t i = 0; i < count && !args.failed(); i += 2) {
    if (args.consume("TYPE")) {
      vector.type = kElementTypes.read(args);
      has_type = true;
    } else if (args.consume("DISTANCE_METRIC")) {
      vector.metric = kMetrics.read(args);
      has_metric = true;
    } else if (args.consume("DIM")) {
      vector.dimensions = static_cast<uint32_t>(args.integer(1, kMostDimensions));
    } else if (args.consume("INITIAL_CAP") || args.consume("BLOCK_SIZE")) {
      args.count(SIZE_MAX);  // An index grows in small blocks, so it needs no hint.
    } else if (vector.algorithm != Algorithm::kHnsw || !read_graph_option(args, vector)) {
      args.reject_unknown();
    }
  }
  if (!has_type || !has_metric || vector.dimensions == 0)
    args.reject("Missing mandatory parameter: a vector field needs TYPE, DIM and DISTANCE_METRIC");
  return vector;
}

// Tells a field that is named like an option from that option. The canonical form always has AS for this purpose.
bool starts_field(Args rest) {
  if (rest.size() >= 4 && same_word(rest[1], "AS") && !same_word(rest[2], "AS") && kFieldTypes.find(rest[3]))
    return true;
  return rest.size() >= 2 && kFieldTypes.find(rest[1]) &&
         (same_word(rest[0], "WEIGHT") || same_word(rest[0], "SEPARATOR") || same_word(rest[0], "PHONETIC"));
}

bool read_field_option(ArgumentReader& args, Field& field) {
  for (const FieldFlag& flag : kFieldFlags) {
    if ((flag.types & type_bit(field.type)) == 0 || !args.consume(flag.name)) continue;
    field.*flag.member = true;
    return true;
  }
  if (field.type == FieldType::kText && args.consume("WEIGHT")) {
    field.weight = args.real(0, kMostWeight);
  } else if (field.type == FieldType::kText && args.consume("NOSUFFIXTRIE")) {
    field.suffix_trie = false;
  } else if (field.type == FieldType::kText && args.consume("PHONETIC")) {
    args.reject_unsupported();
  } else if (field.type == FieldType::kTag && args.consume("SEPARATOR")) {
    const std::string_view separator = args.text();
    if (separator.size() > 1) args.reject_value("Tag separator must be a single character");
    field.separator = separator.empty() ? std::nullopt : std::optional(separator.front());
  } else {
    return false;
  }
  return true;
}

FieldType read_field_type(ArgumentReader& args, std::string_view field_name) {
  if (args.consume("GEOSHAPE")) args.reject_unsupported();
  const std::optional<FieldType> type = kFieldTypes.find(args.peek());
  if (type && args.consume(kFieldTypes[*type])) return *type;
  args.reject(fmt::format("Invalid field type for field `{}` at position {}", excerpt(field_name), args.position()));
  return FieldType::kText;
}

void append_vector_arguments(const VectorOptions& vector, std::vector<std::string>& out) {
  std::vector<std::string> options{"TYPE",
                                   std::string(kElementTypes[vector.type]),
                                   "DIM",
                                   std::to_string(vector.dimensions),
                                   "DISTANCE_METRIC",
                                   std::string(kMetrics[vector.metric])};
  if (vector.algorithm == Algorithm::kHnsw) {
    options.insert(options.end(),
                   {"M", std::to_string(vector.m), "EF_CONSTRUCTION", std::to_string(vector.ef_construction),
                    "EF_RUNTIME", std::to_string(vector.ef_runtime), "EPSILON", real_text(vector.epsilon)});
  }
  out.emplace_back(kAlgorithms[vector.algorithm]);
  out.push_back(std::to_string(options.size()));
  out.insert(out.end(), options.begin(), options.end());
}

}  // namespace

Field read_field(ArgumentReader& args, KeyType key_type) {
  Field field;
  field.identifier = args.name();
  field.name = args.consume("AS") ? args.name() : field.identifier;
  // starts_field() would not recognize the canonical form of such a field.
  if (same_word(field.name, "AS") && !same_word(field.identifier, "AS")) args.reject_value("An alias cannot be `AS`");
  field.type = read_field_type(args, field.name);
  if (field.type == FieldType::kTag && key_type == KeyType::kHash) field.separator = ',';
  if (field.type == FieldType::kVector) field.vector = read_vector_options(args);
  while (!starts_field(args.rest())) {
    if (!read_field_option(args, field)) break;
  }
  if (field.no_index && field.index_missing)
    args.reject(fmt::format("Field `{}` cannot have both NOINDEX and INDEXMISSING", excerpt(field.name)));
  return field;
}

void append_arguments(const Field& field, std::vector<std::string>& out) {
  out.insert(out.end(), {field.identifier, "AS", field.name, std::string(kFieldTypes[field.type])});
  if (field.type == FieldType::kText) out.insert(out.end(), {"WEIGHT", real_text(field.weight)});
  if (field.type == FieldType::kTag)
    out.insert(out.end(), {"SEPARATOR", field.separator ? std::string(1, *field.separator) : ""});
  if (field.type == FieldType::kVector) append_vector_arguments(field.vector, out);
  for (const FieldFlag& flag : kFieldFlags) {
    if (field.*flag.member) out.emplace_back(flag.name);
  }
}

}  // namespace guccho::search
