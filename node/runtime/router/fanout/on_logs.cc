// SLOWLOG, COMMANDLOG and ACL LOG: the entries of all nodes that answer, the newest first.
#include <fmt/core.h>

#include <algorithm>
#include <utility>

#include "node/base/real.h"
#include "node/commands/numbers.h"
#include "node/commands/text.h"
#include "node/resp/reply_reader.h"
#include "node/runtime/router/fanout/procedures.h"

namespace guccho::runtime::procedures {

namespace {

constexpr size_t kDefaultEntries = 10;

std::string_view element_of(std::string_view array, size_t index) {
  resp::Elements elements(array);
  while (index-- > 0) elements.next();
  return elements.next();
}

// A replica also logs the writes of its primary, which have no client there.
std::vector<std::string_view> commands_of_clients(const Job& job, std::span<const Call> calls) {
  constexpr size_t kClientAddress = 4;
  std::vector<std::string_view> entries;
  for (const Call& call : calls) {
    const cluster::NodeView* node = job.view().find(call.node);
    const bool of_replica = node != nullptr && node->is_replica();
    for (resp::Elements log(call.reply); log.left() != 0;) {
      const std::string_view entry = log.next();
      if (!of_replica || !resp::text_of(element_of(entry, kClientAddress)).empty()) entries.push_back(entry);
    }
  }
  return entries;
}

// Entries have whole seconds. A reset stands in each node's log, and precedes the other entries of its second.
std::pair<int64_t, bool> recency_of(std::string_view entry) {
  constexpr size_t kTime = 1;
  constexpr size_t kWords = 3;
  resp::Elements words(element_of(entry, kWords));
  const std::string_view names[] = {resp::text_of(words.next()), resp::text_of(words.next())};
  const commands::CommandSpec* spec = commands::resolve(names);
  return {resp::integer_of(element_of(entry, kTime)), spec == nullptr || !spec->has(commands::kClearsCommandLog)};
}

// An entry of ACL LOG in RESP2 is a list of names and values.
double age_of_denial(std::string_view entry) {
  for (resp::Elements fields(entry); fields.left() != 0; fields.next()) {
    if (resp::text_of(fields.next()) == "age-seconds") return parse_real(resp::text_of(fields.next())).value_or(0);
  }
  return 0;
}

void write_denial(resp::ReplyWriter& reply, std::string_view entry) {
  resp::Elements fields(entry);
  reply.map(fields.left() / 2);
  while (fields.left() != 0) {
    const std::string_view name = resp::text_of(fields.next());
    const std::string_view value = fields.next();
    reply.bulk(name);
    name == "age-seconds" ? reply.real(age_of_denial(entry)) : reply.raw(value);
  }
}

// For a command that this node has accepted. -1 becomes the largest number.
size_t entries_asked_for(const Job& job) {
  return job.command().args.size() > 2 ? static_cast<size_t>(commands::parse_integer(job.command().args[2]).value_or(0))
                                       : kDefaultEntries;
}

}  // namespace

Steps read_command_log(Job& job) {
  std::vector<Call> calls = for_other_nodes(job, job.command().request);
  co_await others_then_here(job, calls, kNodePatience);
  if (!calls.back().ok()) co_return job.answer(calls.back().reply);
  std::vector<std::string_view> entries = commands_of_clients(job, calls);
  std::ranges::stable_sort(entries, std::greater(), recency_of);
  entries.resize(std::min(entries.size(), entries_asked_for(job)));
  std::string reply = fmt::format("*{}\r\n", entries.size());
  for (const std::string_view entry : entries) reply += entry;
  job.answer(reply);
}

// It reads the entries, so that it leaves out the same ones as GET.
Steps count_command_log(Job& job) {
  const std::string own = job.run_here(*job.command().spec, job.command().args);
  if (own.starts_with('-')) co_return job.answer(own);
  std::vector<std::string_view> words = {job.command().args[0], "GET", "-1"};
  words.insert(words.end(), job.command().args.begin() + 2, job.command().args.end());
  std::vector<Call> calls = for_all_nodes(job, encode(words));
  co_await job.at_nodes(calls, kNodePatience);
  job.answer_integer(std::ssize(commands_of_clients(job, calls)));
}

Steps acl_log(Job& job) {
  if (job.command().args.size() == 3 && commands::equals_ignore_case("reset", job.command().args[2])) {
    co_await order(job);
    co_return;
  }
  std::vector<Call> calls = for_other_nodes(job, job.command().request);
  co_await others_then_here(job, calls, kNodePatience);
  if (!calls.back().ok()) co_return job.answer(calls.back().reply);
  std::vector<std::string_view> entries;
  for (const Call& call : calls) {
    for (resp::Elements log(call.reply); log.left() != 0;) entries.push_back(log.next());
  }
  std::ranges::stable_sort(entries, {}, age_of_denial);
  entries.resize(std::min(entries.size(), entries_asked_for(job)));
  resp::Buffer out;
  resp::ReplyWriter reply(out, job.client->resp);
  reply.array(entries.size());
  for (const std::string_view entry : entries) write_denial(reply, entry);
  job.answer(out.view());
}

}  // namespace guccho::runtime::procedures
