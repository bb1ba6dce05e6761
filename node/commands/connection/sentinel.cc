// The replies to SENTINEL, and who may ask for them.
#include "node/commands/connection/sentinel.h"

#include <fmt/core.h>

#include <algorithm>
#include <vector>

#include "node/acl/password.h"
#include "node/commands/connection/handlers.h"
#include "node/commands/connection/sentinel_port.h"
#include "node/commands/help.h"
#include "node/commands/host.h"
#include "node/commands/text.h"

namespace guccho::commands {
namespace {

constexpr std::string_view kNoSentinelPassword = "nopass";
constexpr std::string_view kSwitchChannel = "+switch-master";
constexpr size_t kLongestPrimaryName = 256;

// Redis Insight takes whatever answers SENTINEL MASTERS for a sentinel, and then shows no keys.
bool would_mistake_port(const Session& session) {
  return session.port_role != PortRole::kSentinel && session.name.starts_with("redisinsight");
}

// The voters of the cluster do what a quorum of sentinels does. This node counts those that it reaches.
void check_quorum(Context& c) {
  const auto view = c.host.cluster.view();
  const cluster::ElectorateView& electorate = view->electorate;
  size_t voters = 0;
  size_t usable = 0;
  for (const cluster::NodeView& node : view->nodes) {
    const bool votes =
        electorate.primaries ? node.slot_count != 0 : std::ranges::count(electorate.voters.voters, node.id) != 0;
    voters += votes ? 1 : 0;
    usable += votes && node.link_up && !node.has(bus::kFlagFail | bus::kFlagPfail) ? 1 : 0;
  }
  if (electorate.no_automatic_failover || view->lone) {
    return view->lone || view->cluster_ok
               ? c.reply.simple("OK This node serves. With fewer than three voters, a failover needs an operator")
               : c.reply.error("NOQUORUM This node does not serve, and the cluster has fewer than three voters");
  }
  if (2 * usable <= voters)
    return c.reply.error(fmt::format("NOQUORUM {} usable voters of {}. A failover needs a majority", usable, voters));
  c.reply.simple(fmt::format("OK {} usable voters of {}. They are enough for a failover", usable, voters));
}

class SentinelAnswers {
 public:
  explicit SentinelAnswers(Context& c) : c_(c) {}

  void address() {
    c_.reply.array(2);
    c_.reply.bulk(map_.primary.host);
    c_.reply.bulk_integer(map_.primary.port);
  }
  void primary(std::string_view name) {
    instance(name, map_.primary, "master",
             {{"role-reported", "master"},
              {"config-epoch", "0"},
              {"num-slaves", std::to_string(map_.replicas.size())},
              {"num-other-sentinels", std::to_string(map_.other_sentinels)},
              {"quorum", "1"}});
  }
  void replicas() {
    c_.reply.array(map_.replicas.size());
    for (const ToldAddress& replica : map_.replicas) {
      instance(replica.str(), replica, "slave",
               {{"role-reported", "slave"},
                {"master-link-status", "ok"},
                {"master-host", map_.primary.host},
                {"master-port", std::to_string(map_.primary.port)},
                {"slave-priority", "100"}});
    }
  }
  void sentinels() {
    c_.reply.array(map_.sentinels.size());
    for (const ToldAddress& sentinel : map_.sentinels) instance(sentinel.node.view(), sentinel, "sentinel", {});
  }

 private:
  using Fields = std::initializer_list<std::pair<std::string_view, std::string_view>>;

  void instance(std::string_view name, const ToldAddress& address, std::string_view flags, Fields own) {
    const std::string port = std::to_string(address.port);
    const Fields common = {
        {"name", name}, {"ip", address.host}, {"port", port}, {"runid", address.node.view()}, {"flags", flags}};
    c_.reply.map(common.size() + own.size());
    for (const Fields fields : {common, own}) {
      for (const auto& [field, value] : fields) {
        c_.reply.bulk(field);
        c_.reply.bulk(value);
      }
    }
  }

