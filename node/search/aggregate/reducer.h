// The functions of REDUCE. No result depends on the order in which rows are added or states are merged.
#pragma once

#include "node/search/aggregate/scope.h"
#include "node/search/aggregate/work.h"

namespace guccho::search::aggregate {

// The state of one reducer for one group.
class Accumulator {
 public:
  virtual ~Accumulator() = default;

  virtual void add(const Row& row, Work& work) = 0;
  virtual void save(WireWriter& out) const = 0;
  // Adds a saved state. Returns false for invalid bytes. The caller checks for a read past the end.
  virtual bool merge(WireReader& in, Work& work) = 0;
  // Consumes the state. Returns nullopt if the budget is exhausted, and continues at the next call.
  virtual std::optional<Value> finish(Work& work) = 0;
  virtual size_t memory() const = 0;
};

using AccumulatorPtr = std::unique_ptr<Accumulator>;

struct Reducer {
  enum class Kind : uint8_t {
    kCount,
    kSum,
    kAverage,
    kDeviation,
    kMin,
    kMax,
    kQuantile,
    kCountDistinct,
    kToList,
    kFirstValue,
    kRandomSample
  };
  Kind kind = Kind::kCount;
  // The reducer must outlive its accumulators.
  AccumulatorPtr (*make_accumulator)(const Reducer&) = nullptr;
  Column column = 0;
  double quantile = 0;
  size_t most_values = SIZE_MAX;  // FIRST_VALUE and RANDOM_SAMPLE
  std::optional<SortKey> by;      // FIRST_VALUE
};

Result<Reducer> parse_reducer(std::string_view name, Args args, Scope& scope);
// The name of a reducer's result without AS.
std::string generated_alias(std::string_view name, Args args);

AccumulatorPtr make_moments(const Reducer& reducer);
AccumulatorPtr make_extremum(const Reducer& reducer);
AccumulatorPtr make_quantile(const Reducer& reducer);
AccumulatorPtr make_selection(const Reducer& reducer);

}  // namespace guccho::search::aggregate
