// The documents that match a query's clauses and that the query may see.
#pragma once

#include "node/search/index/execution/gathering.h"

namespace guccho::search::indexing {

// It ignores documents that were created after it. Such a key may already have been found under another ID.
class Selection {
 public:
  Selection(Contents& contents, const Query& query, const Statistics* statistics);
  Selection(const Selection&) = delete;

  void begin_step(const Visibility& visibility, size_t budget);
  Budget& budget() { return evaluation_.budget; }

  // The functions below require that this has returned true. It may be called again with a higher number.
  bool prepare(size_t most_tests);
  size_t estimate();
  bool has_all_documents() const;

  // Makes the document the current one.
  bool test(DocumentId id);
  // Walks in the order of IDs, and returns true with a match as the current document. Returns false at the end of
  // the walk or of the budget. Each step advances.
  bool find_next();
  bool at_end() const { return next_ >= id_limit_; }
  void rewind_to(DocumentId id);

  // These are about the current document, which must match.
  DocumentId id() const { return evaluation_.id; }
  std::string_view key() const { return evaluation_.record->name(); }
  bool is_tentative() const { return std::ranges::binary_search(visibility_.tentative, id()); }
  void give(MatchSink& sink, std::optional<double> knn_distance = std::nullopt);

 private:
  bool look_up_keys();
  DocumentId seek(DocumentId from);
  void fill_batch();

  const Query& query_;
  Evaluation evaluation_;
  Plan plan_;
  Gathering gathering_;
  Visibility visibility_;
  std::optional<size_t> prepared_for_;
  IdSet in_keys_;
  size_t next_key_ = 0;
  std::vector<double> distances_;

  DocumentId id_limit_;
  DocumentId next_ = 0;
  bool advanced_ = false;  // in this step
  DocumentId next_replaced_ = 0;
  // The records of several candidates are prefetched together, so that their cache misses overlap.
  std::array<DocumentId, 16> batch_{};
  std::span<const DocumentId> untested_;
  DocumentId after_batch_ = 0;
};

}  // namespace guccho::search::indexing
