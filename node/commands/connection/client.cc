// CLIENT: what connections are, and what may be done to them.
#include <fmt/compile.h>

#include <algorithm>
#include <map>
#include <optional>
#include <vector>

#include "node/commands/connection/client_filter.h"
#include "node/commands/connection/client_text.h"
#include "node/commands/connection/handlers.h"
#include "node/commands/help.h"
#include "node/commands/host.h"
#include "node/commands/numbers.h"
#include "node/commands/text.h"
#include "node/commands/times.h"

namespace guccho::commands {

std::string client_flags(const Session& s) {
  std::string flags;
  if (s.kind == SessionKind::kMonitor) flags += 'O';
  if (s.kind == SessionKind::kReplica) flags += 'S';
  if (s.kind == SessionKind::kPrimary) flags += 'M';
  if (s.kind == SessionKind::kPubsub) flags += 'P';
  if (s.transaction.active) flags += 'x';
  if (s.blocked) flags += 'b';
  if (s.tracking) {
    flags += 't';
    if (s.tracking->broken) flags += 'R';
    if (s.tracking->broadcast) flags += 'B';
  }
  const WatchFlag& broken = s.transaction.watch_broken;
  if (broken != nullptr && broken->load(std::memory_order_relaxed)) flags += 'd';
  if (s.close_after_reply) flags += 'c';
  if (s.readonly) flags += 'r';
  if (s.no_evict) flags += 'e';
  if (s.no_touch) flags += 'T';
  return flags.empty() ? "N" : flags;
}

namespace {

int64_t seconds_between(UnixMillis from, UnixMillis to) {
  return std::chrono::duration_cast<std::chrono::seconds>(to - from).count();
}

int64_t kill(Context& c, const ClientFilter::Test& filter) {
  std::vector<Session*> victims;
  c.host.clients.for_each_session([&](Session& s) {
    if (filter(s)) victims.push_back(&s);
  });
  for (Session* s : victims) c.host.clients.close_session(*s, s->id == c.caller.client_id);
  return static_cast<int64_t>(victims.size());
}

// ON or OFF; nothing after an error reply.
std::optional<bool> read_switch(Context& c, std::string_view word) {
  if (equals_ignore_case("on", word)) return true;
  if (equals_ignore_case("off", word)) return false;
  c.syntax_error();
  return std::nullopt;
}

}  // namespace

bool valid_client_name(std::string_view name) {
  return std::all_of(name.begin(), name.end(), [](char ch) { return ch >= '!' && ch <= '~'; });
}

size_t memory_of(const Session& s) {
  // With the strings of about three arguments.
  constexpr size_t kBytesPerCommand = sizeof(QueuedCommand) + 128;
  const Transaction& t = s.transaction;
  return s.query_buffer_used + s.query_buffer_free + s.output_buffer_used + s.output_queue_bytes + t.queued_bytes +
         t.queue.size() * kBytesPerCommand + t.watched_keys.size() * sizeof(std::string) + sizeof(Session);
}

std::string describe_client(const Session& s, UnixMillis now) {
  const Transaction& t = s.transaction;
  const Subscriptions none;
  const Subscriptions& subscribed = s.subscriptions ? *s.subscriptions : none;
  // Redis keeps the first 16 KiB of unsent replies in a fixed buffer and the rest in blocks. Tools find slow readers by
  // the blocks: oll and omem.
  constexpr size_t kBlock = 16 * 1024;
  const size_t fixed = std::min(s.output_buffer_used, kBlock);
  const size_t rest = s.output_buffer_used - fixed;
  fmt::memory_buffer out;
  fmt::format_to(fmt::appender(out),
      FMT_COMPILE("id={} addr={} laddr={} fd={} name={} age={} idle={} flags={} db={} sub={} psub={} ssub={} multi={} qbuf={} "
                  "qbuf-free={} argv-mem=0 multi-mem={} rbs={} rbp={} obl={} oll={} omem={} tot-mem={} events=r cmd={} user={} "
                  "redir={} resp={} lib-name={} lib-ver={}"),
      s.id, s.address, s.local_address, s.fd, s.name, seconds_between(s.created, now), seconds_between(s.last_interaction, now),
      client_flags(s), s.db.value, subscribed.channels.size(), subscribed.patterns.size(), subscribed.shard_channels.size(),
      t.active ? std::ssize(t.queue) : -1, s.query_buffer_used, s.query_buffer_free, t.queued_bytes, fixed, fixed, fixed,
      s.output_queue_length + (rest + kBlock - 1) / kBlock, s.output_queue_bytes + rest, memory_of(s),
      s.last_command != nullptr ? s.last_command->full_name : "NULL",
      s.user != nullptr ? std::string_view(s.user->name()) : "(superuser)",
      s.tracking ? static_cast<int64_t>(s.tracking->redirect) : -1, static_cast<int>(s.resp), s.library_name, s.library_version);
  return fmt::to_string(out);
}

namespace handlers {

void client_id(Context& c) {
  c.reply.integer(static_cast<int64_t>(c.session->id));
}

void client_info(Context& c) {
  c.reply.verbatim("txt", describe_client(*c.session, c.now) + "\n");
}

void client_list(Context& c) {
  std::vector<uint64_t> ids;
  if (c.argc() > 3 && equals_ignore_case("id", c.arg(2))) {
    for (const std::string_view text : c.args.subspan(3)) {
      const auto id = parse_integer(text);
      if (!id) break;
      ids.push_back(static_cast<uint64_t>(*id));
    }
    // What follows them is too short for another filter.
    if (ids.empty() || ids.size() + 4 == c.argc()) return c.reply.error("ERR Invalid client ID");
  }
  if (ids.size() + 3 != c.argc()) ids.clear();  // more filters follow
  const auto filter = ids.empty() ? ClientFilter::read(c, false) : ClientFilter();
  if (!filter) return;
  std::map<uint64_t, const Session*> sessions;
  c.host.clients.for_each_session([&](Session& s) {
    if ((*filter)(s)) sessions.emplace(s.id, &s);
  });
  std::string text;
  const auto add = [&](const Session& s) { text.append(describe_client(s, c.now)).push_back('\n'); };
  // Those that are asked for in the order asked for, as often as asked for.
  for (const uint64_t id : ids) {
    if (const auto it = sessions.find(id); it != sessions.end()) add(*it->second);
  }
  if (ids.empty()) {
    for (const auto& [id, s] : sessions) add(*s);
  }
  c.reply.verbatim("txt", text);
}

void client_kill(Context& c) {
  if (c.argc() == 3) {  // the older form: one address, oneself not spared
    if (kill(c, [&](const Session& s) { return s.address == c.arg(2); }) == 0)
      return c.reply.error("ERR No such client");
    return c.reply.ok();
  }
  const auto filter = ClientFilter::read(c, true);
  if (!filter) return;
  // A router's connection carries the commands of another node's clients, which the filter does not describe.
  const auto is_meant = [&](const Session& s) { return (!s.trusted_router || filter->names_clients()) && (*filter)(s); };
  c.reply.integer(kill(c, is_meant));
}

void client_capa(Context& c) {
  for (const std::string_view name : c.args.subspan(2))
    c.session->takes_redirects |= equals_ignore_case("redirect", name);
  c.reply.ok();
}

// import-mode is always no.
void client_import_source(Context& c) {
  if (const auto on = read_switch(c, c.arg(2))) *on ? c.reply.error("ERR Server is not in import mode") : c.reply.ok();
}

void client_getname(Context& c) {
  if (c.session->name.empty()) return c.reply.null();
  c.reply.bulk(c.session->name);
}

void client_setname(Context& c) {
  if (!valid_client_name(c.arg(2))) return c.reply.error(kBadClientName);
  c.session->name = c.arg(2);
  c.reply.ok();
}

void client_setinfo(Context& c) {
  std::string* field = nullptr;
  if (equals_ignore_case("lib-name", c.arg(2))) field = &c.session->library_name;
  if (equals_ignore_case("lib-ver", c.arg(2))) field = &c.session->library_version;
  if (field == nullptr) return c.reply.error("ERR Unrecognized option '" + std::string(c.arg(2)) + "'");
  if (!valid_client_name(c.arg(3))) {
    return c.reply.error("ERR " + std::string(c.arg(2)) + " cannot contain spaces, newlines or special characters.");
  }
  *field = c.arg(3);
  c.reply.ok();
}

// Cluster clients expect other notifications, and follow MOVED without them.
void client_maint_notifications(Context& c) {
  const auto on = read_switch(c, c.arg(2));
  if (!on) return;
  const bool has_type = c.argc() == 5 && equals_ignore_case("moving-endpoint-type", c.arg(3));
  if (c.argc() != 3 && !has_type) return c.syntax_error();
  if (*on && (!c.session->router || c.session->resp != resp::Version::kResp3))
    return c.reply.error("ERR Maintenance notifications need RESP3 and the router port");
  const bool wants_none = has_type && equals_ignore_case("none", c.arg(4));
  c.session->maintenance = !*on ? Maintenance::kOff : wants_none ? Maintenance::kWithoutEndpoint : Maintenance::kOn;
  c.reply.ok();
}

void client_no_evict(Context& c) {
  const auto on = read_switch(c, c.arg(2));
  if (!on) return;
  c.session->no_evict = *on;
  c.reply.ok();
}

void client_no_touch(Context& c) {
  const auto on = read_switch(c, c.arg(2));
  if (!on) return;
  c.session->no_touch = *on;
  c.reply.ok();
}

void client_reply(Context& c) {
  ReplyMode& mode = c.session->reply_mode;
  if (equals_ignore_case("on", c.arg(2))) {
    mode = ReplyMode::kOn;
    c.reply.ok();
  } else if (equals_ignore_case("off", c.arg(2))) {
    mode = ReplyMode::kOff;
  } else if (equals_ignore_case("skip", c.arg(2))) {
    if (mode != ReplyMode::kOff) mode = ReplyMode::kSkipNext;
  } else {
    c.syntax_error();
  }
}

void client_pause(Context& c) {
  if (c.argc() > 4) return subcommand_syntax_error(c);
  const bool only_writes = c.argc() == 4 && equals_ignore_case("write", c.arg(3));
  if (c.argc() == 4 && !only_writes && !equals_ignore_case("all", c.arg(3))) {
    return c.reply.error("ERR CLIENT PAUSE mode must be WRITE or ALL");
  }
  const auto timeout = read_timeout(c, c.arg(2));
  if (!timeout) return;
  c.host.clients.pause_clients(c.now + *timeout, !only_writes);
  c.reply.ok();
}

void client_unpause(Context& c) {
  c.host.clients.unpause_clients();
  c.reply.ok();
}

void client_unblock(Context& c) {
  if (c.argc() > 4) return subcommand_syntax_error(c);
  const bool with_error = c.argc() == 4 && equals_ignore_case("error", c.arg(3));
  if (c.argc() == 4 && !with_error && !equals_ignore_case("timeout", c.arg(3))) {
    return c.reply.error("ERR CLIENT UNBLOCK reason should be TIMEOUT or ERROR");
  }
  const auto id = parse_integer(c.arg(2));
  if (!id) return c.not_an_integer();
  c.reply.integer(*id > 0 && c.host.clients.unblock(static_cast<uint64_t>(*id), with_error) ? 1 : 0);
}

void client_help(Context& c) {
  reply_help(c, {"CACHING (YES|NO)",
                 "    Decides whether the keys that the next command reads are tracked: YES in the",
                 "    mode OPTIN, NO in the mode OPTOUT.",
                 "GETREDIR",
                 "    Tells which connection gets this one's invalidations: its ID, 0 for itself, or",
                 "    -1 without tracking.",
                 "GETNAME",
                 "    Tells the name that this connection was given, or null.",
                 "ID",
                 "    Tells the number that identifies this connection on this node.",
                 "INFO",
                 "    Describes this connection in one line of the LIST format.",
                 "KILL <ip:port>",
                 "    Closes the connection that comes from this address.",
                 "KILL <option> <value> [<option> <value> [...]]",
                 "    Closes the connections that pass all filters, and counts them. The filters:",
                 "    * ID <id> [<id> ...]: it has one of these IDs.",
                 "    * ADDR <ip:port>, IP <ip>: it comes from there.",
                 "    * LADDR <ip:port>: it arrived at this address of the node.",
                 "    * TYPE (NORMAL|PRIMARY|REPLICA|PUBSUB): it is of this kind.",
                 "    * USER <name>, DB <number>: it uses this login or database.",
                 "    * NAME, LIB-NAME or LIB-VER <text>: it has announced this text.",
                 "    * FLAGS <letters>, CAPA <letters>: it has these flags or capabilities.",
                 "    * MAXAGE <seconds>, IDLE <seconds>: it is at least this old or idle.",
                 "    NOT- before a filter's name inverts it. SKIPME NO lets the command close its",
                 "    own connection too.",
                 "LIST [options ...]",
                 "    Describes each connection in one line. It takes the filters of KILL.",
                 "CAPA <capability> [<capability> ...]",
                 "    Notes the capability `redirect` for the filters of LIST and KILL. It has no",
                 "    other effect.",
                 "MAINT_NOTIFICATIONS (ON|OFF) [MOVING-ENDPOINT-TYPE <type>]",
                 "    Asks for a push message before this node goes away for maintenance. Needs",
                 "    RESP3 and the router port. The message names no other address, whatever the",
                 "    type.",
                 "UNPAUSE",
                 "    Ends a PAUSE before its time is over.",
                 "PAUSE <timeout> [WRITE|ALL]",
                 "    Holds back commands of clients for <timeout> milliseconds: only writes, or by",
                 "    default all.",
                 "REPLY (ON|OFF|SKIP)",
                 "    Turns this connection's replies on or off. SKIP drops only the next one.",
                 "SETNAME <name>",
                 "    Gives this connection a name for LIST and the command logs.",
                 "SETINFO <option> <value>",
                 "    Records the client library's LIB-NAME or LIB-VER for LIST.",
                 "UNBLOCK <clientid> [TIMEOUT|ERROR]",
                 "    Ends that connection's wait in a blocking command: by default as at its",
                 "    timeout, or with an error.",
                 "TRACKING (ON|OFF) [REDIRECT <id>] [BCAST] [PREFIX <prefix> [...]]",
                 "    Starts or stops invalidation messages for the keys that this connection reads.",
                 "    REDIRECT sends them to another connection. BCAST covers all keys, or all with",
                 "    a PREFIX, whether they were read or not. Further options:",
                 "    * OPTIN: tracks a read only after CACHING YES.",
                 "    * OPTOUT: tracks each read, except after CACHING NO.",
                 "    * NOLOOP: sends nothing for this connection's own writes.",
                 "TRACKINGINFO",
                 "    Reports this connection's tracking flags, redirection and prefixes.",
                 "NO-EVICT (ON|OFF)",
                 "    ON exempts this connection from being closed when clients use too much memory.",
                 "NO-TOUCH (ON|OFF)",
                 "    ON keeps this connection's commands from counting as accesses for LRU and LFU",
                 "    eviction."});
}

}  // namespace handlers
}  // namespace guccho::commands
