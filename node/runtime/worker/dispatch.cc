// From a parsed command to the place where it runs: checks in redis-server's order, routing, hand-over.
#include <set>
#include <variant>

#include "node/base/clock.h"
#include "node/base/log.h"
#include "node/commands/command.h"
#include "node/commands/permission.h"
#include "node/commands/scripting.h"
#include "node/commands/text.h"
#include "node/runtime/node.h"
#include "node/runtime/worker/proxy_exec.h"
#include "node/runtime/worker/worker.h"

namespace guccho::runtime {

using commands::CommandSpec;
using commands::Where;

namespace {

// Commands that this file and transaction.cc treat by themselves.
struct Known {
  const CommandSpec* asking = commands::find_command("asking");
  const CommandSpec* client = commands::find_command("client");
  const CommandSpec* discard = commands::find_command("discard");
  const CommandSpec* exec = commands::find_command("exec");
  const CommandSpec* multi = commands::find_command("multi");
  const CommandSpec* quit = commands::find_command("quit");
  const CommandSpec* reset = commands::find_command("reset");
  const CommandSpec* unwatch = commands::find_command("unwatch");
  const CommandSpec* watch = commands::find_command("watch");
};
const Known& known() {
  static const Known instance;
  return instance;
}

// What a subscriber may send in RESP2, where a reply and a message look alike.
bool allowed_to_subscribers(const CommandSpec& spec) {
  static const std::set<const CommandSpec*> allowed = [] {
    std::set<const CommandSpec*> out;
    for (const std::string_view name : {"subscribe", "ssubscribe", "psubscribe", "unsubscribe", "sunsubscribe",
                                        "punsubscribe", "ping", "quit", "reset"}) {
      out.insert(commands::find_command(name));
    }
    return out;
  }();
  return allowed.contains(&spec);
}

// An EXEC that is refused as such says that its transaction is lost.
std::string rejection(const CommandSpec* spec, std::string_view error) {
  if (spec != known().exec) return std::string(error);
  return "EXECABORT Transaction discarded because of: " + std::string(error.substr(error.starts_with("ERR ") ? 4 : 0));
}

// Returns what dispatch() does then.
bool wait_for_outstanding(Connection& c) {
  c.hold(Hold::kDrain);
  return false;
}

bool is_pausable(const Connection& c) {
  return c.kind == commands::SessionKind::kNormal || c.kind == commands::SessionKind::kPubsub;
}

bool is_closed_to(const Connection& c, const CommandSpec& spec) {
  return c.kind == commands::SessionKind::kPubsub && c.resp == resp::Version::kResp2 && !allowed_to_subscribers(spec);
}

// The first word of an HTTP request or header: a browser was made to attack us, and its body may hold commands.
bool is_http(std::string_view word) {
  return commands::equals_ignore_case("post", word) || commands::equals_ignore_case("host:", word);
}

}  // namespace

// Answers with an error before execution. A transaction that was being queued is lost by it.
bool Worker::refuse(Connection& c, const CommandSpec* spec, std::string_view error) {
  if (spec != nullptr) stats_.commands[spec->id].rejected.add();
  stats_.errors.record(error.substr(0, error.find(' ')));
  if (error.starts_with("MOVED ")) stats_.redirects_moved.add();
  if (spec == known().exec) c.transaction = {};
  if (c.transaction.active) c.transaction.poisoned = true;
  resp::ReplyWriter(c.reply_target(), c.resp).error(error);
  return true;
}

commands::Caller Worker::caller_of(const Connection& c) const {
  return {.client_id = c.id,
          .resp = c.resp,
          // A router reads here only while the primary's stream comes.
          .readonly = c.readonly && (!c.of_router || node_.link_to_primary_up()),
          .asking = c.asking,
          .from_primary = false,
          .no_touch = c.no_touch,
          .router = c.router,
          .tls = c.tls,
          .ipv6 = c.ipv6,
          .worker = index_,
          .db = c.db,
          .any_keys = takes_any_keys(c),
          .receipt = c.receipt,
          .tracked = c.tracking && c.tracking->remembers(),
          .in_exec = false,
          .user = c.user->unrestricted() ? nullptr : c.user};
}

std::string_view Worker::node_refusal(uint32_t flags) {
  memory_wait_ = false;
  if ((flags & commands::kDenyOom) != 0 && config_->maxmemory != 0 && routes_->is_primary && !node_.loading()) {
    const Eviction::Memory memory = eviction().ensure_memory();
    if (memory == Eviction::Memory::kNone) return "OOM command not allowed when used memory > 'maxmemory'.";
    memory_wait_ = memory == Eviction::Memory::kWait;
  }
  if ((flags & commands::kWrite) != 0 && routes_->is_primary && !disk_refusal_.empty()) return disk_refusal_;
  if ((flags & commands::kWrite) != 0 && routes_->is_primary && node_.lacks_replicas(*config_)) {
    return "NOREPLICAS Not enough good replicas to write.";
  }
  if (node_.loading() && (flags & (commands::kLoading | commands::kViewOnly)) == 0) {
    return "LOADING Redis is loading the dataset in memory";
  }
  if (!routes_->is_primary && !config_->replica_serve_stale_data && !node_.link_to_primary_up() &&
      (flags & commands::kStale) == 0) {
    return "MASTERDOWN Link with MASTER is down and replica-serve-stale-data is set to 'no'.";
  }
  return {};
}

// False: the user may not; it was told and noted.
bool Worker::is_permitted(Connection& c, const CommandSpec& spec, std::span<const std::string_view> args) {
  const acl::Verdict verdict = commands::check_permission(*c.user, spec, args);
  if (verdict) return true;
  c.last_command = &spec;
  const auto context = c.transaction.active ? acl::LogContext::kMulti : acl::LogContext::kTopLevel;
  node_.note_denial(c, commands::denial_entry(*c.user, spec, args, verdict, context));
  refuse(c, &spec, rejection(&spec, "NOPERM " + commands::denial_text(*c.user, spec, args, verdict, false)));
  return false;
}

bool Worker::dispatch(Connection& c, std::span<const std::string_view> args) {
  return dispatch(c, args, {.spec = commands::resolve(args)});
}

// Whether none of what dispatch_once() looks for can be the case, so that the command runs, or is handed over, at once.
// Nearly all do.
bool Worker::is_plain(const Connection& c, const Ahead::Command& known_before, size_t argc) const {
  const CommandSpec* spec = known_before.spec;
  if (!known_before.key || spec == nullptr || !spec->plain || !commands::arity_fits(*spec, argc)) return false;
  if (!c.is_plain() || !c.user->unrestricted() || serving_busy_) return false;
  if (c.router ? config_->router_read_from != config::ReadFrom::kPrimary || c.readonly
               : !routes_->served.contains(known_before.key->slot)) {
    return false;
  }
  if (routes_->has_older && c.db != Database()) return false;
  if (config_->maxmemory != 0 && spec->has(commands::kDenyOom)) return false;
  const bool checks_writes = config_->min_replicas_to_write != 0 || aof_congested_ || !disk_refusal_.empty();
  if (checks_writes && has_effect(spec->flags)) return false;
  return !node_.loading() && !node_.fenced() && !node_.has_monitors() &&
         !node_.paused(now_, spec->has(commands::kWrite));
}

bool Worker::dispatch_plain(Connection& c, std::span<const std::string_view> args, const Ahead::Command& known_before) {
  const CommandSpec& spec = *known_before.spec;
  const Slot slot = known_before.key->slot;
  auto way = Forwarder::Way::kHere;
  if (c.router) {
    if (c.routed.in_lanes != 0 || !routes_->served.contains(slot)) way = router_->take_plain(c, spec, args, slot);
    if (way == Forwarder::Way::kLater) return wait_for_outstanding(c);
    stats_.router_commands.add();
  }
  c.last_command = &spec;
  ++c.commands;
  if (way == Forwarder::Way::kAway) return true;
  const commands::Caller caller{.client_id = c.id,
                                .resp = c.resp,
                                .readonly = c.readonly,
                                .router = c.router,
                                .tls = c.tls,
                                .ipv6 = c.ipv6,
                                .worker = index_,
                                .db = c.db,
                                .any_keys = takes_any_keys(c)};
  if (has_effect(spec.flags)) c.wrote = c.durability.wrote = true;
  if (!known_before.here) {
    send_task(node_.owner_of(slot), c, {.sequence = c.reserve_reply(), .spec = &spec, .slot = slot, .caller = caller},
              args);
    return true;
  }
  if (!execute(spec, args, slot, caller, &c, c.reply_target())) c.hold(Hold::kDeferred);
  finish_unit();
  return true;
}

bool Worker::dispatch(Connection& c, std::span<const std::string_view> args, const Ahead::Command& known_before) {
  if (is_plain(c, known_before, args.size())) [[likely]]
    return dispatch_plain(c, args, known_before);
  using Mode = commands::ReplyMode;
  if (c.reply_mode == Mode::kSkipNext) [[unlikely]]
    c.reply_mode = Mode::kSkipThis;
  const bool muted = c.muted();
  if (muted) [[unlikely]]
    c.begin_muted();
  const bool done = dispatch_once(c, args, known_before);
  if (muted) [[unlikely]]
    c.end_muted();
  // A command that is held has its reply still before it.
  const bool answered = c.held() != Hold::kDeferred && c.held() != Hold::kExclusive;
  if (c.reply_mode == Mode::kSkipThis && (!done || answered)) [[unlikely]]
    c.reply_mode = done ? Mode::kOn : Mode::kSkipNext;
  // ASKING is about the next command, or transaction.
  if (done && c.asking && !c.transaction.active && known_before.spec != known().asking) c.asking = false;
  return done;
}

std::optional<bool> Worker::check_client(Connection& c, const CommandSpec* spec,
                                         std::span<const std::string_view> args) {
  if (spec == nullptr && is_http(args[0])) {
    log::warning("Possible SECURITY ATTACK: {} sent an HTTP request. The connection is closed", c.address);
    c.close_soon();
    return false;
  }
  const bool by_proxy = spec == known().exec && !c.router && is_proxy_exec(args);
  if (spec == nullptr || (!commands::arity_fits(*spec, args.size()) && !by_proxy)) {
    return refuse(c, spec, rejection(spec, commands::arity_error(spec, args)));
  }
  if (!c.authenticated && !spec->has(commands::kNoAuth)) {
    if (node_.password_required()) return refuse(c, spec, rejection(spec, "NOAUTH Authentication required."));
    c.authenticated = true;
  }
  if (c.transaction.active && spec->has(commands::kNoMulti)) {
    return refuse(c, spec, "ERR Command not allowed inside a transaction");
  }
  if (!c.user->unrestricted() && !is_permitted(c, *spec, args)) return true;
  return std::nullopt;
}

// Fills in the plan: here, at which workers, or by the router.
std::optional<bool> Worker::find_way(Connection& c, Dispatch& d, std::optional<Slot> first_slot) {
  const CommandSpec& spec = d.spec;
  const bool barrier = spec.where != Where::kOwner || (spec.flags & (commands::kBlocking | commands::kPubsub)) != 0;
  if (c.has_outstanding() && (d.about_transaction || (barrier && !d.queueing))) return wait_for_outstanding(c);

  Target& target = d.plan.target;
  if (d.runs_queue) {
    d.plan = plan_exec(c);
  } else if (!spec.keys.empty() && !(d.about_transaction && c.transaction.active)) {
    commands::Caller caller = caller_of(c);
    caller.in_exec = d.queueing;
    target = find_target(caller, spec, d.args, first_slot);
    if (!d.queueing && target.error.empty()) target.several_workers |= reaches_far(caller, target.reach, spec, d.args);
  }
  const bool needs_others = target.several_workers || is_script_without_keys(spec, d.args);
  if (c.has_outstanding() && needs_others && !d.queueing) return wait_for_outstanding(c);

  if (c.router && is_closed_to(c, spec)) return std::nullopt;
  if (c.router) {
    const Forwarder::Way way = router_->choose(c, spec, d.args, target, d.queueing);
    if (way == Forwarder::Way::kLater) return wait_for_outstanding(c);
    d.plan.forward = way == Forwarder::Way::kAway;
  }
  if (d.plan.forward || target.error.empty()) return std::nullopt;
  if (c.router) stats_.router_commands.add();
  if (target.nowhere_whole && !c.of_router) stats_.commands[spec.id].cross_slot.add();
  return refuse(c, &spec, target.error);
}

// Whether the state of this node lets the command run here.
std::optional<bool> Worker::check_node(Connection& c, const Dispatch& d) {
  const CommandSpec& spec = d.spec;
  // What is queued takes memory, whatever it does later. A router sends each script as a transaction of its own.
  const bool lone_reader = c.transaction.queue.empty() && !has_effect(spec.flags) && commands::is_script_call(spec);
  const uint32_t refused_for = d.queueing && !lone_reader ? d.flags | commands::kDenyOom : d.flags;
  if (const std::string_view error = node_refusal(refused_for); !error.empty()) {
    return refuse(c, &spec, rejection(&spec, error));
  }
  // Of those with keys, their routing says where the primary is.
  if ((d.flags & commands::kWrite) != 0 && spec.where != Where::kOwner && spec.keys.empty() && !routes_->is_primary) {
    return refuse(c, &spec, kReadonlyError);
  }
  if (c.of_router && spec.scope == commands::Scope::kAllShards && spec.has(commands::kWrite) && !view().cluster_ok) {
    return refuse(c, &spec, "CLUSTERDOWN The cluster is down");
  }
  if (!memory_wait_) return std::nullopt;
  c.hold(Hold::kPaused);
  eviction_.add_waiter(c.id);
  return false;
}

bool Worker::dispatch_once(Connection& c, std::span<const std::string_view> args, const Ahead::Command& known_before) {
  const CommandSpec* spec = known_before.spec;
  if (const auto outcome = check_client(c, spec, args)) return *outcome;
  Dispatch d{.spec = *spec, .args = args};
  d.runs_queue = spec == known().exec && c.transaction.active;
  d.flags = d.runs_queue ? exec_flags(*spec, c.transaction) : effective_flags(*spec, args);
  d.about_transaction = spec == known().exec || spec == known().multi || spec == known().discard ||
                        spec == known().watch || spec == known().unwatch;
  d.queueing = c.transaction.active && !d.about_transaction && spec != known().quit && spec != known().reset;

  const bool about_data = spec->where != Where::kHome || spec == known().exec;
  const bool waits = node_.paused(now_, has_effect(d.flags)) || (aof_congested_ && has_effect(d.flags));
  if ((is_pausable(c) && waits) || (about_data && node_.fenced())) {
    c.hold(Hold::kPaused);
    paused_.push_back(c.id);
    count_blocked();
    fenced_ |= node_.fenced();  // to be released as soon as that ends
    return false;
  }
  if (serving_busy_ && !spec->has(commands::kAllowBusy)) {
    return refuse(c, spec, rejection(spec, serving_busy_->refusal()));
  }
  if (routes_->has_older && c.db != Database() && has_effect(d.flags) && about_data) {
    return refuse(c, spec, rejection(spec, cluster::databases_refusal(view())));
  }
  const std::optional<Slot> first_slot = known_before.key ? std::optional(known_before.key->slot) : std::nullopt;
  if (const auto outcome = find_way(c, d, first_slot)) return *outcome;
  // What is executed elsewhere does not depend on the state of this node, and to a client of the router port, which
  // sees one server, a command about its connection does not either.
  const bool about_connection =
      c.router && spec->where == Where::kHome && (spec->categories & commands::kCatConnection);
  if (!d.plan.forward && !about_connection && !(c.router && is_closed_to(c, *spec))) {
    if (const auto outcome = check_node(c, d)) return *outcome;
  }
  if (is_closed_to(c, *spec)) {
    const std::string error =
        "ERR Can't execute '" + std::string(spec->full_name) +
        "': only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET are allowed in this context";
    return refuse(c, spec, rejection(spec, error));
  }
  // What no pause holds back (a monitor, which to redis-server is a replica of a kind) may not use that.
  if (!is_pausable(c) && (d.flags & (commands::kWrite | commands::kReadonly | commands::kMayReplicate)) != 0) {
    return refuse(c, spec, rejection(spec, "ERR Replica can't interact with the keyspace"));
  }
  const bool asks_for_section = d.plan.exclusive || spec->where == Where::kExclusive;
  if (!d.queueing && !d.plan.forward && (asks_for_section || d.plan.target.several_workers)) {
    // The section is put off while a script takes too long.
    if (const scripting::BusyScriptPtr busy = node_.busy_scripts().any() ? node_.busy_scripts().one() : nullptr) {
      return refuse(c, spec, rejection(spec, busy->refusal()));
    }
    if (!asks_for_section && !take_section_for(c)) return false;
  }
  return run_dispatched(c, d);
}

bool Worker::run_dispatched(Connection& c, const Dispatch& d) {
  const CommandSpec& spec = d.spec;
  const Target& target = d.plan.target;
  c.last_command = &spec;
  ++c.commands;
  if (c.router) stats_.router_commands.add();
  if (!d.plan.forward && !d.queueing) {
    // CLUSTER IMPORTSLOTS deletes keys.
    c.wrote |= c.router ? has_effect(d.flags) && !spec.has(commands::kPubsub) && routes_->is_primary
                        : has_effect(d.flags) || spec.has(commands::kAdmin);
    // While the files fail, what came this far cannot write here.
    c.durability.wrote |= has_effect(d.flags) && disk_refusal_.empty() && routes_->is_primary;
    if (target.reach != commands::Reach::kSlot && spec.scope != commands::Scope::kEachKey) {
      stats_.commands[spec.id].cross_slot.add();
    }
  }
  // Commands of a transaction are shown when it runs, and EXEC behind them.
  if (!d.queueing && !d.runs_queue && !c.internal && node_.has_monitors()) {
    feed_monitors(monitored_name(c), c.db, d.args, spec);
  }

  bool done = true;
  if (d.queueing) {
    done = queue_command(c, spec, d.args, d.flags);
  } else if (d.about_transaction) {
    done = run_transaction_command(c, d);
  } else if (d.plan.forward) {
    router_->take(c, spec, d.args, target);
  } else if (spec.where == Where::kOwner) {
    done = run_on_owner(c, spec, d.args, target);
  } else {
    done = spec.where == Where::kHome ? run_at_home(c, spec, d.args) : run_exclusive(c, spec, d.args);
  }
  // CLIENT CACHING is about the next command, or transaction.
  if (c.tracking && c.tracking->caching && !c.transaction.active && spec.parent != known().client) {
    c.tracking->caching = false;
  }
  finish_unit();
  return done;
}

bool Worker::run_at_home(Connection& c, const CommandSpec& spec, std::span<const std::string_view> args) {
  if (!execute(spec, args, Slot(), caller_of(c), &c, c.reply_target())) c.hold(Hold::kDeferred);
  return true;
}

bool Worker::run_on_owner(Connection& c, const CommandSpec& spec, std::span<const std::string_view> args,
                          const Target& target) {
  commands::Caller caller = caller_of(c);
  caller.reach = target.reach;
  const uint16_t owner = target.slot && !target.several_workers ? node_.owner_of(*target.slot) : index_;
  if (owner != index_) {
    Task task{.sequence = c.reserve_reply(), .spec = &spec, .slot = *target.slot, .caller = caller};
    task.route_here = target.route_at_owner;
    send_task(owner, c, std::move(task), args);
    if (spec.has(commands::kBlocking)) c.blocked_at = owner;
    // It may come back for the router, which takes such a command only alone.
    const bool becomes_job = c.router && (target.reach != commands::Reach::kSlot || is_script_without_keys(spec, args));
    if (spec.has(commands::kBlocking) || becomes_job) c.hold(Hold::kDrain);
    return true;
  }
  if (target.route_at_owner) {
    const std::string error = route_by_keys(caller, spec, args);
    if (!error.empty()) return refuse(c, &spec, error);
  }
  if (spec.has(commands::kBlocking) && target.slot) return blocking_.run(c, spec, args, *target.slot, caller);
  if (!execute(spec, args, target.slot.value_or(Slot()), caller, &c, c.reply_target())) c.hold(Hold::kDeferred);
  return true;
}

bool Worker::run_exclusive(Connection& c, const CommandSpec& spec, std::span<const std::string_view> args) {
  auto run = [this, &spec, copy = std::vector<std::string>(args.begin(), args.end()),
              asking = c.asking](Connection& connection) {
    const std::vector<std::string_view> views(copy.begin(), copy.end());
    commands::Caller caller = caller_of(connection);
    caller.asking = asking;
    if (!is_permitted(connection, spec, views)) return release_later(connection.id);
    const bool about_data = spec.scope == commands::Scope::kAllShards || spec.scope == commands::Scope::kOnePrimary;
    if (connection.router && about_data && !routes_->serves_all) {
      resp::Buffer request;
      resp::append_request(request, views);
      return forward_later(connection.id, std::string(request.view()));
    }
    const std::string error = why_no_longer(spec, views, caller);
    const bool done = error.empty() ? execute(spec, views, Slot(), caller, &connection, connection.reply_target())
                                    : refuse(connection, &spec, error);
    done ? release_later(connection.id) : connection.hold(Hold::kDeferred);
  };
  c.hold(Hold::kExclusive);
  request_section({.client_id = c.id, .writes = may_write(spec, args), .run = std::move(run)});
  return true;
}

// The command left its connection's buffer, so that what dispatch looked at must be looked at again when its turn
// comes.
void Worker::request_section(SectionJob job) {
  node_.exclusive().request([this, job = std::move(job)] {
    Connection* connection = find_connection(job.client_id);
    if (connection == nullptr || connection->closing()) return;
    now_ = wall_now();
    if (node_.paused(now_, job.writes)) {
      held_jobs_.push_back(job);
    } else {
      command_start_ = nanos_now();
      job.run(*connection);
      finish_unit_slowly();
      append_finished_units();
    }
  });
}

void Worker::release_later(uint64_t client_id) {
  post([this, client_id] {
    if (Connection* waiting = find_connection(client_id); waiting != nullptr) waiting->release();
  });
}

void Worker::forward_later(uint64_t client_id, std::string request) {
  post([this, client_id, request = std::move(request)] {
    Connection* waiting = find_connection(client_id);
    if (waiting == nullptr) return;
    waiting->hold(Hold::kDrain);
    router_->take_back(client_id, waiting->reserve_reply(), request);
  });
}

bool Worker::may_write(const CommandSpec& spec, std::span<const std::string_view> args) {
  return has_effect(effective_flags(spec, args));
}

}  // namespace guccho::runtime
