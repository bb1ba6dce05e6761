// One side of FT.HYBRID as a request. Its partial results are those of an aggregation, with the side as a last byte.
#include "node/search/aggregate/row_collector.h"
#include "node/search/hybrid/fusion_merger.h"

namespace guccho::search {
namespace {

class SideCollector final : public Collector {
 public:
  SideCollector(HybridSide side, const aggregate::Plan& plan, const Index& index, KeyReader& reader)
      : side_(side), rows_(plan, index, reader) {}

  size_t add(const Match& match) override { return rows_.add(match); }
  Status end_step() override { return rows_.end_step(); }
  size_t memory() const override { return rows_.memory(); }
  std::string take_partial() override { return rows_.take_partial() + static_cast<char>(side_); }

 private:
  HybridSide side_;
  aggregate::RowCollector rows_;
};

class HybridRequest final : public Request {
 public:
  HybridRequest(hybrid::HybridPlan plan, HybridSide side) : plan_(std::move(plan)), side_(side) {}

  const Query& query() const override { return own_side().query; }
  bool uses_scores() const override { return side_ == HybridSide::kText; }
  std::optional<Millis> timeout() const override { return plan_.timeout; }

  std::unique_ptr<Collector> collector(const Index& index, KeyReader& reader) const override {
    return std::make_unique<SideCollector>(side_, own_side().plan, index, reader);
  }
  std::unique_ptr<Merger> merger(std::vector<std::string> partials) const override {
    std::vector<std::string> of_text;
    std::vector<std::string> of_vector;
    for (std::string& partial : partials) {
      const bool is_of_text = partial.ends_with(static_cast<char>(HybridSide::kText));
      if (!partial.empty()) partial.pop_back();
      (is_of_text ? of_text : of_vector).push_back(std::move(partial));
    }
    return std::make_unique<hybrid::FusionMerger>(plan_, std::move(of_text), std::move(of_vector));
  }

 private:
  const hybrid::Side& own_side() const { return side_ == HybridSide::kText ? plan_.text : plan_.vector; }

  hybrid::HybridPlan plan_;
  HybridSide side_;
};

}  // namespace

Result<RequestPtr> parse_hybrid(const Definition& definition, Args args, HybridSide side) {
  const Result<hybrid::Statement> statement = hybrid::parse_statement(args);
  if (!statement) return std::unexpected(statement.error());
  Result<hybrid::HybridPlan> plan = hybrid::plan_hybrid(definition, *statement);
  if (!plan) return std::unexpected(plan.error());
  return std::make_shared<const HybridRequest>(std::move(*plan), side);
}

}  // namespace guccho::search
