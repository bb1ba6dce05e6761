// The commands that tell one fact about each match. Redis' commands differ in what they answer for an absent key or
// path.
#include <fmt/core.h>

#include "node/commands/help.h"
#include "node/types/json/commands/call.h"
#include "node/types/json/commands/handlers.h"

namespace guccho::json::handlers {
namespace {

enum class Absence : uint8_t { kError, kNull, kZero, kEmptyArray };

struct Inspection {
  std::optional<Kind> kind = {};  // a match of another kind gets a null, or with a legacy path an error
  Absence key = Absence::kError;
  Absence key_with_legacy_path = Absence::kNull;
  Absence legacy_path = Absence::kError;
  size_t key_argument = 1;
  size_t most_arguments = 3;
  bool reads_whole_matches = false;
};

void reply_absence(Call& call, Absence absence) {
  if (absence == Absence::kError) return call.refuse_absent_key();
  if (absence == Absence::kNull) return call.c.reply.null();
  absence == Absence::kZero ? call.c.reply.integer(0) : call.c.reply.array(0);
}

// `write(Value)` answers for one match.
template <class Write>
void inspect(Call& call, const Inspection& how, const Write& write) {
  if (call.c.argc() > how.most_arguments) return call.refuse_arity();
  call.read_path(how.key_argument + 1);
  const std::optional<Document> document = call.open(how.key_argument);
  if (!document) return;
  if (!document->exists()) return reply_absence(call, call.path.is_legacy ? how.key_with_legacy_path : how.key);
  call.matches.find(call.path.query, document->root(), call.budget);
  const std::span<const Value> values = call.matches.values();
  const auto has_right_kind = [&](Value value) { return !how.kind || value.kind() == how.kind; };
  if (!call.path.is_legacy) {
    if (how.reads_whole_matches && !call.afford_whole_matches()) return;
    call.c.reply.array(values.size());
    for (const Value value : values) {
      if (call.may_reply(0)) has_right_kind(value) ? write(value) : call.c.reply.null();
    }
  } else if (values.empty()) {
    how.legacy_path == Absence::kError ? call.refuse_path() : reply_absence(call, how.legacy_path);
  } else if (has_right_kind(values.front())) {
    write(values.front());
  } else {
    call.budget.fail("WRONGTYPE", fmt::format("wrong type of path value - expected {} but found {}", name_of(*how.kind),
                                              name_of(values.front().kind())));
  }
}

void reply_as_resp(Call& call, Value value) {
  resp::ReplyWriter& reply = call.c.reply;
  if (!call.may_reply(value.bytes().size())) return;
  if (value.kind() == Kind::kNull) return reply.null();
  if (value.kind() == Kind::kBoolean) return reply.simple(value.boolean() ? "true" : "false");
  if (value.kind() == Kind::kString) return reply.bulk(value.string());
  if (value.is_number()) return call.reply_number(value);
  const bool is_object = value.kind() == Kind::kObject;
  reply.array(1 + size_t{value.count()} * (is_object ? 2 : 1));
  reply.simple(is_object ? "{" : "[");
  for (const Element element : value.children()) {
    if (is_object) reply_as_resp(call, Value(element.begin));
    reply_as_resp(call, element.value);
  }
}

// `stop` is not searched, and 0 means the end.
int64_t index_in(Value array, Value wanted, int64_t start, int64_t stop, Budget& budget) {
  const int64_t count = array.count();
  if (count == 0 || !budget.spend(steps_to_look_up(array))) return -1;
  start = std::clamp<int64_t>(start < 0 ? start + count : start, 0, count - 1);
  if (stop <= 0) stop += count;
  for (const Element item : array.children(static_cast<uint32_t>(start))) {
    if (item.position >= stop) break;
    if (are_equal(item.value, wanted, budget, Numbers::kByValueAndKind)) return item.position;
  }
  return -1;
}

}  // namespace

void arrindex(Call& call) {
  const std::optional<Value> wanted = call.read_value(3);
  const std::optional<int64_t> start = call.read_integer(4);
  const std::optional<int64_t> stop = call.read_integer(5);
  if (!wanted || !start || !stop) return;
  inspect(call, {.kind = Kind::kArray, .key_with_legacy_path = Absence::kError, .most_arguments = 6},
          [&](Value array) { call.c.reply.integer(index_in(array, *wanted, *start, *stop, call.budget)); });
}

void arrlen(Call& call) {
  inspect(call, {.kind = Kind::kArray}, [&](Value array) { call.c.reply.integer(array.count()); });
}

void debug_help(Call& call) {
  commands::reply_help(
      call.c, {"MEMORY <key> [<path>]", "    Tells how many bytes each value that the path matches takes in memory."});
}

void debug_memory(Call& call) {
  const Inspection how{.key = Absence::kEmptyArray,
                       .key_with_legacy_path = Absence::kZero,
                       .key_argument = 2,
                       .most_arguments = 4,
                       .reads_whole_matches = true};
  inspect(call, how, [&](Value value) { call.c.reply.integer(static_cast<int64_t>(memory_of(value))); });
}

void objkeys(Call& call) {
  inspect(call, {.kind = Kind::kObject, .legacy_path = Absence::kNull}, [&](Value object) {
    if (!call.budget.spend(uint64_t{2} * object.count())) return;
    call.c.reply.array(object.count());
    for (const Element member : object.children()) reply_as_resp(call, Value(member.begin));
  });
}

void objlen(Call& call) {
  inspect(call, {.kind = Kind::kObject, .legacy_path = Absence::kNull},
          [&](Value object) { call.c.reply.integer(object.count()); });
}

void as_resp(Call& call) {
  inspect(call, {.key = Absence::kNull, .reads_whole_matches = true}, [&](Value value) { reply_as_resp(call, value); });
}

void string_length(Call& call) {
  inspect(call, {.kind = Kind::kString}, [&](Value text) { call.c.reply.integer(std::ssize(text.string())); });
}

void type(Call& call) {
  if (call.c.reply.resp3()) call.c.reply.array(1);
  inspect(call, {.key = Absence::kNull, .legacy_path = Absence::kNull},
          [&](Value value) { call.c.reply.bulk(name_of(value.kind())); });
}

}  // namespace guccho::json::handlers
