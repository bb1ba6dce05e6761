// Parses the attributes of a clause.
#include "node/search/query/attributes.h"

#include "node/search/schema/arguments.h"
#include "node/search/schema/limits.h"

namespace guccho::search {
namespace {

bool read_boolean(QueryScanner& in) {
  const std::string_view value = in.value();
  if (same_word(value, "true") || value == "1") return true;
  if (!same_word(value, "false") && value != "0") in.reject_value("expected true or false");
  return false;
}

}  // namespace

bool consume_attributes(QueryScanner& in) {
  const size_t start = in.offset();
  if (in.consume("=>") && in.consume("{")) return true;
  in.rewind(start);
  return false;
}

bool read_clause_attribute(QueryScanner& in, std::string_view name, Clause& clause) {
  // Any other clause is a single term, which has no distances and no order.
  auto* intersection = std::get_if<Intersection>(&clause.node);
  if (same_word(name, "weight")) {
    clause.weight = in.real("$weight", 0, kMostWeight);
  } else if (same_word(name, "slop")) {
    const auto slop = static_cast<uint32_t>(in.integer("$slop", 0, INT32_MAX));
    if (intersection) intersection->slop = slop;
  } else if (same_word(name, "inorder")) {
    const bool in_order = read_boolean(in);
    if (intersection) intersection->in_order = in_order;
  } else if (same_word(name, "phonetic")) {
    if (read_boolean(in)) in.reject("PHONETIC is not supported");
  } else {
    return false;
  }
  return true;
}

}  // namespace guccho::search
