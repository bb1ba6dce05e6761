// Parses the clauses that name a field.
#include "node/search/query/field_clauses.h"

#include <fmt/core.h>

#include <algorithm>

#include "node/search/query/patterns.h"
#include "node/search/query/ranges.h"
#include "node/search/schema/keywords.h"

namespace guccho::search {

FieldReference read_field_reference(QueryScanner& in, const Definition& definition) {
  in.count_term();
  FieldReference field{in.offset()};
  const std::string name = in.word();
  field.place = definition.find(name);
  if (!field.place && !in.in_dialect_1())
    in.reject(fmt::format("Unknown field at offset {} near {}", field.offset - 1, excerpt(name)));
  return field;
}

bool check_field_type(QueryScanner& in, const Definition& definition, FieldReference field, FieldType type) {
  if (field.place && definition.fields[*field.place].type == type) return true;
  if (!in.in_dialect_1()) in.reject_at(field.offset, fmt::format("Expected a {} field", kFieldTypes[type]));
  return false;
}

void check_empty_is_indexed(QueryScanner& in, const Definition& definition, const FieldMask& fields) {
  for (size_t i = 0; i < definition.fields.size(); ++i) {
    if (fields[i] && definition.fields[i].index_empty) return;
  }
  in.reject_at(in.offset(), "Use `INDEXEMPTY` in field creation in order to index and query for empty strings");
}

Clause read_tags_clause(QueryScanner& in, const Definition& definition, FieldReference field) {
  std::vector<Pattern> patterns = read_tag_patterns(in);
  if (!check_field_type(in, definition, field, FieldType::kTag)) return {};
  if (std::ranges::any_of(patterns, [](const Pattern& pattern) { return pattern.text.empty(); }))
    check_empty_is_indexed(in, definition, FieldMask().set(*field.place));
  return {Tags{*field.place, std::move(patterns)}};
}

Clause read_range_clause(QueryScanner& in, const Definition& definition, FieldReference field) {
  const std::vector<std::string> texts = read_range_values(in);
  const std::vector<std::string_view> values(texts.begin(), texts.end());
  const bool is_circle = values.size() == 4;
  Result<Clause> clause = (is_circle ? geo_clause : numeric_clause)(field.place.value_or(0), values);
  if (!clause) in.reject_value(clause.error().text);
  if (!clause || !check_field_type(in, definition, field, is_circle ? FieldType::kGeo : FieldType::kNumeric)) return {};
  return std::move(*clause);
}

Clause read_missing_clause(QueryScanner& in, const Definition& definition) {
  in.expect("@");
  const FieldReference field = read_field_reference(in, definition);
  in.expect(")");
  if (field.place && definition.fields[*field.place].index_missing) return {Missing{*field.place}};
  in.reject_at(field.offset, "'ismissing' requires a field that is defined with 'INDEXMISSING'");
  return {};
}

}  // namespace guccho::search
