// Which way a command of the router port takes.
#include "node/runtime/router/router.h"

#include <algorithm>

#include "node/commands/connection/handlers.h"
#include "node/commands/connection/sentinel.h"
#include "node/commands/permission.h"
#include "node/commands/text.h"
#include "node/routing/cross_slot.h"
#include "node/runtime/router/forwarding/client.h"
#include "node/runtime/router/search/procedures.h"
#include "node/runtime/router/transactions/procedures.h"
#include "node/runtime/worker/connection/rights.h"
#include "node/runtime/worker/execution/trial.h"
#include "node/runtime/worker/worker.h"

namespace guccho::runtime {

using commands::CommandSpec;
using commands::Fanout;
using commands::Preparation;
using commands::Reach;
using commands::Scope;
using commands::ScopeRule;

namespace {

std::string_view refusal_of(const CommandSpec& spec) {
  if (spec.group == "cluster") return commands::kNoClusterSupport;
  return "ERR This command is about the data of one node and is not served on the router port; send it to the cluster "
         "port of each node";
}

// While a slot moves key by key, some of its keys are at the target already.
bool has_all_keys(const RouteTable& routes) {
  const cluster::View& view = *routes.view;
  if (!routes.has_one_primary || !std::ranges::all_of(view.slots->migrating, &cluster::SlotTable::Moving::whole)) {
    return false;
  }
  const cluster::NodeIndex owner = view.slots->owner[routes.shard_slots.front().value];
  return owner == 0 || owner == view.self().primary;
}

// Whether the command is a CLIENT CACHING that fits the client's mode. It holds for the rest of its transaction.
bool is_valid_caching(const commands::Tracking& tracking, const commands::QueuedCommand& q) {
  return q.spec->handler == commands::handlers::client_caching && (tracking.opt_in || tracking.opt_out) &&
         commands::equals_ignore_case(tracking.opt_in ? "yes" : "no", q.args[2]);
}

}  // namespace

Router::Router(Worker& worker)
    : worker_(worker),
      lanes_(worker, upstreams_,
             {worker.script_inspector(), worker.connections(), replica_reads_, jobs_, with_state(procedures::across, coordinator_)}),
      jobs_(worker, upstreams_,
            {worker.script_inspector(), worker.locator(), worker.connections(), worker.waiting(), worker.tracker(),
             worker.executor(), worker.section_jobs()},
            with_state(procedures::await_invalidations, relay_)) {
  upstreams_.set_reopen_check([this](Slot slot) { return lanes_.is_settled(slot); });
  jobs_.drop_indexes = [this](Job& job) { return catalog_.drop_all(job); };
}

// ---- choosing ----

// Empty: it goes into a lane if it has keys, and else runs here.
Procedure Router::procedure_of(const CommandSpec& spec, std::span<const std::string_view> args, Reach reach) {
  if (spec.scope == Scope::kEachKey) return reach == Reach::kSlot ? nullptr : with_state(procedures::each_key, coordinator_);
  if (spec.scope == Scope::kKeys) {
    if (spec.has(commands::kBlocking)) return with_state(procedures::blocking, coordinator_);
    if (spec.role == commands::Role::kWatch) return with_state(procedures::watch, coordinator_);
    if (reach == Reach::kSlot && !is_script_without_keys(spec, args)) return nullptr;
    return with_state(procedures::whole, coordinator_);
  }
  if (spec.search != commands::SearchAction::kNone) return with_state(procedures::search_command, catalog_);
  if (Procedure own = procedures::of_fanout(spec.fanout)) return own;
  if (spec.scope == Scope::kAllShards) return procedures::write_to_all;
  if (spec.rule == ScopeRule::kOrder) return procedures::order;
  if (spec.scope != Scope::kAnyShard && spec.scope != Scope::kOnePrimary) return nullptr;
  return with_state(procedures::whole, coordinator_);
}

Procedure Router::procedure_for(const CommandSpec& spec, std::span<const std::string_view> args,
                                const Target& target) {
  if (spec.has(commands::kNeedsBus)) return procedures::publish_at_member;
  if (!target.spans_primaries || !may_span() || spec.scope != Scope::kKeys || spec.role == commands::Role::kWatch) {
    return procedure_of(spec, args, target.reach);
  }
  return with_state(spec.has(commands::kBlocking) ? procedures::blocking_across : procedures::across, coordinator_);
}

Forwarder::Way Router::choose(Connection& c, const CommandSpec& spec, std::span<const std::string_view> args,
                              Target& target, bool queueing) {
  chosen_replica_ = nullptr;
  const bool prepared = jobs_.take_prepared(c.id);
  if (target.spans_primaries && may_span()) {
    target = {.slot = target.slot, .reach = target.reach, .elsewhere = true, .spans_primaries = true};
  }
  const bool fits_span = may_span_all_keys(spec, worker_.routes()) && may_span();
  const bool needs_all =
      spec.scope == Scope::kOnePrimary || (queueing && spec.scope == Scope::kAllShards && !fits_span);
  if (needs_all && !worker_.routes().has_one_primary && !worker_.routes().shard_slots.empty()) {
    target = {.nowhere_whole = true, .refusal = Refusal::other(routing::kNeedsOnePrimary)};
  }
  if (worker_.view().forgotten && spec.has(commands::kNeedsBus)) {
    if (!spec.subscribes && !queueing) return Way::kAway;
    // After an error reply, ioredis forgets its channels. After a closed connection, it subscribes at another node.
    c.close_after_reply = true;
    return Way::kLater;
  }
  if (const std::string_view error = refusal_by_rule(c, spec, args, queueing); !error.empty()) {
    target = {.refusal = Refusal::other(error)};
    return Way::kHere;
  }
  // In a transaction, the error of CLUSTER is a part of EXEC's reply.
  const bool refused = spec.scope == Scope::kRefused && !(queueing && spec.group == "cluster");
  if (refused) target = {.refusal = Refusal::other(refusal_of(spec))};
  if (refused || (target.nowhere_whole && (queueing || spec.scope != Scope::kEachKey))) return Way::kHere;
  if (const Procedure first = prepared ? nullptr : preparation(c, spec, args, queueing)) {
    return prepare(c, first, spec, args, Slot());
  }
  // What is queued for another node does not depend on the state of this one.
  if (queueing) return target.elsewhere || !worker_.routes().is_primary ? Way::kAway : Way::kHere;
  if (spec.has(commands::kBlocking)) jobs_.note_blocking(c.id);
  if (target.reach != Reach::kSlot && c.has_outstanding()) return Way::kLater;
  if (!spec.plain && !plan_scripts(c, spec, args, target)) return Way::kLater;
  if (const std::optional<Way> way = choose_replica(c, spec, args, target)) return *way;
  if (!leaves(c, spec, args, target)) return Way::kHere;
  if (!target.spans_primaries && procedure_of(spec, args, target.reach) == nullptr)
    return enter_lane(c, spec, target.slot);
  return c.has_outstanding() ? Way::kLater : Way::kAway;
}

bool Router::begins_with_locks(std::span<const commands::QueuedCommand> queue, bool watches) {
  ScriptInspector& scripts = worker_.script_inspector();
  if (!scripts.has_trials() || !has_script(queue)) return false;
  // A trial that is undone would have used the watch up.
  return watches || !can_be_undone(queue) || std::ranges::any_of(queue, [&](const commands::QueuedCommand& q) {
           const auto habits =
               commands::is_script_call(*q.spec) ? scripts.habits_of({}, *q.spec, views_of(q)) : nullptr;
           if (habits) habits->note_routed();
           return habits && habits->begins_with_locks();
         });
}

// False: the script must wait for the connection's earlier commands, since it may use their keys.
bool Router::plan_scripts(const Connection& c, const CommandSpec& spec, std::span<const std::string_view> args,
                          Target& target) {
  ScriptInspector& scripts = worker_.script_inspector();
  if (target.spans_primaries || !scripts.has_trials()) return true;
  bool spans =
      spec.role == commands::Role::kExec && begins_with_locks(c.transaction.queue, !c.transaction.watched_keys.empty());
  if (const auto habits = commands::is_script_call(spec) ? scripts.habits_of({}, spec, args) : nullptr) {
    spans = habits->begins_with_locks();
    target.runs_alone = habits->may_span();
    if ((spans || target.runs_alone) && c.has_outstanding()) return false;
    habits->note_routed();
  }
  if (!spans) return true;
  const Slot slot = target.slot.value_or(worker_.routes().shard_slots.front());
  target = {.slot = slot, .reach = target.reach, .elsewhere = true, .spans_primaries = true};
  return true;
}

// Empty: no rule of the command's record refuses it.
std::string_view Router::refusal_by_rule(const Connection& c, const CommandSpec& spec,
                                         std::span<const std::string_view> args, bool queueing) {
  if (spec.rule == ScopeRule::kOrder && queueing && leaves(c, spec, args, {})) {
    return "ERR This command goes to all nodes of the cluster, which a transaction cannot do; send it outside of MULTI";
  }
  if (queueing && spec.handler == commands::handlers::client_tracking && !worker_.routes().is_alone &&
      procedures::redirects_to_other_node(c, args)) {
    return "ERR REDIRECT names a client of another node, which a transaction cannot look up; send it outside of MULTI";
  }
  // All primaries have the same functions.
  if (spec.rule == ScopeRule::kWholeCopy && !c.replica_hello.functions_only && !has_all_keys(worker_.routes())) {
    return "ERR This node has only a part of the cluster's keys, so the router port gives no copy; take one at the "
           "cluster port of each primary";
  }
  return {};
}

// The job that must come before the command. Null: none.
Procedure Router::preparation(const Connection& c, const CommandSpec& spec, std::span<const std::string_view> args,
                              bool queueing) {
  if (spec.plain || worker_.routes().is_alone) return nullptr;
  if (spec.preparation == Preparation::kFetchScript) {
    const bool known = worker_.script_inspector().evaluator().by_sha(args[spec.parent != nullptr ? 2 : 1]) != nullptr;
    return known ? nullptr : procedures::fetch_script;
  }
  if (queueing) return nullptr;
  if (spec.preparation == Preparation::kCountReceivers) {
    const bool is_counted = receivers_asked(c.id, args[1]) || worker_.node().bus_outbox.is_informed(upstreams_.now());
    return is_counted ? nullptr : with_state(procedures::count_receivers, receivers_);
  }
  const bool subscribes = spec.preparation == Preparation::kOpenRelay && c.authenticated;
  return subscribes && !Relay::topics_of(spec, args).empty() ? with_state(procedures::open_relay, relay_) : nullptr;
}

Forwarder::Way Router::prepare(Connection& c, const Procedure& procedure, const CommandSpec& spec,
                               std::span<const std::string_view> args, Slot slot) {
  if (!c.has_outstanding()) start(procedure, c, c.replies.reserve(), spec, args, slot);
  return Way::kLater;
}

// Whether this node cannot answer by itself.
bool Router::leaves(const Connection& c, const CommandSpec& spec, std::span<const std::string_view> args,
                    const Target& target) {
  const RouteTable& routes = worker_.routes();
  switch (spec.scope) {
    case Scope::kKeys:
    case Scope::kEachKey:
      if (!target.slot) return false;
      if (target.elsewhere || target.nowhere_whole) return true;
      // A transaction runs where its watch is.
      if (spec.is_about_transaction()) {
        if (c.transaction.watches_elsewhere || c.transaction.watch_broken) return c.transaction.watches_elsewhere;
      }
      return target.route_at_owner || lanes_.hold(c, *target.slot);
    case Scope::kAllShards:
      return !routes.serves_all || (spec.waits_for_copies() && (!c.routed.wrote_at.empty() || c.routed.lost_writes)) ||
             (spec.group == "scripting" && !routes.is_alone);
    case Scope::kOnePrimary:
      return !routes.serves_all;
    case Scope::kAnyShard:
      return routes.home_slot.has_value();
    case Scope::kAllNodes:
      if (routes.is_alone || procedure_of(spec, args, target.reach) == nullptr) return false;
      if (spec.fanout == Fanout::kListClients || spec.fanout == Fanout::kKillClients ||
          spec.fanout == Fanout::kUnblockClient)
        return !procedures::names_clients_here(c, spec, args);
      if (spec.fanout == Fanout::kKillScript) return !worker_.node().busy_scripts.any();
      return spec.fanout != Fanout::kSetConfig || procedures::sets_shared_directive(args);
    case Scope::kNode:
      return spec.fanout == Fanout::kRole && !routes.is_alone;
    case Scope::kConnection:
    case Scope::kRefused:
    case Scope::kUnset:
      break;
  }
  return false;
}

// Nothing: it goes to the primary.
std::optional<Forwarder::Way> Router::choose_replica(Connection& c, const CommandSpec& spec,
                                                     std::span<const std::string_view> args, Target& target) {
  using Choice = ReplicaReads::Choice;
  const bool about_data =
      spec.scope != Scope::kConnection && spec.scope != Scope::kNode && spec.scope != Scope::kAllNodes;
  if (worker_.config().router_read_from == config::ReadFrom::kPrimary || !about_data) return std::nullopt;
  c.routed.read_replica &= c.has_outstanding();
  const bool in_slot =
      spec.where == commands::Where::kOwner && target.reach == Reach::kSlot && !checks_rights_itself(spec, args);
  // A watch and a cache hold only for what was read at the primary.
  const bool is_read = spec.has(commands::kReadonly) && !spec.has(commands::kBlocking) && !has_effect(spec.flags) &&
                       !c.tracking && c.transaction.watched_keys.empty() && !target.route_at_owner;
  const Choice choice = replica_reads_.choose(c, in_slot ? target.slot : std::nullopt, is_read);
  if (choice == Choice::kPrimary) return std::nullopt;
  if (choice == Choice::kDrain) return Way::kLater;
  if (choice == Choice::kVerify) return prepare(c, with_state(verify_replica, replica_reads_), spec, args, *target.slot);
  c.routed.read_replica = true;
  const cluster::NodeView* replica = replica_reads_.replica_for(c, *target.slot);
  if (replica != nullptr && replica != &worker_.view().self()) {
    chosen_replica_ = &replica_reads_.upstream_to(c, *replica);
    return enter_lane(c, spec, target.slot);
  }
  target = {.slot = target.slot};
  return Way::kHere;
}

Forwarder::Way Router::enter_lane(Connection& c, const CommandSpec& spec, std::optional<Slot> slot) {
  if (slot && !c.routed.read_slots.empty() && !spec.has(commands::kReadonly) && !lanes_.may_follow_reads(c, *slot))
    return Way::kLater;
  // What went to another worker by other routes may come back to be sent elsewhere, and comes first.
  if (c.has_outstanding() && (lanes_.full() || c.routes_version != worker_.routes_version())) return Way::kLater;
  c.routes_version = worker_.routes_version();
  return Way::kAway;
}

// ---- taking ----

Forwarder::Way Router::take_plain(Connection& c, const CommandSpec& spec, std::span<const std::string_view> args,
                                  Slot slot) {
  if (worker_.routes().served.contains(slot) && !lanes_.hold(c, slot)) return Way::kHere;
  const Way way = enter_lane(c, spec, slot);
  if (way == Way::kAway) lanes_.take(c, c.replies.reserve(), spec, args, slot, {});
  return way;
}

void Router::take(Connection& c, const CommandSpec& spec, std::span<const std::string_view> args,
                  const Target& target) {
  forward(c, c.replies.reserve(), spec, args, target, c.tracking && c.tracking->remembers());
}

void Router::forward(Connection& c, uint64_t sequence, const CommandSpec& spec, std::span<const std::string_view> args,
                     const Target& target, bool reads_count) {
  Lanes::Extras extras{.replica = std::exchange(chosen_replica_, nullptr)};
  if (c.tracking && c.router) tracking_.remember(c, spec, args, reads_count, extras.client);
  const Slot slot = target.slot.value_or(worker_.routes().home_slot.value_or(Slot()));
  if (const Procedure procedure = procedure_for(spec, args, target)) {
    start(procedure, c, sequence, spec, args, slot).routed_for = extras.client;
    return;
  }
  // Only a connection's last command may become a job, and one that was taken back need not be the last.
  extras.awaits_invalidations =
      c.tracking && sequence + 1 == c.replies.outstanding().next() && tracking_.may_invalidate(c, spec, args);
  if (extras.awaits_invalidations && c.held() == Hold::kNone) c.hold(Hold::kDrain);
  lanes_.take(c, sequence, spec, args, slot, extras);
}

Job& Router::start(const Procedure& procedure, Connection& c, uint64_t sequence, const CommandSpec& spec,
                   std::span<const std::string_view> args, Slot slot) {
  c.hold(Hold::kDrain);
  Job& job = jobs_.start(procedure, &c, sequence);
  job.set_command(spec, args, slot);
  return job;
}

void Router::take_exec(Connection& c, std::unique_ptr<ExecJob> job, const Target& target, bool watches_elsewhere) {
  start_exec(with_state(watches_elsewhere ? procedures::exec_watched : procedures::exec, coordinator_), c,
             c.replies.reserve(), std::move(job), target, c.tracking && c.tracking->remembers());
}

void Router::start_exec(const Procedure& procedure, Connection& c, uint64_t sequence, std::unique_ptr<ExecJob> exec,
                        const Target& target, bool reads_count) {
  c.hold(Hold::kDrain);
  Job& job = jobs_.start(procedure, &c, sequence);
  if (c.tracking) {
    for (const commands::QueuedCommand& q : exec->queue) {
      if (is_valid_caching(*c.tracking, q)) reads_count = c.tracking->opt_in;
      tracking_.remember(c, *q.spec, views_of(q), reads_count, job.routed_for);
    }
  }
  job.spec = &commands::exec_command();
  job.slot = target.slot.value_or(Slot());
  job.exec = std::move(exec);
  job.spans_primaries = target.spans_primaries;
}

void Router::take_back(uint64_t client, uint64_t sequence, std::string_view request) {
  Connection* c = worker_.find_connection(client);
  if (c == nullptr || c->closing()) return;
  chosen_replica_ = nullptr;
  if (c->routed.read_replica) replica_reads_.distrust(*c);
  std::unique_ptr<ExecJob> exec = exec_job_of(request);
  const std::vector<std::string_view> args = decode(request);
  const CommandSpec& spec = *commands::resolve(args);
  const commands::Caller caller = caller_of(*c);
  if (commands::is_script_call(spec)) {
    // Later commands of its slot may be on their way back too.
    ++c->routed.scripts_taken_back;
    if (c->held() == Hold::kNone) c->hold(Hold::kDrain);
  }
  if (const std::string denial = late_denial(worker_.node(), caller, spec, args, exec.get()); !denial.empty()) {
    return answer_error(*c, sequence, denial);
  }
  // CLIENT CACHING has had its effect by now, so any read may be one that the client caches.
  const bool reads_count = c->tracking && !c->tracking->broadcast;
  if (!exec) return forward(*c, sequence, spec, args, worker_.locator().find_target(caller, spec, args), reads_count);
  Target target = worker_.locator().find_target(caller, exec->queue, {});
  target.spans_primaries |= begins_with_locks(exec->queue, false);
  start_exec(with_state(procedures::exec, coordinator_), *c, sequence, std::move(exec), target, reads_count);
}

// ---- clients ----

std::optional<uint64_t> Router::receivers_asked(uint64_t client, std::string_view channel) const {
  if (receivers_.client == 0 || receivers_.client != client || receivers_.channel != channel) return std::nullopt;
  return receivers_.count;
}

// Another worker's thread may call it, while this one is parked or asleep.
void Router::redirect_invalidation(const Connection& c, std::span<const std::string> keys) {
  redirects_.send(c, keys);
  worker_.wake();
}

bool Router::unblock(uint64_t client, bool with_error) {
  Job* job = jobs_.of_client(client);
  return job != nullptr && job->unblock(with_error);
}

bool Router::blocks(uint64_t client) const {
  const Job* job = jobs_.of_client(client);
  return job != nullptr && job->blocks;
}

// As at the timeout, or, where there is none, with the connection.
void Router::send_away(uint64_t client) {
  if (Job* job = jobs_.of_client(client)) job->unblock(job->endless);
}

void Router::rights_changed(const Connection& c) {
  if (Job* job = jobs_.of_client(c.id)) job->rights_changed();
}

void Router::client_closed(uint64_t client) {
  if (Job* job = jobs_.of_client(client)) job->client_closed();
}

void Router::client_gone(uint64_t client) {
  jobs_.client_gone(client);
  lanes_.client_gone(client);
  replica_reads_.client_gone(client);
  coordinator_.watches.erase(client);
}

// ---- the loop ----

void Router::flush() {
  for (bool has_sent = true; has_sent; has_sent = upstreams_.flush()) {
    while (jobs_.run()) {
    }
    // A forwarded command may publish, and its message must reach the other workers behind those of this turn.
    if (worker_.mailbox().has_news()) worker_.share_results();
  }
  upstreams_.end_turn();
}

void Router::step() {
  if (worker_.index() == 0) lock_recovery_.step(upstreams_.now());
  const cluster::View& view = worker_.view();
  const bool inquiry_ended = upstreams_.inquiries().take_ended();
  if (upstreams_.now() < next_tick_ && view.version == seen_view_ && !inquiry_ended) return;
  next_tick_ = upstreams_.now() + kTick;
  if (std::exchange(seen_view_, view.version) != view.version) tell_sentinel_clients(view);
  upstreams_.check();
  jobs_.step();
  lanes_.step();
  relay_.step();
  tracking_.keep_limit();  // a limit may have been lowered
  if (worker_.config().router_read_from == config::ReadFrom::kPrimary) replica_reads_.clear();
  // UNWATCH and DISCARD do not come here.
  std::erase_if(coordinator_.watches, [this](const auto& entry) {
    return !worker_.find_connection(entry.first)->transaction.watches_elsewhere &&
           jobs_.of_client(entry.first) == nullptr;
  });
  if (worker_.index() == 0 && worker_.config().router_port != 0) script_copier_.step(view);
  if (worker_.index() == 0) catalog_.watch_shards(worker_, jobs_);
}

// Some of them keep the address of a node that is gone until they hear of another one. A node may end before any view
// has shown its link, so the lost nodes are compared and not the reachable ones.
void Router::tell_sentinel_clients(const cluster::View& view) {
  std::vector<std::pair<NodeId, bool>> lost;
  for (const cluster::NodeView& node : view.nodes) {
    if (!is_reachable(node) && !node.has(bus::kFlagHandshake))
      lost.emplace_back(node.id, node.has(bus::kFlagPfail | bus::kFlagFail));
  }
  std::ranges::sort(lost);
  const bool has_news =
      std::exchange(known_nodes_, view.nodes.size()) > view.nodes.size() || !std::ranges::includes(lost_nodes_, lost);
  lost_nodes_ = std::move(lost);
  if (!has_news) return;
  for (const auto& [id, c] : worker_.connections().all()) {
    const std::string message = commands::switch_message(*c, worker_.config(), view);
    if (!message.empty()) c->push_message(message);
  }
}

}  // namespace guccho::runtime
