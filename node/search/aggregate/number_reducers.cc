// The reducers that count rows or compute with numbers. The latter skip values that are not numbers.
#include <cmath>
#include <map>

#include "node/search/aggregate/exact_sum.h"
#include "node/search/aggregate/reducer.h"

namespace guccho::search::aggregate {
namespace {

// COUNT, SUM, AVG and STDDEV.
class Moments final : public Accumulator {
 public:
  explicit Moments(const Reducer& reducer) : reducer_(&reducer) {}

  void add(const Row& row, Work&) override {
    if (!has_sum()) {
      ++count_;
    } else if (const std::optional<double> number = row.values[reducer_->column].to_number()) {
      ++count_;
      sum_.add(*number);
      if (has_squares()) add_square(*number);
    }
  }

  void save(WireWriter& out) const override {
    out.integer(count_);
    if (has_sum()) sum_.save(out);
    if (has_squares()) squares_.save(out);
  }

  bool merge(WireReader& in, Work&) override {
    count_ += in.integer();
    return (!has_sum() || sum_.merge(in)) && (!has_squares() || squares_.merge(in));
  }

  std::optional<Value> finish(Work&) override {
    const auto count = static_cast<double>(count_);
    if (!has_sum()) return Value(count);
    if (has_squares()) return Value(count < 2 ? 0 : deviation(count));
    return Value(reducer_->kind == Reducer::Kind::kAverage ? sum_.value() / count : sum_.value());
  }

  size_t memory() const override { return sizeof(*this) + sum_.memory() + squares_.memory(); }

 private:
  bool has_sum() const { return reducer_->kind != Reducer::Kind::kCount; }
  bool has_squares() const { return reducer_->kind == Reducer::Kind::kDeviation; }

  void add_square(double number) {
    const double rounded = number * number;
    squares_.add(rounded);
    squares_.add(std::fma(number, number, -rounded));  // the rounding error
  }

  // The variance is (n * squares - sum^2) / (n * (n - 1)). The numerator is exact, so cancellation loses no digits.
  double deviation(double count) const {
    ExactSum n;
    n.add(count);
    ExactSum numerator;
    numerator.add_product(n, squares_);
    numerator.add_product(sum_.negated(), sum_);
    return std::sqrt(std::max(numerator.value(), 0.0) / (count * (count - 1)));
  }

  const Reducer* reducer_;
  uint64_t count_ = 0;
  ExactSum sum_;
  ExactSum squares_;
};

// MIN and MAX.
class Extremum final : public Accumulator {
 public:
  explicit Extremum(const Reducer& reducer)
      : column_(reducer.column), is_min_(reducer.kind == Reducer::Kind::kMin), best_(is_min_ ? HUGE_VAL : -HUGE_VAL) {}

  void add(const Row& row, Work&) override { offer(row.values[column_].to_number().value_or(NAN)); }
  void save(WireWriter& out) const override { out.real(best_); }
  bool merge(WireReader& in, Work&) override {
    offer(in.real());
    return true;
  }
  std::optional<Value> finish(Work&) override { return Value(best_); }
  size_t memory() const override { return sizeof(*this); }

 private:
  void offer(double number) {
    if (is_min_ ? number < best_ : number > best_) best_ = number;
  }

  Column column_;
  bool is_min_;
  double best_;
};

// QUANTILE, by the nearest-rank method.
class Quantile final : public Accumulator {
 public:
  explicit Quantile(const Reducer& reducer) : reducer_(&reducer) {}

  void add(const Row& row, Work& work) override {
    insert(row.values[reducer_->column].to_number().value_or(NAN), 1, work);
  }

  void save(WireWriter& out) const override {
    out.integer(counts_.size());
    for (const auto& [number, count] : counts_) {
      out.real(number);
      out.integer(count);
    }
  }

  bool merge(WireReader& in, Work& work) override {
    for (uint64_t left = in.integer(); left > 0 && !in.failed(); --left) {
      const double number = in.real();
      insert(number, in.integer(), work);
    }
    return true;
  }

  std::optional<Value> finish(Work& work) override {
    while (!counts_.empty()) {
      const auto node = counts_.extract(counts_.begin());
      if (passed_ == 0 || static_cast<double>(passed_) / static_cast<double>(total_) < reducer_->quantile)
        result_ = node.key();
      passed_ += node.mapped();
      work.charge(Work::kTreeAccess);
      if (work.exhausted()) return std::nullopt;
    }
    return Value(result_);
  }

  size_t memory() const override { return sizeof(*this) + counts_.size() * kMapNodeBytes; }

 private:
  void insert(double number, uint64_t count, Work& work) {
    work.charge(Work::kTreeAccess);
    if (std::isnan(number)) return;
    counts_[number] += count;
    total_ += count;
  }

  const Reducer* reducer_;
  std::map<double, uint64_t> counts_;
  uint64_t total_ = 0;
  uint64_t passed_ = 0;  // by finish()
  double result_ = NAN;
};

}  // namespace

AccumulatorPtr make_moments(const Reducer& reducer) {
  return std::make_unique<Moments>(reducer);
}

AccumulatorPtr make_extremum(const Reducer& reducer) {
  return std::make_unique<Extremum>(reducer);
}

AccumulatorPtr make_quantile(const Reducer& reducer) {
  return std::make_unique<Quantile>(reducer);
}

}  // namespace guccho::search::aggregate
