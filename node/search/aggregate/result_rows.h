// The finished rows of an aggregation, until replies have taken them.
#pragma once

#include <deque>

#include "node/resp/writer.h"
#include "node/search/aggregate/plan.h"

namespace guccho::search::aggregate {

// A cursor may keep the rows for minutes, so they are packed into chunks, which are small and quick to free.
class ResultRows {
 public:
  explicit ResultRows(const Plan& plan);

  void add(const Row& row, Work& work);
  size_t size() const { return size_; }
  size_t memory() const { return bytes_; }
  // Of the next rows.
  size_t packed_bytes(size_t most_rows) const;

  // Writes a whole reply, and removes its rows.
  void write(resp::ReplyWriter& reply, uint64_t total, size_t most_rows);
  // Writes one row as a map, and removes it.
  void write_next_row(resp::ReplyWriter& reply);

 private:
  std::string pack(const Row& row) const;

  const Plan* plan_;
  std::vector<std::string_view> sorted_names_;  // of the plan's properties
  std::deque<std::string> chunks_;
  WireReader unread_{{}};  // the rest of the first chunk, once writing has begun there
  size_t size_ = 0;
  size_t bytes_ = 0;
};

}  // namespace guccho::search::aggregate
