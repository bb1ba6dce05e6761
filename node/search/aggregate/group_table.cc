// The table of GROUPBY. A record is the keys of a group and the states of its reducers.
#include <map>

#include "node/search/aggregate/table.h"

namespace guccho::search::aggregate {
namespace {

class GroupTable final : public Table {
 public:
  explicit GroupTable(const Grouping& grouping) : grouping_(&grouping), keys_(grouping.keys.size()) {}

  bool admit(Row&, Work&) const override { return true; }
  Status add(Row row, Work& work) override { return add_combinations(row, 0, work); }

  bool should_save() const override { return bytes_ > kMostCollectedBytes; }

  void save(WireWriter& out) override {
    for (const auto& [rank, group] : groups_) {
      out.integer(kRecordTag);
      save_values(group.values, out);
      for (const AccumulatorPtr& accumulator : group.accumulators) accumulator->save(out);
    }
    groups_.clear();
    bytes_ = 0;
  }

  bool merge(WireReader& in, Work& work) override {
    const std::optional<std::vector<Value>> keys = load_values(in, keys_.size());
    if (!keys) return false;
    Group& group = group_of(*keys, work);
    for (const AccumulatorPtr& accumulator : group.accumulators) {
      if (!accumulator->merge(in, work)) return false;
    }
    update_memory(group);
    return true;
  }

  bool empty() const override { return groups_.empty(); }

  std::optional<Row> take(Work& work) override {
    Group& group = groups_.begin()->second;
    work.charge(access_cost());
    for (size_t i = group.values.size() - keys_.size(); i < group.accumulators.size(); ++i) {
      std::optional<Value> result = group.accumulators[i]->finish(work);
      if (!result) return std::nullopt;
      group.values.push_back(std::move(*result));
    }
    bytes_ -= group.bytes;
    auto node = groups_.extract(groups_.begin());
    return Row{std::move(node.key()), std::move(node.mapped().values)};
  }

  size_t memory() const override { return bytes_; }

 private:
  struct Group {
    std::vector<Value> values;  // the keys, and the results that take() has finished
    std::vector<AccumulatorPtr> accumulators;
    size_t bytes = 0;
  };

  static constexpr size_t kMostCollectedBytes = size_t{4} << 20;
  static constexpr size_t kReducerCost = 5;

  size_t access_cost() const { return Work::kTreeAccess + kReducerCost * grouping_->reducers.size(); }

  // A row with lists among its keys joins one group for each combination of their elements.
  Status add_combinations(const Row& row, size_t position, Work& work) {
    if (position == keys_.size()) return accumulate(group_of(keys_, work), row, work);
    const Value null = Value::null();
    const std::span<const Value> elements = row.values[grouping_->keys[position]].elements();
    for (const Value& element : elements.empty() ? null.elements() : elements) {
      keys_[position] = element.exists() ? element : null;
      work.charge_bytes(element.memory());
      if (Status allowed = work.check_row(); !allowed) return allowed;
      if (Status added = add_combinations(row, position + 1, work); !added) return added;
    }
    return {};
  }

  Status accumulate(Group& group, const Row& row, Work& work) {
    for (const AccumulatorPtr& accumulator : group.accumulators) {
      accumulator->add(row, work);
      if (Status allowed = work.check_row(); !allowed) return allowed;
    }
    update_memory(group);
    return {};
  }

  Group& group_of(const std::vector<Value>& keys, Work& work) {
    rank_.clear();
    for (const Value& key : keys) key.append_sort_key(rank_);
    work.charge(access_cost());
    work.charge_bytes(rank_.size());
    const auto [position, is_new] = groups_.try_emplace(rank_);
    Group& group = position->second;
    if (is_new) {
      group.values = keys;
      for (const Reducer& reducer : grouping_->reducers)
        group.accumulators.push_back(reducer.make_accumulator(reducer));
    }
    return group;
  }

  // `group` is the last result of group_of().
  void update_memory(Group& group) {
    bytes_ -= group.bytes;
    group.bytes = kMapNodeBytes + rank_.size() + sizeof(Group) + memory_of(group.values);
    for (const AccumulatorPtr& accumulator : group.accumulators) group.bytes += accumulator->memory();
    bytes_ += group.bytes;
  }

  const Grouping* grouping_;
  std::map<std::string, Group> groups_;  // by rank; a tree grows without the pauses of rehashing
  size_t bytes_ = 0;
  // These buffers are reused for each row.
  std::vector<Value> keys_;
  std::string rank_;
};

}  // namespace

TablePtr make_group_table(const Grouping& grouping) {
  return std::make_unique<GroupTable>(grouping);
}

}  // namespace guccho::search::aggregate
