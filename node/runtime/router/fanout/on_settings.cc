// CONFIG SET and changes of users, at all nodes. This node tries each change on a copy first, so that no node takes a
// part of a wrong command, and no change locks the nodes out of each other.
#include <fmt/core.h>

#include <algorithm>

#include "node/commands/permission.h"
#include "node/config/directives.h"
#include "node/config/edit.h"
#include "node/net/peer_login.h"
#include "node/runtime/router/fanout/procedures.h"
#include "node/runtime/router/fanout/settings_copier.h"

namespace guccho::runtime::procedures {

namespace {

// Its value is an address, a file, a rank or a limit of the machine, which differ from node to node.
bool is_about_one_node(const config::Directive& directive) {
  constexpr std::string_view kBeginnings[] = {
      "availability-zone", "bind",        "cluster-announce-",  "memory-limit",         "port", "replica-announce",
      "replica-priority",  "router-port", "router-reader-port", "router-sentinel-port", "tls-"};
  return directive.has(config::kProtected) ||
         std::ranges::any_of(kBeginnings, [&](std::string_view text) { return directive.name.starts_with(text); });
}

// CONFIG SET with the directives that another node gets. An older one has no router.
std::vector<std::string_view> shared_part(std::span<const std::string_view> args, bool for_older) {
  std::vector<std::string_view> request = {"CONFIG", "SET"};
  for (size_t i = 2; i + 1 < args.size(); i += 2) {
    const config::Directive* directive = config::find_directive(args[i]);
    if (directive == nullptr || is_about_one_node(*directive)) continue;
    if (!for_older || !directive->name.starts_with("router-"))
      request.insert(request.end(), {directive->name, args[i + 1]});
  }
  return request;
}

std::optional<std::string_view> value_for(std::span<const std::string_view> args, std::string_view directive) {
  for (size_t i = 2; i + 1 < args.size(); i += 2) {
    if (config::find_directive(args[i]) == config::find_directive(directive)) return args[i + 1];
  }
  return std::nullopt;
}

// A program that was written for one server sets requirepass alone. Nodes that log in with that password go on doing
// so.
void let_masterauth_follow(Job& job) {
  const config::Config& config = job.worker.config();
  const std::optional<std::string_view> password = value_for(job.args, "requirepass");
  if (!password || value_for(job.args, "masterauth")) return;
  if (!config.masteruser.empty() || config.masterauth != config.requirepass) return;
  std::vector<std::string_view> words = job.args;
  words.insert(words.end(), {"masterauth", *password});
  job.request = encode(words);
  job.args = decode(job.request);
}

// The rights of a node at another one that has the same configuration and users.
struct NodeLogin {
  NodeLogin(const config::Config& config, const acl::Users& users) {
    const net::Credentials router = net::peer_credentials(config, net::LinkPurpose::kRouter);
    user = router.user.value_or(std::string(acl::kDefaultUser));
    const auto accepts = [&](const net::Credentials& given) {
      if (!given.password) return !users.password_required();
      // AUTH without a name fails where no password is needed.
      return users.authenticate(user, *given.password) != nullptr && (given.user || users.password_required());
    };
    as_replica = accepts(net::peer_credentials(config, net::LinkPurpose::kReplication));
    as_router = accepts(router);
    with_all_rights = as_router && users.find_login(user)->unrestricted();
  }

