// FT.SEARCH as a request.
#include "node/search/request/search_collector.h"
#include "node/search/request/search_merger.h"

namespace guccho::search {
namespace {

class SearchRequest final : public Request {
 public:
  explicit SearchRequest(SearchPlan plan) : plan_(std::move(plan)) {}

  const Query& query() const override { return plan_.query; }
  bool uses_scores() const override { return plan_.count > 0 && (plan_.with_scores || !plan_.sort); }
  std::optional<Millis> timeout() const override { return plan_.timeout; }

  std::unique_ptr<Collector> collector(const Index& index, KeyReader& reader) const override {
    return std::make_unique<SearchCollector>(plan_, index, reader);
  }
  std::unique_ptr<Merger> merger(std::vector<std::string> partials) const override {
    return std::make_unique<SearchMerger>(plan_, std::move(partials));
  }

 private:
  SearchPlan plan_;
};

}  // namespace

Result<RequestPtr> parse_search(DefinitionPtr definition, Args args, int default_dialect) {
  Result<SearchPlan> plan = plan_search(std::move(definition), args, default_dialect);
  if (!plan) return std::unexpected(plan.error());
  return std::make_shared<const SearchRequest>(std::move(*plan));
}

}  // namespace guccho::search
