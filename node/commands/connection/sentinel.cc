// SENTINEL, and the address that it tells.
#include "node/commands/connection/sentinel.h"

#include <fmt/core.h>

#include <algorithm>
#include <vector>

#include "node/acl/password.h"
#include "node/commands/connection/handlers.h"
#include "node/commands/help.h"
#include "node/commands/host.h"
#include "node/commands/text.h"
#include "node/config/live_settings.h"

namespace guccho::commands {
namespace {

constexpr std::string_view kNoSentinelPassword = "nopass";
constexpr std::string_view kSwitchChannel = "+switch-master";
constexpr size_t kLongestPrimaryName = 256;

struct ToldAddress {
  std::string host;
  std::string port;
  bool is_shared = false;  // it leads to any node
};

ToldAddress address_for(const Session& session, const config::Config& config, const cluster::View& view) {
  const AddressBook& book = config::live_of(config).addresses;
  if (const auto listener = book.find(session.listener);
      listener != book.end() && listener->second.contains(config::kAllNodes)) {
    const OutsideAddress& outside = listener->second.at(config::kAllNodes);
    return {outside.host, std::to_string(outside.port), true};
  }
  const size_t colon = session.local_address.rfind(':');
  ToldAddress told{session.local_address.substr(0, colon), session.local_address.substr(colon + 1),
                   !config.sentinel_host.empty()};
  if (told.host.starts_with('[')) told.host = told.host.substr(1, told.host.size() - 2);
  if (session.tls && view.names_for_tls && !view.self().hostname.empty()) told.host = view.self().hostname;
  if (told.is_shared) told.host = config.sentinel_host;
  if (config.sentinel_port != 0) told.port = std::to_string(config.sentinel_port);
  return told;
}

std::vector<std::string_view> primary_names(std::string_view list) {
  std::vector<std::string_view> names;
  for (size_t at = 0; (at = list.find_first_not_of(", ", at)) != std::string_view::npos; at += names.back().size())
    names.push_back(list.substr(at, list.find_first_of(", ", at) - at));
  return names;
}

class SentinelAnswers {
 public:
  explicit SentinelAnswers(Context& c) : c_(c) {}

  void address() {
    c_.reply.array(2);
    c_.reply.bulk(told_.host);
    c_.reply.bulk(told_.port);
  }
  void primary(std::string_view name) {
    instance(name, "master",
             {{"role-reported", "master"},
              {"config-epoch", "0"},
              {"num-slaves", "1"},
              {"num-other-sentinels", std::to_string(view_->nodes.size() - 1)},
              {"quorum", "1"}});
  }
  // The router port serves reads too.
  void replicas() {
    c_.reply.array(1);
    instance(told_.host + ":" + told_.port, "slave",
             {{"role-reported", "slave"},
              {"master-link-status", "ok"},
              {"master-host", told_.host},
              {"master-port", told_.port},
              {"slave-priority", "100"}});
  }
  // Clients keep these addresses for ever, so they get none of a single node.
  void sentinels() {
    c_.reply.array(told_.is_shared ? 1 : 0);
    if (told_.is_shared) instance(view_->self().id.view(), "sentinel", {});
  }

 private:
  using Fields = std::initializer_list<std::pair<std::string_view, std::string_view>>;

  void instance(std::string_view name, std::string_view flags, Fields own) {
    const Fields common = {
        {"name", name}, {"ip", told_.host}, {"port", told_.port}, {"runid", view_->self().id.view()}, {"flags", flags}};
    c_.reply.map(common.size() + own.size());
    for (const Fields fields : {common, own}) {
      for (const auto& [field, value] : fields) {
        c_.reply.bulk(field);
        c_.reply.bulk(value);
      }
    }
  }

  Context& c_;
  const std::shared_ptr<const cluster::View> view_ = c_.host.cluster.view();
  const ToldAddress told_ = address_for(*c_.session, c_.config, *view_);
};

}  // namespace

bool is_sentinel_password(const config::Config& config, std::string_view password) {
  return !config.sentinel_password.empty() && config.sentinel_password != kNoSentinelPassword &&
         acl::same_hash(acl::hash_password(password), acl::hash_password(config.sentinel_password));
}

bool is_sentinel_guest(const Session& session, const config::Config& config) {
  return session.router && !session.authenticated && !config.sentinel_password.empty() &&
         (session.gave_sentinel_password || config.sentinel_password == kNoSentinelPassword);
}

// An ordinary subscriber that lacks the password must get an error, and not silence.
bool may_guest_send(const CommandSpec& spec, std::span<const std::string_view> args) {
  const auto is_event = [](std::string_view name) {
    return name == "*" || name.starts_with('+') || name.starts_with('-');
  };
  return spec.has(kForSentinelClients) && (spec.group != "pubsub" || std::ranges::all_of(args.subspan(1), is_event));
}

std::string switch_message(const Session& session, const config::Config& config, const cluster::View& view) {
  if (session.sentinel_name.empty() || !session.subscriptions ||
      !session.subscriptions->channels.contains(kSwitchChannel))
    return {};
  const ToldAddress told = address_for(session, config, view);
  if (told.is_shared) return {};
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
  const auto is = [&c](std::string_view question, size_t values) {
    return c.argc() == 2 + values && equals_ignore_case(question, c.arg(1));
  };
  SentinelAnswers answers(c);
  if (is("get-master-addr-by-name", 1)) {
    c.session->sentinel_name = c.arg(2).substr(0, kLongestPrimaryName);
    return answers.address();
  }
  if (is("masters", 0)) {
    const std::vector<std::string_view> names = primary_names(c.config.sentinel_names);
    c.reply.array(names.size());
    for (const std::string_view name : names) answers.primary(name);
    return;
  }
  if (is("master", 1)) return answers.primary(c.arg(2));
  if (is("replicas", 1) || is("slaves", 1)) return answers.replicas();
  if (is("sentinels", 1)) return answers.sentinels();
  if (is("myid", 0)) return c.reply.bulk(c.host.cluster.my_id().view());
  if (!is("help", 0)) return subcommand_syntax_error(c);
  reply_help(c, {"GET-MASTER-ADDR-BY-NAME <name>", "    Tells the router port's address, whatever the name.",
                 "MASTERS | MASTER <name> | REPLICAS <name> | SENTINELS <name>",
                 "    Describes the router port in each of these roles, as Sentinel clients expect.", "MYID",
                 "    Tells this node's ID."});
}

}  // namespace guccho::commands
