// A snapshot's walk through a tree. Each item is a std::string_view with the next piece of the document's text.
#pragma once

#include "node/store/value_walk.h"
#include "node/types/json/tree.h"

namespace guccho::json {

class TreeWalk final : public store::ValueWalk {
 public:
  TreeWalk(uint64_t id, Slot slot, const store::Entry& entry, store::SnapshotSink& sink);
  ~TreeWalk() override { memory_.preserved = nullptr; }

  size_t step(size_t budget_bytes) override;
  // The snapshot expects copied_bytes() to change only in this call and in step().
  void before_bytes_change(const void* /*data*/, size_t /*offset*/, size_t /*length*/) override {
    reported_bytes_ = preserved_.element_bytes;
  }
  size_t copied_bytes() const override { return reported_bytes_; }

 private:
  // A container whose closing bracket is still to come.
  struct Level {
    Kind kind;
    std::vector<Chunk*> chunks;
    size_t chunk = 0;
    size_t offset = 0;
  };

  void enter(Value container);
  void print_next_chunk();

  TreeMemory& memory_;
  Preserved preserved_;
  size_t reported_bytes_ = 0;
  std::vector<Level> levels_;
  Buffer text_;
};

}  // namespace guccho::json
