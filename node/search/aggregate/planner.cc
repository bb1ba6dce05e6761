// Resolves the steps in their order, and divides them into stages.
#include "node/search/aggregate/planner.h"

#include <fmt/core.h>

#include <algorithm>

#include "node/search/query/query.h"

namespace guccho::search::aggregate {
namespace {

constexpr size_t kDefaultSortedRows = 10;

class Planner final : Scope {
 public:
  Planner(const Statement& statement, Columns columns)
      : statement_(&statement), rest_(statement.steps), columns_(std::move(columns)) {}

  Result<Plan> plan(const Query& query) {
    add_query(query);
    while (!rest_.empty()) {
      if (Status added = add_step(take_step()); !added) return std::unexpected(added.error());
      if (columns_.load_count() > kMostLoads)
        return fail(fmt::format("The pipeline loads more than {} values", kMostLoads));
    }
    if (plan_.stages.empty()) end_stage(Sorting());
    fix_widths();
    plan_.final_transforms = std::move(transforms_);
    columns_.move_into(plan_);
    return std::move(plan_);
  }

 private:
  Result<Column> property(std::string_view name) override { return columns_.use(name); }

  Result<std::string_view> parameter(std::string_view name) override {
    const std::optional<std::string_view> value = statement_->options.parameter(name);
    if (!value) return fail("No such parameter `" + excerpt(name) + "`");
    if (Status fits = count_expression_bytes(*value); !fits) return std::unexpected(fits.error());
    return *value;
  }

  Status count_expression_bytes(std::string_view text) {
    expression_bytes_ += text.size();
    if (expression_bytes_ <= kMostExpressionBytes) return {};
    return fail(fmt::format("The expressions are longer than {} bytes", kMostExpressionBytes));
  }

  const Step& take_step() { return std::exchange(rest_, rest_.subspan(1)).front(); }

  void add_query(const Query& query) {
    for (size_t i = 0; i < query.distance_names.size(); ++i) {
      columns_.provide(query.distance_names[i], {.source = Load::Source::kDistance, .place = i});
    }
    if (query.knn) {
      // Each worker finds its own k nearest documents, but the steps may see only the k nearest of all.
      const Column distance = *columns_.use(query.distance_names[query.knn->distance_place]);
      end_stage(Sorting{.keys = {{.column = distance}}, .count = query.knn->k});
    }
    if (statement_->add_scores) columns_.provide("__score", {.source = Load::Source::kScore});
  }

  Status add_step(const Step& step) {
    switch (step.kind) {
      case Step::Kind::kLoad:
      case Step::Kind::kLoadAll:
        return add_load(step);
      case Step::Kind::kApply:
      case Step::Kind::kFilter:
        return add_transform(step);
      case Step::Kind::kGroupBy:
        return add_grouping(step);
      case Step::Kind::kReduce:
        return fail("REDUCE must follow GROUPBY");
      case Step::Kind::kSortBy:
        return add_sort_keys(step);
      case Step::Kind::kLimit:
        add_limit(step);
    }
    return {};
  }

  Status add_load(const Step& step) {
    if (columns_.grouped()) return fail("LOAD cannot be applied after projectors or reducers");
    if (step.kind == Step::Kind::kLoadAll) columns_.load_all();
    ArgumentReader args(step.list);
    while (!args.at_end()) {
      const std::string_view path = without_at(args.name());
      columns_.load(path, args.consume("AS") ? std::optional(args.name()) : std::nullopt);
    }
    return args.status();
  }

  Status add_transform(const Step& step) {
    if (Status fits = count_expression_bytes(step.text); !fits) return fits;
    Result<Expression> expression = parse_expression(step.text, *this);
    if (!expression) return std::unexpected(expression.error());
    transforms_.push_back({.expression = std::move(*expression)});
    if (step.kind == Step::Kind::kApply) {
      transforms_.back().target = columns_.define(step.alias.value_or(step.text));
    } else {
      plan_.counted_stage.reset();
    }
    return {};
  }

