// FT.AGGREGATE as a request: its query and its plan.
#include "node/search/aggregate/planner.h"
#include "node/search/aggregate/row_collector.h"
#include "node/search/aggregate/row_merger.h"
#include "node/search/query/query.h"

namespace guccho::search {
namespace {

class AggregateRequest final : public Request {
 public:
  AggregateRequest(const aggregate::Statement& statement, Query query, aggregate::Plan plan)
      : query_(std::move(query)),
        plan_(std::move(plan)),
        uses_scores_(statement.add_scores),
        timeout_(statement.options.timeout()),
        cursor_(statement.cursor) {}

  const Query& query() const override { return query_; }
  bool uses_scores() const override { return uses_scores_; }
  std::optional<Millis> timeout() const override { return timeout_; }
  std::optional<CursorOptions> cursor() const override { return cursor_; }

  std::unique_ptr<Collector> collector(const Index& index, KeyReader& reader) const override {
    return std::make_unique<aggregate::RowCollector>(plan_, index, reader);
  }
  std::unique_ptr<Merger> merger(std::vector<std::string> partials) const override {
    return std::make_unique<aggregate::RowMerger>(plan_, std::move(partials));
  }

 private:
  Query query_;
  aggregate::Plan plan_;
  bool uses_scores_;
  std::optional<Millis> timeout_;
  std::optional<CursorOptions> cursor_;
};

}  // namespace

// NOLINTNEXTLINE(performance-unnecessary-value-param): it has the signature of parse_search()
Result<RequestPtr> parse_aggregate(DefinitionPtr definition, Args args, int default_dialect) {
  const Result<aggregate::Statement> statement = aggregate::parse_statement(args, default_dialect);
  if (!statement) return std::unexpected(statement.error());
  Result<Query> query = statement->options.make_query(*definition, statement->query);
  if (!query) return std::unexpected(query.error());
  Result<aggregate::Plan> plan = aggregate::make_plan(*definition, *statement, *query);
  if (!plan) return std::unexpected(plan.error());
  return std::make_shared<const AggregateRequest>(*statement, std::move(*query), std::move(*plan));
}

}  // namespace guccho::search
