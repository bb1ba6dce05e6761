// Commands that bring elements or whole values from one primary to another.

#include <algorithm>
#include <map>

#include "node/commands/element_move.h"
#include "node/commands/numbers.h"
#include "node/commands/text.h"
#include "node/resp/reply_reader.h"
#include "node/runtime/router/commit/scratch.h"
#include "node/runtime/router/transactions/span_commands.h"
#include "node/runtime/router/transactions/span_gather.h"

namespace guccho::runtime::spanning {
namespace {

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

Steps move_element(Attempt& attempt, const SpanCommand& c) {
  c.reply = Scratch(attempt.job, attempt.caller).run(c.args);
  if (is_error_reply(c.reply)) co_return;
  const commands::ElementMove move = c.spec.split_move(c.args);
  attempt.add(c.slot(0), move.peek, &c.reply);
  co_await attempt.flush();
  if (has_failed(attempt, c, c.reply) || is_null_reply(c.reply)) co_return;
  std::string pushed;
  attempt.add(c.slot(1), move.put(resp::text_of(c.reply)), &pushed);
  co_await attempt.flush();
  if (!has_failed(attempt, c, pushed)) attempt.add(c.slot(0), move.take, &c.reply);
}

// It runs only under locks, so a failed push undoes the pop.
Steps move_elements(Attempt& attempt, const SpanCommand& c) {
  c.reply = Scratch(attempt.job, attempt.caller).run(c.args);
  if (is_error_reply(c.reply)) co_return;
  const commands::ElementsMove move(c.args);
  std::string source;
  std::string target;
  attempt.add({"LLEN", c.key(0)}, &source);
  attempt.add({"LLEN", c.key(1)}, &target);
  co_await attempt.flush();
  if (has_failed(attempt, c, source) || move.count_of(resp::integer_of(source)) == 0 || has_failed(attempt, c, target))
    co_return;
  attempt.add(c.slot(0), move.take(), &source);
  co_await attempt.flush();
  if (has_failed(attempt, c, source)) co_return;
  std::vector<std::string_view> taken;
  for (resp::Elements elements(source); elements.left() != 0;) taken.push_back(resp::text_of(elements.next()));
  attempt.add(c.slot(1), move.put(taken), &target);
  co_await attempt.flush();
  if (is_error_reply(target)) co_return attempt.give_up(Attempt::Cause::kLimit, resp::text_of(target));
  resp::Buffer reply;
  resp::ReplyWriter writer(reply, attempt.version());
  move.write_reply(writer, taken);
  c.reply = reply.view();
}

Steps move_member(Attempt& attempt, const SpanCommand& c) {
  const commands::ElementMove move = c.spec.split_move(c.args);
  std::string source;
  std::string target;
  attempt.add({"SCARD", c.key(0)}, &source);
  attempt.add(c.slot(0), move.peek, &c.reply);
  attempt.add({"SCARD", c.key(1)}, &target);
  co_await attempt.flush();
  if (has_failed(attempt, c, source) || resp::integer_of(source) == 0) co_return;
  if (has_failed(attempt, c, target) || resp::integer_of(c.reply) == 0) co_return;
  attempt.add(c.slot(1), move.put(*move.named), &target);
  co_await attempt.flush();
  if (!has_failed(attempt, c, target)) attempt.add(c.slot(0), move.take, &c.reply);
}

Steps move_value(Attempt& attempt, const SpanCommand& c) {
  const bool copies = !c.spec.renames();
  const std::string without_source = Scratch(attempt.job, attempt.caller).run(c.args);
  if (copies && has_failed(attempt, c, without_source)) co_return;
  Gathered values{{c.key(0), {}}};
  co_await measure(attempt, c, values);
  co_await gather(attempt, c, values);
  if (has_failed(attempt, c, c.reply)) co_return;
  const Dumped& value = values.begin()->second;
  if (!value.exists()) co_return void(c.reply = without_source);
  const Database home = attempt.db();
  const CopyTarget target = copy_target_of(c, home);
  std::string expiry;
  const Millis skew = attempt.locks.clock_skew(c.slot(1)) - attempt.locks.clock_skew(c.slot(0));
  std::vector<std::string_view> words = restore_words(c.key(1), value, skew, expiry);
  if (!target.replaces) words.pop_back();
  std::string restored;
  co_await attempt.use(target.db, attempt.version());
  const KeyEvent arrival{config::kNotifyGeneric, copies ? "copy_to" : "rename_to"};
  co_await add_as_event(attempt, words, arrival, &restored);
  co_await attempt.flush();
  co_await attempt.use(home, attempt.version());
  if (fault_of(restored) == Fault::kKeyExists) co_return void(c.reply = ":0\r\n");
  if (has_failed(attempt, c, restored)) co_return;
  const KeyEvent departure{config::kNotifyGeneric, "rename_from"};
  words = {"DEL", c.key(0)};
  if (!copies) co_await add_as_event(attempt, words, departure, nullptr);
  c.reply = always_replaces(c.spec) ? "+OK\r\n" : ":1\r\n";
}

// The source's owner sorts, since it has the keys of the patterns.
Steps sort_and_store(Attempt& attempt, const SpanCommand& c) {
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
  Gathered source{{c.key(0), {}}};
  co_await measure(attempt, c, source);
  check_size(attempt, c, source);
  if (has_failed(attempt, c, c.reply)) co_return;
  std::string sorted;
  attempt.add(c.slot(0), words, &sorted);
  co_await attempt.flush();
  if (has_failed(attempt, c, sorted)) co_return;
  const size_t target = c.keys.size() - 1;
  words = {"RPUSH", c.key(target)};
  for (resp::Elements elements(sorted); elements.left() != 0;) words.push_back(resp::text_of(elements.next()));
  attempt.add({"DEL", c.key(target)}, nullptr);
  c.reply = ":0\r\n";
  if (words.size() > 2) attempt.add(c.slot(target), words, &c.reply);
}

}  // namespace guccho::runtime::spanning
