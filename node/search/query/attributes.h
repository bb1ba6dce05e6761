// Parses the attributes of a clause, such as `=>{$weight: 2; $slop: 1}`.
#pragma once

#include "node/search/query/scanner.h"

namespace guccho::search {

// Takes `=>{` if it comes next.
bool consume_attributes(QueryScanner& in);

// Reads up to the closing brace. `read_value(name)` reads one value, or returns false for an unknown name.
void read_attributes(QueryScanner& in, const auto& read_value) {
  do {
    if (in.consume("}")) return;
    in.expect("$");
    const size_t start = in.offset();
    const std::string name = in.word();
    in.expect(":");
    if (!read_value(name)) in.reject_at(start, "Invalid attribute");
  } while (in.consume(";"));
  in.expect("}");
}

// Reads the value of an attribute that any clause may have. Returns false for another name.
bool read_clause_attribute(QueryScanner& in, std::string_view name, Clause& clause);

}  // namespace guccho::search
