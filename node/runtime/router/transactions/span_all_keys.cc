// KEYS, SCAN, DBSIZE, RANDOMKEY, FLUSHDB and FLUSHALL within a span.
#include <map>

#include "node/commands/text.h"
#include "node/resp/reply_reader.h"
#include "node/runtime/router/fanout/procedures.h"
#include "node/runtime/router/transactions/span_commands.h"

namespace guccho::runtime::spanning {
namespace {

// The command runs as a client's would, beside the steps. It sees the span's earlier writes.
Steps ask_primaries(Span& span, Words args, std::string& reply) {
  co_await span.flush_all();
  if (!span.is_good()) co_return;
  Job& job = span.job;
  const auto done = [&job, &reply](const Job::Errand& /*errand*/, std::string_view answer) {
    reply = answer;
    job.jobs.wake(job.id());
  };
  reply.clear();
  const commands::CommandSpec& spec = *commands::resolve(args);
  Job& errand = job.jobs.start(procedures::of_fanout(spec.fanout), nullptr, 0);
  errand.set_command(spec, args, Slot());
  errand.errand = Job::Errand{.caller = {.resp = span.version(), .db = span.db()}, .done = done};
  while (reply.empty()) co_await job.sleep();
  if (is_error_reply(reply) && !reply.starts_with("-ERR")) span.give_up(Span::Cause::kRefused, resp::text_of(reply));
}

Steps unlink_silently(Span& span, Words keys) {
  co_await span.extend(keys);
  if (!span.is_good()) co_return;
  std::map<size_t, std::vector<std::string_view>> by_group;
  for (const std::string_view key : keys)
    by_group.try_emplace(span.group_of(key_slot(key)), 1, "UNLINK").first->second.push_back(key);
  for (const auto& [group, words] : by_group) span.add(key_slot(words[1]), words, nullptr);
  co_await span.flush_as_event(0, "");
}

// A flush cannot be undone, so the span deletes each key.
Steps clear_database(Span& span, Database db) {
  co_await span.use(db, span.version());
  span.drops_indexes |= db == Database();
  std::string cursor = "0";
  std::string page;
  do {
    const std::string_view words[] = {"SCAN", cursor, "COUNT", "1000"};
    co_await ask_primaries(span, words, page);
    if (span.is_good() && is_error_reply(page)) span.give_up(Span::Cause::kRefused, resp::text_of(page));
    if (!span.is_good()) co_return;
    resp::Elements parts(page);
    cursor = resp::text_of(parts.next());
    const std::vector<std::string_view> keys = decode(parts.next());
    co_await unlink_silently(span, keys);
  } while (cursor != "0");
}

}  // namespace

Steps read_all_keys(Span& span, const SpanCommand& c) {
  if (isolates_commands(span.job.worker)) co_await span.extend_to_all();
  co_await ask_primaries(span, c.args, c.reply);
  if (!span.is_good()) co_return;
  if (c.spec.fanout == commands::Fanout::kListKeys) span.note_listed(c.reply);
  if (c.spec.fanout != commands::Fanout::kScanKeys) co_return;
  resp::Elements page(c.reply);
  page.next();
  span.note_listed(page.next());
}

Steps clear_all_keys(Span& span, const SpanCommand& c) {
  const auto has_mode = [&c](std::string_view mode) {
    return c.args.size() == 2 && commands::equals_ignore_case(mode, c.args[1]);
  };
  if (c.args.size() > 1 && !has_mode("sync") && !has_mode("async")) co_return void(c.reply = "-ERR syntax error\r\n");
  co_await span.extend_to_all();
  const Database selected = span.db();
  for (Database db; db.value < span.job.worker.config().database_count() && span.is_good(); ++db.value) {
    if (db == selected || c.spec.effect == commands::ShardEffect::kClearsAll) co_await clear_database(span, db);
  }
  co_await span.use(selected, span.version());
  c.reply = "+OK\r\n";
}

}  // namespace guccho::runtime::spanning
