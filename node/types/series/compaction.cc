// An append updates the open bucket. Any other change computes its buckets again from the series.
#include "node/types/series/compaction.h"

#include "node/types/series/view.h"

namespace guccho::series {
namespace {

Accumulator accumulate(Aggregation kind, View& view, Bucket bucket) {
  Accumulator state{.kind = kind};
  if (const auto previous = kind == Aggregation::kTwa ? view.around(bucket.start).before : std::nullopt)
    state.begin_after(*previous, bucket.start);
  view.for_each_run(bucket.start, bucket.last, [&state](Run run) { state.add(run); });
  return state;
}

Correction correct_closed_bucket(Aggregation kind, View& view, Bucket bucket) {
  const Accumulator state = accumulate(kind, view, bucket);
  const Run behind = view.run_from(bucket.end());
  const auto next = behind.empty() ? std::nullopt : as_number(behind.front());
  return {bucket.start, bucket.start,
          state.count == 0 ? std::nullopt : std::optional(state.result(next, bucket.end()))};
}

}  // namespace

std::optional<Sample> feed_rule(Rule& rule, Sample sample) {
  std::optional<Sample> closed;
  if (const Time start = rule.grid.bucket_of(sample.time).start; start != rule.open) {
    if (rule.open != Rule::kNoBucket && rule.state.count != 0)
      closed = Sample{rule.open, rule.state.result(as_number(sample), rule.grid.bucket_of(rule.open).end())};
    rule.open = start;
    rule.state = rule.state.continued_at(start);
  }
  rule.state.add({&sample, 1});
  return closed;
}

std::optional<Sample> open_result(const Rule& rule) {
  if (rule.open == Rule::kNoBucket || rule.state.count == 0) return std::nullopt;
  return Sample{rule.open, rule.state.result()};
}

std::vector<Correction> correct_rule(Rule& rule, const Series& series, Time from, Time to) {
  const Aggregation kind = rule.state.kind;
  const Samples& samples = series.samples();
  const Time open = samples.empty() ? Rule::kNoBucket : rule.grid.bucket_of(samples.last().time).start;
  const Bucket first = rule.grid.bucket_of(from);
  const Bucket last = rule.grid.bucket_of(to);
  View view(series, {});
  std::vector<Correction> corrections;
  if (first.start != open) corrections.push_back(correct_closed_bucket(kind, view, first));
  if (first.end() < last.start) corrections.push_back({first.end(), last.start - 1, std::nullopt});
  if (last.start != first.start && last.start != open) corrections.push_back(correct_closed_bucket(kind, view, last));
  if (last.start < open) return corrections;
  // A deletion that empties the open bucket opens an earlier one again.
  if (open != Rule::kNoBucket && open < rule.open) corrections.push_back({open, open, std::nullopt});
  rule.open = open;
  rule.state = open == Rule::kNoBucket ? Accumulator{.kind = kind} : accumulate(kind, view, rule.grid.bucket_of(open));
  return corrections;
}

}  // namespace guccho::series
