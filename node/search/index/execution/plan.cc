// Translates each clause into a condition.
#include "node/search/index/execution/plan.h"

#include <utility>

#include "node/search/index/conditions/code_condition.h"
#include "node/search/index/conditions/operators.h"
#include "node/search/index/conditions/pattern_condition.h"
#include "node/search/index/conditions/term_condition.h"
#include "node/search/index/execution/word_expander.h"
#include "node/search/text/fold.h"

namespace guccho::search::indexing {
namespace {

class Planner {
 public:
  Planner(Contents& contents, const Query& query, Evaluation& evaluation)
      : fields_(contents.definition->fields), query_(query), evaluation_(evaluation), words_(contents, query) {}

  Plan run() {
    plan_.root = translate_clause(query_.root);
    return std::move(plan_);
  }

 private:
  ConditionPtr translate_clause(const Clause& clause) {
    ConditionPtr condition = std::visit([this](const auto& node) { return translate(node); }, clause.node);
    condition->scale(clause.weight);
    return condition;
  }

  Conditions translate_all(const std::vector<Clause>& clauses) {
    Conditions conditions;
    for (const Clause& clause : clauses) conditions.push_back(translate_clause(clause));
    return conditions;
  }

  ConditionPtr translate(const MatchNone&) { return union_of(evaluation_, {}); }
  ConditionPtr translate(const MatchAll&) { return every_document(evaluation_); }
  ConditionPtr translate(const NumericRange& range) { return codes_in(range); }
  ConditionPtr translate(const GeoCircle& circle) { return codes_in(circle); }
  ConditionPtr translate(const Union& node) { return union_of(evaluation_, translate_all(node.children)); }
  ConditionPtr translate(const Negation& node) { return negation_of(evaluation_, only_tested(node.children.front())); }
  ConditionPtr translate(const Optional& node) { return optional_of(evaluation_, only_tested(node.children.front())); }

  ConditionPtr translate(const Intersection& node) {
    const Proximity proximity{.slop = node.slop.value_or(query_.slop.value_or(UINT32_MAX)),
                              .in_order = node.in_order.value_or(query_.in_order)};
    return intersection_of(evaluation_, translate_all(node.children), proximity);
  }

  ConditionPtr translate(const Word& word) {
    const Pattern& pattern = word.pattern;
    if (pattern.kind != Pattern::Kind::kExact) {
      return any_term(kWordSpace, {pattern}, words_.fields_of(word));
    }
    Conditions forms;
    for (auto& [name, fields] : words_.forms_of(word)) {
      forms.push_back(std::make_unique<TermCondition>(evaluation_, std::move(name), fields));
    }
    return union_of(evaluation_, std::move(forms));
  }

  ConditionPtr translate(const Tags& tags) {
    std::vector<Pattern> patterns = tags.patterns;
    if (!fields_[tags.field].case_sensitive) {
      for (Pattern& pattern : patterns) pattern.text = fold_case(pattern.text);
    }
    if (patterns.size() == 1 && patterns.front().kind == Pattern::Kind::kExact) {
      return std::make_unique<TermCondition>(evaluation_, term_name(tags.field, patterns.front().text));
    }
    return any_term(tags.field, std::move(patterns), std::nullopt);
  }

  ConditionPtr translate(const Missing& missing) {
    return std::make_unique<TermCondition>(evaluation_, term_name(kMissingSpace, fields_[missing.field].name));
  }

  ConditionPtr translate(const VectorRange& range) {
    auto condition = std::make_unique<VectorCondition>(evaluation_, range);
    plan_.vector_ranges.push_back(condition.get());
    return condition;
  }

  ConditionPtr any_term(size_t space, std::vector<Pattern> patterns, std::optional<TextFields> fields) {
    auto condition = std::make_unique<PatternCondition>(evaluation_, space, std::move(patterns), fields);
    plan_.gathering.push_back(condition.get());
    return condition;
  }

  template <class Area>
  ConditionPtr codes_in(const Area& area) {
    if (fields_[area.field].no_index) return translate(MatchNone());
    auto condition = std::make_unique<CodeCondition>(evaluation_, area);
    if (proposing_) plan_.gathering.push_back(condition.get());
    return condition;
  }

  // The clause proposes no candidates, so its ranges gain nothing by gathering.
  ConditionPtr only_tested(const Clause& clause) {
    const bool outer = std::exchange(proposing_, false);
    ConditionPtr condition = translate_clause(clause);
    proposing_ = outer;
    return condition;
  }

  const std::vector<Field>& fields_;
  const Query& query_;
  Evaluation& evaluation_;
  WordExpander words_;
  Plan plan_;
  bool proposing_ = true;
};

}  // namespace

Plan make_plan(Contents& contents, const Query& query, Evaluation& evaluation) {
  return Planner(contents, query, evaluation).run();
}

}  // namespace guccho::search::indexing
