// A big document, whose root is a chunked container.
#pragma once

#include "node/types/json/container.h"
#include "node/types/json/packing.h"

namespace guccho::json {

class Tree final : public store::Structure {
 public:
  // Makes a deep copy of an array or an object.
  static Tree* make(store::SlabAllocator& slabs, Value root);

  Value root() const { return Value(root_.data()); }
  // RDB has the length before the text, so a walk must know it at its start.
  size_t text_bytes() const { return text_bytes_; }
  TreeMemory& memory() { return memory_; }
  void splice(Splice splice, Buffer& scratch);

  size_t elements() const override { return memory_.chunks; }
  size_t bytes() const override { return bytes_; }
  Structure* copy(store::SlabAllocator& slabs) const override { return make(slabs, root()); }
  bool drain(size_t& budget, store::SlabAllocator& slabs) override;
  void defragment(const Move& move, store::SlabAllocator& /*slabs*/) override { root().chunked()->defragment(move); }
  void change_allocator(store::SlabAllocator& slabs) override { memory_.slabs = &slabs; }

 private:
  Tree(store::SlabAllocator& slabs, Value root);
  ~Tree() = default;

  TreeMemory memory_;
  Container* left_to_free_;
  const Container::Reference root_;
  size_t text_bytes_;
  size_t bytes_ = 0;
};

}  // namespace guccho::json
