// Brackets, commas and the layout.
#include "node/types/json/printer.h"

#include <utility>

namespace guccho::json {

void Printer::print(Value value) {
  if (!may_add(value.bytes().size())) return;
  if (!value.is_container()) return print_scalar(out_, value);
  const Kind kind = value.kind();
  open(kind);
  for (const Element element : value.children()) {
    if (budget_.failed()) break;
    begin_element();
    if (kind == Kind::kObject) print_name(element.name());
    print(element.value);
  }
  close(kind);
}

void Printer::open(Kind kind) {
  out_.push_back(kind == Kind::kArray ? '[' : '{');
  ++depth_;
  has_elements_ = false;
}

void Printer::begin_element() {
  if (std::exchange(has_elements_, true)) out_.push_back(',');
  break_line();
}

void Printer::print_name(std::string_view name) {
  if (!may_add(name.size() + layout_.space.size())) return;
  print_string(out_, name);
  out_.push_back(':');
  out_.append(layout_.space);
}

void Printer::close(Kind kind) {
  --depth_;
  if (std::exchange(has_elements_, true)) break_line();
  out_.push_back(kind == Kind::kArray ? ']' : '}');
}

void Printer::break_line() {
  const size_t bytes = layout_.newline.size() + depth_ * layout_.indent.size();
  if (bytes == 0 || !may_add(bytes)) return;
  out_.append(layout_.newline);
  for (size_t level = 0; level < depth_; ++level) out_.append(layout_.indent);
}

void print_compact(Buffer& out, Value value) {
  Budget unlimited;
  Printer(out, unlimited, 0).print(value);
}

}  // namespace guccho::json
