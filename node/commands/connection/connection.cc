// The connection itself: PING, ECHO, AUTH, HELLO, RESET, QUIT. CLIENT is in client.cc.
#include <string>

#include "node/base/version.h"
#include "node/cluster/view.h"
#include "node/commands/connection/client_text.h"
#include "node/commands/connection/handlers.h"
#include "node/commands/connection/sentinel.h"
#include "node/commands/connection/subscriptions.h"
#include "node/commands/host.h"
#include "node/commands/modules.h"
#include "node/commands/numbers.h"
#include "node/commands/ranges.h"
#include "node/commands/text.h"

namespace guccho::commands::handlers {
namespace {

constexpr std::string_view kWrongPassword = "WRONGPASS invalid username-password pair or user is disabled.";

// Logs in, or leaves the connection as it was.
bool authenticate(Context& c, std::string_view user, std::string_view password) {
  acl::UserRef known = c.host.acl.users()->authenticate(user, password);
  if (known == nullptr && c.session->router && is_sentinel_password(c.config, password)) {
    c.session->gave_sentinel_password = true;
    return true;
  }
  if (known == nullptr) {
    c.host.acl.note_denial(*c.session, {.reason = acl::Denial::kAuth,
                                    .context = c.caller.in_exec ? acl::LogContext::kMulti : acl::LogContext::kTopLevel,
                                    .object = std::string(c.arg(0)),
                                    .user = std::string(user),
                                    .client = {}});
    return false;
  }
  c.session->authenticated = true;
  c.session->user = std::move(known);
  return true;
}

struct HelloOptions {
  int64_t version = 0;  // 0: leave it
  bool has_login = false;
  std::string_view user;
  std::string_view password;
  bool has_name = false;
  std::string_view name;
};

// False after an error reply.
bool parse_hello(Context& c, HelloOptions& o) {
  if (c.argc() >= 2) {
    const auto version = parse_integer(c.arg(1));
    if (!version) {
      c.reply.error("ERR Protocol version is not an integer or out of range");
      return false;
    }
    if (*version < 2 || *version > 3) {
      c.reply.error("NOPROTO unsupported protocol version");
      return false;
    }
    o.version = *version;
  }
  for (size_t i = 2; i < c.argc(); ++i) {
    const size_t more = c.argc() - 1 - i;
    if (equals_ignore_case("auth", c.arg(i)) && more >= 2) {
      o.has_login = true;
      o.user = c.arg(++i);
      o.password = c.arg(++i);
    } else if (equals_ignore_case("setname", c.arg(i)) && more >= 1) {
      o.has_name = true;
      o.name = c.arg(++i);
      if (!valid_client_name(o.name)) {
        c.reply.error(kBadClientName);
        return false;
      }
    } else {
      c.reply.error("ERR Syntax error in HELLO option '" + std::string(c.arg(i)) + "'");
      return false;
    }
  }
  return true;
}

// In the protocol that was just chosen.
void reply_hello(Context& c) {
  resp::ReplyWriter reply(c.reply.buffer(), c.session->resp);
  const std::string& zone = c.config.availability_zone;
  const bool is_sentinel = c.session->port_role == PortRole::kSentinel;
  reply.map((zone.empty() ? 7 : 8) - (is_sentinel ? 1 : 0));
  reply.bulk("server");
  reply.bulk("redis");
  reply.bulk("version");
  reply.bulk(kRedisVersion);
  reply.bulk("proto");
  reply.integer(static_cast<int64_t>(c.session->resp));
  reply.bulk("id");
  reply.integer(static_cast<int64_t>(c.session->id));
  reply.bulk("mode");
  reply.bulk(is_sentinel ? "sentinel" : c.session->router || c.host.cluster.view()->lone ? "standalone" : "cluster");
  if (!is_sentinel) {
    reply.bulk("role");
    reply.bulk((c.session->router ? c.session->port_role == PortRole::kPrimary : c.is_primary) ? "master" : "replica");
  }
  reply.bulk("modules");
  reply_modules(reply);
  if (zone.empty()) return;
  reply.bulk("availability_zone");
  reply.bulk(zone);
}

}  // namespace

void ping(Context& c) {
  if (c.argc() > 2) return c.wrong_arity();
  // To a subscriber that knows no pushes an answer looks like a message.
  if (c.session != nullptr && c.session->kind == SessionKind::kPubsub && !c.reply.resp3()) {
    c.reply.array(2);
    c.reply.bulk("pong");
    return c.reply.bulk(c.argc() == 2 ? c.arg(1) : std::string_view());
  }
  if (c.argc() == 2) return c.reply.bulk(c.arg(1));
  c.reply.simple("PONG");
}

void echo(Context& c) {
  c.reply.bulk(c.arg(1));
}

void auth(Context& c) {
  if (c.argc() > 3) return c.syntax_error();
  if (c.argc() == 2 && c.host.acl.users()->default_user()->no_password() &&
      !(c.session->router && is_sentinel_password(c.config, c.arg(1)))) {
    return c.reply.error(
        "ERR AUTH <password> called without any password configured for the default user. Are you sure your "
        "configuration is correct?");
  }
  const bool accepted =
      c.argc() == 2 ? authenticate(c, acl::kDefaultUser, c.arg(1)) : authenticate(c, c.arg(1), c.arg(2));
  accepted ? c.reply.ok() : c.reply.error(kWrongPassword);
}

void hello(Context& c) {
  HelloOptions o;
  if (!parse_hello(c, o)) return;
  if (o.has_login && !authenticate(c, o.user, o.password)) return c.reply.error(kWrongPassword);
  if (!c.session->authenticated && !is_sentinel_guest(*c.session, c.config)) {
    return c.reply.error(
        "NOAUTH HELLO must be called with the client already authenticated, otherwise the HELLO <proto> AUTH <user> "
        "<pass> option can be used to authenticate the client and select the RESP protocol version at the same time");
  }
  if (o.has_name) c.session->name = o.name;
  if (o.version != 0) c.session->resp = static_cast<resp::Version>(o.version);
  reply_hello(c);
}

void reset(Context& c) {
  Session& s = *c.session;
  if (s.kind == SessionKind::kReplica || s.kind == SessionKind::kPrimary) {
    return c.reply.error("ERR can only reset normal client connections");
  }
  leave_all_channels(c);
  if (s.tracking) c.host.messages.stop_tracking(s);
  if (s.kind == SessionKind::kMonitor) c.host.messages.stop_monitor(s);
  s.kind = SessionKind::kNormal;
  s.transaction = {};
  s.name.clear();
  s.db = Database();
  s.user = c.host.acl.users()->default_user();
  s.authenticated = !c.host.acl.users()->password_required();
  s.resp = resp::Version::kResp2;
  s.reply_mode = ReplyMode::kOn;
  s.maintenance = Maintenance::kOff;
  s.readonly = s.asking = s.no_evict = s.no_touch = s.gave_sentinel_password = false;
  c.reply.simple("RESET");
}

void quit(Context& c) {
  c.session->close_after_reply = true;
  c.reply.ok();
}

}  // namespace guccho::commands::handlers
