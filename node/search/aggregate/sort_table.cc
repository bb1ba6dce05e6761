// The table of SORTBY and LIMIT. It keeps the rows of the lowest ranks. A record is a rank and all values of its row.
#include <map>

#include "node/search/aggregate/table.h"

namespace guccho::search::aggregate {
namespace {

class SortTable final : public Table {
 public:
  SortTable(const Sorting& sorting, size_t width, std::string* partial)
      : keys_(sorting.keys),
        width_(width),
        capacity_(sorting.offset + sorting.count),
        to_skip_(sorting.offset),
        partial_(partial) {}

  bool admit(Row& row, Work& work) const override {
    std::string prefix;
    for (const SortKey& key : keys_) row.values[key.column].append_sort_key(prefix, key.descending);
    row.rank.insert(0, prefix);
    work.charge_bytes(row.rank.size());
    return rows_.size() < capacity_ || (capacity_ > 0 && row.rank < rows_.rbegin()->first);
  }

  Status add(Row row, Work& work) override {
    if (partial_ != nullptr && capacity_ > kMostCollectedRows) {
      save_row(row);
    } else {
      insert(std::move(row), work);
    }
    return {};
  }

  void save() override {
    while (!rows_.empty()) save_row(remove(rows_.begin()));
  }

  bool merge(WireReader& in, Work& work) override {
    const std::string_view rank = in.text();
    std::optional<std::vector<Value>> values = load_values(in, width_);
    if (!values) return false;
    insert({std::string(rank), std::move(*values)}, work);
    return true;
  }

  bool empty() const override { return rows_.empty(); }

  std::optional<Row> take(Work& work) override {
    work.charge(Work::kTreeAccess + width_);
    Row row = remove(rows_.begin());
    if (to_skip_ == 0) return row;
    --to_skip_;
    return std::nullopt;
  }

  size_t memory() const override { return bytes_; }

 private:
  using Rows = std::map<std::string, std::vector<Value>>;

  // For a higher limit, collectors send all their rows.
  static constexpr size_t kMostCollectedRows = 20'000;

  static size_t bytes_of(const Row& row) { return kMapNodeBytes + row.rank.size() + memory_of(row.values); }

  void save_row(const Row& row) {
    WireWriter out(*partial_);
    out.integer(kRecordTag);
    out.text(row.rank);
    save_values(row.values, out);
  }

  void insert(Row row, Work& work) {
    const size_t bytes = bytes_of(row);
    work.charge(Work::kTreeAccess);
    work.charge_bytes(bytes);
    if (rows_.try_emplace(std::move(row.rank), std::move(row.values)).second) bytes_ += bytes;
    if (rows_.size() > capacity_) remove(std::prev(rows_.end()));
  }

  Row remove(Rows::iterator position) {
    auto node = rows_.extract(position);
    Row row{std::move(node.key()), std::move(node.mapped())};
    bytes_ -= bytes_of(row);
    return row;
  }

  std::span<const SortKey> keys_;
  size_t width_;
  size_t capacity_;
  size_t to_skip_;
  std::string* partial_;
  Rows rows_;
  size_t bytes_ = 0;
};

}  // namespace

TablePtr make_sort_table(const Sorting& sorting, size_t width, std::string* partial) {
  return std::make_unique<SortTable>(sorting, width, partial);
}

}  // namespace guccho::search::aggregate
