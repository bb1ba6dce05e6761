// Counts the work of a step, in units of about 10 ns.
#pragma once

#include <cstdint>

#include "node/base/result.h"
#include "node/search/aggregate/limits.h"

namespace guccho::search::aggregate {

class Work {
 public:
  static constexpr size_t kTreeAccess = 40;

  explicit Work(size_t budget = SIZE_MAX) : budget_(budget) {}

  void charge(size_t units) { spent_ += units; }
  void charge_bytes(size_t bytes) { spent_ += 1 + bytes / kBytesPerUnit; }
  size_t spent() const { return spent_; }
  bool exhausted() const { return spent_ > budget_; }

  // A step cannot end within a row, so the work for one row has a limit. Charges between these two calls must depend
  // only on that row, or the error would depend on how the documents are divided.
  void begin_row() { row_start_ = spent_; }
  Status check_row() const {
    if (spent_ - row_start_ > kMostRowWork) return fail("The aggregation needs too much work for a single row");
    return {};
  }

 private:
  static constexpr size_t kBytesPerUnit = 4;

  size_t budget_;
  size_t spent_ = 0;
  size_t row_start_ = 0;
};

}  // namespace guccho::search::aggregate
