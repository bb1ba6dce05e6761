// Parses the clauses that name a field.
#pragma once

#include "node/search/query/scanner.h"

namespace guccho::search {

struct FieldReference {
  size_t offset = 0;            // of its name in the query
  std::optional<size_t> place;  // in Definition::fields
};

// Reads the name that follows an at sign.
FieldReference read_field_reference(QueryScanner& in, const Definition& definition);
// A field that is unknown or has another type is an error, except in dialect 1, where it matches nothing.
bool check_field_type(QueryScanner& in, const Definition& definition, FieldReference field, FieldType type);
// Rejects a search for the empty text unless one of `fields` has INDEXEMPTY.
void check_empty_is_indexed(QueryScanner& in, const Definition& definition, const FieldMask& fields);

// Each reads what follows the opening bracket: of `@f:{a}`, of `@f:[1 2]`, and of `ismissing(@f)`.
Clause read_tags_clause(QueryScanner& in, const Definition& definition, FieldReference field);
Clause read_range_clause(QueryScanner& in, const Definition& definition, FieldReference field);
Clause read_missing_clause(QueryScanner& in, const Definition& definition);

}  // namespace guccho::search
