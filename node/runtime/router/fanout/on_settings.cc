// CONFIG SET and changes of users, for all nodes. This node tries each change on a copy first, so that no change locks
// the nodes out of each other. Its handler then makes the change a shared setting, which the bus brings to the members.
// So a crash leaves the change at all of them or at none. Only Redis, Valkey and 0.5.0 get the command itself.
#include <fmt/core.h>

#include <algorithm>

#include "node/config/directives.h"
#include "node/config/edit.h"
#include "node/net/peer_login.h"
#include "node/runtime/router/fanout/procedures.h"
#include "node/runtime/router/fanout/settings_copier.h"
#include "node/runtime/state/setting_rules.h"

namespace guccho::runtime::procedures {

namespace {

// CONFIG SET with the directives that another node gets. Another server has no router.
std::vector<std::string_view> shared_part(std::span<const std::string_view> args, bool for_other_server) {
  std::vector<std::string_view> request = {"CONFIG", "SET"};
  for (size_t i = 2; i + 1 < args.size(); i += 2) {
    const config::Directive* directive = config::find_directive(args[i]);
    if (directive == nullptr || is_about_one_node(*directive)) continue;
    if (!for_other_server || !directive->name.starts_with("router-"))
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
  const std::optional<std::string_view> password = value_for(job.command().args, "requirepass");
  if (!password || value_for(job.command().args, "masterauth")) return;
  if (!config.masteruser.empty() || config.masterauth != config.requirepass) return;
  std::vector<std::string_view> words = job.command().args;
  words.insert(words.end(), {"masterauth", *password});
  job.set_command(JobCommand::of(*job.command().spec, words, job.command().slot));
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

// The error is a whole reply.
Result<SettingChange> checked_change(const Job& job) {
  const config::Config& config = job.worker.config();
  const auto users = job.worker.node().users.current();
  Result<SettingChange> change = try_change(*job.command().spec, job.command().args, config, *users);
  if (!change) return change;
  if (const Status allowed = check_owners(*change, config, *users, true); !allowed) return fail(allowed.error().text);
  const std::string error = job.worker.routes().is_alone ? "" : lockout(job, change->config, change->users);
  return error.empty() ? std::move(change) : fail(error);
}

using Receipts = std::vector<SharedSettings::Receipt>;

// A frozen member is suspected within the node timeout, and the wait for it ends then.
Steps wait_until_saved(Job& job, settings::Sequence change) {
  SharedSettings& shared = job.worker.node().shared_settings;
  const config::Config& config = job.worker.config();
  const Instant began = job.upstreams.now();
  const Instant deadline = began + config.router_max_wait + 2 * config.cluster_node_timeout;
  const auto has_change = [change](const SharedSettings::Receipt& receipt) { return receipt.through >= change; };
  while (job.upstreams.now() < deadline) {
    shared.watch_progress([&worker = job.worker, &jobs = job.jobs] { worker.post([&jobs] { jobs.wake_sleepers(); }); });
    const SharedSettings::Progress progress = shared.progress();
    // The error may be that of an earlier attempt.
    const bool has_failed = !progress.save_error.empty() && job.upstreams.now() - began >= kNodePatience;
    if (progress.saved >= change ? std::ranges::all_of(shared.receipts(), has_change) : has_failed) co_return;
    co_await job.sleep();
  }
}

// Returns a failed call for each member that is not suspected and lacks the change.
std::vector<Call> missing_receipts(const Receipts& before, const Receipts& after, settings::Sequence change) {
  std::vector<Call> missing;
  for (const SharedSettings::Receipt& receipt : after) {
    const auto earlier = std::ranges::find(before, receipt.member, &SharedSettings::Receipt::member);
    const bool has_refused =
        receipt.refusals != 0 && (earlier == before.end() || earlier->refusals != receipt.refusals);
    if (receipt.through >= change && !has_refused) continue;
    missing.push_back({.reply = has_refused ? "-it cannot apply the change yet, see SettingRefused in its log\r\n"
                                            : "-it has not confirmed the change yet\r\n",
                       .node = receipt.member});
  }
  return missing;
}

// `calls` are those for the other nodes. `needs_all` says that a failed node matters too.
Steps change_everywhere(Job& job, std::vector<Call> calls, std::vector<std::string> settings, bool needs_all) {
  std::erase_if(calls, [&job](const Call& call) { return job.view().find(call.node)->version.shares_settings(); });
  SharedSettings& shared = job.worker.node().shared_settings;
  const Receipts before = shared.receipts();
  co_await others_then_here(job, calls, std::nullopt);
  if (!calls.back().ok()) co_return answer_order(job, calls, needs_all);
  job.outlives_client = true;
  const settings::Sequence change = shared.read([](const settings::Table& table) { return table.head(); });
  co_await tell_last_release(job, calls, settings);
  co_await wait_until_saved(job, change);
  if (const SharedSettings::Progress progress = shared.progress(); progress.saved < change) {
    co_return job.fail("ERR SettingsNotSaved: it is in force, but may end with a restart: " +
                       (progress.save_error.empty() ? "the disk is slow" : progress.save_error));
  }
  std::vector<Call> missing = missing_receipts(before, shared.receipts(), change);
  std::ranges::move(calls, std::back_inserter(missing));
  answer_order(job, missing, needs_all);
}

}  // namespace

bool sets_shared_directive(std::span<const std::string_view> args) {
  return args.size() % 2 == 0 && shared_part(args, false).size() > 2;
}

Steps config_set(Job& job) {
  const bool is_alone = job.worker.routes().is_alone;
  // Only a node alone can change it, and the other nodes must not take the rest of a command that fails here.
  if (!is_alone && value_for(job.command().args, "cluster-enabled"))
    co_return job.fail(config::set_failed("cluster-enabled", "can't set immutable config"));
  if (!is_alone) let_masterauth_follow(job);
  Result<SettingChange> change = checked_change(job);
  if (!change) co_return job.fail(change.error().text);
  std::vector<Call> calls = for_other_nodes(job, {});
  for (Call& call : calls) {
    const std::vector<std::string_view> part =
        shared_part(job.command().args, job.view().find(call.node)->is_other_server());
    if (part.size() > 2) call.message.request = encode(part);
  }
  std::erase_if(calls, [](const Call& call) { return call.message.request.empty(); });
  // A failed node that comes back with its old password cannot log in.
  const bool needs_all = value_for(job.command().args, "requirepass") || value_for(job.command().args, "masterauth");
  co_await change_everywhere(job, std::move(calls), std::move(change->settings), needs_all);
}

// A failed node may come back with the users that it had.
Steps change_users(Job& job) {
  Result<SettingChange> change = checked_change(job);
  if (!change) co_return job.fail(change.error().text);
  co_await change_everywhere(job, for_other_nodes(job, job.command().request), std::move(change->settings), true);
}

}  // namespace guccho::runtime::procedures
