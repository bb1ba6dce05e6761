// Cuts a document's text into fragments as it arrives, so that a load or a move never holds a big document twice.
#pragma once

#include "node/types/json/brackets.h"
#include "node/types/json/fragment.h"
#include "node/types/json/parser.h"

namespace guccho::json {

// The text is untrusted. Nothing may follow an error.
class Splitter {
 public:
  static constexpr size_t kFragmentBytes = size_t{64} << 10;

  // A fragment ends at the first comma after `fragment_bytes`.
  explicit Splitter(size_t text_bytes, size_t fragment_bytes = kFragmentBytes)
      : text_bytes_(text_bytes), fragment_bytes_(fragment_bytes) {}

  Status feed(std::string_view text);
  Status finish() { return cut({}); }

  // Of the fragments that have not been taken.
  size_t bytes() const { return bytes_; }
  std::vector<Fragment> take();

 private:
  Status cut(std::string_view open_brackets);
  bool continues_open_containers(Value root) const;
  bool begin_next_fragment(Value root, const OpenContainers& continued, std::string_view open_brackets);

  const size_t text_bytes_;
  const size_t fragment_bytes_;
  Parser parser_;
  Brackets brackets_;
  OpenContainers open_;
  // The next fragment's text. It begins by opening those containers again.
  Buffer text_;
  size_t opening_bytes_ = 0;
  size_t printed_bytes_ = 0;
  std::vector<Fragment> fragments_;
  size_t bytes_ = 0;
};

}  // namespace guccho::json
