// A key's JSON value. A small document is one block of packed bytes, and a big one is a Tree.
#pragma once

#include "node/store/keyspace.h"
#include "node/types/json/tree.h"

namespace guccho::json {

// Null for a block.
inline Tree* tree_of(const store::Entry& entry) {
  const store::External value = entry.external();
  return value.is_structure() ? static_cast<Tree*>(value.structure()) : nullptr;
}
inline Value root_of(const store::Entry& entry) {
  const Tree* tree = tree_of(entry);
  return tree != nullptr ? tree->root() : Value(static_cast<const char*>(entry.external().data));
}

// Its changes reach snapshots and the undo journal, and keep the key's expiry. They check no limits: see Editor.
class Document {
 public:
  static constexpr size_t kMostBlockBytes = 4096;

  // `entry` is null for an absent key.
  Document(store::Keyspace& keyspace, const store::KeyRef& key, store::Entry* entry)
      : keyspace_(&keyspace), key_(key), entry_(entry) {}

  const store::KeyRef& key() const { return key_; }
  store::Entry* entry() const { return entry_; }
  bool exists() const { return entry_ != nullptr; }
  Value root() const { return root_of(*entry_); }
  // The same key, after another Document may have changed it.
  Document reopened() const { return {*keyspace_, key_, keyspace_->find(key_)}; }

  // The new bytes must not lie in this document.
  void assign(Value root);
  void splice(const Splice& splice, Buffer& scratch);
  void erase();

 private:
  void journal_inverse(const Splice& splice, Buffer& scratch) const;

  store::Keyspace* keyspace_;
  store::KeyRef key_;
  store::Entry* entry_;
};

// The memory of a value with all that it holds. Linear in a chunked container.
size_t memory_of(Value value);
// The same for the elements that the splice removes from `container`. Their packed copy is not larger.
size_t removed_bytes(Value container, const Splice& splice);

}  // namespace guccho::json
