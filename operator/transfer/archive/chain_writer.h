// Appends segments to a chain in a store.
#pragma once

#include "operator/transfer/archive/log_scanner.h"
#include "operator/transfer/backups/chain.h"
#include "operator/transfer/store/spool.h"

namespace guccho::transfer {

struct SegmentDraft {
  struct Part {
    SegmentPiece piece;
    std::shared_ptr<const Spool> file;
    uint64_t begin = 0;  // in the file
  };
  std::vector<Part> parts = {};
  std::vector<std::pair<StreamId, LoggedFlush>> flushes = {};
  std::vector<std::pair<StreamId, LoggedDeletions>> deletions = {};
  std::vector<Moment> moments = {};
};

// One thread at a time. A step that fails may be repeated.
class ChainWriter {
 public:
  // `last` is the name of the segment with that head; empty: the base.
  ChainWriter(Store& store, Backup base, std::string last, SegmentHead head)
      : store_(store), base_(std::move(base)), last_(std::move(last)), head_(std::move(head)) {}

  const Store& store() const { return store_; }
  const Backup& base() const { return base_; }
  const std::string& last() const { return last_; }
  const SegmentHead& head() const { return head_; }

  Status append(const SegmentDraft& draft);
  // Records how far the chain reaches at least, so that a missing last segment shows.
  Status close();

 private:
  Status store_segment(SegmentHead head, const GiveBytes& body);

  Store& store_;
  const Backup base_;
  std::string last_;
  SegmentHead head_;
};

}  // namespace guccho::transfer
