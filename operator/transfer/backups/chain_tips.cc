// A chain without branches costs one listing and one head.
#include "operator/transfer/backups/chain_tips.h"

#include <algorithm>
#include <ranges>

#include "operator/transfer/backups/chain.h"
#include "operator/transfer/backups/lineage.h"

namespace guccho::transfer {
namespace {

class TipFinder {
 public:
  TipFinder(const ChainReader& reader, Backup& base) : reader_(reader), base_(base) {
    names_[0] = {""};
    for (const auto& [name, file] : reader.listed()) {
      names_[segment_number(name)].push_back(name);
      base.last_stored = std::max(base.last_stored, file.modified);
    }
  }

  std::vector<ChainTip> find() {
    add_last();
    for (const auto& [number, names] : names_) {
      if (names.size() > 1 && number < last_number_) add_ended_branches(number, names);
    }
    // chain.json shows that segments are missing at the end.
    if (base_.chain && !has_tip(base_.chain->last_segment) && is_beyond_listing(*base_.chain))
      tips_.push_back(*base_.chain);
    return std::move(tips_);
  }

 private:
  // Damage at the end leaves the earlier times usable.
  void add_last() {
    constexpr size_t kMostTries = 5;
    for (const auto& [number, names] : std::views::take(std::views::reverse(names_), kMostTries)) {
      last_number_ = number;
      for (const std::string& name : names) add(name);
      if (!tips_.empty()) return;
    }
  }

  void add_ended_branches(uint64_t number, std::vector<std::string> names) {
    const auto next = names_.find(number + 1);
    for (const std::string& name : next != names_.end() ? next->second : std::vector<std::string>()) {
      if (const std::optional<SegmentHead> head = read(name)) std::erase(names, head->previous);
    }
    for (const std::string& name : names) add(name);
  }

  void add(const std::string& name) {
    const std::optional<SegmentHead> head = read(name);
    if (!head) return;
    tips_.push_back({.last_segment = name,
                     .coverage = head->coverage,
                     .place = log_place_of(*base_.manifest, head->moments.back(), head->coverage),
                     .stored = name.empty() ? base_.last_stored : reader_.listed().at(name).modified,
                     .is_closed = base_.chain && base_.chain->last_segment == name});
  }

  std::optional<SegmentHead> read(const std::string& name) {
    Result<SegmentHead> head = reader_.read_head(name);
    if (!head) base_.chain_problem = head.error().text;
    return head ? std::optional(std::move(*head)) : std::nullopt;
  }

  bool has_tip(const std::string& name) const { return std::ranges::count(tips_, name, &ChainTip::last_segment) != 0; }
  bool is_beyond_listing(const ChainTip& end) const {
    return tips_.empty() || segment_number(end.last_segment) > last_number_ ||
           (!end.last_segment.empty() && !reader_.listed().contains(end.last_segment));
  }

  const ChainReader& reader_;
  Backup& base_;
  std::map<uint64_t, std::vector<std::string>> names_;  // by number; the base has 0
  uint64_t last_number_ = 0;                            // the greatest with a segment that can be read
  std::vector<ChainTip> tips_;
};

bool is_older_tip(const ChainTip& one, const ChainTip& other) {
  const std::partial_ordering order = order_in_log(one.place, other.place);
  return std::is_lt(order) || (!std::is_gt(order) && one.coverage.newest < other.coverage.newest);
}

void read_tips(Store& store, Backup& base) {
  const Result<ChainReader> reader = ChainReader::open(store, base);
  if (!reader) {
    base.chain_problem = reader.error().text;
    return;
  }
  base.branches = TipFinder(*reader, base).find();
  if (base.branches.empty()) return;
  const auto newest = std::ranges::max_element(base.branches, is_older_tip);
  base.chain = std::move(*newest);
  base.branches.erase(newest);
}

}  // namespace

Result<Catalog> read_catalog_with_chains(Store& store) {
  Result<Catalog> catalog = read_catalog(store);
  if (!catalog) return catalog;
  for (Backup& backup : catalog->backups) {
    if (backup.is_base()) read_tips(store, backup);
  }
  assign_holds(catalog->backups);
  return catalog;
}

}  // namespace guccho::transfer
