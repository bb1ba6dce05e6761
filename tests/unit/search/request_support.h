// What the tests of definitions, queries and FT.SEARCH share.
#pragma once

#include "node/base/words.h"
#include "node/search/schema/definition.h"

namespace guccho::search::request_support {

// Arguments, split as those of an inline command.
class Line {
 public:
  explicit Line(std::vector<std::string> words) : words_(std::move(words)), views_(words_.begin(), words_.end()) {}
  explicit Line(std::string_view line) : Line(split_line(line).value()) {}

  Args args() const { return views_; }

 private:
  std::vector<std::string> words_;
  std::vector<std::string_view> views_;
};

struct Case {
  std::string input;
  std::string expected;
};

inline std::string repeated(std::string_view text, size_t times) {
  std::string out;
  while (times-- > 0) out += text;
  return out;
}

// A reply on one line. Strings lose their headers, and all else keeps its type's mark.
inline std::string flat(std::string_view reply) {
  std::string out;
  for (bool in_bulk = false; !reply.empty();) {
    const std::string_view line = reply.substr(0, reply.find("\r\n"));
    reply.remove_prefix(line.size() + 2);
    in_bulk = !in_bulk && line.starts_with('$') && line != "$-1";
    if (!in_bulk) out.append(out.empty() ? "" : " ").append(line.substr(line.starts_with('+') ? 1 : 0));
  }
  return out;
}

}  // namespace guccho::search::request_support
