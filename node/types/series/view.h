// Reads the visible samples of a series in any order, and keeps the last block that it has unpacked.
#pragma once

#include <optional>
#include <vector>

#include "node/types/series/series.h"

namespace guccho::series {

struct SampleFilter {
  std::vector<Time> times;  // ascending. Empty: any time passes
  std::optional<std::pair<double, double>> values;

  bool passes_all() const { return times.empty() && !values; }
  bool passes(const Sample& sample) const {
    return (times.empty() || std::ranges::binary_search(times, sample.time)) &&
           (!values || (values->first <= sample.value && sample.value <= values->second));
  }
};

// The series must not change while the view is in use.
class View {
 public:
  struct Scope {
    Time from = 0;
    Time to = kLatestTime;
    const SampleFilter* filter = nullptr;
    std::optional<Sample> latest = std::nullopt;  // a further sample, if it is later than all others
  };
  View(const Series& series, const Scope& scope);

  // Some of the first samples from this time on, or of the last ones up to it. Empty: there is none. The run is valid
  // until the next call.
  Run run_from(Time time);
  Run run_until(Time time);

  // Calls visit(Run) for all samples between these times.
  template <class Visit>
  void for_each_run(Time from, Time to, const Visit& visit) {
    for (Run run; !(run = part_between(run_from(from), from, to)).empty(); from = run.back().time + 1) {
      visit(run);
      if (run.back().time == to) return;
    }
  }

  // The nearest samples that are not NaN.
  struct Neighbours {
    std::optional<Sample> before;
    std::optional<Sample> from;
  };
  Neighbours around(Time time);

 private:
  static constexpr size_t kNoBlock = SIZE_MAX;

  size_t block_from(Time time) const;
  Run load(size_t block);

  const Samples& samples_;
  Scope scope_;
  size_t first_block_;
  size_t last_block_;
  size_t loaded_ = kNoBlock;
  Run run_;
  std::optional<Neighbours> known_;
  RunBuffer buffer_;
};

}  // namespace guccho::series
