// Takes a command of the router port along the way that was chosen for it.
#include "node/runtime/router/router.h"

#include <algorithm>

#include "node/commands/connection/handlers.h"
#include "node/commands/connection/sentinel.h"
#include "node/commands/permission.h"
#include "node/commands/text.h"
#include "node/runtime/router/forwarding/client.h"
#include "node/runtime/router/search/procedures.h"
#include "node/runtime/router/transactions/one_moment.h"
#include "node/runtime/worker/connection/rights.h"
#include "node/runtime/worker/execution/trial.h"
#include "node/runtime/worker/worker.h"

namespace guccho::runtime {

using commands::CommandSpec;
using commands::Reach;
using commands::Scope;

namespace {

using ScriptHabits = std::vector<std::shared_ptr<scripting::Habits>>;

ScriptHabits habits_in(ScriptInspector& scripts, std::span<const commands::QueuedCommand> queue) {
  ScriptHabits all;
  for (const commands::QueuedCommand& q : queue) {
    if (auto habits = commands::is_script_call(*q.spec) ? scripts.habits_of({}, *q.spec, q.args) : nullptr)
      all.push_back(std::move(habits));
  }
  return all;
}

// Whether a transaction's scripts make it run in a span, wherever their declared keys lie.
bool begins_with_locks(std::span<const commands::QueuedCommand> queue, const ScriptHabits& habits, bool watches) {
  // A trial that is undone would have used the watch up.
  return has_script(queue) &&
         (watches || !can_be_undone(queue) || std::ranges::any_of(habits, &scripting::Habits::begins_with_locks));
}

// Whether the command is a CLIENT CACHING that fits the client's mode. It holds for the rest of its transaction.
bool is_valid_caching(const commands::Tracking& tracking, const commands::QueuedCommand& q) {
  return q.spec->handler == commands::handlers::client_caching && (tracking.opt_in || tracking.opt_out) &&
         commands::equals_ignore_case(tracking.opt_in ? "yes" : "no", q.args[2]);
}

// Such a command finds the lock of a commit that has not finished, and waits for it at the owner.
bool meets_locks(const Connection& c, const CommandSpec& spec) {
  const bool is_on_keys = spec.plain || spec.scope == Scope::kEachKey || spec.is_about_transaction();
  return is_on_keys && read_from_for(c, c.home().config()) == config::ReadFrom::kPrimary;
}

}  // namespace

Router::Router(Worker& worker)
    : worker_(worker),
      lanes_(worker, upstreams_,
             {worker.script_inspector(), worker.connections(), replica_reads_, jobs_, with_state(procedures::across, coordinator_),
              [this](Connection& c) { pipelines_.go_on(c); }}),
      pipelines_(worker, upstreams_,
                 {worker.script_inspector(), worker.connections(), worker.output(), lanes_, jobs_,
                  with_state(procedures::commit_pipeline, coordinator_)}),
      jobs_(worker, upstreams_,
            {worker.script_inspector(), worker.locator(), worker.connections(), worker.waiting(), worker.tracker(),
             worker.executor(), worker.section_jobs()},
            [this](Job& job, std::string reply) { return procedures::await_invalidations(job, relay_, std::move(reply)); }) {
  upstreams_.set_reopen_check([this](Slot slot) { return lanes_.is_settled(slot); });
  jobs_.drop_indexes = [this](Job& job) { return catalog_.drop_all(job); };
}

// ---- choosing ----

class Router::Facts final : public RouteFacts {
 public:
  Facts(Router& router, const Connection& c, const CommandSpec& spec, std::span<const std::string_view> args)
      : router_(router), c_(c), spec_(spec), args_(args) {}

