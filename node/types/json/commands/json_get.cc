// JSON.GET and JSON.MGET, which answer with JSON text.
#include <set>

#include "node/commands/text.h"
#include "node/types/json/commands/call.h"
#include "node/types/json/commands/handlers.h"

namespace guccho::json::handlers {
namespace {

void print_matches(Call& call, Printer& out, bool only_first) {
  if (only_first) return call.matches.size() != 0 ? out.print(call.matches.values().front()) : call.refuse_path();
  if (!call.afford_whole_matches()) return;
  out.open(Kind::kArray);
  for (const Value value : call.matches.values()) {
    out.begin_element();
    out.print(value);
  }
  out.close(Kind::kArray);
}

// Options may stand between the paths. `on_path` gets the place of each path among the arguments.
template <class OnPath>
Layout read_get_arguments(Call& call, const OnPath& on_path) {
  static constexpr std::pair<std::string_view, std::string_view Layout::*> kOptions[] = {
      {"indent", &Layout::indent}, {"newline", &Layout::newline}, {"space", &Layout::space}};
  Layout layout;
  for (size_t i = 2; i < call.c.argc() && !call.budget.failed(); ++i) {
    const auto is = [&](std::string_view word) { return commands::equals_ignore_case(word, call.c.arg(i)); };
    const auto* option = std::ranges::find_if(kOptions, [&](const auto& each) { return is(each.first); });
    // A member may be named format, so the option needs its value.
    if (is("format") && i + 1 < call.c.argc() && commands::equals_ignore_case("string", call.c.arg(i + 1))) {
      ++i;
    } else if (option == std::end(kOptions)) {
      if (!is("noescape")) on_path(i);
    } else if (++i < call.c.argc()) {
      layout.*option->second = call.c.arg(i);
    } else {
      call.refuse_arity();
    }
  }
  return layout;
}

void print_by_path(Call& call, Printer& out, Value root, bool only_first) {
  constexpr size_t kBytesPerPath = 64;
  std::set<std::string_view> printed;
  out.open(Kind::kObject);
  read_get_arguments(call, [&](size_t i) {
    if (!call.budget.take(kBytesPerPath) || !printed.insert(call.c.arg(i)).second || !call.read_path(i)) return;
    call.matches.find(call.path.query, root, call.budget);
    out.begin_element();
    out.print_name(call.c.arg(i));
    print_matches(call, out, only_first);
  });
  out.close(Kind::kObject);
}

}  // namespace

void get(Call& call) {
  size_t paths = 0;
  bool are_all_legacy = true;
  const Layout layout = read_get_arguments(call, [&](size_t i) {
    ++paths;
    are_all_legacy &= call.read_path(i) && call.path.is_legacy;
  });
  const std::optional<Document> document = call.open();
  if (!document) return;
  if (!document->exists()) return call.c.reply.null();
  const auto print = [&, root = document->root()](Printer& out) {
    if (paths == 0) return out.print(root);
    if (paths > 1) return print_by_path(call, out, root, are_all_legacy);
    call.matches.find(call.path.query, root, call.budget);
    print_matches(call, out, are_all_legacy);
  };
  call.reply_text(print, layout);
}

void mget(Call& call) {
  commands::Context& c = call.c;
  if (!call.read_path(c.argc() - 1)) return;
  c.reply.array(c.argc() - 2);
  for (size_t i = 1; i + 1 < c.argc() && !call.budget.failed(); ++i) {
    const store::Entry* entry = c.find_for_read(c.key(i));
    const bool is_document = entry != nullptr && entry->type() == store::Type::kJson;
    if (is_document) call.matches.find(call.path.query, root_of(*entry), call.budget);
    if (!is_document || (call.path.is_legacy && call.matches.size() == 0)) {
      c.reply.null();
    } else {
      call.reply_text([&](Printer& out) { print_matches(call, out, call.path.is_legacy); });
    }
  }
}

}  // namespace guccho::json::handlers
