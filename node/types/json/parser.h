// Turns JSON text into a packed value.
#pragma once

#include <memory>

#include "node/base/result.h"
#include "node/types/json/packing.h"

namespace guccho::json {

// simdjson. It keeps its memory from one text to the next.
class Parser {
 public:
  // The memory that parse() may take for each byte of text, beside its result.
  static constexpr size_t kMemoryPerByte = 14;

  Parser();
  ~Parser();

  // Appends the value to `out`. After an error, which names its line and column, `out` may have a part of the value.
  Status parse(std::string_view text, Buffer& out);

 private:
  struct Library;
  std::unique_ptr<Library> library_;
};

// As Parser::parse(), but several times slower, and with no memory beside the result and one string.
Status parse_as_stream(std::string_view text, Buffer& out);

bool is_utf8(std::string_view text);

}  // namespace guccho::json
