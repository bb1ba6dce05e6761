// Blocks, trees and their undo steps.
#include "node/types/json/document.h"

#include "node/base/copy.h"

namespace guccho::json {

void Document::assign(Value root) {
  const std::optional<UnixMillis> expiry = exists() ? entry_->expiry() : std::nullopt;
  // The keyspace hands an erased tree to a snapshot or a journal, or frees it in steps.
  if (exists() && tree_of(*entry_) != nullptr) erase();
  keyspace_->before_change(key_);
  const store::Keyspace::Charge charge(*keyspace_, key_.slot);
  store::SlabAllocator& slabs = keyspace_->allocator();
  const store::External old = exists() ? entry_->external() : store::External();
  if (!exists()) entry_ = keyspace_->create(key_, store::Type::kJson, 0, sizeof(store::External), expiry);

  const std::string_view bytes = root.bytes();
  if (root.is_container() && bytes.size() > kMostBlockBytes) {
    entry_->set_external(store::External::of(Tree::make(slabs, root)));
  } else {
    const auto capacity = static_cast<uint32_t>(store::SlabAllocator::usable(bytes.size()));
    void* block = capacity == old.capacity ? old.data : slabs.allocate(capacity);
    std::memcpy(block, bytes.data(), bytes.size());
    entry_->set_external({block, static_cast<uint32_t>(bytes.size()), capacity});
    if (block == old.data) return;
  }
  if (old.data != nullptr) slabs.free(old.data, old.capacity);
}

void Document::splice(const Splice& splice, Buffer& scratch) {
  Tree* tree = tree_of(*entry_);
  if (tree == nullptr) {
    scratch.clear();
    pack_spliced(scratch, root(), splice);
    return assign(Value(scratch.data()));
  }
  keyspace_->before_change(key_);
  if (store::Journal::of_elements() != nullptr) journal_inverse(splice, scratch);
  const store::Keyspace::Charge charge(*keyspace_, key_.slot);
  tree->splice(splice, scratch);
  // This makes the snapshot count the chunks that the splice has preserved.
  if (tree->walk() != nullptr) keyspace_->before_bytes_change(tree, 0, 0);
}

void Document::erase() {
  keyspace_->erase(key_);
  entry_ = nullptr;
}

void Document::journal_inverse(const Splice& splice, Buffer& scratch) const {
  const Value container = root().at(splice.container);
  const std::string_view location(reinterpret_cast<const char*>(splice.container.data()),
                                  splice.container.size_bytes());
  // The removed elements exist in `scratch` too.
  store::Journal* journal = store::Journal::of_elements(location.size() + 2 * removed_bytes(container, splice));
  if (journal == nullptr) return;
  scratch.clear();
  pack_elements(scratch, container, splice.position, splice.removed);
  const Splice inverse{{}, splice.position, splice.added.count, {journal->copy(scratch.view()), splice.removed}};
  journal->add([inverse, unaligned = journal->copy(location)](store::Keyspace& keyspace, const store::KeyRef& key) {
    std::vector<uint32_t> positions(unaligned.size() / sizeof(uint32_t));
    copy_bytes(unaligned, positions.data());
    Buffer own_scratch;
    Document(keyspace, key, keyspace.find(key))
        .splice({positions, inverse.position, inverse.removed, inverse.added}, own_scratch);
  });
}

size_t memory_of(Value value) {
  return value.chunked() != nullptr ? value.chunked()->measure_memory() : value.bytes().size();
}

size_t removed_bytes(Value container, const Splice& splice) {
  size_t bytes = 0;
  Children each = container.children(splice.position);
  for (uint32_t left = splice.removed; left > 0; --left, ++each)
    bytes += (*each).packed_name().size() + memory_of((*each).value);
  return bytes;
}

}  // namespace guccho::json
