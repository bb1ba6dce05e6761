// How a query reads the keys that it has found.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace guccho::search {

struct LoadedValue {
  enum class Kind : uint8_t {
    kString,   // a hash's field, or a JSON string without its quotes
    kNumber,   // as JSON prints it
    kBoolean,  // "1" or "0"
    kNull,
    kJson,  // an array or an object, as JSON text
  };
  Kind kind = Kind::kString;
  std::string text;
};

class KeyReader {
 public:
  virtual ~KeyReader() = default;

  // `key` is a match of the current step. The other functions read that key.
  virtual void open(std::string_view key) = 0;
  // A hash's field, or the first match of a JSON path. Returns nullopt without one, and for an invalid path.
  virtual std::optional<LoadedValue> first(std::string_view identifier) = 0;
  // For dialect 3: all matches of a JSON path as one JSON array. For a hash it equals first().
  virtual std::optional<LoadedValue> all_matches(std::string_view identifier) = 0;
  // All fields of a hash, or "$" with the text of a JSON document.
  virtual std::vector<std::pair<std::string, std::string>> whole() = 0;
};

}  // namespace guccho::search
