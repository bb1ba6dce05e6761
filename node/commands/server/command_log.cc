// Keeping slow and large commands, and showing them.
#include "node/commands/server/command_log.h"

#include <fmt/core.h>

#include <algorithm>
#include <map>
#include <utility>

#include "node/commands/help.h"
#include "node/commands/host.h"
#include "node/commands/numbers.h"
#include "node/commands/secrets.h"
#include "node/commands/server/handlers.h"
#include "node/commands/text.h"

namespace guccho::commands {
namespace {

// As in redis-server.
constexpr size_t kMaxArguments = 32;
constexpr size_t kMaxArgumentBytes = 128;

std::string shortened(std::string_view arg) {
  if (arg.size() <= kMaxArgumentBytes) return std::string(arg);
  return fmt::format("{}... ({} more bytes)", arg.substr(0, kMaxArgumentBytes), arg.size() - kMaxArgumentBytes);
}

std::vector<std::string> shown_arguments(const CommandSpec& spec, std::span<const std::string_view> args) {
  const size_t count = args.size() > kMaxArguments ? kMaxArguments - 1 : args.size();
  std::vector<std::string> shown(count);
  for (size_t i = 0; i < count; ++i) shown[i] = is_secret(spec, args, i) ? std::string(kRedacted) : shortened(args[i]);
  if (count < args.size()) shown.push_back(fmt::format("... ({} more arguments)", args.size() - count));
  return shown;
}

void reply_logged_command(resp::ReplyWriter& reply, const LoggedCommand& entry, const Session* client) {
  reply.array(6);
  reply.integer(static_cast<int64_t>(entry.id));
  reply.integer(entry.when.time_since_epoch().count() / 1000);
  reply.integer(static_cast<int64_t>(entry.amount));
  reply.array(entry.args.size());
  for (const std::string& arg : entry.args) reply.bulk(arg);
  reply.bulk(client != nullptr ? client->address : entry.client_address);
  reply.bulk(client != nullptr ? client->name : entry.client_name);
}

// These two return nothing after an error reply.
std::optional<size_t> read_log_count(Context& c, std::string_view text) {
  if (const auto number = parse_integer(text); number && *number >= -1) return static_cast<size_t>(*number);
  c.reply.error("ERR count should be greater than or equal to -1");
  return std::nullopt;
}

std::optional<CommandLog> read_log_name(Context& c, std::string_view name) {
  if (equals_ignore_case("slow", name)) return CommandLog::kSlow;
  if (equals_ignore_case("large-request", name)) return CommandLog::kLargeRequest;
  if (equals_ignore_case("large-reply", name)) return CommandLog::kLargeReply;
  c.reply.error("ERR type should be one of the following: slow, large-request, large-reply");
  return std::nullopt;
}

// Address and name of a client that is still connected are looked up now.
void reply_log(Context& c, CommandLog log, size_t count) {
  std::map<uint64_t, const Session*> clients;
  c.host.clients.for_each_session([&](Session& session) { clients[session.id] = &session; });
  const std::vector<LoggedCommand> entries = c.host.command_logs.newest(log, count);
  c.reply.array(entries.size());
  for (const LoggedCommand& entry : entries) {
    const auto client = clients.find(entry.client_id);
    reply_logged_command(c.reply, entry, client != clients.end() ? client->second : nullptr);
  }
}

}  // namespace

void CommandLogs::note(const config::Config& config, const CommandSpec& spec, std::span<const std::string_view> args,
                       CommandCost cost, UnixMillis when, uint64_t client_id) {
  if (spec.has(kSkipSlowlog)) return;
  const auto keep = [&](CommandLog which, uint64_t amount, int64_t threshold, size_t limit) {
    if (amount < static_cast<uint64_t>(threshold)) return;
    const std::lock_guard lock(mutex_);
    Log& log = logs_[std::to_underlying(which)];
    log.entries.push_front({log.next_id++, when, amount, shown_arguments(spec, args), client_id});
    ++clients_[client_id].entries;
    shorten(log, limit);
  };
  keep(CommandLog::kSlow, cost.micros, config.slowlog_log_slower_than, config.slowlog_max_len);
  keep(CommandLog::kLargeRequest, resp::request_bytes(args), config.commandlog_request_larger_than,
       config.commandlog_large_request_max_len);
  keep(CommandLog::kLargeReply, cost.reply_bytes, config.commandlog_reply_larger_than,
       config.commandlog_large_reply_max_len);
}

void CommandLogs::shorten(Log& log, size_t length) {
  for (; log.entries.size() > length; log.entries.pop_back()) {
    const auto client = clients_.find(log.entries.back().client_id);
    if (--client->second.entries == 0) clients_.erase(client);
  }
}

void CommandLogs::client_closed(uint64_t client_id, std::string_view address, std::string_view name) {
  const std::lock_guard lock(mutex_);
  const auto client = clients_.find(client_id);
  if (client == clients_.end()) return;
  client->second.address = address;
  client->second.name = name;
}

std::vector<LoggedCommand> CommandLogs::newest(CommandLog log, size_t count) const {
  const std::lock_guard lock(mutex_);
  const auto& entries = logs_[std::to_underlying(log)].entries;
  std::vector<LoggedCommand> out(entries.begin(),
                                 entries.begin() + static_cast<ptrdiff_t>(std::min(count, entries.size())));
  for (LoggedCommand& entry : out) {
    const Client& client = clients_.at(entry.client_id);
    entry.client_address = client.address;
    entry.client_name = client.name;
  }
  return out;
}

size_t CommandLogs::size(CommandLog log) const {
  const std::lock_guard lock(mutex_);
  return logs_[std::to_underlying(log)].entries.size();
}

void CommandLogs::clear(CommandLog log) {
  const std::lock_guard lock(mutex_);
  shorten(logs_[std::to_underlying(log)], 0);
}

namespace handlers {

void commandlog_get(Context& c) {
  const auto count = read_log_count(c, c.arg(2));
  if (!count) return;
  if (const auto log = read_log_name(c, c.arg(3))) reply_log(c, *log, *count);
}

void commandlog_len(Context& c) {
  if (const auto log = read_log_name(c, c.arg(2)))
    c.reply.integer(static_cast<int64_t>(c.host.command_logs.size(*log)));
}

void commandlog_reset(Context& c) {
  const auto log = read_log_name(c, c.arg(2));
  if (!log) return;
  c.host.command_logs.clear(*log);
  c.reply.ok();
}

void commandlog_help(Context& c) {
  reply_help(c, {"GET <count> <type>", "    Returns a log's newest <count> entries, or all for -1. The <type> is SLOW,",
                 "    LARGE-REQUEST or LARGE-REPLY.", "LEN <type>", "    Counts that log's entries.", "RESET <type>",
                 "    Empties that log."});
}

void slowlog_get(Context& c) {
  if (c.argc() > 3) return subcommand_syntax_error(c);
  if (const auto count = read_log_count(c, c.argc() == 3 ? c.arg(2) : "10")) reply_log(c, CommandLog::kSlow, *count);
}

void slowlog_len(Context& c) {
  c.reply.integer(static_cast<int64_t>(c.host.command_logs.size(CommandLog::kSlow)));
}

void slowlog_reset(Context& c) {
  c.host.command_logs.clear(CommandLog::kSlow);
  c.reply.ok();
}

void slowlog_help(Context& c) {
  reply_help(c, {"GET [<count>]", "    Returns the newest slow commands: 10 by default, or all for -1. An entry has",
                 "    an ID, the Unix time, the microseconds taken, the arguments, and the client's",
                 "    address and name.", "LEN", "    Counts the logged commands.", "RESET", "    Empties the log."});
}

}  // namespace handlers
}  // namespace guccho::commands
