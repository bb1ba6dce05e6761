// KEYS, SCAN, DBSIZE, RANDOMKEY, FLUSHDB and FLUSHALL within an attempt.
#include <map>

#include "node/commands/text.h"
#include "node/resp/reply_reader.h"
#include "node/runtime/router/fanout/procedures.h"
#include "node/runtime/router/transactions/span_commands.h"

namespace guccho::runtime::spanning {
namespace {

// The command runs as a client's would, beside the steps. It sees the attempt's earlier writes.
Steps ask_primaries(Attempt& attempt, Words args, std::string& reply) {
  co_await attempt.flush_all();
  if (!attempt.is_good()) co_return;
  Job& job = attempt.job;
  reply.clear();
  const commands::CommandSpec& spec = *commands::resolve(args);
  const auto user = job.is_abandoned() ? nullptr : job.caller().user;
  Job& errand = job.jobs.start(procedures::of_fanout(spec.fanout), nullptr, 0);
  errand.set_command(JobCommand::of(spec, args, Slot()));
  errand.errand = Job::Errand{.caller = {.resp = attempt.version(), .db = attempt.db(), .user = user}};
  errand.answer_to = [&job, &reply](std::string_view answer) {
    reply = answer;
    job.jobs.wake(job.id());
  };
  while (reply.empty()) co_await job.sleep();
  if (is_error_reply(reply) && !is_generic(fault_of(reply)))
    attempt.give_up(Attempt::Cause::kRefused, resp::text_of(reply));
}

Steps unlink_silently(Attempt& attempt, Words keys) {
  co_await attempt.locks.extend(keys);
  if (!attempt.is_good()) co_return;
  std::map<size_t, std::vector<std::string_view>> by_group;
  for (const std::string_view key : keys)
    by_group.try_emplace(attempt.group_of(key_slot(key)), 1, "UNLINK").first->second.push_back(key);
  for (const auto& [group, words] : by_group) attempt.add(key_slot(words[1]), words, nullptr);
  co_await attempt.flush_as_event(0, "");
}

// A flush cannot be undone, so the attempt deletes each key.
Steps clear_database(Attempt& attempt, Database db) {
  co_await attempt.use(db, attempt.version());
  attempt.drops_indexes |= db == Database();
  std::string cursor = "0";
  std::string page;
  do {
    const std::string_view words[] = {"SCAN", cursor, "COUNT", "1000"};
    co_await ask_primaries(attempt, words, page);
    if (attempt.is_good() && is_error_reply(page)) attempt.give_up(Attempt::Cause::kRefused, resp::text_of(page));
    if (!attempt.is_good()) co_return;
    resp::Elements parts(page);
    cursor = resp::text_of(parts.next());
    const std::vector<std::string_view> keys = decode(parts.next());
    co_await unlink_silently(attempt, keys);
  } while (cursor != "0");
}

}  // namespace

Steps read_all_keys(Attempt& attempt, const SpanCommand& c) {
  if (attempt.require_locks() && isolates_commands(attempt.job.worker)) co_await attempt.locks.extend_to_all();
  co_await ask_primaries(attempt, c.args, c.reply);
  if (!attempt.is_good()) co_return;
  if (c.spec.fanout == commands::Fanout::kListKeys) attempt.note_listed(c.reply);
  if (c.spec.fanout != commands::Fanout::kScanKeys) co_return;
  resp::Elements page(c.reply);
  page.next();
  attempt.note_listed(page.next());
}

Steps clear_all_keys(Attempt& attempt, const SpanCommand& c) {
  const auto has_mode = [&c](std::string_view mode) {
    return c.args.size() == 2 && commands::equals_ignore_case(mode, c.args[1]);
  };
  if (c.args.size() > 1 && !has_mode("sync") && !has_mode("async")) co_return void(c.reply = "-ERR syntax error\r\n");
  co_await attempt.locks.extend_to_all();
  const Database selected = attempt.db();
  for (Database db; db.value < attempt.job.worker.config().database_count() && attempt.is_good(); ++db.value) {
    if (db == selected || c.spec.effect == commands::ShardEffect::kClearsAll) co_await clear_database(attempt, db);
  }
  co_await attempt.use(selected, attempt.version());
  c.reply = "+OK\r\n";
}

}  // namespace guccho::runtime::spanning