  Scripts scripts() const override {
    if (!inspector_.has_trials()) return {};
    if (spec_.role == commands::Role::kExec) {
      const commands::Transaction& transaction = c_.transaction;
      // Only a span can ask for the count of a message's receivers.
      const auto publishes = [](const commands::QueuedCommand& q) { return is_publication(*q.spec); };
      if (router_.worker_.node().bus_outbox.lacks_counts() && std::ranges::any_of(transaction.queue, publishes))
        return {.begin_with_locks = true};
      queued_ = habits_in(inspector_, transaction.queue);
      return {.begin_with_locks = begins_with_locks(transaction.queue, queued_, !transaction.watched_keys.empty())};
    }
    own_ = commands::is_script_call(spec_) ? inspector_.habits_of({}, spec_, args_) : nullptr;
    return own_ ? Scripts{own_->begins_with_locks(), own_->may_span()} : Scripts();
  }
  bool knows_script(std::string_view sha) const override { return inspector_.evaluator().by_sha(sha) != nullptr; }
  bool has_busy_script() const override { return router_.worker_.node().busy_scripts.any(); }
  bool knows_receivers(std::string_view channel) const override {
    return router_.receivers_asked(c_.id, channel) ||
           router_.worker_.node().bus_outbox.is_informed(router_.upstreams_.now());
  }
  bool needs_relay() const override { return !Relay::topics_of(spec_, args_).empty(); }
  bool knows_ports() const override { return router_.ports_.is_current(router_.upstreams_.now()); }
  bool has_lane(Slot slot) const override {
    return router_.keeps_order(c_, spec_) ? c_.has_outstanding() : router_.lanes_.hold(c_, slot);
  }
  bool has_written_elsewhere() const override { return !c_.routed.wrote_at.empty() || c_.routed.lost_writes; }
  bool names_client_of_other_node() const override {
    return spec_.handler == commands::handlers::client_tracking ? procedures::redirects_to_other_node(c_, args_)
                                                                : !procedures::names_clients_here(c_, spec_, args_);
  }
  bool sets_shared_directive() const override { return procedures::sets_shared_directive(args_); }
  bool asks_only_for_functions() const override { return c_.replica_hello.functions_only; }

  // The scripts that the choice has asked about run now.
  void note_routed() const {
    if (own_) own_->note_routed();
    for (const auto& habits : queued_) habits->note_routed();
  }

