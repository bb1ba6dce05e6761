// The changes of a sketch, and the steps that undo them. An undo frees the pages that its writes have allocated.
#include "node/types/sketches/editor.h"

#include "node/types/sketches/walk.h"

namespace guccho::sketches {

using store::Journal;
using store::KeyRef;
using store::Keyspace;

store::Entry* Editor::create(Keyspace& keyspace, const KeyRef& key, store::Type type, const Head& head, uint64_t size) {
  keyspace.admit(store::Feature::kSketches);
  keyspace.before_change(key);
  const Keyspace::Charge charge(keyspace, key.slot);
  store::Entry* entry = keyspace.create(key, type, 0, sizeof(store::External));
  Sketch* sketch = Sketch::make(head, keyspace.allocator());
  sketch->resize(size, keyspace.allocator());
  entry->set_external(store::External::of(sketch));
  return entry;
}

Editor::Editor(Keyspace& keyspace, const KeyRef& key, const store::Entry& entry)
    : keyspace_(keyspace), key_(key), sketch_(sketch_of(entry)) {
  keyspace.before_change(key);
  Journal* journal = Journal::of_elements(sizeof(Head));
  is_watched_ = journal != nullptr || sketch_.walk() != nullptr;
  if (journal == nullptr) return;
  journal->add([head = sketch_.head()](Keyspace& space, const KeyRef& name) {
    Editor(space, name, *space.find(name)).set_head(head);
  });
}

void Editor::write(uint64_t offset, std::string_view bytes) {
  while (!bytes.empty()) {
    const std::string_view piece = bytes.substr(0, kPageBytes - offset % kPageBytes);
    write_within_page(offset, piece);
    offset += piece.size();
    bytes.remove_prefix(piece.size());
  }
}

void Editor::write_within_page(uint64_t offset, std::string_view bytes) {
  const uint64_t index = offset / kPageBytes;
  if (const std::string_view page = sketch_.page(index); !page.empty()) {
    journal_bytes(offset, page.substr(offset % kPageBytes, bytes.size()));
  } else if (is_all_zero(bytes)) {
    return;
  } else if (Journal* journal = Journal::of_elements()) {
    journal->add(
        [index](Keyspace& space, const KeyRef& name) { Editor(space, name, *space.find(name)).drop_page(index); });
  }
  tell_walk(index);
  const Keyspace::Charge charge(keyspace_, key_.slot);
  bytes.copy(sketch_.writable_page(index, keyspace_.allocator()) + offset % kPageBytes, bytes.size());
}

void Editor::resize(uint64_t size) {
  const uint64_t old_size = sketch_.size();
  for (uint64_t index = size / kPageBytes; size < old_size && index < pages_for(old_size); ++index) {
    journal_bytes(index * kPageBytes, sketch_.page(index));
    tell_walk(index);
  }
  if (Journal* journal = Journal::of_elements()) {
    journal->add(
        [old_size](Keyspace& space, const KeyRef& name) { Editor(space, name, *space.find(name)).resize(old_size); });
  }
  const Keyspace::Charge charge(keyspace_, key_.slot);
  sketch_.resize(size, keyspace_.allocator());
}

void Editor::drop_page(uint64_t index) {
  tell_walk(index);
  const Keyspace::Charge charge(keyspace_, key_.slot);
  sketch_.drop_page(index, keyspace_.allocator());
}

void Editor::journal_bytes(uint64_t offset, std::string_view old) {
  if (Journal* journal = old.empty() ? nullptr : Journal::of_elements(old.size())) {
    journal->add([offset, copy = journal->copy(old)](Keyspace& space, const KeyRef& name) {
      Editor(space, name, *space.find(name)).write(offset, copy);
    });
  }
}

void Editor::tell_walk(uint64_t page) {
  auto* walk = static_cast<Walk*>(sketch_.walk());
  if (walk != nullptr && walk->keep_page(page)) keyspace_.before_bytes_change(&sketch_, 0, 0);
}

}  // namespace guccho::sketches
