// Collects and orders matches.
#include "node/types/json/matches.h"

#include <bit>

namespace guccho::json {

void Matches::run(Query query, Value root, Budget& budget, bool locates) {
  budget_ = &budget;
  locates_ = locates;
  values_.clear();
  Evaluator(root, budget).run(query, root, *this);
  if (budget.failed()) values_.clear();
}

bool Matches::add(Value value, Location location) {
  if (!budget_->allows_matches(size() + 1) || !reserve_more(values_, 1, *budget_)) return false;
  values_.push_back(value);
  if (!locates_) return true;
  if (!reserve_more(positions_, location.size(), *budget_) || !reserve_more(ends_, 1, *budget_)) return false;
  positions_.insert(positions_.end(), location.begin(), location.end());
  ends_.push_back(static_cast<uint32_t>(positions_.size()));
  return budget_->spend(location.size());
}

void Matches::find(Query query, Value root, Budget& budget) {
  run(query, root, budget, false);
}

void Matches::locate(Query query, Value root, Budget& budget) {
  positions_.clear();
  ends_.clear();
  order_.clear();
  run(query, root, budget, true);
  if (!reserve_more(order_, size(), budget)) values_.clear();
  for (auto match = static_cast<uint32_t>(size()); match > 0; --match) order_.push_back(match - 1);
  const auto is_later = [this](uint32_t a, uint32_t b) {
    return std::ranges::lexicographical_compare(location(b), location(a));
  };
  if (std::ranges::is_sorted(order_, is_later)) return;
  if (budget.spend((size() + positions_.size() / 16) * static_cast<size_t>(std::bit_width(size())))) {
    std::ranges::sort(order_, is_later);
  } else {
    values_.clear();
    order_.clear();
  }
}

void Matches::keep_outermost() {
  const auto lies_within = [](Location inner, Location outer) {
    return std::ranges::mismatch(inner, outer).in2 == outer.end();
  };
  size_t kept = 0;
  for (const uint32_t match : order_) {
    while (kept > 0 && lies_within(location(order_[kept - 1]), location(match))) --kept;
    order_[kept++] = match;
  }
  order_.resize(kept);
}

}  // namespace guccho::json
