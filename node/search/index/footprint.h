// Predicts the memory of an index without building it. See docs/internals/search-index.md.
#pragma once

#include <functional>
#include <memory>

#include "node/search/schema/document.h"

namespace guccho::search {

// All documents of one worker share such a part, of which an index has one for each distinct name.
struct SharedPart {
  std::string_view name;
  uint32_t first_bytes = 0;   // with the first document
  uint32_t second_bytes = 0;  // with the second one
};

class FootprintMeter {
 public:
  explicit FootprintMeter(std::shared_ptr<const Definition> definition);
  ~FootprintMeter();

  // The tables that a worker's first document creates.
  uint32_t first_document_bytes() const;
  // Returns the bytes that only this document takes, and gives each of its shared parts once. A document that the index
  // refuses takes nothing.
  size_t measure(const Document& document, Slot slot, const std::function<void(const SharedPart&)>& take_part);

 private:
  struct Scratch;
  std::unique_ptr<Scratch> scratch_;
};

}  // namespace guccho::search
