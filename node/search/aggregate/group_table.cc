// The table of GROUPBY. A record is the keys of a group and the states of its reducers.
#include <map>

#include "node/search/aggregate/table.h"

namespace guccho::search::aggregate {
namespace {

class GroupTable final : public Table {
 public:
  GroupTable(const Grouping& grouping, std::string* partial)
      : grouping_(&grouping), partial_(partial), keys_(grouping.keys.size()) {}

  bool admit(Row&, Work&) const override { return true; }
  Status add(Row row, Work& work) override { return add_combinations(row, 0, work); }

  void save() override {
    while (!groups_.empty()) save_group(groups_.begin());
  }

  bool merge(WireReader& in, Work& work) override {
    const std::optional<std::vector<Value>> keys = load_values(in, keys_.size());
    if (!keys) return false;
    const auto entry = group_of(*keys, work);
    for (const AccumulatorPtr& accumulator : entry->second.accumulators) {
      if (!accumulator->merge(in, work)) return false;
    }
    update_memory(entry);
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

  using Groups = std::map<std::string, Group>;  // by rank; a tree grows without the pauses of rehashing

  static constexpr size_t kMostCollectedBytes = size_t{4} << 20;
  // The merger reads a record in one step.
  static constexpr size_t kMostCollectedGroupBytes = size_t{256} << 10;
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

  Status accumulate(Groups::iterator entry, const Row& row, Work& work) {
    for (const AccumulatorPtr& accumulator : entry->second.accumulators) {
      accumulator->add(row, work);
      if (Status allowed = work.check_row(); !allowed) return allowed;
    }
    update_memory(entry);
    const bool too_big = bytes_ > kMostCollectedBytes || entry->second.bytes > kMostCollectedGroupBytes;
    if (partial_ != nullptr && too_big) save_group(entry);
    return {};
  }

  void save_group(Groups::iterator entry) {
    const Group& group = entry->second;
    WireWriter out(*partial_);
    out.integer(kRecordTag);
    save_values(group.values, out);
    for (const AccumulatorPtr& accumulator : group.accumulators) accumulator->save(out);
    bytes_ -= group.bytes;
    groups_.erase(entry);
  }

  Groups::iterator group_of(const std::vector<Value>& keys, Work& work) {
    rank_.clear();
    for (const Value& key : keys) key.append_sort_key(rank_);
    work.charge(access_cost());
    work.charge_bytes(rank_.size());
    const auto [entry, is_new] = groups_.try_emplace(rank_);
    if (!is_new) return entry;
    Group& group = entry->second;
    group.values = keys;
    for (const Reducer& reducer : grouping_->reducers) group.accumulators.push_back(reducer.make_accumulator(reducer));
    return entry;
  }

  void update_memory(Groups::iterator entry) {
    auto& [rank, group] = *entry;
    bytes_ -= group.bytes;
    group.bytes = kMapNodeBytes + rank.size() + sizeof(Group) + memory_of(group.values);
    for (const AccumulatorPtr& accumulator : group.accumulators) group.bytes += accumulator->memory();
    bytes_ += group.bytes;
  }

  const Grouping* grouping_;
  std::string* partial_;
  Groups groups_;
  size_t bytes_ = 0;
  // These buffers are reused for each row.
  std::vector<Value> keys_;
  std::string rank_;
};

}  // namespace

TablePtr make_group_table(const Grouping& grouping, std::string* partial) {
  return std::make_unique<GroupTable>(grouping, partial);
}

}  // namespace guccho::search::aggregate
