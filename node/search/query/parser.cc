// Parses the operators of the query language by recursive descent.
#include "node/search/query/parser.h"

#include <fmt/core.h>

#include "node/search/query/attributes.h"
#include "node/search/query/patterns.h"
#include "node/search/query/ranges.h"
#include "node/search/query/vector_parser.h"
#include "node/search/query/word_clauses.h"

namespace guccho::search {
namespace {

template <class Operator>
Operand wrapped(Operand operand) {
  if (!operand) return std::nullopt;
  Operator wrapper;
  wrapper.children.push_back(std::move(*operand));
  return Clause{std::move(wrapper)};
}

// The dialects differ in precedence:
//
//   dialect 2                                        dialect 1
//   expression   = alternatives                      expression   = sequence
//   alternatives = sequence {"|" sequence}           sequence     = alternatives {alternatives}
//   sequence     = operand {operand}                 alternatives = words {"|" words}
//                                                    words        = word {word} | operand
//   "-", "~" and "@field:" take an operand.          "-" and "~" take a sequence, and "@field:" takes alternatives.
class QueryParser {
 public:
  QueryParser(const Definition& definition, std::string_view text, const ParserOptions& options)
      : definition_(definition),
        in_(text, options),
        vectors_(in_, definition),
        words_(in_, definition, options.keep_stop_words),
        scope_{options.fields} {}

  Result<Query> parse() {
    Query query;
    in_.skip_separators();
    if (!in_.at_end()) query.root = expression().value_or(Clause());
    if (in_.consume("=>")) query.knn = vectors_.knn();
    in_.skip_separators();
    if (!in_.at_end()) in_.reject_syntax();
    if (in_.error()) return fail(*in_.error());
    query.distance_names = vectors_.take_distance_names();
    return query;
  }

 private:
  // The TEXT fields in which words are searched.
  struct Scope {
    FieldMask fields;
    bool is_named = false;
  };
  enum class Until : uint8_t { kEnd, kSign, kField };

  Operand expression() { return in_.in_dialect_1() ? sequence(Until::kEnd) : alternatives(Until::kEnd); }

  Operand alternatives(Until until) {
    std::vector<Clause> children;
    do {
      append_operand(children, in_.in_dialect_1() ? words() : sequence(Until::kEnd));
    } while (consume_bar(until));
    return joined<Union>(std::move(children));
  }

  bool consume_bar(Until until) {
    in_.skip_separators();
    const size_t start = in_.offset();
    if (in_.take("|") && (until != Until::kField || !in_.consume("@"))) return true;
    in_.rewind(start);
    return false;
  }

  Operand sequence(Until until) {
    std::vector<Clause> children;
    do {
      append_operand(children, in_.in_dialect_1() ? alternatives(Until::kEnd) : operand());
    } while (!at_end_of_sequence(until));
    return joined<Intersection>(std::move(children));
  }

  bool at_end_of_sequence(Until until) {
    in_.skip_separators();
    if (until == Until::kSign && (in_.at("-") || in_.at("~"))) return true;
    return in_.at_end() || in_.at(")") || in_.at("|") || in_.at("=>");
  }

  Operand words() {
    std::vector<Clause> children;
    in_.skip_separators();
    if (!in_.at_word()) return operand();
    for (; in_.at_word(); in_.skip_separators()) append_operand(children, operand());
    return joined<Intersection>(std::move(children));
  }

  // Every recursion passes through here.
  Operand operand() {
    in_.skip_separators();
    if (depth_ > kMostQueryDepth)
      in_.reject_at(in_.offset(), fmt::format("The query exceeds {} levels of nesting", kMostQueryDepth));
    ++depth_;
    Operand clause = bare_operand();
    --depth_;
    while (consume_attributes(in_)) {
      Clause absent;
      attributes(clause ? *clause : absent);
    }
    return clause;
  }

  void attributes(Clause& clause) {
    auto* range = std::get_if<VectorRange>(&clause.node);
    read_attributes(in_, [&](std::string_view name) {
      return read_clause_attribute(in_, name, clause) || (range && vectors_.range_attribute(name, *range));
    });
  }

