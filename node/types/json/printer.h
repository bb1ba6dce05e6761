// Writes values as JSON text, compact or with the layout of JSON.GET.
#pragma once

#include "node/types/json/budget.h"
#include "node/types/json/text.h"

namespace guccho::json {

struct Layout {
  std::string_view indent = {};
  std::string_view newline = {};
  std::string_view space = {};
};

// The text is incomplete if the budget fails.
class Printer {
 public:
  // The budget counts the bytes of `out` from `reply_start` on.
  Printer(Buffer& out, Budget& budget, size_t reply_start, Layout layout = {})
      : out_(out), budget_(budget), reply_start_(reply_start), layout_(layout) {}

  void print(Value value);

  // These write a container that is not a value, such as the array of a path's matches.
  void open(Kind kind);
  void begin_element();
  void print_name(std::string_view name);
  void close(Kind kind);

 private:
  bool may_add(size_t bytes) { return budget_.allows_reply(out_.size() - reply_start_ + bytes); }
  void break_line();

  Buffer& out_;
  Budget& budget_;
  const size_t reply_start_;
  const Layout layout_;
  size_t depth_ = 0;
  bool has_elements_ = false;  // in the innermost open container
};

// Appends the compact text, without limits.
void print_compact(Buffer& out, Value value);

}  // namespace guccho::json
