// Parses the operators of the query language by recursive descent.
#include "node/search/query/parser.h"

#include <fmt/core.h>

#include "node/search/query/attributes.h"
#include "node/search/query/patterns.h"
#include "node/search/query/ranges.h"
#include "node/search/query/vector_parser.h"
#include "node/search/text/fold.h"
#include "node/search/text/stop_words.h"
#include "node/search/text/tokenizer.h"
#include "node/search/text/word_parts.h"

namespace guccho::search {
namespace {

// A clause of stop words alone is absent, and the operator around it ignores it.
using Operand = std::optional<Clause>;

void append_operand(std::vector<Clause>& children, Operand operand) {
  if (operand) children.push_back(std::move(*operand));
}

template <class Operator>
Operand joined(std::vector<Clause> children) {
  if (children.empty()) return std::nullopt;
  if (children.size() == 1) return std::move(children.front());
  return Clause{Operator{std::move(children)}};
}

template <class Operator>
Operand wrapped(Operand operand) {
  if (!operand) return std::nullopt;
  Operator wrapper;
  wrapper.children.push_back(std::move(*operand));
  return Clause{std::move(wrapper)};
}

Clause either(Clause first, Clause second) {
  Union forms;
  forms.children.push_back(std::move(first));
  forms.children.push_back(std::move(second));
  return Clause{std::move(forms)};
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
        scope_{options.fields},
        is_verbatim_(options.verbatim) {
    if (!options.keep_stop_words) stop_words_.emplace(definition);
  }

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
    const size_t start = in_.offset();
    std::optional<Pattern> pattern = read_word_pattern(in_);
    if (!pattern) return Clause();
    if (pattern->text.empty()) check_empty_is_indexed(in_, definition_, scope_.fields);
    if (pattern->kind == Pattern::Kind::kExact && is_stop_word(fold_case(pattern->text))) return std::nullopt;
    const bool is_decimal = is_bare && in_.offset() - start == pattern->text.size() && pattern->text.contains('.') &&
                            !pattern->text.starts_with('-');
    if (is_decimal) return decimal(std::move(*pattern));
    Operand parts = is_bare && pattern->kind == Pattern::Kind::kExact ? typographic_parts(pattern->text) : Operand();
    Clause whole{Word{std::move(*pattern), scope_.fields}};
    return parts ? either(std::move(whole), std::move(*parts)) : std::move(whole);
  }

  // Pasted text may join words by a no-break space or a dash. Like documents, queries are split there only for
  // stemming.
  Operand typographic_parts(std::string_view text) {
    std::vector<std::string> parts = plain_parts(fold_case(text));
    if (parts.size() < 2 || is_verbatim_) return std::nullopt;
    FieldMask stemmed = scope_.fields;
    for (size_t i = 0; i < definition_.fields.size(); ++i) {
      if (definition_.fields[i].no_stem) stemmed.reset(i);
    }
    std::vector<Clause> children;
    for (std::string& part : parts) {
      in_.count_term();
      if (in_.error()) break;
      if (!is_stop_word(part)) children.push_back({Word{{.text = std::move(part)}, stemmed}});
    }
    return joined<Intersection>(std::move(children));
  }

  // A query has 3.14 as one word. A document has two, unless its point is escaped.
  Clause decimal(Pattern number) {
    std::vector<Clause> digits;
    for (std::string& part : split_words(number.text)) {
      in_.count_term();
      digits.push_back({Word{{.text = std::move(part)}, scope_.fields, true}});
    }
    return either({Word{std::move(number), scope_.fields}}, {Intersection{std::move(digits), 0, true}});
  }

  // A phrase of stop words matches nothing. Programs use a phrase as a filter, which must not let everything through.
  Operand phrase() {
    const size_t start = in_.offset();
    const std::string_view text = in_.quoted();
    if (text.empty() || in_.at("*")) {
      in_.rewind(start);
      return word();
    }
    std::vector<Clause> children;
    for (std::string& part : split_words(text)) {
      in_.count_term();
      if (in_.error()) break;
      if (!is_stop_word(part)) children.push_back({Word{{.text = std::move(part)}, scope_.fields, true}});
    }
    if (children.size() > 1) return Clause{Intersection{std::move(children), 0, true}};
    if (!children.empty()) return std::move(children.front());
    in_.count_term();
    return Clause();
  }

  bool is_stop_word(std::string_view folded) const { return stop_words_ && stop_words_->contains(folded); }

  const Definition& definition_;
  QueryScanner in_;
  VectorParser vectors_;
  std::optional<StopWords> stop_words_;
  Scope scope_;
  bool is_verbatim_;
  size_t depth_ = 0;
};

}  // namespace

Result<Query> parse_query(const Definition& definition, std::string_view text, const ParserOptions& options) {
  if (text.size() > kMostQueryBytes) return fail(fmt::format("The query exceeds {} bytes", kMostQueryBytes));
  return QueryParser(definition, text, options).parse();
}

}  // namespace guccho::search
