// Follows the strings and brackets of JSON text, byte by byte. It does not check the text.
#pragma once

#include <string>
#include <string_view>

namespace guccho::json {

class Brackets {
 public:
  void pass(char byte) {
    if (in_string_) {
      in_string_ = is_escaped_ || byte != '"';
      is_escaped_ = !is_escaped_ && byte == '\\';
    } else if (byte == '"') {
      in_string_ = true;
    } else if (byte == '[' || byte == '{') {
      open_.push_back(byte);
    } else if ((byte == ']' || byte == '}') && !open_.empty()) {
      open_.pop_back();
    }
  }

  bool in_string() const { return in_string_; }
  // The outermost one comes first.
  std::string_view open() const { return open_; }

 private:
  std::string open_;
  bool in_string_ = false;
  bool is_escaped_ = false;
};

}  // namespace guccho::json