  Operand bare_operand() {
    if (in_.take("(")) {
      Operand inner = expression();
      in_.expect(")");
      return inner;
    }
    if (!in_.at_word() && in_.take("-")) return wrapped<Negation>(signed_operand());
    if (in_.take("~")) return wrapped<Optional>(signed_operand());
    if ((!scope_.is_named || in_.in_dialect_1()) && in_.take("@")) return field_clause();
    if (consume_ismissing()) return read_missing_clause(in_, definition_);
    if (consume_lone_star()) return Clause{MatchAll()};
    return in_.at_quote() ? phrase() : word();
  }

  Operand signed_operand() { return in_.in_dialect_1() ? sequence(Until::kSign) : operand(); }

  bool consume_ismissing() {
    const size_t start = in_.offset();
    if (in_.consume_keyword("ismissing") && in_.consume("(")) return true;
    in_.rewind(start);
    return false;
  }

  bool consume_lone_star() {
    if (scope_.is_named || (in_.in_dialect_1() && depth_ > 1)) return false;
    const size_t start = in_.offset();
    if (in_.take("*") && !in_.at_word() && !in_.at_quote() && !in_.at("$") && !in_.at("*")) {
      in_.count_term();
      return true;
    }
    in_.rewind(start);
    return false;
  }

  Operand field_clause() {
    const FieldReference field = read_field_reference(in_, definition_);
    if (in_.consume(":")) {
      if (in_.consume("{")) return read_tags_clause(in_, definition_, field);
      if (!in_.take("[")) return text_clause(text_field(field));
      return in_.consume_keyword("VECTOR_RANGE") ? vectors_.range(field) : read_range_clause(in_, definition_, field);
    }
    if (in_.at("|")) {
      FieldMask fields = text_field(field);
      while (in_.consume("|")) {
        in_.consume("@");
        fields |= text_field(read_field_reference(in_, definition_));
      }
      in_.expect(":");
      return text_clause(fields);
    }
    Clause comparison = read_comparison(in_, field.place.value_or(0));
    return check_field_type(in_, definition_, field, FieldType::kNumeric) ? std::move(comparison) : Clause();
  }

  FieldMask text_field(FieldReference field) {
    return check_field_type(in_, definition_, field, FieldType::kText) ? FieldMask().set(*field.place) : FieldMask();
  }

  Operand text_clause(const FieldMask& fields) {
    const Scope outer = scope_;
    scope_ = {outer.fields & fields, true};
    Operand clause = in_.in_dialect_1() ? alternatives(Until::kField) : operand();
    scope_ = outer;
    return clause;
  }

  Operand word() {
    const bool is_bare = in_.at_word();
    const bool is_parameter = in_.at("$");
    const size_t start = in_.offset();
    const Pattern pattern = read_word_pattern(in_);
    if (pattern.text.empty() && pattern.kind == Pattern::Kind::kExact)
      check_empty_is_indexed(in_, definition_, scope_.fields);
    if (is_parameter) return words_.of_parameter(pattern, scope_.fields);
    const bool is_decimal = is_bare && in_.offset() - start == pattern.text.size() && pattern.text.contains('.') &&
                            !pattern.text.starts_with('-');
    return is_decimal ? words_.of_decimal(pattern, scope_.fields) : words_.of_word(pattern, scope_.fields);
  }

  // A phrase of stop words matches nothing. Programs use a phrase as a filter, which must not let everything through.
  Operand phrase() {
    const size_t start = in_.offset();
    const std::string_view text = in_.quoted();
    if (!text.empty() && !in_.at("*")) return words_.of_phrase(text, scope_.fields).value_or(Clause());
    in_.rewind(start);
    return word();
  }

  const Definition& definition_;
  QueryScanner in_;
  VectorParser vectors_;
  WordClauses words_;
  Scope scope_;
  size_t depth_ = 0;
};

}  // namespace

Result<Query> parse_query(const Definition& definition, std::string_view text, const ParserOptions& options) {
  if (text.size() > kMostQueryBytes) return fail(fmt::format("The query exceeds {} bytes", kMostQueryBytes));
  return QueryParser(definition, text, options).parse();
}

}  // namespace guccho::search
