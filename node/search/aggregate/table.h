// The sorted rows or the groups of one stage.
//
// A partial result is kPartialFormat, then any number of records of the first table, each behind kRecordTag, then
// kEndTag and the number of rows that entered that table. Records come in any order, and a group may have several.
#pragma once

#include "node/search/aggregate/plan.h"

namespace guccho::search::aggregate {

inline constexpr uint64_t kPartialFormat = 1;
inline constexpr uint64_t kRecordTag = 1;
inline constexpr uint64_t kEndTag = 2;

class Table {
 public:
  virtual ~Table() = default;

  // Must precede add(), and needs only the operands. Returns false if the row cannot be part of the result.
  virtual bool admit(Row& row, Work& work) const = 0;
  virtual Status add(Row row, Work& work) = 0;

  // Appends all that is left in a collector's table to its partial result.
  virtual void save() = 0;
  // Adds one record. Returns false for invalid bytes. The caller checks for a read past the end.
  virtual bool merge(WireReader& in, Work& work) = 0;

  virtual bool empty() const = 0;
  // Requires !empty(). Each call makes progress, but not each one yields a row.
  virtual std::optional<Row> take(Work& work) = 0;
  virtual size_t memory() const = 0;
};

using TablePtr = std::unique_ptr<Table>;

// `partial` is null in the merger. A collector's table stays small, so that save() takes only a few milliseconds, and
// appends what does not fit to `partial` at once.
TablePtr make_sort_table(const Sorting& sorting, size_t width, std::string* partial);
TablePtr make_group_table(const Grouping& grouping, std::string* partial);

inline TablePtr make_table(const Stage& stage, std::string* partial = nullptr) {
  if (const auto* sorting = std::get_if<Sorting>(&stage.table)) return make_sort_table(*sorting, stage.width, partial);
  return make_group_table(std::get<Grouping>(stage.table), partial);
}

}  // namespace guccho::search::aggregate
