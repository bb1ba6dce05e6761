// A snapshot's walk through the tables of a big sketch. Each item is a WalkedPage. The walk copies a page that changes
// ahead of it. Codecs and recipes take the head and the tail when the walk begins.
#pragma once

#include <unordered_map>

#include "node/store/value_walk.h"
#include "node/types/sketches/format.h"

namespace guccho::sketches {

// A sketch's tables, and the pages that they had at some moment.
struct Outline {
  Outline(const Format& format, const Sketch& sketch);

  // The part of a page that belongs to the tables. It is empty if the page is missing.
  std::string_view cut(uint64_t index, std::string_view page) const {
    return page.substr(0, size_of_page(table_ends.back(), index));
  }

  Head head;
  std::vector<uint64_t> table_ends;
  std::vector<bool> has_page;
  bool is_sparse = false;  // more than an eighth of the pages is missing
};

struct WalkedPage {
  const Outline& outline;
  uint64_t index;
  std::string_view bytes;  // empty if the page was missing
};

class Walk final : public store::ValueWalk {
 public:
  Walk(const Format& format, uint64_t id, Slot slot, const store::Entry& entry, store::SnapshotSink& sink);

  // Precedes each change of a page. Returns whether it made a copy.
  bool keep_page(uint64_t index);

  size_t step(size_t budget_bytes) override;
  // The snapshot expects copied_bytes() to change only in this call and in step().
  void before_bytes_change(const void* /*data*/, size_t /*offset*/, size_t /*length*/) override { count_copies(); }
  size_t copied_bytes() const override { return copied_bytes_; }

 private:
  void count_copies();

  const store::Type type_;
  const Sketch& sketch_;
  const Outline outline_;
  std::unordered_map<uint64_t, std::string> kept_;
  size_t copied_bytes_ = 0;
  uint64_t next_page_ = 0;
};

}  // namespace guccho::sketches