 private:
  Router& router_;
  const Connection& c_;
  const CommandSpec& spec_;
  std::span<const std::string_view> args_;
  ScriptInspector& inspector_ = router_.worker_.script_inspector();
  mutable std::shared_ptr<scripting::Habits> own_;
  mutable ScriptHabits queued_;
};

Procedure Router::procedure_of(JobKind job, const CommandSpec& spec) {
  switch (job) {
    case JobKind::kEachKey:
      return with_state(procedures::each_key, coordinator_);
    case JobKind::kWhole:
      return with_state(procedures::whole, coordinator_);
    case JobKind::kBlocking:
      return with_state(procedures::blocking, coordinator_);
    case JobKind::kWatch:
      return with_state(procedures::watch, coordinator_);
    case JobKind::kAcross:
      return with_state(procedures::across, coordinator_);
    case JobKind::kBlockingAcross:
      return with_state(procedures::blocking_across, coordinator_);
    case JobKind::kSearch:
      return [this](Job& search) { return procedures::search_command(search, catalog_, coordinator_); };
    case JobKind::kFanout:
      if (reads_all_keys(spec) && spec.fanout != commands::Fanout::kScanKeys && spec.fanout != commands::Fanout::kGather)
        return with_state(procedures::list_at_one_moment, coordinator_);
      return procedures::of_fanout(spec.fanout);
    case JobKind::kWriteToAll:
      return procedures::write_to_all;
    case JobKind::kOrder:
      return procedures::order;
    case JobKind::kPublishAtMember:
      return procedures::publish_at_member;
    case JobKind::kFetchScript:
      return procedures::fetch_script;
    case JobKind::kCountReceivers:
      return with_state(procedures::count_receivers, receivers_);
    case JobKind::kOpenRelay:
      return with_state(procedures::open_relay, relay_);
    case JobKind::kFindPorts:
      return [this](Job& finder) { return ports_.prepare(finder); };
    case JobKind::kNone:
      break;
  }
  return nullptr;
}

Forwarder::Way Router::choose(Connection& c, const CommandSpec& spec, std::span<const std::string_view> args,
                              Target& target, bool queueing) {
  using Kind = RouteChoice::Kind;
  chosen_replica_ = nullptr;
  if (Finishes& finishes = coordinator_.shared.finishes; !queueing && finishes.are_open_for(c.id) && !meets_locks(c, spec))
    return prepare(c, [&finishes](Job& job) { return finishes.await(job); }, spec, args, Slot());
  const Facts facts(*this, c, spec, args);
  RouteChoice choice = choose_route({.client = c,
                                     .spec = spec,
                                     .args = args,
                                     .routes = worker_.routes(),
                                     .facts = facts,
                                     .may_span = may_span(),
                                     .is_queued = queueing,
                                     .has_outstanding = c.has_outstanding(),
                                     .is_prepared = jobs_.take_prepared(c.id)},
                                    std::move(target));
  target = std::move(choice.target);
  if (choice.runs()) {
    facts.note_routed();
    return run_choice(c, spec, args, choice.kind, target);
  }
  if (choice.kind == Kind::kPrepared) return prepare(c, procedure_of(choice.job, spec), spec, args, Slot());
  if (choice.kind == Kind::kRefused || choice.kind == Kind::kQueuedHere) return Way::kHere;
  c.close_after_reply |= choice.kind == Kind::kClosed;
  return choice.kind == Kind::kQueuedAway || choice.kind == Kind::kMember ? Way::kAway : Way::kLater;
}

Forwarder::Way Router::run_choice(Connection& c, const CommandSpec& spec, std::span<const std::string_view> args,
                                  RouteChoice::Kind kind, Target& target) {
  if (c.port_role == PortRole::kSentinel) ports_.inform(c);
  if (spec.has(commands::kBlocking)) jobs_.note_blocking(c.id);
  c.routed.keeps_order &= c.has_outstanding();
  if (c.routed.keeps_order && !keeps_order(c, spec)) return Way::kLater;
  if (const std::optional<Way> way = choose_replica(c, spec, args, target)) return *way;
  if (kind == RouteChoice::Kind::kHere) return Way::kHere;
  if (kind == RouteChoice::Kind::kLane) {
    const bool is_served = target.slot && worker_.routes().served.contains(*target.slot);
    const bool runs_here_later = is_served && keeps_order(c, spec) && c.has_outstanding() && !Pipelines::is_simple(c, spec);
    return runs_here_later ? Way::kLater : enter_lane(c, spec, target.slot);
  }
  if (c.has_outstanding()) return Way::kLater;
  if (keeps_order(c, spec) && !spec.has(commands::kReadonly) && worker_.output().has_unsafe_writes(c)) {
    pipelines_.hold_until_safe(c);
    return Way::kHeld;
  }
  return holds_for_room(c, spec) ? Way::kHeld : Way::kAway;
}

// Other jobs do not wait for locks, and SCRIPT KILL must not wait for those that do.
bool Router::holds_for_room(Connection& c, const CommandSpec& spec) {
  const bool is_on_keys = spec.scope == Scope::kKeys || spec.scope == Scope::kEachKey;
  if (!is_on_keys || c.id == std::exchange(has_room_for_, 0) || (without_room_.empty() && has_room_for_job())) return false;
  c.hold(Hold::kPaused);
  c.paused_command_blocks = spec.has(commands::kBlocking);
  without_room_.push_back(c.id);
  worker_.stats().memory_waits.add();
  return true;
}

// Each job ends in a limited time, and so does this wait. False: no client could go on.
bool Router::release_for_room() {
  if (without_room_.empty() || !has_room_for_job()) return false;
  has_room_for_ = without_room_.front();
  without_room_.pop_front();
  if (Connection* c = worker_.find_connection(has_room_for_); c != nullptr && c->held() == Hold::kPaused) c->release();
  has_room_for_ = 0;
  return true;
}

Forwarder::Way Router::prepare(Connection& c, const Procedure& procedure, const CommandSpec& spec,
                               std::span<const std::string_view> args, Slot slot) {
  if (!c.has_outstanding()) start(procedure, c, c.replies.reserve(), spec, args, slot);
  return Way::kLater;
}

// Nothing: it goes to the primary.
std::optional<Forwarder::Way> Router::choose_replica(Connection& c, const CommandSpec& spec,
                                                     std::span<const std::string_view> args, Target& target) {
  using Choice = ReplicaReads::Choice;
  const bool about_data =
      spec.scope != Scope::kConnection && spec.scope != Scope::kNode && spec.scope != Scope::kAllNodes;
  if (read_from_for(c, worker_.config()) == config::ReadFrom::kPrimary || !about_data) return std::nullopt;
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

// Reads that may come from replicas need not be current, so they keep no order among themselves.
bool Router::keeps_order(const Connection& c, const CommandSpec& spec) const {
  return has_strict_order(c) &&
         (read_from_for(c, worker_.config()) == config::ReadFrom::kPrimary || !spec.has(commands::kReadonly));
}

Forwarder::Way Router::enter_lane(Connection& c, const CommandSpec& spec, std::optional<Slot> slot) {
  if (keeps_order(c, spec)) return c.has_outstanding() && pipelines_.full() ? Way::kLater : Way::kAway;
  if (slot && !c.routed.read_slots.empty() && !spec.has(commands::kReadonly) && !lanes_.may_follow_reads(c, *slot))
    return Way::kLater;
  // What was sent by other routes may come back to be sent elsewhere, and comes first.
  if (c.has_outstanding() && (lanes_.full() || c.routes_version != worker_.routes_version())) return Way::kLater;
  c.routes_version = worker_.routes_version();
  return Way::kAway;
}

// ---- taking ----

Forwarder::Way Router::take_plain(Connection& c, const CommandSpec& spec, std::span<const std::string_view> args,
                                  Slot slot) {
  c.routed.keeps_order &= c.has_outstanding();
  if (!keeps_order(c, spec)) {
    if (c.routed.keeps_order) return Way::kLater;
    if (worker_.routes().served.contains(slot) && !lanes_.hold(c, slot)) return Way::kHere;
  }
  const Way way = enter_lane(c, spec, slot);
  if (way == Way::kAway) send(c, c.replies.reserve(), spec, args, slot, {});
  return way;
}

void Router::send(Connection& c, uint64_t sequence, const CommandSpec& spec, std::span<const std::string_view> args,
                  Slot slot, const Lanes::Extras& extras) {
  if (!keeps_order(c, spec)) return lanes_.take(c, sequence, spec, args, slot, extras);
  c.routed.keeps_order = true;
  pipelines_.take(c, sequence, spec, args, slot, extras);
}

bool Router::may_join(const Connection& c, const CommandSpec& spec, std::span<const std::string_view> args,
                      const Target& target) const {
  const Job& job = *jobs_.of_client(c.id);
  if (!job.command().exec) return procedures::may_follow(job, spec, args);
  if (spec.role == commands::Role::kMulti) return args.size() == 1;
  const bool has_owners = target.slot && (target.spans_primaries || !target.nowhere_whole);
  return spec.role == commands::Role::kExec && has_owners && procedures::may_follow(job, c.transaction);
}

// Until the end of this turn, the connection's next commands may join its job.
void Router::begin_gathering(Connection& c) {
  const Job* job = jobs_.of_client(c.id);
  c.routed.gathers = job != nullptr && c.is_plain() && c.user->unrestricted() && isolates_commands(worker_) &&
                     !is_memory_tight() && procedures::may_lead(*job);
  if (c.routed.gathers) c.hold(Hold::kNone);
}

void Router::take(Connection& c, const CommandSpec& spec, std::span<const std::string_view> args,
                  const Target& target) {
  if (c.routed.gathers) {
    return jobs_.of_client(c.id)->followers.push_back(
        {c.replies.reserve(), JobCommand::of(spec, args, key_slot(args[1]))});
  }
  forward(c, c.replies.reserve(), spec, args, target, c.tracking && c.tracking->remembers());
  if (spec.scope == Scope::kEachKey && target.nowhere_whole) begin_gathering(c);
}

void Router::forward(Connection& c, uint64_t sequence, const CommandSpec& spec, std::span<const std::string_view> args,
                     const Target& target, bool reads_count) {
  Lanes::Extras extras{.replica = std::exchange(chosen_replica_, nullptr)};
  if (c.tracking && c.router) tracking_.remember(c, spec, args, reads_count, extras.client);
  const Slot slot = target.slot.value_or(worker_.routes().home_slot.value_or(Slot()));
  if (const Procedure procedure = procedure_of(job_for(spec, args, target, may_span()), spec)) {
    start(procedure, c, sequence, spec, args, slot).routed_for = extras.client;
    return;
  }
  // Only a connection's last command may become a job, and one that was taken back need not be the last.
  extras.awaits_invalidations =
      c.tracking && sequence + 1 == c.replies.outstanding().next() && tracking_.may_invalidate(c, spec, args);
  if (extras.awaits_invalidations && c.held() == Hold::kNone) c.hold(Hold::kDrain);
  send(c, sequence, spec, args, slot, extras);
}

Job& Router::start(const Procedure& procedure, Connection& c, uint64_t sequence, const CommandSpec& spec,
                   std::span<const std::string_view> args, Slot slot) {
  c.hold(Hold::kDrain);
  Job& job = jobs_.start(procedure, &c, sequence);
  job.set_command(JobCommand::of(spec, args, slot));
  return job;
}

void Router::take_exec(Connection& c, std::unique_ptr<ExecJob> job, const Target& target, bool watches_elsewhere) {
  if (c.routed.gathers) {
    return jobs_.of_client(c.id)->followers.push_back({c.replies.reserve(), JobCommand::of(std::move(job), target.slot.value_or(Slot()), target.spans_primaries)});
  }
  Procedure procedure = with_state(watches_elsewhere ? procedures::exec_watched : procedures::exec, coordinator_);
  if (!job->searches.empty()) {
    procedure = [this, exec = std::move(procedure)](Job& its_job) {
      return procedures::exec_with_searches(its_job, catalog_, coordinator_, exec);
    };
  }
  start_exec(procedure, c, c.replies.reserve(), std::move(job), target, c.tracking && c.tracking->remembers());
  if (target.spans_primaries && !watches_elsewhere) begin_gathering(c);
}

void Router::start_exec(const Procedure& procedure, Connection& c, uint64_t sequence, std::unique_ptr<ExecJob> exec,
                        const Target& target, bool reads_count) {
  c.hold(Hold::kDrain);
  Job& job = jobs_.start(procedure, &c, sequence);
  if (c.tracking) {
    for (const commands::QueuedCommand& q : exec->queue) {
      if (is_valid_caching(*c.tracking, q)) reads_count = c.tracking->opt_in;
      tracking_.remember(c, *q.spec, q.args, reads_count, job.routed_for);
    }
  }
  job.set_command(JobCommand::of(std::move(exec), target.slot.value_or(Slot()), target.spans_primaries));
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
    if (c->held() == Hold::kNone) c->hold(Hold::kDrain);
  }
  if (const std::string denial = late_denial(worker_.node(), caller, spec, args, exec.get()); !denial.empty()) {
    return answer_error(*c, sequence, denial);
  }
  // CLIENT CACHING has had its effect by now, so any read may be one that the client caches.
  const bool reads_count = c->tracking && !c->tracking->broadcast;
  if (!exec) return forward(*c, sequence, spec, args, worker_.locator().find_target(caller, spec, args), reads_count);
  Target target = worker_.locator().find_target(caller, exec->queue, {});
  if (ScriptInspector& scripts = worker_.script_inspector(); scripts.has_trials()) {
    const ScriptHabits habits = habits_in(scripts, exec->queue);
    target.spans_primaries |= begins_with_locks(exec->queue, habits, false);
    for (const auto& each : habits) each->note_routed();
  }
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
  pipelines_.rights_changed(c);
}

void Router::client_closed(uint64_t client) {
  if (Job* job = jobs_.of_client(client)) job->client_closed();
}

void Router::client_gone(uint64_t client) {
  jobs_.client_gone(client);
  lanes_.client_gone(client);
  pipelines_.client_gone(client);
  replica_reads_.client_gone(client);
  coordinator_.watches.erase(client);
}

// ---- the loop ----

void Router::flush() {
  pipelines_.look_at_own_writes();
  for (bool has_sent = true; has_sent; has_sent = upstreams_.flush()) {
    while (release_for_room() || pipelines_.run() || jobs_.run() || lanes_.fail_given_up()) {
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
  if (std::exchange(seen_view_, view.version) != view.version) {
    tell_sentinel_clients(view);
    coordinator_.shared.owners.forget_if([&view](const NodeId& node) { return view.find(node) == nullptr; });
  }
  if (coordinator_.scheduler.has_queues()) coordinator_.scheduler.step(upstreams_.now());
  upstreams_.check();
  jobs_.step();
  lanes_.step();
  pipelines_.step();
  relay_.step();
  tracking_.look_after_table();
  const config::ReadFrom read_from = worker_.config().router_read_from;
  if (std::exchange(seen_read_from_, read_from) != read_from) replica_reads_.clear();
  ports_.step(upstreams_.now());
  // UNWATCH and DISCARD do not come here.
  std::erase_if(coordinator_.watches, [this](const auto& entry) {
    return !worker_.find_connection(entry.first)->transaction.watches_elsewhere &&
           jobs_.of_client(entry.first) == nullptr;
  });
  if (worker_.index() == 0 && worker_.config().router_port != 0) {
    script_copier_.step(view);
    settings_copier_.step(view, upstreams_.now());
  }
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
