// Commands that bring elements or whole values from one primary to another.
#include <fmt/core.h>

#include <algorithm>
#include <map>

#include "node/base/memory_limit.h"
#include "node/commands/element_move.h"
#include "node/commands/numbers.h"
#include "node/commands/text.h"
#include "node/resp/reply_reader.h"
#include "node/runtime/router/scratch.h"
#include "node/runtime/router/span_commands.h"

namespace guccho::runtime::spanning {
namespace {

// Of the values that one command brings to its coordinator, by MEMORY USAGE.
constexpr uint64_t kMostGathered = uint64_t{64} << 20;

// The replies to DUMP and PEXPIRETIME.
struct Dumped {
  std::string payload;
  std::string expiry;

  bool exists() const { return !is_null_reply(payload); }
};

// The words of RESTORE, with REPLACE last. They are views into `value` and `expiry`.
std::vector<std::string_view> restore_words(std::string_view key, const Dumped& value, std::string& expiry) {
  expiry = std::to_string(std::max<int64_t>(resp::integer_of(value.expiry), 0));
  return {"RESTORE", key, expiry, resp::text_of(value.payload), "ABSTTL", "REPLACE"};
}

// Returns whether the command is over, with that error as its reply.
bool has_failed(const Span& span, const SpanCommand& c, std::string_view reply) {
  if (is_error_reply(reply)) c.reply = reply;
  return !span.is_good() || is_error_reply(reply);
}

// An error is the command's reply.
Steps check_size(Span& span, const SpanCommand& c, const std::map<std::string_view, Dumped>& values) {
  std::vector<std::string> sizes(values.size());
  for (auto size = sizes.begin(); const auto& [key, value] : values) {
    const std::string_view words[] = {"MEMORY", "USAGE", key};
    span.add(key_slot(key), words, &*size++);
  }
  co_await span.flush();
  uint64_t bytes = 0;
  for (const std::string& size : sizes) {
    if (has_failed(span, c, size)) co_return;
    bytes += static_cast<uint64_t>(resp::integer_of(size));
  }
  if (bytes > kMostGathered) {
    c.reply = fmt::format(
        "-CROSSSLOT The keys are on several primaries, and their values of {} MB are above the limit of {} MB for one "
        "command. Give the keys one hash tag\r\n",
        (bytes >> 20) + 1, kMostGathered >> 20);
  } else if (!has_room_for(4 * bytes)) {
    c.reply = "-OOM the values of these keys do not fit the memory limit of the node that you are connected to\r\n";
  }
}

Steps gather(Span& span, const SpanCommand& c, std::map<std::string_view, Dumped>& values) {
  c.reply.clear();
  co_await check_size(span, c, values);
  if (!c.reply.empty()) co_return;
  for (auto& [key, value] : values) {
    span.add({"DUMP", key}, &value.payload);
    span.add({"PEXPIRETIME", key}, &value.expiry);
  }
  co_await span.flush();
  for (const auto& [key, value] : values) has_failed(span, c, value.payload);
}

bool always_replaces(const commands::CommandSpec& spec) {
  return spec.renames() && (spec.keys[1].flags & commands::kKeyUpdate) != 0;
}

struct CopyTarget {
  Database db;
  bool replaces = false;
};

// The options are valid.
CopyTarget copy_target_of(const SpanCommand& c, Database db) {
  CopyTarget target{.db = db, .replaces = always_replaces(c.spec)};
  for (size_t i = 3; i < c.args.size(); ++i) {
    if (commands::equals_ignore_case("replace", c.args[i])) {
      target.replaces = true;
    } else {
      target.db = Database(static_cast<uint16_t>(commands::parse_integer(c.args[++i]).value_or(0)));
    }
  }
  return target;
}

}  // namespace

Steps move_element(Span& span, const SpanCommand& c) {
  c.reply = Scratch(span.job.worker, span.caller).run(c.args);
  if (is_error_reply(c.reply)) co_return;
  const commands::ElementMove move = c.spec.split_move(c.args);
  span.add(c.slot(0), move.peek, &c.reply);
  co_await span.flush();
  if (has_failed(span, c, c.reply) || is_null_reply(c.reply)) co_return;
  std::string pushed;
  span.add(c.slot(1), move.put(resp::text_of(c.reply)), &pushed);
  co_await span.flush();
  if (!has_failed(span, c, pushed)) span.add(c.slot(0), move.take, &c.reply);
}

Steps move_member(Span& span, const SpanCommand& c) {
  const commands::ElementMove move = c.spec.split_move(c.args);
  std::string source;
  std::string target;
  span.add({"SCARD", c.key(0)}, &source);
  span.add(c.slot(0), move.peek, &c.reply);
  span.add({"SCARD", c.key(1)}, &target);
  co_await span.flush();
  if (has_failed(span, c, source) || resp::integer_of(source) == 0) co_return;
  if (has_failed(span, c, target) || resp::integer_of(c.reply) == 0) co_return;
  span.add(c.slot(1), move.put(*move.named), &target);
  co_await span.flush();
  if (!has_failed(span, c, target)) span.add(c.slot(0), move.take, &c.reply);
}

Steps move_value(Span& span, const SpanCommand& c) {
  const bool copies = !c.spec.renames();
  const std::string without_source = Scratch(span.job.worker, span.caller).run(c.args);
  if (copies && has_failed(span, c, without_source)) co_return;
  std::map<std::string_view, Dumped> values{{c.key(0), {}}};
  co_await gather(span, c, values);
  if (has_failed(span, c, c.reply)) co_return;
  const Dumped& value = values.begin()->second;
  if (!value.exists()) co_return void(c.reply = without_source);
  const Database home = span.db();
  const CopyTarget target = copy_target_of(c, home);
  std::string expiry;
  std::vector<std::string_view> words = restore_words(c.key(1), value, expiry);
  if (!target.replaces) words.pop_back();
  std::string restored;
  co_await span.use(target.db, span.version());
  span.add(c.slot(1), words, &restored);
  co_await span.flush();
  co_await span.use(home, span.version());
  if (restored.starts_with("-BUSYKEY")) co_return void(c.reply = ":0\r\n");
  if (has_failed(span, c, restored)) co_return;
  if (!copies) span.add({"DEL", c.key(0)}, nullptr);
  c.reply = always_replaces(c.spec) ? "+OK\r\n" : ":1\r\n";
}

// The source's owner sorts, since it has the keys of the patterns.
Steps sort_and_store(Span& span, const SpanCommand& c) {
  std::vector<std::string_view> words{c.args[0], c.args[1]};
  for (size_t i = 2; i < c.args.size();) {
    const auto is = [&](std::string_view word) { return commands::equals_ignore_case(word, c.args[i]); };
    const size_t width = std::min<size_t>(is("limit")                            ? 3
                                          : is("by") || is("get") || is("store") ? 2
                                                                                 : 1,
                                          c.args.size() - i);
    const Words option = c.args.subspan(i, width);
    if (!is("store") || width == 1) words.insert(words.end(), option.begin(), option.end());
    i += width;
  }
  c.reply.clear();
  const std::map<std::string_view, Dumped> source{{c.key(0), {}}};
  co_await check_size(span, c, source);
  if (has_failed(span, c, c.reply)) co_return;
  std::string sorted;
  span.add(c.slot(0), words, &sorted);
  co_await span.flush();
  if (has_failed(span, c, sorted)) co_return;
  const size_t target = c.keys.size() - 1;
  words = {"RPUSH", c.key(target)};
  for (resp::Elements elements(sorted); elements.left() != 0;) words.push_back(resp::text_of(elements.next()));
  span.add({"DEL", c.key(target)}, nullptr);
  c.reply = ":0\r\n";
  if (words.size() > 2) span.add(c.slot(target), words, &c.reply);
}

// A key that is only overwritten gets a stand-in, so that the handler tells when it deletes the key.
Steps combine(Span& span, const SpanCommand& c) {
  std::map<std::string_view, Dumped> values;
  for (const commands::KeyPosition& key : c.keys) {
    if ((key.flags & commands::kKeyAccess) != 0) values[c.args[key.index]];
  }
  co_await gather(span, c, values);
  if (has_failed(span, c, c.reply)) co_return;
  commands::Caller caller = span.caller;
  caller.resp = span.version();
  Scratch scratch(span.job.worker, caller);
  std::string expiry;
  for (size_t i = 0; i < c.keys.size(); ++i) {
    if (!values.contains(c.key(i))) scratch.run({"SET", c.key(i), ""});
  }
  for (auto& [key, value] : values) {
    if (value.exists() && has_failed(span, c, scratch.run(restore_words(key, value, expiry)))) co_return;
    value = {};
  }
  c.reply = scratch.run(c.args);
  std::string written;
  for (const std::string& key : std::set(scratch.changed_keys())) {
    const Dumped result{.payload = scratch.run({"DUMP", key}), .expiry = scratch.run({"PEXPIRETIME", key})};
    if (has_failed(span, c, result.payload)) co_return;
    result.exists() ? span.add(key_slot(key), restore_words(key, result, expiry), &written)
                    : span.add({"DEL", key}, &written);
    co_await span.flush();
    if (has_failed(span, c, written)) co_return;
  }
}

}  // namespace guccho::runtime::spanning
