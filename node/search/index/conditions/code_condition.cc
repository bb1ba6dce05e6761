// Gathers from the sorted codes of a field, and tests the codes of a record.
#include "node/search/index/conditions/code_condition.h"

namespace guccho::search::indexing {
namespace {

constexpr size_t kHaversineCost = 8;

// Zero has two codes.
CodeRange codes_equal_to(double number) {
  if (number == 0) return {code_of_number(-0.0), code_of_number(0.0)};
  return {code_of_number(number), code_of_number(number)};
}

}  // namespace

CodeCondition::CodeCondition(Evaluation& evaluation, const NumericRange& range)
    : GatheringCondition(evaluation), field_(range.field) {
  const CodeRange min = codes_equal_to(range.min);
  const CodeRange max = codes_equal_to(range.max);
  ranges_.push_back({range.min_exclusive ? min.last + 1 : min.first, range.max_exclusive ? max.first - 1 : max.last});
}

// The centre is rounded like the points, so that the smallest circle around a point has that point.
CodeCondition::CodeCondition(Evaluation& evaluation, const GeoCircle& circle)
    : GatheringCondition(evaluation),
      field_(circle.field),
      centre_(point_of_code(code_of_point({circle.longitude, circle.latitude}))),
      metres_(circle.metres),
      ranges_(cover_circle(*centre_, metres_)) {}

bool CodeCondition::gather_step(Budget& budget) {
  const SortedSet<CodeEntry>& entries = evaluation_.contents.codes[field_];
  for (; next_range_ < ranges_.size(); ++next_range_, next_entry_.reset()) {
    const CodeRange range = ranges_[next_range_];
    auto entry = entries.lower_bound(next_entry_.value_or(CodeEntry{range.first, 0}));
    for (; !entry.at_end() && entry->code <= range.last; entry.next(), budget.spend(1)) {
      if (budget.exhausted()) {
        next_entry_ = *entry;
        return false;
      }
      documents_.insert(entry->id);
    }
    budget.spend(kLookupCost);
  }
  return true;
}

bool CodeCondition::contains(Code code) {
  evaluation_.budget.spend(centre_ ? kHaversineCost : 1);
  if (centre_) return metres_between(*centre_, point_of_code(code)) <= metres_;
  return code >= ranges_.front().first && code <= ranges_.front().last;
}

bool CodeCondition::test() {
  const auto codes = evaluation_.record->codes(*evaluation_.contents.layout.fields[field_].codes);
  return std::ranges::any_of(codes, [&](Code code) { return contains(code); });
}

}  // namespace guccho::search::indexing