  std::string user;
  bool as_replica = false;
  bool as_router = false;
  bool with_all_rights = false;
};

// The error for a change after which the nodes could do less at each other. Empty: they lose nothing.
std::string lockout(const Job& job, const config::Config& config, const acl::Users& users) {
  const NodeLogin before(job.worker.config(), *job.worker.node().users.current());
  const NodeLogin after(config, users);
  if (after.as_replica >= before.as_replica && after.as_router >= before.as_router &&
      after.with_all_rights >= before.with_all_rights) {
    return {};
  }
  return fmt::format(
      "ERR The nodes log in to each other as '{}', and this would lock them out or take a right from them, so no node "
      "has done it. First give them another user, with masteruser and masterauth",
      after.user);
}

Result<config::Config> config_after(const config::Config& config, std::span<const std::string_view> args) {
  std::vector<std::pair<std::string_view, std::string_view>> pairs;
  for (size_t i = 2; i + 1 < args.size(); i += 2) pairs.emplace_back(args[i], args[i + 1]);
  return config::set(config, pairs, false);
}

Result<acl::Users> users_after(WorkerState& worker, const commands::CommandSpec& spec,
                               std::span<const std::string_view> args) {
  acl::Users users = *worker.node().users.current();
  if (spec.fanout == commands::Fanout::kDeleteUsers) {
    for (const std::string_view name : args.subspan(2)) users.remove(name);
  } else if (Status s = users.set(commands::acl_rules(worker.config()), args[2], args.subspan(3)); !s) {
    return fail("ERR " + s.error().text);
  }
  return users;
}

std::vector<SharedSetting> directives_to_share(const config::Config& after, std::span<const std::string_view> args) {
  std::vector<SharedSetting> shared;
  for (size_t i = 2; i + 1 < args.size(); i += 2) {
    const config::Directive& directive = *config::find_directive(args[i]);
    if (is_copied_to_new_nodes(directive))
      shared.push_back({.name = std::string(directive.name), .value = directive.print(directive, after)});
  }
  return shared;
}

std::vector<SharedSetting> users_to_share(const acl::Users& after, const commands::CommandSpec& spec,
                                          std::span<const std::string_view> args) {
  std::vector<SharedSetting> shared;
  for (const std::string_view name : spec.fanout == commands::Fanout::kSetUser ? args.subspan(2, 1) : args.subspan(2)) {
    const acl::UserRef user = after.find(name);
    shared.push_back(
        {.name = std::string(SharedSetting::kUserPrefix).append(name), .value = user ? user->describe() : ""});
  }
  return shared;
}

}  // namespace

bool sets_shared_directive(std::span<const std::string_view> args) {
  return args.size() % 2 == 0 && shared_part(args, false).size() > 2;
}

// A node that lacks the nodes' login cannot ask for it, and other secrets should not pass through further commands.
// A node that has started without its files would overwrite them as soon as it saves.
bool is_copied_to_new_nodes(const config::Directive& directive) {
  constexpr std::string_view kOthers[] = {"masteruser", "appendonly", "save"};
  return !is_about_one_node(directive) && !directive.has(config::kSensitive) &&
         std::ranges::count(kOthers, directive.name) == 0;
}

Steps config_set(Job& job) {
  let_masterauth_follow(job);
  const Result<config::Config> changed = config_after(job.worker.config(), job.args);
  if (!changed) co_return job.fail(changed.error().text);
  acl::Users users = *job.worker.node().users.current();
  if (changed->requirepass != job.worker.config().requirepass) {
    users.set_default_password(commands::acl_rules(*changed), changed->requirepass);
  }
  if (const std::string error = lockout(job, *changed, users); !error.empty()) co_return job.fail(error);

  std::vector<Call> calls = for_other_nodes(job, {});
  for (Call& call : calls) {
    const std::vector<std::string_view> part = shared_part(job.args, job.view().find(call.node)->is_older());
    if (part.size() > 2) call.message.request = encode(part);
  }
  std::erase_if(calls, [](const Call& call) { return call.message.request.empty(); });
  co_await others_then_here(job, calls, std::nullopt);
  job.outlives_client = true;
  co_await share_settings(job, calls, directives_to_share(*changed, job.args));
  // A failed node that comes back with its old password cannot log in.
  answer_order(job, calls, value_for(job.args, "requirepass") || value_for(job.args, "masterauth"));
}

Steps change_users(Job& job) {
  const Result<acl::Users> users = users_after(job.worker, *job.spec, job.args);
  if (!users) co_return job.fail(users.error().text);
  if (const std::string error = lockout(job, job.worker.config(), *users); !error.empty()) co_return job.fail(error);
  std::vector<Call> calls = for_other_nodes(job, job.request);
  co_await others_then_here(job, calls, std::nullopt);
  job.outlives_client = true;
  co_await share_settings(job, calls, users_to_share(*users, *job.spec, job.args));
  // A failed node may come back with the users that it had.
  answer_order(job, calls, true);
}

void note_settings_of_lone_node(WorkerState& worker, const commands::CommandSpec& spec,
                                std::span<const std::string_view> args) {
  using commands::Fanout;
  std::vector<SharedSetting> shared;
  if (spec.fanout == Fanout::kSetConfig) {
    if (const auto config = config_after(worker.config(), args)) shared = directives_to_share(*config, args);
  } else if (spec.fanout == Fanout::kSetUser || spec.fanout == Fanout::kDeleteUsers) {
    if (const auto users = users_after(worker, spec, args)) shared = users_to_share(*users, spec, args);
  }
  if (!shared.empty()) worker.node().shared_settings.add_newest(shared, worker.now());
}

}  // namespace guccho::runtime::procedures
