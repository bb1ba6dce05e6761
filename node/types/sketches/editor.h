// Changes the sketch at a key. Each change first tells a snapshot's walk and the undo journal what it replaces.
#pragma once

#include "node/store/keyspace.h"
#include "node/types/sketches/sketch.h"

namespace guccho::sketches {

class Editor {
 public:
  // Makes an absent key, whose array has `size` zeros.
  static store::Entry* create(store::Keyspace& keyspace, const store::KeyRef& key, store::Type type, const Head& head,
                              uint64_t size);

  // Announces a change of the key.
  Editor(store::Keyspace& keyspace, const store::KeyRef& key, const store::Entry& entry);

  const Sketch& sketch() const { return sketch_; }

  template <class Shape>
  void set_shape(const Shape& shape) {
    set_head(Head::of(shape));
  }
  void set_head(const Head& head) { sketch_.head_ = head; }
  // `offset` is a multiple of the value's size.
  template <class Value>
  void set(uint64_t offset, const Value& value) {
    char* page = sketch_.pages_[offset / kPageBytes];
    if (page == nullptr || is_watched_) [[unlikely]]
      return write_within_page(offset, {reinterpret_cast<const char*>(&value), sizeof value});
    std::memcpy(page + offset % kPageBytes, &value, sizeof value);
  }
  void write(uint64_t offset, std::string_view bytes);
  // New bytes are zero.
  void resize(uint64_t size);

 private:
  void write_within_page(uint64_t offset, std::string_view bytes);
  void drop_page(uint64_t index);
  void journal_bytes(uint64_t offset, std::string_view old);
  void tell_walk(uint64_t page);

  store::Keyspace& keyspace_;
  const store::KeyRef key_;
  Sketch& sketch_;
  bool is_watched_ = false;  // by a walk or a journal
};

}  // namespace guccho::sketches
