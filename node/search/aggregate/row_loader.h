// Fills the row of one match from the index and from its key.
#pragma once

#include "node/search/aggregate/plan.h"
#include "node/search/request/request.h"

namespace guccho::search::aggregate {

class RowLoader {
 public:
  RowLoader(const Index& index, KeyReader& reader, const Match& match, Work& work)
      : index_(&index), reader_(&reader), match_(&match), work_(&work) {}

  // Runs the loads whose `is_operand` equals `operands`.
  Status fill(Row& row, std::span<const Load> loads, bool operands);

 private:
  Value read(const Load& load);
  Value read_number(const Load& load);
  Value read_whole();
  // Opens the key at the first call.
  KeyReader& key();

  const Index* index_;
  KeyReader* reader_;
  const Match* match_;
  Work* work_;
  bool is_open_ = false;
  size_t bytes_ = 0;
};

}  // namespace guccho::search::aggregate
