// Finds the container that a splice changes, and keeps the tree's sizes.
#include "node/types/json/tree.h"

#include "node/types/json/text.h"

namespace guccho::json {

Tree::Tree(store::SlabAllocator& slabs, Value root)
    : memory_{&slabs},
      left_to_free_(Container::make(memory_, root)),
      root_(left_to_free_->reference()),
      text_bytes_(text_size(root)) {}

Tree* Tree::make(store::SlabAllocator& slabs, Value root) {
  const size_t used = slabs.used();
  auto* tree = new (slabs.allocate(sizeof(Tree))) Tree(slabs, root);
  tree->bytes_ = slabs.used() - used;
  return tree;
}

void Tree::splice(Splice splice, Buffer& scratch) {
  Container* container = root().chunked();
  Element inner{.value = root()};
  while (!splice.container.empty() && inner.value.chunked() != nullptr) {
    container = inner.value.chunked();
    inner = inner.value.child(splice.container.front());
    splice.container = splice.container.subspan(1);
  }
  text_bytes_ += static_cast<size_t>(text_growth(inner.value.at(splice.container), splice));
  const size_t used = memory_.slabs->used();
  if (inner.value.chunked() != nullptr) {
    inner.value.chunked()->splice(memory_, splice.position, splice.removed, splice.added);
  } else {
    // The splice lies within one packed element, which is replaced.
    scratch.clear();
    scratch.append(inner.packed_name());
    pack_spliced(scratch, inner.value, splice);
    container->splice(memory_, inner.position, 1, {scratch.view(), 1});
  }
  bytes_ += memory_.slabs->used() - used;
}

bool Tree::drain(size_t& budget, store::SlabAllocator& slabs) {
  left_to_free_ = Container::free_some(memory_, left_to_free_, budget);
  if (left_to_free_ != nullptr) return true;
  this->~Tree();
  slabs.free(this, sizeof(Tree));
  return false;
}

}  // namespace guccho::json
