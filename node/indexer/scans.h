// One worker's part of the answer to a question, made in steps.
#pragma once

#include "node/indexer/live_index.h"
#include "node/search/catalog/question.h"

namespace guccho::indexer {

class Scan {
 public:
  virtual ~Scan() = default;

  virtual Result<search::Progress> step(const search::Visibility& visibility, size_t budget) = 0;
  // Of the result so far.
  virtual size_t memory() const { return 0; }
  virtual std::string take_partial() = 0;
};

// The question and the index must outlive the scan.
std::unique_ptr<Scan> make_scan(const search::ParsedQuestion& question, LiveIndex& index,
                                json::Budget::RoomCheck has_room);

}  // namespace guccho::indexer
