// COUNT_DISTINCT, TOLIST, FIRST_VALUE and RANDOM_SAMPLE. Each ranks the values in its own way, keeps one value for each
// rank, and drops the highest ranks beyond its capacity.
#define XXH_INLINE_ALL
#include <xxhash.h>

#include <map>

#include "node/search/aggregate/reducer.h"

namespace guccho::search::aggregate {
namespace {

std::string sort_key_of(const Value& value, bool descending = false) {
  std::string key;
  value.append_sort_key(key, descending);
  return key;
}

// The hash has no seed, since all nodes must agree on it. A collision is harmless.
std::string shuffled(const std::string& rank) {
  const uint64_t hash = XXH3_64bits(rank.data(), rank.size());
  return std::string(reinterpret_cast<const char*>(&hash), sizeof hash) + rank;
}

class Selection final : public Accumulator {
 public:
  explicit Selection(const Reducer& reducer) : reducer_(&reducer) {}

  void add(const Row& row, Work& work) override {
    const Value& value = row.values[reducer_->column];
    if (is(kFirstValue)) {
      const std::optional<SortKey>& by = reducer_->by;
      return offer(by ? sort_key_of(row.values[by->column], by->descending) + row.rank : row.rank, value, work);
    }
    if (!value.exists()) return;
    if (is(kRandomSample)) return offer(shuffled(row.rank), value, work);
    if (is(kCountDistinct)) return offer(sort_key_of(value), Value(), work);
    for (const Value& element : value.elements()) {
      if (!work.check_row()) return;  // The caller reports the error.
      offer(sort_key_of(element), element, work);
    }
  }

  void save(WireWriter& out) const override {
    out.integer(values_.size());
    for (const auto& [rank, value] : values_) {
      out.text(rank);
      value.save(out);
    }
  }

  bool merge(WireReader& in, Work& work) override {
    for (uint64_t left = in.integer(); left > 0 && !in.failed(); --left) {
      std::string rank(in.text());
      const std::optional<Value> value = Value::load(in);
      if (!value) return false;
      offer(std::move(rank), *value, work);
    }
    return true;
  }

  std::optional<Value> finish(Work& work) override {
    if (is(kFirstValue)) return values_.empty() ? Value::null() : values_.begin()->second.or_null();
    if (!is(kCountDistinct)) list_.reserve(values_.size());
    while (!values_.empty()) {
      auto node = values_.extract(values_.begin());
      if (!is(kCountDistinct)) list_.push_back(std::move(node.mapped()));
      ++count_;
      work.charge(Work::kTreeAccess);
      if (work.exhausted()) return std::nullopt;
    }
    return is(kCountDistinct) ? Value::count(count_) : Value(std::move(list_));
  }

  size_t memory() const override { return sizeof(*this) + bytes_; }

 private:
  using enum Reducer::Kind;

  bool is(Reducer::Kind kind) const { return reducer_->kind == kind; }
  static size_t bytes_of(const std::string& rank, const Value& value) {
    return kMapNodeBytes + rank.size() + value.memory();
  }

  void offer(std::string rank, const Value& value, Work& work) {
    const size_t bytes = bytes_of(rank, value);
    work.charge_bytes(bytes);
    if (values_.try_emplace(std::move(rank), value).second) bytes_ += bytes;
    if (values_.size() <= reducer_->most_values) return;
    const auto dropped = values_.extract(std::prev(values_.end()));
    bytes_ -= bytes_of(dropped.key(), dropped.mapped());
  }

  const Reducer* reducer_;
  std::map<std::string, Value> values_;
  size_t bytes_ = 0;
  // The values that finish() has taken from `values_` so far.
  std::vector<Value> list_;
  size_t count_ = 0;
};

}  // namespace

AccumulatorPtr make_selection(const Reducer& reducer) {
  return std::make_unique<Selection>(reducer);
}

}  // namespace guccho::search::aggregate
