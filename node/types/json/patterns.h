// The regular expressions of one query, each compiled once.
#pragma once

#include <memory>
#include <vector>

#include "node/types/json/budget.h"
#include "node/types/json/path.h"

namespace re2 {
class RE2;
}

namespace guccho::json {

class Patterns {
 public:
  // `op` is kMatch, kSearch or kRegex. A wrong pattern matches nothing.
  bool matches(Expression::Operator op, std::string_view text, std::string_view pattern, Budget& budget);

 private:
  struct Compiled {
    Expression::Operator op;
    std::string_view pattern;
    bool is_wide;  // \w has the letters of all scripts
    std::shared_ptr<const re2::RE2> program;
  };

  // Null if the budget has failed.
  const re2::RE2* compile(Expression::Operator op, std::string_view pattern, bool is_wide, Budget& budget);

  std::vector<Compiled> compiled_;
};

}  // namespace guccho::json
