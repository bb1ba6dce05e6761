// A query takes one bucket at a time, in either direction, so COUNT ends it early.
#include "node/types/series/range.h"

namespace guccho::series {
namespace {

void read_samples(View& view, const RangeQuery& query, const RowSink& sink) {
  uint64_t rows = 0;
  for (Time next = query.is_reverse ? query.to : query.from;;) {
    const Run run = query.is_reverse ? view.run_until(next) : view.run_from(next);
    for (size_t i = 0; i < run.size(); ++i) {
      const Sample& sample = run[query.is_reverse ? run.size() - 1 - i : i];
      if (!sink(sample.time, {&sample.value, 1}, false) || ++rows == query.most_rows) return;
    }
    if (run.empty() || (!query.is_reverse && run.back().time == kLatestTime)) return;
    next = query.is_reverse ? run.front().time - 1 : run.back().time + 1;
  }
}

class BucketReader {
 public:
  BucketReader(const Series& series, const View::Scope& scope, const RangeQuery& query)
      : query_(query),
        inside_(series, scope),
        everywhere_(series, {.filter = scope.filter, .latest = scope.latest}),
        unfiltered_(series, {.latest = scope.latest}) {}

  void read(const RowSink& sink) {
    Time first = query_.from;
    Time last = query_.to;
    // Empty buckets appear only between samples that pass the filter.
    if (query_.shows_empty) {
      if (everywhere_.run_from(0).empty()) return;
      first = std::max(first, everywhere_.run_from(0).front().time);
      last = std::min(last, everywhere_.run_until(kLatestTime).back().time);
    }
    uint64_t rows = 0;
    for (Time time = query_.is_reverse ? last : first; first <= last;) {
      if (!query_.shows_empty) {
        const Run run = query_.is_reverse ? inside_.run_until(time) : inside_.run_from(time);
        if (run.empty()) return;
        time = query_.is_reverse ? run.back().time : run.front().time;
      }
      const Bucket bucket = query_.grid.bucket_of(time);
      if (const bool has_samples = summarize(bucket); has_samples || query_.shows_empty) {
        const std::span values(values_.data(), query_.aggregations.size());
        if (!sink(saturating_sum(bucket.start, query_.label_offset), values, !has_samples) ||
            ++rows == query_.most_rows)
          return;
      }
      if (query_.is_reverse ? bucket.start <= first : bucket.last >= last) return;
      time = query_.is_reverse ? bucket.start - 1 : bucket.last + 1;
    }
  }

 private:
  // At the two ends of the query's interval, the series' next number outside of it counts.
  std::optional<Sample> sample_before(Time time) {
    return inside_.around(time).before.or_else([this] { return unfiltered_.around(query_.from).before; });
  }
  std::optional<Sample> sample_after(Time time, bool is_bucket_empty) {
    if (time == kLatestTime) return std::nullopt;
    if (const Run run = is_bucket_empty ? Run() : inside_.run_from(time + 1); !run.empty())
      return as_number(run.front());
    return inside_.around(time + 1).from.or_else(
        [this] { return query_.to == kLatestTime ? std::nullopt : unfiltered_.around(query_.to + 1).from; });
  }

  // Returns whether any aggregation has taken a sample.
  bool summarize(Bucket bucket) {
    const Time from = std::max(bucket.start, query_.from);
    const Time to = std::min(bucket.last, query_.to);
    const std::span states(states_.data(), query_.aggregations.size());
    for (size_t i = 0; i < states.size(); ++i) {
      states[i] = {.kind = query_.aggregations[i]};
      if (states[i].kind != Aggregation::kTwa) continue;
      if (const std::optional<Sample> previous = sample_before(from)) states[i].begin_after(*previous, from);
    }
    inside_.for_each_run(from, to, [states](Run run) {
      for (Accumulator& state : states) state.add(run);
    });
    bool has_samples = false;
    for (size_t i = 0; i < states.size(); ++i) {
      has_samples |= states[i].count != 0;
      if (states[i].kind == Aggregation::kTwa) {
        values_[i] = states[i].result(sample_after(to, states[i].count == 0), std::min(bucket.end(), query_.to));
      } else if (states[i].kind == Aggregation::kLast && states[i].count == 0) {
        values_[i] = sample_before(from).value_or(Sample{0, kNan}).value;
      } else {
        values_[i] = states[i].result();
      }
    }
    return has_samples;
  }

  const RangeQuery& query_;
  View inside_;
  View everywhere_;
  View unfiltered_;
  std::array<Accumulator, kMostAggregations> states_;
  std::array<double, kMostAggregations> values_{};
};

}  // namespace

void read_range(const Series& series, std::optional<Sample> latest, const RangeQuery& query, const RowSink& sink) {
  const View::Scope scope{query.from, query.to, &query.filter, latest};
  if (!query.aggregations.empty()) return BucketReader(series, scope, query).read(sink);
  View view(series, scope);
  read_samples(view, query, sink);
}

}  // namespace guccho::series