  Context& c_;
  const SentinelMap map_ = map_for(*c_.session, c_.config, *c_.host.cluster.view(), members_known_to(*c_.session));
};

}  // namespace

std::vector<std::string_view> primary_names(const config::Config& config) {
  const std::string_view list = config.sentinel_names;
  std::vector<std::string_view> names;
  for (size_t at = 0; (at = list.find_first_not_of(", ", at)) != std::string_view::npos; at += names.back().size())
    names.push_back(list.substr(at, list.find_first_of(", ", at) - at));
  return names;
}

std::span<const MemberPorts> members_known_to(const Session& session) {
  return session.member_ports ? *session.member_ports : std::span<const MemberPorts>();
}

bool is_sentinel_password(const config::Config& config, std::string_view password) {
  return !config.sentinel_password.empty() && config.sentinel_password != kNoSentinelPassword &&
         acl::same_hash(acl::hash_password(password), acl::hash_password(config.sentinel_password));
}

bool is_sentinel_guest(const Session& session, const config::Config& config) {
  return session.router && !session.authenticated && !config.sentinel_password.empty() &&
         (session.gave_sentinel_password || config.sentinel_password == kNoSentinelPassword);
}

// An ordinary subscriber that lacks the password must get an error, and not silence.
bool may_guest_send(const Session& session, const CommandSpec& spec, std::span<const std::string_view> args) {
  if (session.port_role == PortRole::kSentinel) return is_served_by_sentinel(spec);
  const auto is_event = [](std::string_view name) {
    return name == "*" || name.starts_with('+') || name.starts_with('-');
  };
  return spec.has(kForSentinelClients) && (spec.group != "pubsub" || std::ranges::all_of(args.subspan(1), is_event));
}

std::string switch_message(const Session& session, const config::Config& config, const cluster::View& view) {
  if (session.sentinel_name.empty() || !session.subscriptions ||
      !session.subscriptions->channels.contains(kSwitchChannel))
    return {};
  const SentinelMap map = map_for(session, config, view, {});
  if (map.is_shared || session.port_role == PortRole::kSentinel) return {};
  const ToldAddress& told = map.primary;
  resp::Buffer out;
  resp::ReplyWriter message(out, session.resp);
  message.push(3);
  message.bulk("message");
  message.bulk(kSwitchChannel);
  message.bulk(fmt::format("{0} {1} {2} {1} {2}", session.sentinel_name, told.host, told.port));
  return std::string(out.view());
}

void handlers::sentinel(Context& c) {
  if (!c.session->router) return c.reply.error("ERR Only the router port answers clients of Sentinel");
  if (would_mistake_port(*c.session) || c.session->port_role == PortRole::kReader)
    return c.reply.error("ERR unknown command 'SENTINEL', since this port is a server");
  const auto is = [&c](std::string_view question, size_t values) {
    return c.argc() == 2 + values && equals_ignore_case(question, c.arg(1));
  };
  SentinelAnswers answers(c);
  if (is("get-master-addr-by-name", 1) || is("get-primary-addr-by-name", 1)) {
    c.session->sentinel_name = c.arg(2).substr(0, kLongestPrimaryName);
    return answers.address();
  }
  if (is("masters", 0) || is("primaries", 0)) {
    const std::vector<std::string_view> names = primary_names(c.config);
    c.reply.array(names.size());
    for (const std::string_view name : names) answers.primary(name);
    return;
  }
  if (is("master", 1) || is("primary", 1)) return answers.primary(c.arg(2));
  if (is("replicas", 1) || is("slaves", 1)) return answers.replicas();
  if (is("sentinels", 1)) return answers.sentinels();
  if (is("ckquorum", 1)) return check_quorum(c);
  if (is("myid", 0)) return c.reply.bulk(c.host.cluster.my_id().view());
  if (!is("help", 0)) return subcommand_syntax_error(c);
  reply_help(
      c, {"GET-MASTER-ADDR-BY-NAME <name>", "    Tells the router port's address, whatever the name.",
          "MASTERS | MASTER <name> | REPLICAS <name> | SENTINELS <name>",
          "    Describes the cluster's ports in these roles, as Sentinel clients expect.", "CKQUORUM <name>",
          "    Tells whether this node reaches enough voters for a failover.", "MYID", "    Tells this node's ID."});
}

}  // namespace guccho::commands