  Status add_grouping(const Step& step) {
    Grouping grouping;
    std::vector<std::string> names;
    ArgumentReader args(step.list);
    while (!args.at_end()) {
      names.emplace_back(without_at(args.peek()));
      grouping.keys.push_back(read_property(args, *this));
    }
    if (args.failed()) return args.failure();
    while (!rest_.empty() && rest_.front().kind == Step::Kind::kReduce) {
      const Step& reduce = take_step();
      const Result<Reducer> reducer = parse_reducer(reduce.text, reduce.list, *this);
      if (!reducer) return std::unexpected(reducer.error());
      grouping.reducers.push_back(*reducer);
      names.push_back(reduce.alias ? std::string(*reduce.alias) : generated_alias(reduce.text, reduce.list));
    }
    end_stage(std::move(grouping));
    return begin_groups(names);
  }

  Status begin_groups(const std::vector<std::string>& names) {
    fix_widths();
    columns_.begin_groups();
    plan_.counted_stage.reset();
    unpaired_.reset();
    for (const std::string& name : names) {
      if (columns_.has(name)) return fail("Property `" + excerpt(name) + "` specified more than once");
      columns_.define(name);
    }
    return {};
  }

  Status add_sort_keys(const Step& step) {
    std::vector<SortKey> keys;
    ArgumentReader args(step.list);
    while (!args.at_end()) keys.push_back(read_sort_key(args, *this));
    if (keys.size() > kMostSortKeys) return fail(fmt::format("Cannot sort by more than {} fields", kMostSortKeys));
    // The table of an earlier LIMIT cannot sort by what is computed behind it.
    if (std::ranges::any_of(keys, [&](SortKey key) { return is_pending(key.column); })) unpaired_.reset();
    Sorting& sorting = sorting_for(step);
    sorting.keys = std::move(keys);
    if (step.count > 0) sorting.count = step.count;
    return args.status();
  }

  bool is_pending(Column column) const {
    return std::ranges::any_of(transforms_, [&](const Transform& transform) { return transform.target == column; });
  }

  void add_limit(const Step& step) {
    Sorting& sorting = sorting_for(step);
    sorting.offset = step.offset;
    sorting.count = step.count;
  }

  // As in Redis, a SORTBY and a LIMIT without a GROUPBY between them act together, at the place of the first.
  Sorting& sorting_for(const Step& step) {
    if (unpaired_ && unpaired_ != step.kind) {
      unpaired_.reset();
    } else {
      unpaired_ = step.kind;
      plan_.counted_stage = plan_.stages.size();
      end_stage(Sorting{.count = kDefaultSortedRows});
    }
    return std::get<Sorting>(plan_.stages.back().table);
  }

  void end_stage(std::variant<Sorting, Grouping> table) {
    plan_.stages.push_back({.transforms = std::exchange(transforms_, {}), .table = std::move(table)});
  }

  // Later steps add columns, so the width of a stage is known only at the next GROUPBY or at the end.
  void fix_widths() {
    for (; fixed_stages_ < plan_.stages.size(); ++fixed_stages_) plan_.stages[fixed_stages_].width = columns_.width();
  }

  const Statement* statement_;
  std::span<const Step> rest_;
  Columns columns_;
  Plan plan_;
  std::vector<Transform> transforms_;   // behind the last table
  std::optional<Step::Kind> unpaired_;  // the SORTBY or LIMIT of the last table, if it lacks the other one
  size_t fixed_stages_ = 0;
  size_t expression_bytes_ = 0;
};

}  // namespace

Result<Plan> make_plan(const Definition& definition, const Statement& statement, const Query& query) {
  return Planner(statement, Columns(definition, statement.options.dialect())).plan(query);
}

Result<Plan> make_plan(const Statement& statement, Columns columns) {
  return Planner(statement, std::move(columns)).plan(Query());
}

}  // namespace guccho::search::aggregate
