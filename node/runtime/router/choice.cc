// Refusals come first, then the jobs that prepare a command, and then the command's scope.
#include "node/runtime/router/choice.h"

#include <algorithm>

#include "node/commands/connection/handlers.h"
#include "node/routing/cross_slot.h"

namespace guccho::runtime {
namespace {

using commands::CommandSpec;
using commands::Fanout;
using commands::Preparation;
using commands::Scope;
using commands::ScopeRule;
using ChoiceKind = RouteChoice::Kind;

// While a slot moves key by key, some of its keys are at the target already.
bool has_all_keys(const RouteTable& routes) {
  const cluster::View& view = *routes.view;
  if (!routes.has_one_primary || !std::ranges::all_of(view.slots->migrating, &cluster::SlotTable::Moving::whole))
    return false;
  const cluster::NodeIndex owner = view.slots->owner[routes.shard_slots.front().value];
  return owner == 0 || owner == view.self().primary;
}

JobKind job_by_scope(const CommandSpec& spec, std::span<const std::string_view> args, commands::Reach reach) {
  const bool is_in_slot = reach == commands::Reach::kSlot;
  if (spec.scope == Scope::kEachKey) return is_in_slot ? JobKind::kNone : JobKind::kEachKey;
  if (spec.scope == Scope::kKeys) {
    if (spec.has(commands::kBlocking)) return JobKind::kBlocking;
    if (spec.role == commands::Role::kWatch) return JobKind::kWatch;
    return is_in_slot && !is_script_without_keys(spec, args) ? JobKind::kNone : JobKind::kWhole;
  }
  if (spec.search != commands::SearchAction::kNone) return JobKind::kSearch;
  if (spec.fanout != Fanout::kByScope && spec.fanout != Fanout::kValues && spec.fanout != Fanout::kOk)
    return JobKind::kFanout;
  if (spec.scope == Scope::kAllShards) return JobKind::kWriteToAll;
  if (spec.rule == ScopeRule::kOrder) return JobKind::kOrder;
  return spec.scope == Scope::kAnyShard || spec.scope == Scope::kOnePrimary ? JobKind::kWhole : JobKind::kNone;
}

bool needs_other_nodes(const RouteQuestion& q, const Target& target) {
  const Fanout fanout = q.spec.fanout;
  if (fanout == Fanout::kInfo && q.client.port_role == PortRole::kReader) return true;
  // The job also waits until the setting is saved.
  const bool is_setting = fanout == Fanout::kSetConfig || fanout == Fanout::kSetUser || fanout == Fanout::kDeleteUsers;
  if ((q.routes.is_alone && (!is_setting || q.is_queued)) ||
      job_by_scope(q.spec, q.args, target.reach) == JobKind::kNone)
    return false;
  if (fanout == Fanout::kListClients || fanout == Fanout::kKillClients || fanout == Fanout::kUnblockClient)
    return q.facts.names_client_of_other_node();
  if (fanout == Fanout::kKillScript) return !q.facts.has_busy_script();
  return fanout != Fanout::kSetConfig || q.facts.sets_shared_directive();
}

bool needs_other_owner(const RouteQuestion& q, const Target& target) {
  if (!target.slot) return false;
  if (target.elsewhere || target.nowhere_whole) return true;
  // A transaction runs where its watch is.
  const commands::Transaction& transaction = q.client.transaction;
  if (q.spec.is_about_transaction() && (transaction.watches_elsewhere || transaction.watch_broken))
    return transaction.watches_elsewhere;
  return target.route_at_owner || q.facts.has_lane(*target.slot);
}

// Whether this node cannot answer by itself.
bool leaves_node(const RouteQuestion& q, const Target& target) {
  switch (q.spec.scope) {
    case Scope::kKeys:
    case Scope::kEachKey:
      return needs_other_owner(q, target);
    case Scope::kAllShards:
      return !q.routes.serves_all || (q.spec.waits_for_copies() && q.facts.has_written_elsewhere()) ||
             (q.spec.group == "scripting" && !q.routes.is_alone);
    case Scope::kOnePrimary:
      return !q.routes.serves_all;
    case Scope::kAnyShard:
      return q.routes.home_slot.has_value();
    case Scope::kAllNodes:
      return needs_other_nodes(q, target);
    case Scope::kNode:
      return q.spec.fanout == Fanout::kRole && !q.routes.is_alone && q.client.port_role == PortRole::kPrimary;
    case Scope::kConnection:
    case Scope::kRefused:
    case Scope::kUnset:
      break;
  }
  return false;
}

// Empty: no rule of the command's record refuses it.
std::string_view refusal_by_rule(const RouteQuestion& q) {
  const CommandSpec& spec = q.spec;
  if (spec.rule == ScopeRule::kOrder && q.is_queued && leaves_node(q, {}))
    return "ERR This command goes to all nodes of the cluster, which a transaction cannot do; send it outside of MULTI";
  if (q.is_queued && spec.handler == commands::handlers::client_tracking && !q.routes.is_alone &&
      q.facts.names_client_of_other_node())
    return "ERR REDIRECT names a client of another node, which a transaction cannot look up; send it outside of MULTI";
  // All primaries have the same functions.
  if (spec.rule == ScopeRule::kWholeCopy && !q.facts.asks_only_for_functions() && !has_all_keys(q.routes)) {
    return "ERR This node has only a part of the cluster's keys, so the router port gives no copy; take one at the "
           "cluster port of each primary";
  }
  if (spec.scope != Scope::kRefused) return {};
  // In a transaction, the error of CLUSTER is a part of EXEC's reply.
  if (spec.group == "cluster") return q.is_queued ? "" : commands::kNoClusterSupport;
  return "ERR This command is about the data of one node and is not served on the router port; send it to the cluster "
         "port of each node";
}

bool lacks_one_primary(const RouteQuestion& q) {
  const bool fits_span = q.may_span && may_span_all_keys(q.spec, q.routes);
  const bool needs_all =
      q.spec.scope == Scope::kOnePrimary || (q.is_queued && q.spec.scope == Scope::kAllShards && !fits_span);
  return needs_all && !q.routes.has_one_primary && !q.routes.shard_slots.empty();
}

JobKind job_before(const RouteQuestion& q) {
  const Preparation preparation = q.spec.preparation;
  if (q.is_prepared || q.spec.plain || q.routes.is_alone) return JobKind::kNone;
  if (preparation == Preparation::kFetchScript && !q.facts.knows_script(q.args[q.spec.parent != nullptr ? 2 : 1]))
    return JobKind::kFetchScript;
  if (q.is_queued) return JobKind::kNone;
  if (preparation == Preparation::kCountReceivers && !q.facts.knows_receivers(q.args[1]))
    return JobKind::kCountReceivers;
  const bool subscribes = preparation == Preparation::kOpenRelay && q.client.authenticated;
  return subscribes && q.facts.needs_relay() ? JobKind::kOpenRelay : JobKind::kNone;
}

Target spanning_target(std::optional<Slot> slot, commands::Reach reach) {
  return {.slot = slot, .reach = reach, .elsewhere = true, .spans_primaries = true};
}

RouteChoice choose_for_now(const RouteQuestion& q, Target target) {
  const RouteFacts::Scripts scripts =
      q.spec.plain || target.spans_primaries ? RouteFacts::Scripts() : q.facts.scripts();
  // Such a command may use the keys of the connection's earlier commands.
  const bool is_barrier = target.reach != commands::Reach::kSlot || scripts.begin_with_locks || scripts.may_span;
  if (is_barrier && q.has_outstanding) return {.kind = ChoiceKind::kLater};
  target.runs_alone = scripts.may_span;
  if (scripts.begin_with_locks)
    target = spanning_target(target.slot.value_or(q.routes.shard_slots.front()), target.reach);
  if (!leaves_node(q, target)) return {.kind = ChoiceKind::kHere, .target = std::move(target)};
  const JobKind job = job_for(q.spec, q.args, target, q.may_span);
  const bool fits_lane = job == JobKind::kNone && !target.spans_primaries;
  return {.kind = fits_lane ? ChoiceKind::kLane : ChoiceKind::kJob, .target = std::move(target), .job = job};
}

}  // namespace

JobKind job_for(const CommandSpec& spec, std::span<const std::string_view> args, const Target& target, bool may_span) {
  if (spec.has(commands::kNeedsBus)) return JobKind::kPublishAtMember;
  if (!target.spans_primaries || !may_span || spec.scope != Scope::kKeys || spec.role == commands::Role::kWatch)
    return job_by_scope(spec, args, target.reach);
  return spec.has(commands::kBlocking) ? JobKind::kBlockingAcross : JobKind::kAcross;
}

RouteChoice choose_route(const RouteQuestion& question, Target target) {
  const RouteQuestion& q = question;
  if (q.client.port_role == PortRole::kSentinel) {
    if (q.is_prepared || q.facts.knows_ports()) return {.kind = ChoiceKind::kHere};
    return {.kind = ChoiceKind::kPrepared, .job = JobKind::kFindPorts};
  }
  if (target.spans_primaries && q.may_span) target = spanning_target(target.slot, target.reach);
  if (lacks_one_primary(q)) target = {.nowhere_whole = true, .refusal = Refusal::other(routing::kNeedsOnePrimary)};
  // After an error reply, ioredis forgets its channels. After a closed connection, it subscribes at another node.
  if (q.routes.view->forgotten && q.spec.has(commands::kNeedsBus))
    return {.kind = q.spec.subscribes || q.is_queued ? ChoiceKind::kClosed : ChoiceKind::kMember};
  if (const std::string_view error = refusal_by_rule(q); !error.empty())
    return {.kind = ChoiceKind::kRefused, .target = {.refusal = Refusal::other(error)}};
  if (target.nowhere_whole && (q.is_queued || q.spec.scope != Scope::kEachKey))
    return {.kind = ChoiceKind::kRefused, .target = std::move(target)};
  if (const JobKind job = job_before(q); job != JobKind::kNone) return {.kind = ChoiceKind::kPrepared, .job = job};
  if (!q.is_queued) return choose_for_now(q, std::move(target));
  const bool is_away = target.elsewhere || !q.routes.is_primary;
  return {.kind = is_away ? ChoiceKind::kQueuedAway : ChoiceKind::kQueuedHere, .target = std::move(target)};
}

}  // namespace guccho::runtime
