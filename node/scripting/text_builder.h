// A text that a library function builds in its interpreter's scratch buffer. It has no destructor, so a Lua error may
// pass it. An interpreter can have one at a time, so its user must not run Lua code.
#pragma once

#include <cstddef>
#include <cstring>
#include <string_view>

#include "node/scripting/heap.h"
#include "node/scripting/lua.h"

namespace guccho::scripting {

class TextBuilder {
 public:
  explicit TextBuilder(lua_State* lua) : lua_(lua), heap_(Heap::of(lua)) {}

  // These raise Lua's memory error when the text cannot grow.
  void append(std::string_view bytes) {
    if (bytes.empty()) return;
    if (bytes.size() > capacity_ - size_) grow(bytes.size());
    std::memcpy(data_ + size_, bytes.data(), bytes.size());
    size_ += bytes.size();
  }
  void append(char byte) {
    if (size_ == capacity_) grow(1);
    data_[size_++] = byte;
  }

  // Pushes the text as a string, and begins a new one.
  void push_result() {
    lua_pushlstring(lua_, size_ == 0 ? "" : data_, size_);
    size_ = capacity_ = 0;
    heap_.shrink_scratch();
  }

 private:
  void grow(size_t more) {
    data_ = heap_.scratch(size_ + more);
    if (data_ == nullptr) raise_no_memory(lua_);
    capacity_ = heap_.scratch_size();
  }

  lua_State* lua_;
  Heap& heap_;
  char* data_ = nullptr;
  size_t size_ = 0;
  size_t capacity_ = 0;
};

}  // namespace guccho::scripting
