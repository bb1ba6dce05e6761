// The commands that set, merge, empty or delete values of any kind.
#include "node/commands/text.h"
#include "node/types/json/commands/call.h"
#include "node/types/json/commands/handlers.h"

namespace guccho::json::handlers {
namespace {

enum class Presence : uint8_t { kAlways, kIfAbsent, kIfPresent };

// For a path without a match. Returns false if the new member has no object to go into.
bool create_value(Call& call, Document& document, Value value) {
  const Query query = call.path.query;
  if (!document.exists()) {
    query.empty() ? call.editor.replace(document, {}, value) : call.refuse("new objects must be created at the root");
    return true;
  }
  if (call.budget.failed() || !is_singular(query)) return call.budget.fail("ERR", "wrong static path");
  if (query.back().type == Selector::Type::kIndex) return call.budget.fail("ERR", "array index out of range");
  call.matches.locate(query.first(query.size() - 1), document.root(), call.budget);
  if (call.matches.size() == 0 || call.matches.values().front().kind() != Kind::kObject) return false;
  call.editor.add_member(document, call.matches.location(0), query.back().name, value);
  return true;
}

bool has_matches(Call& call, const Document& document) {
  if (document.exists()) call.matches.locate(call.path.query, document.root(), call.budget);
  return document.exists() && call.matches.size() != 0;
}

// The key, the path and the value begin at `argument`. Returns whether the value was set.
bool set_value(Call& call, size_t argument, Presence condition) {
  call.read_path(argument + 1);
  const std::optional<Value> value = call.read_value(argument + 2);
  std::optional<Document> document = call.open(argument);
  if (!document) return false;
  const bool is_root = call.path.query.empty();
  const bool is_present = is_root ? document->exists() : has_matches(call, *document);
  if (condition == (is_present ? Presence::kIfAbsent : Presence::kIfPresent)) return false;
  if (is_root) {
    call.editor.replace(*document, {}, *value);
  } else if (is_present) {
    call.matches.keep_outermost();
    const std::span<const uint32_t> matches = call.matches.in_order_of_changes();
    // A packed value is less than twice as long as its text.
    if (matches.size() * value->bytes().size() > 2 * kMostTextBytes) call.refuse(kTooLong);
    if (matches.size() > 1) call.editor.allow_rollback();
    for (const uint32_t match : matches) call.editor.replace(*document, call.matches.location(match), *value);
  } else if (!create_value(call, *document, *value)) {
    return false;
  }
  call.note_changes(*document);
  return true;
}

// The result of merging the patch into a value that is no object.
void pack_without_nulls(Buffer& out, Value patch) {
  if (patch.kind() != Kind::kObject) return out.append(patch.bytes());
  const size_t start = open_container(out);
  uint32_t count = 0;
  for (const Element member : patch.children()) {
    if (member.value.kind() == Kind::kNull) continue;
    out.append(member.packed_name());
    pack_without_nulls(out, member.value);
    ++count;
  }
  close_container(out, start, Kind::kObject, count);
}

Value without_nulls(Call& call, Value patch) {
  if (patch.kind() != Kind::kObject || !call.budget.take(patch.bytes().size())) return patch;
  call.space.new_value.clear();
  pack_without_nulls(call.space.new_value, patch);
  return Value(call.space.new_value.data());
}

// RFC 7396. It changes only the members that the patch names.
void merge_at(Call& call, Document& document, std::vector<uint32_t>& location, Value patch) {
  constexpr uint64_t kStepsPerMember = 16;
  if (patch.kind() != Kind::kObject || document.root().at(location).kind() != Kind::kObject) {
    if (call.budget.spend(steps_to_read(patch.bytes())))
      call.editor.replace(document, location, without_nulls(call, patch));
    return;
  }
  for (const Element member : patch.children()) {
    if (!call.budget.spend(kStepsPerMember + location.size() + steps_to_read(member.bytes()))) return;
    const Element old = document.root().at(location).member(member.name());
    const bool removes = member.value.kind() == Kind::kNull;
    if (old.value) {
      location.push_back(old.position);
      removes ? call.editor.remove(document, location) : merge_at(call, document, location, member.value);
      location.pop_back();
    } else if (!removes) {
      call.editor.add_member(document, location, member.name(), without_nulls(call, member.value));
    }
  }
}

}  // namespace

void set(Call& call) {
  const auto is = [&](size_t i, std::string_view word) {
    return i < call.c.argc() && commands::equals_ignore_case(word, call.c.arg(i));
  };
  Presence condition = Presence::kAlways;
  for (size_t i = 4; i < call.c.argc(); ++i) {
    if (condition == Presence::kAlways && (is(i, "nx") || is(i, "xx"))) {
      condition = is(i, "nx") ? Presence::kIfAbsent : Presence::kIfPresent;
    } else if (is(i, "fpha") && (is(i + 1, "fp16") || is(i + 1, "bf16") || is(i + 1, "fp32") || is(i + 1, "fp64"))) {
      ++i;  // The option allows rounding, and we do not round.
    } else {
      return call.refuse("syntax error");
    }
  }
  set_value(call, 1, condition) ? call.c.reply.ok() : call.c.reply.null();
}

void mset(Call& call) {
  commands::Context& c = call.c;
  const bool is_dry_run = c.argc() % 3 == 2 && commands::equals_ignore_case(commands::kDryRunWord, c.args.back());
  if (c.argc() % 3 != 1 && !is_dry_run) return call.refuse_arity();
  if (c.argc() > 4) call.editor.allow_rollback();
  bool has_set_all = true;
  for (size_t i = 1; i + 2 < c.argc(); i += 3) has_set_all &= set_value(call, i, Presence::kAlways);
  if (is_dry_run) {
    call.editor.roll_back();
    call.space.changes.clear();
  }
  has_set_all ? c.reply.ok() : c.reply.null();
}

void merge(Call& call) {
  call.read_path(2);
  const std::optional<Value> patch = call.read_value(3);
  std::optional<Document> document = call.open();
  if (!document) return;
  if (has_matches(call, *document)) {
    call.editor.allow_rollback();
    std::vector<uint32_t> location;
    for (const uint32_t match : call.matches.in_order_of_changes()) {
      location.assign(call.matches.location(match).begin(), call.matches.location(match).end());
      if (!call.budget.failed()) merge_at(call, *document, location, *patch);
    }
  } else if (!create_value(call, *document, *patch)) {
    return call.c.reply.null();
  }
  call.note_changes(*document);
  call.c.reply.ok();
}

void del(Call& call) {
  if (call.c.argc() > 3) return call.refuse_arity();
  call.read_path(2);
  std::optional<Document> document = call.open();
  if (document && has_matches(call, *document)) {
    call.matches.keep_outermost();
    for (const uint32_t match : call.matches.in_order_of_changes())
      call.editor.remove(*document, call.matches.location(match));
    call.note_changes(*document);
  }
  call.c.reply.integer(static_cast<int64_t>(call.editor.changes()));
}

void clear(Call& call) {
  if (call.c.argc() > 3) return call.refuse_arity();
  call.read_path(2);
  std::optional<Document> document = call.open();
  if (!document || !document->exists()) return call.refuse_absent_key();
  call.matches.locate(call.path.query, document->root(), call.budget);
  call.matches.keep_outermost();
  Buffer& cleared = call.space.new_value;
  for (const uint32_t match : call.matches.in_order_of_changes()) {
    const Value value = document->root().at(call.matches.location(match));
    cleared.clear();
    if (value.is_number() && value.real() != 0) pack_integer(cleared, 0);
    if (value.is_container() && value.count() != 0) close_container(cleared, open_container(cleared), value.kind(), 0);
    if (!cleared.empty()) call.editor.replace(*document, call.matches.location(match), Value(cleared.data()));
  }
  call.note_changes(*document);
  call.c.reply.integer(static_cast<int64_t>(call.editor.changes()));
}

}  // namespace guccho::json::handlers
