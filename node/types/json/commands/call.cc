// The arguments, errors and announcements that all JSON commands share.
#include "node/types/json/commands/call.h"

#include <fmt/core.h>

#include <charconv>
#include <exception>

#include "node/base/growth.h"
#include "node/base/memory_limit.h"
#include "node/commands/numbers.h"
#include "node/commands/room.h"

namespace guccho::json {
namespace {

std::optional<Workspace>& thread_workspace() {
  thread_local std::optional<Workspace> workspace(std::in_place);
  return workspace;
}

}  // namespace

size_t Workspace::bytes() const {
  return matches.bytes() + scratch.element.capacity() + scratch.container.capacity() + arguments.capacity() +
         new_value.capacity() + results.capacity() + changes.capacity() * sizeof(Change) +
         path.query.capacity() * sizeof(Selector);
}

Call::Call(commands::Context& context)
    : c(context),
      space(*thread_workspace()),
      budget(c.caller.from_primary ? Budget() : Budget(has_room_for)),
      reply_start_(c.reply.buffer().size()) {
  space.changes.clear();
}

// An interrupted command may have left the workspace in any state.
Call::~Call() {
  constexpr size_t kMostKeptBytes = size_t{256} << 10;
  if (space.bytes() <= kMostKeptBytes && std::uncaught_exceptions() == 0) return;
  const GrowthMeter::Pause pause;
  thread_workspace().emplace();
}

void Call::finish(std::string_view event) {
  if (budget.failed()) {
    editor.roll_back();
    c.reply.buffer().truncate(reply_start_);
    return c.reply.error(budget.error());
  }
  for (const Workspace::Change& change : space.changes) {
    if (change.is_new) c.created(change.key);
    c.changed(change.key, config::kNotifyModule, event);
  }
}

bool Call::read_path(size_t argument) {
  // A name with escapes is copied while it is decoded.
  constexpr size_t kCopies = 5;
  const std::string_view text = argument < c.argc() ? c.arg(argument) : ".";
  if (!budget.take(kCopies * text.size())) return false;
  const Status parsed = space.path.parse(text);
  return parsed || budget.fail("ERR", parsed.error().text);
}

std::optional<Run> Call::read_values(size_t first, size_t count) {
  // The packed value, and a long string twice within the stream's parser.
  constexpr size_t kCopies = 3;
  space.arguments.clear();
  for (const std::string_view text : c.args.subspan(first, count)) {
    if (space.arguments.size() > 2 * kMostTextBytes) refuse(kTooLong);
    if (!budget.take(kCopies * text.size())) return std::nullopt;
    const size_t for_speed = (kCopies + Parser::kMemoryPerByte) * text.size();
    const Status parsed = for_speed < commands::kLargeAllocation || has_room_for(for_speed)
                              ? space.parser.parse(text, space.arguments)
                              : parse_as_stream(text, space.arguments);
    if (!parsed) refuse(parsed.error().text);
  }
  return budget.failed() ? std::nullopt : std::optional(Run{space.arguments.view(), static_cast<uint32_t>(count)});
}

std::optional<Value> Call::read_value(size_t argument) {
  return read_values(argument, 1) ? std::optional(Value(space.arguments.data())) : std::nullopt;
}

std::optional<int64_t> Call::read_integer(size_t argument, int64_t if_absent) {
  const std::optional<int64_t> number = argument < c.argc() ? commands::parse_integer(c.arg(argument)) : if_absent;
  if (!number) refuse("value is not an integer or out of range");
  return number;
}

std::optional<Document> Call::open(size_t argument) {
  if (budget.failed()) return std::nullopt;
  const store::KeyRef key = c.key(argument);
  store::Entry* entry = c.spec.has(commands::kWrite) ? c.find_for_write(key) : c.find_for_read(key);
  opened_absent_key_ = entry == nullptr;
  if (entry == nullptr || entry->type() == store::Type::kJson) return Document(c.data(key), key, entry);
  budget.fail("WRONGTYPE", "Operation against a key holding the wrong kind of value");
  return std::nullopt;
}

void Call::note_changes(const Document& document) {
  if (std::exchange(noted_changes_, editor.changes()) != editor.changes())
    space.changes.push_back({document.key().bytes, opened_absent_key_});
}

bool Call::afford_whole_matches() {
  constexpr size_t kBytesPerStep = 6;
  const auto afford = [this](Value match) { return budget.spend(memory_of(match) / kBytesPerStep); };
  return matches.size() <= 1 || std::ranges::all_of(matches.values(), afford);
}

void Call::refuse_arity() {
  refuse(fmt::format("wrong number of arguments for '{}' command", c.spec.full_name));
}

// Redis quotes the path in its form with `$`.
void Call::refuse_path(std::string_view wanted_kind) {
  constexpr size_t kLongestQuoted = 128;
  const std::string_view text = path.query.empty() ? "" : path.text.substr(0, kLongestQuoted);
  refuse(fmt::format("Path '${}{}' does not exist{}{}", text.empty() || text.starts_with('.') ? "" : ".", text,
                     wanted_kind.empty() ? "" : " or not ", wanted_kind));
}

void Call::reply_number(Value number) {
  if (number.tag() == kUint64) return c.reply.big_number(std::to_string(number.field<uint64_t>()));
  number.integer() ? c.reply.integer(*number.integer()) : c.reply.real(number.real());
}

void Call::frame_as_bulk(size_t start) {
  if (budget.failed()) return;
  Buffer& out = c.reply.buffer();
  std::array<char, 24> header = {'$'};
  char* end = std::to_chars(&header[1], header.end() - 2, out.size() - start).ptr;
  *end++ = '\r';
  *end++ = '\n';
  std::copy(header.begin(), end, out.open_gap(start, static_cast<size_t>(end - header.begin())));
  out.append("\r\n");
}

}  // namespace guccho::json
