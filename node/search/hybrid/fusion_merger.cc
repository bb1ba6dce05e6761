// Both rankings are those of the whole cluster, so the fused one does not depend on the number of shards.
#include "node/search/hybrid/fusion_merger.h"

#include <cmath>
#include <unordered_map>
#include <utility>

namespace guccho::search::hybrid {
namespace {

using aggregate::Row;
using aggregate::Value;

// It is 1 for equal vectors. The other two metrics have the distances 0 to 2 between vectors of length 1.
double similarity(Metric metric, double distance) {
  return metric == Metric::kL2 ? 1 / (1 + distance) : 1 - distance / 2;
}

// `place` counts from 0.
double share_of(const Fusion& fusion, size_t place, double weighted_score) {
  return fusion.method == Fusion::Method::kLinear ? weighted_score
                                                  : 1 / (fusion.constant + static_cast<double>(place + 1));
}

}  // namespace

FusionMerger::FusionMerger(const HybridPlan& plan, std::vector<std::string> of_text, std::vector<std::string> of_vector)
    : plan_(plan),
      text_(plan.text.plan, std::move(of_text)),
      vector_(plan.vector.plan, std::move(of_vector)),
      steps_(plan.steps, {}) {
  text_.divert_to(rows_);
  vector_.divert_to(nearest_);
}

void FusionMerger::fuse() {
  const Fusion& fusion = plan_.fusion;
  std::unordered_map<std::string, size_t> by_key;
  std::vector<double> scores;
  for (const Row& row : rows_) {
    by_key.emplace(row.values[plan_.key].text(), scores.size());
    scores.push_back(
        share_of(fusion, scores.size(), fusion.alpha * row.values[plan_.text.score].to_number().value_or(0)));
  }
  for (size_t place = 0; place < nearest_.size(); ++place) {
    Row& row = nearest_[place];
    const double score = similarity(plan_.metric, row.values[plan_.vector.score].to_number().value_or(HUGE_VAL));
    const auto [found, is_new] = by_key.try_emplace(row.values[plan_.key].text(), rows_.size());
    if (is_new) rows_.push_back(std::move(row));
    scores.resize(rows_.size());
    rows_[found->second].values[plan_.vector.score] = Value(score);
    scores[found->second] += share_of(fusion, place, fusion.beta * score);
  }
  for (size_t i = 0; i < rows_.size(); ++i) {
    Row& row = rows_[i];
    row.values[plan_.fused_score] = Value(scores[i]);
    row.rank.clear();
    row.values[plan_.fused_score].append_sort_key(row.rank, /*descending=*/true);
    row.rank += row.values[plan_.key].text();
  }
}

Result<bool> FusionMerger::feed(size_t budget) {
  for (aggregate::Work work(budget); !rows_.empty() && !work.exhausted(); rows_.pop_back()) {
    if (const Status added = steps_.add(std::move(rows_.back()), work); !added) return std::unexpected(added.error());
  }
  return rows_.empty();
}

Result<bool> FusionMerger::step(size_t budget) {
  constexpr size_t kPhases = 4;
  budget /= kPhases;
  while (phase_ != Phase::kSteps) {
    Result<bool> is_done =
        phase_ == Phase::kFeed ? feed(budget) : (phase_ == Phase::kText ? text_ : vector_).step(budget);
    if (!is_done || !*is_done) return is_done;
    if (phase_ == Phase::kVector) fuse();
    phase_ = static_cast<Phase>(std::to_underlying(phase_) + 1);
  }
  return steps_.step(budget);
}

bool FusionMerger::write(resp::ReplyWriter& reply, size_t /*most_rows*/) {
  aggregate::ResultRows& rows = steps_.result();
  reply.map(4);
  reply.simple("total_results");
  reply.integer(static_cast<int64_t>(steps_.total()));
  reply.simple("results");
  reply.array(rows.size());
  while (rows.size() != 0) rows.write_next_row(reply);
  reply.simple("warnings");
  reply.array(0);
  reply.simple("execution_time");
  reply.real(std::chrono::duration<double, std::milli>(duration_).count());
  return false;
}

}  // namespace guccho::search::hybrid
