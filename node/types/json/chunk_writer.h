// Cuts elements into new chunks.
#pragma once

#include <vector>

#include "node/base/copy.h"
#include "node/types/json/container.h"

namespace guccho::json {

class ChunkWriter {
 public:
  // Half-filled chunks leave room for insertions.
  enum class Fill : uint8_t { kWhole = 1, kHalf = 2 };

  ChunkWriter(TreeMemory& memory, Fill fill) : memory_(memory), divisor_(static_cast<uint32_t>(fill)) {}

  // The containers that these elements refer to stay where they are.
  void move(Children elements, uint32_t count) {
    for (; count > 0; --count, ++elements) add((*elements).packed_name(), (*elements).value.bytes());
  }

  // Each long array or object becomes a new container.
  void copy(Children elements) {
    for (const Element element : elements) {
      const Value value = element.value;
      if (value.is_container() && needs_chunks(value)) {
        const Container::Reference reference = Container::make(memory_, value)->reference();
        add(element.packed_name(), {reference.data(), reference.size()});
      } else {
        add(element.packed_name(), value.bytes());
      }
    }
  }

  std::span<Chunk* const> finish() {
    flush();
    return chunks_;
  }

 private:
  static bool needs_chunks(Value container) {
    return container.chunked() != nullptr || container.bytes().size() > Chunk::kMostBytes ||
           container.count() > 2 * Chunk::kMostElements;
  }

  void add(std::string_view name, std::string_view value) {
    const size_t bytes = name.size() + value.size();
    if (size_ + bytes > Chunk::kMostBytes / divisor_ || count_ == Chunk::kMostElements / divisor_) flush();
    const bool lies_alone = bytes > Chunk::kMostBytes;
    char* place = lies_alone ? add_chunk(bytes, 1) : &open_[size_];
    copy_bytes(name, place);
    copy_bytes(value, place + name.size());
    if (lies_alone) return;
    size_ += bytes;
    ++count_;
  }

  void flush() {
    if (count_ != 0) std::copy_n(open_.data(), size_, add_chunk(size_, count_));
    size_ = count_ = 0;
  }

  // Returns the place for its elements.
  char* add_chunk(size_t size, uint32_t count) {
    auto* bytes = static_cast<char*>(memory_.slabs->allocate(size));
    chunks_.push_back(new (memory_.slabs->allocate(sizeof(Chunk)))
                          Chunk{bytes, static_cast<uint32_t>(size), count, memory_.walk_number});
    ++memory_.chunks;
    return bytes;
  }

  TreeMemory& memory_;
  const uint32_t divisor_;
  std::vector<Chunk*> chunks_;
  std::array<char, Chunk::kMostBytes> open_{};
  size_t size_ = 0;
  uint32_t count_ = 0;
};

}  // namespace guccho::json
