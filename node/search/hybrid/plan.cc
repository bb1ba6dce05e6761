// Makes the two queries, and gives the key and the scores their columns.
#include "node/search/hybrid/plan.h"

#include <fmt/core.h>

#include <algorithm>

#include "node/search/aggregate/planner.h"
#include "node/search/vectors/elements.h"

namespace guccho::search::hybrid {
namespace {

using aggregate::Load;

Result<Query> query_without_vectors(const Definition& definition, const QueryOptions& options, std::string_view text) {
  Result<Query> query = options.make_query(definition, text);
  if (query && !query->distance_names.empty())
    return fail(fmt::format("`{}` asks for a distance, which only VSIM can do", excerpt(text)));
  return query;
}

Result<std::string_view> vector_of(const Statement& statement, const VectorOptions& options) {
  std::string_view bytes = statement.vector.vector;
  if (bytes.starts_with('$')) {
    const std::optional<std::string_view> parameter = statement.pipeline.options.parameter(bytes.substr(1));
    if (!parameter && !check_vector(options, bytes))
      return fail(fmt::format("No such parameter `{}`", excerpt(bytes.substr(1))));
    bytes = parameter.value_or(bytes);
  }
  if (const Status valid = check_vector(options, bytes); !valid)
    return fail("Error parsing vector similarity query: query " + valid.error().text);
  return bytes;
}

Result<Query> vector_query(const Definition& definition, const Statement& statement, size_t field) {
  const VectorSide& side = statement.vector;
  const Result<std::string_view> vector = vector_of(statement, definition.fields[field].vector);
  if (!vector) return std::unexpected(vector.error());
  Result<Query> query = query_without_vectors(definition, statement.pipeline.options, side.filter);
  if (!query) return query;
  query->distance_names.emplace_back();
  if (!side.radius) {
    query->knn = Knn{std::min(side.k, statement.fusion.window), field, std::string(*vector), side.ef, side.policy};
    return query;
  }
  Intersection both;
  both.children.push_back(std::move(query->root));
  both.children.push_back({VectorRange{field, std::string(*vector), *side.radius, side.epsilon, 0}});
  query->root = {std::move(both)};
  return query;
}

aggregate::Plan plan_of_side(const aggregate::Plan& steps, aggregate::Column score, Load::Source source, size_t rows) {
  const size_t width = steps.stages.front().width;
  aggregate::Plan plan{.loads = steps.loads, .final_width = width};
  std::ranges::find(plan.loads, score, &Load::column)->source = source;
  const aggregate::SortKey best_first{.column = score, .descending = source == Load::Source::kScore};
  plan.stages.push_back({.width = width, .table = aggregate::Sorting{.keys = {best_first}, .count = rows}});
  return plan;
}

// Without LOAD, a row shows its key and its score. A score that the client has named is shown in any case.
Result<aggregate::Columns> first_columns(const Definition& definition, const Statement& statement, HybridPlan& plan) {
  aggregate::Columns columns(definition, statement.pipeline.options.dialect());
  plan.key = columns.offer("__key", {.source = Load::Source::kKey});
  plan.fused_score = columns.offer("__score", {.source = Load::Source::kFusion});
  plan.text.score = columns.offer("__text_score", {.source = Load::Source::kFusion});
  plan.vector.score = columns.offer("__vector_score", {.source = Load::Source::kFusion});
  const bool has_load = std::ranges::any_of(statement.pipeline.steps, [](const aggregate::Step& step) {
    return step.kind == aggregate::Step::Kind::kLoad || step.kind == aggregate::Step::Kind::kLoadAll;
  });
  if (!has_load) columns.load("__key", std::nullopt);
  if (!has_load && !statement.fused_score_name) columns.load("__score", std::nullopt);
  for (const auto& [score, name] : {std::pair("__text_score", statement.text_score_name),
                                    {"__vector_score", statement.vector_score_name},
                                    {"__score", statement.fused_score_name}}) {
    if (name && (columns.has(*name) || definition.find(*name)))
      return fail(fmt::format("Property `{}` specified more than once", excerpt(*name)));
    if (name) columns.load(score, name);
  }
  return columns;
}

}  // namespace

Result<HybridPlan> plan_hybrid(const Definition& definition, const Statement& statement) {
  const std::optional<size_t> field = definition.find(statement.vector.field);
  if (!field || definition.fields[*field].type != FieldType::kVector)
    return fail(fmt::format("`{}` is not a VECTOR field", excerpt(statement.vector.field)));
  Result<Query> text = query_without_vectors(definition, statement.pipeline.options, statement.pipeline.query);
  if (!text) return std::unexpected(text.error());
  Result<Query> vector = vector_query(definition, statement, *field);
  if (!vector) return std::unexpected(vector.error());

  HybridPlan plan{.text = {std::move(*text)},
                  .vector = {std::move(*vector)},
                  .fusion = statement.fusion,
                  .metric = definition.fields[*field].vector.metric,
                  .timeout = statement.pipeline.options.timeout()};
  Result<aggregate::Columns> columns = first_columns(definition, statement, plan);
  if (!columns) return std::unexpected(columns.error());
  Result<aggregate::Plan> steps = aggregate::make_plan(statement.pipeline, std::move(*columns));
  if (!steps) return std::unexpected(steps.error());
  plan.steps = std::move(*steps);
  const std::optional<Knn>& knn = plan.vector.query.knn;
  plan.text.plan = plan_of_side(plan.steps, plan.text.score, Load::Source::kScore, plan.fusion.window);
  plan.vector.plan =
      plan_of_side(plan.steps, plan.vector.score, Load::Source::kDistance, knn ? knn->k : plan.fusion.window);
  return plan;
}

}  // namespace guccho::search::hybrid
