// Checks in redis-server's order, routing, hand-over.
#include "node/runtime/worker/dispatch/dispatch.h"

#include <variant>

#include "node/base/log.h"
#include "node/commands/command.h"
#include "node/commands/permission.h"
#include "node/commands/scripts/scripting.h"
#include "node/commands/text.h"
#include "node/machine/machine.h"
#include "node/runtime/worker/connection/rights.h"
#include "node/runtime/worker/core/proxy_exec.h"
#include "node/runtime/worker/worker.h"

namespace guccho::runtime {

using commands::CommandSpec;
using commands::Role;
using commands::Where;

namespace {

bool uses_data(const Dispatch& d) {
  return d.spec.where == Where::kOwner || d.runs_queue || d.spec.has(commands::kWrite) ||
         d.spec.has(commands::kReadonly);
}

bool is_pausable(const Connection& c) {
  return c.kind == commands::SessionKind::kNormal || c.kind == commands::SessionKind::kPubsub;
}

// The locator sees to it that such a command touches only copies of another node's keys.
bool is_import(const Connection& c, const CommandSpec& spec) {
  return c.importing && spec.where == Where::kOwner && spec.has(commands::kWrite) && !spec.keys.empty();
}

bool is_closed_to(const Connection& c, const CommandSpec& spec) {
  return c.kind == commands::SessionKind::kPubsub && c.resp == resp::Version::kResp2 &&
         !spec.has(commands::kForSubscribers);
}

uint64_t number_to_keep(const Connection& c, uint32_t flags) {
  return c.numbering.session != 0 && (has_effect(flags) || c.numbering.keeps_read) ? c.numbering.next : 0;
}

// The first word of an HTTP request or header: a browser was made to attack us, and its body may hold commands.
bool is_http(std::string_view word) {
  return commands::equals_ignore_case("post", word) || commands::equals_ignore_case("host:", word);
}

}  // namespace

// ---- refusals ----

void Dispatcher::refuse(Connection& c, const CommandSpec* spec, const Refusal& refusal) {
  count_refusal(worker_.stats(), spec, refusal);
  if (role_of(spec) == Role::kExec) c.transaction = {};
  if (c.transaction.active) c.transaction.poisoned = true;
  // A transfer's pipeline would go on in the wrong database. No program has this run, since theirs are odd.
  constexpr uint64_t kLockedOut = 2;
  if (c.intake_run != 0 && role_of(spec) == Role::kSelect) c.intake_run = kLockedOut;
  resp::ReplyWriter(c.reply_target(), c.resp).error(refusal.text);
}

void Dispatcher::reject(Connection& c, const CommandSpec* spec, Refusal refusal) {
  if (role_of(spec) == Role::kExec)
    refusal.text = exec_abort(refusal.text.substr(refusal.text.starts_with("ERR ") ? 4 : 0));
  refuse(c, spec, refusal);
}

Dispatcher::Check Dispatcher::refused(Connection& c, const CommandSpec* spec, std::string_view error) {
  reject(c, spec, Refusal::other(error));
  return Check::kRefused;
}

bool Dispatcher::waits_for_bus(uint32_t flags) {
  if ((flags & commands::kMayReplicate) == 0) return false;
  const bool waits = (flags & commands::kPubsub) != 0 ? node_.bus_outbox.is_full() : node_.bus_outbox.is_overfull();
  has_waiting_publishers_ |= waits;
  return waits;
}

void Dispatcher::release_publishers() {
  if (!has_waiting_publishers_ || node_.bus_outbox.is_full()) return;
  has_waiting_publishers_ = false;
  worker_.held().release_paused();
}

void Dispatcher::look_at_files() {
  const WorkerHost::FileTrouble trouble = node_.host.file_trouble(worker_.config());
  // A stalled shard takes so many bytes of writes, and then lets writers wait.
  constexpr int64_t kMostUnacknowledged = int64_t{32} << 20;
  bool members_lag = false;
  roster_refusal_.clear();
  if (node_.member_gate.is_active()) [[unlikely]] {
    const int64_t released = node_.member_gate.released();
    members_lag = node_.log.head() - kMostUnacknowledged > released;
    if (released < 0 && !worker_.routes().keeps_outcomes) {
      roster_refusal_ = "NOREPLICAS No write can be acknowledged: " + cluster::obstacle_to_rosters(worker_.view());
    }
  }
  if (!trouble.refuses_writes) {
    disk_refusal_.clear();
  } else if (disk_refusal_.empty()) {
    disk_refusal_ = node_.host.file_refusal();
  }
  const bool congested = (trouble.congested || members_lag) && worker_.routes().is_primary;
  if (std::exchange(aof_congested_, congested) && !congested) worker_.held().release_paused();
}

std::string_view Dispatcher::node_refusal(uint32_t flags) {
  memory_wait_ = false;
  if ((flags & commands::kDenyOom) != 0 && worker_.routes().is_primary && !node_.loading()) {
    const Eviction::Memory memory = worker_.eviction().ensure_memory();
    if (memory == Eviction::Memory::kNone) {
      if (worker_.config().maxmemory != 0 && node_.workers.data_memory() > worker_.config().maxmemory) {
        return "OOM command not allowed when used memory > 'maxmemory'.";
      }
      worker_.stats().memory_refusals.add();
      return kNoRoomToWrite;
    }
    memory_wait_ = memory == Eviction::Memory::kWait;
  }
  if ((flags & commands::kWrite) != 0 && worker_.routes().is_primary && !disk_refusal_.empty()) return disk_refusal_;
  if ((flags & commands::kWrite) != 0 && !roster_refusal_.empty()) return roster_refusal_;
  if ((flags & commands::kWrite) != 0 && worker_.routes().is_primary && node_.lacks_replicas(worker_.config())) {
    return "NOREPLICAS Not enough good replicas to write.";
  }
  if (node_.loading() && (flags & (commands::kLoading | commands::kViewOnly)) == 0) {
    return "LOADING Redis is loading the dataset in memory";
  }
  if (!worker_.routes().is_primary && !worker_.config().replica_serve_stale_data && !node_.host.link_to_primary_up() &&
      (flags & commands::kStale) == 0) {
    return "MASTERDOWN Link with MASTER is down and replica-serve-stale-data is set to 'no'.";
  }
  return {};
}

// False: the user may not; it was told and noted.
bool Dispatcher::is_permitted(Connection& c, const CommandSpec& spec, std::span<const std::string_view> args) {
  const acl::Verdict verdict = commands::check_permission(*c.user, spec, args);
  if (verdict) return true;
  c.last_command = &spec;
  const auto context = c.transaction.active ? acl::LogContext::kMulti : acl::LogContext::kTopLevel;
  note_denial(c, commands::denial_entry(*c.user, spec, args, verdict, context));
  refused(c, &spec, "NOPERM " + commands::denial_text(*c.user, spec, args, verdict, false));
  return false;
}

// ---- callers ----

bool Dispatcher::takes_any_keys(const Connection& c) const {
  const RouteTable& routes = worker_.routes();
  return c.router || c.of_router || c.intake_run != 0 ||
         (routes.is_alone && routes.serves_all && !worker_.config().cluster_enabled);
}

commands::Caller Dispatcher::caller_of(const Connection& c) const {
  return {.client_id = c.id,
          .resp = c.resp,
          // A router reads here only while the primary's stream comes.
          .readonly = c.readonly && (!c.of_router || node_.host.link_to_primary_up()),
          .asking = c.asking,
          .from_primary = c.intake_run != 0,
          .importing = c.importing,
          .no_touch = c.no_touch,
          .router = c.router,
          .of_router = c.of_router,
          .peeks = c.peeks,
          .tls = c.tls,
          .ipv6 = c.ipv6,
          .listener = c.listener,
          .worker = worker_.index(),
          .db = c.db,
          .any_keys = takes_any_keys(c),
          .receipt = c.receipt,
          .kept_session = c.numbering.session,
          .kept_number = c.numbering.kept,
          .lock = c.transaction.part.lock,
          .tracked = c.tracking && c.tracking->remembers(),
          .in_exec = false,
          .may_block = c.intake_run == 0,
          .user = c.user->unrestricted() ? nullptr : c.user};
}

// ---- dispatching ----

// True for nearly every command: no check of dispatch_once() can stop it, so it runs or is handed over at once.
bool Dispatcher::is_plain(const Connection& c, const Ahead::Command& known_before, size_t argc) const {
  const CommandSpec* spec = known_before.spec;
  if (!known_before.key || spec == nullptr || !spec->plain || !commands::arity_fits(*spec, argc)) return false;
  if (!c.is_plain() || !c.user->unrestricted() || worker_.serves_busy()) return false;
  if (c.router ? worker_.config().router_read_from != config::ReadFrom::kPrimary || c.readonly
               : !worker_.routes().served.contains(known_before.key->slot)) {
    return false;
  }
  if (worker_.routes().has_older && c.db != Database()) return false;
  if (!node_.locks.is_idle() && node_.locks.is_marked(known_before.key->slot)) return false;
  if (node_.intake.is_marked() || worker_.config().await_data) return false;
  if (spec->has(commands::kDenyOom) && (worker_.config().maxmemory != 0 || memory_limit() != 0) &&
      !worker_.eviction().has_room())
    return false;
  if (memory_pressure() >= Pressure::kHold) return false;
  const bool checks_writes = worker_.config().min_replicas_to_write != 0 || aof_congested_ || !disk_refusal_.empty() ||
                             !roster_refusal_.empty();
  if (checks_writes && has_effect(spec->flags)) return false;
  return !node_.loading() && !node_.fence.is_up() && !node_.channels.has_monitors() &&
         !node_.pauses.holds(worker_.now(), spec->has(commands::kWrite)) && !cannot_probe();
}

bool Dispatcher::cannot_probe() const {
  return worker_.config().linearizable_reads && node_.pauses.is_for_failover(worker_.now());
}

// A reply waits until the members have the whole log. If the log has grown since the request arrived, their receipts
// prove that none of them had replaced this primary by then. So any record of this batch serves as the probe.
void Dispatcher::note_use_of_data(Connection& c) {
  c.note_use_of_data();
  if (!worker_.config().linearizable_reads || !worker_.log_batch().empty()) [[likely]]
    return;
  if (!node_.member_gate.is_active() || !node_.log.active() || !worker_.routes().is_primary || cannot_probe()) return;
  constexpr std::string_view kProbe[] = {"PING"};
  worker_.log_batch().add(Database(), kProbe);
}

Dispatched Dispatcher::dispatch_plain(Connection& c, std::span<const std::string_view> args,
                                      const Ahead::Command& known_before) {
  const CommandSpec& spec = *known_before.spec;
  const Slot slot = known_before.key->slot;
  auto way = Forwarder::Way::kHere;
  if (c.router) {
    if (c.routed.in_lanes != 0 || !worker_.routes().served.contains(slot))
      way = worker_.router().take_plain(c, spec, args, slot);
    if (way == Forwarder::Way::kLater) {
      c.hold(Hold::kDrain);
      return Dispatched::kLater;
    }
    worker_.stats().router_commands.add();
  }
  c.last_command = &spec;
  ++c.commands;
  if (way == Forwarder::Way::kAway) return Dispatched::kTaken;
  const commands::Caller caller{.client_id = c.id,
                                .resp = c.resp,
                                .readonly = c.readonly,
                                .router = c.router,
                                .of_router = c.of_router,
                                .tls = c.tls,
                                .ipv6 = c.ipv6,
                                .listener = c.listener,
                                .worker = worker_.index(),
                                .db = c.db,
                                .any_keys = takes_any_keys(c),
                                .kept_session = c.numbering.session,
                                .kept_number = number_to_keep(c, spec.flags)};
  note_use_of_data(c);
  if (has_effect(spec.flags)) c.wrote = c.durability.wrote = true;
  if (!known_before.here) {
    worker_.tasks().hand_over(node_.workers.owner_of(slot), c,
                              {.sequence = c.reserve_reply(), .spec = &spec, .slot = slot, .caller = caller}, args);
    return Dispatched::kTaken;
  }
  const Dispatched done = run_here(c, spec, args, slot, caller);
  worker_.finish_unit();
  return done;
}

Dispatched Dispatcher::dispatch(Connection& c, std::span<const std::string_view> args) {
  return dispatch(c, args, {.spec = commands::resolve(args)});
}

Dispatched Dispatcher::dispatch(Connection& c, std::span<const std::string_view> args,
                                const Ahead::Command& known_before) {
  if (is_plain(c, known_before, args.size())) [[likely]]
    return dispatch_plain(c, args, known_before);
  using Mode = commands::ReplyMode;
  if (c.reply_mode == Mode::kSkipNext) [[unlikely]]
    c.reply_mode = Mode::kSkipThis;
  const bool muted = c.muted();
  if (muted) [[unlikely]]
    c.begin_muted();
  const Dispatched done = dispatch_once(c, args, known_before);
  if (muted) [[unlikely]]
    c.end_muted();
  // A command that is held has its reply still before it.
  const bool answered = c.held() != Hold::kDeferred && c.held() != Hold::kExclusive;
  if (c.reply_mode == Mode::kSkipThis && (done == Dispatched::kLater || answered)) [[unlikely]]
    c.reply_mode = done == Dispatched::kTaken ? Mode::kOn : Mode::kSkipNext;
  // ASKING is about the next command, or transaction.
  if (done == Dispatched::kTaken && c.asking && !c.transaction.active && role_of(known_before.spec) != Role::kAsking)
    c.asking = false;
  return done;
}

Dispatched Dispatcher::dispatch_once(Connection& c, std::span<const std::string_view> args,
                                     const Ahead::Command& known_before) {
  const auto stopped = [](Check check) { return check == Check::kWaits ? Dispatched::kLater : Dispatched::kTaken; };
  const CommandSpec* spec = known_before.spec;
  Check check = check_client(c, spec, args);
  if (check != Check::kPassed) return stopped(check);

  Dispatch d{.spec = *spec, .args = args};
  d.runs_queue = role_of(spec) == Role::kExec && c.transaction.active;
  d.flags =
      d.runs_queue ? Transactions::exec_flags(*spec, c.transaction) : worker_.scripts().effective_flags(*spec, args);
  d.about_transaction = spec->is_about_transaction();
  d.queueing = c.transaction.active && !d.about_transaction && !spec->has(commands::kNeverQueued);

  check = check_pauses(c, d);
  if (check == Check::kPassed) check = check_intake(c, d);
  const std::optional<Slot> first_slot = known_before.key ? std::optional(known_before.key->slot) : std::nullopt;
  if (check == Check::kPassed) check = find_way(c, d, first_slot);
  // The state of this node does not matter to a forwarded command. A client of the router port sees one server, so it
  // does not matter to a command about that client's connection either.
  const bool about_connection =
      c.router && spec->where == Where::kHome && (spec->categories & commands::kCatConnection) != 0;
  if (check == Check::kPassed && !d.plan.forward && !about_connection && !(c.router && is_closed_to(c, *spec))) {
    check = check_node(c, d);
  }
  if (check == Check::kPassed) check = check_context(c, d);
  if (check == Check::kPassed && !node_.locks.is_idle()) check = check_locks(c, d);
  return check == Check::kPassed ? run_dispatched(c, d) : stopped(check);
}

// ---- the checks ----

Dispatcher::Check Dispatcher::check_client(Connection& c, const CommandSpec* spec,
                                           std::span<const std::string_view> args) {
  if (spec == nullptr && is_http(args[0])) {
    log::warning("Possible SECURITY ATTACK: {} sent an HTTP request. The connection is closed", c.address);
    c.close_soon();
    return Check::kWaits;
  }
  const bool by_proxy = role_of(spec) == Role::kExec && !c.router && is_proxy_exec(args);
  const bool is_part = role_of(spec) == Role::kMulti && c.trusted_router && commands::parse_part(args);
  if (spec == nullptr || (!commands::arity_fits(*spec, args.size()) && !by_proxy && !is_part)) {
    return refused(c, spec, commands::arity_error(spec, args));
  }
  if (!c.authenticated && !spec->has(commands::kNoAuth)) {
    if (node_.users.password_required()) return refused(c, spec, "NOAUTH Authentication required.");
    c.authenticated = true;
  }
  if (c.transaction.active && spec->has(commands::kNoMulti)) {
    return refused(c, spec, "ERR Command not allowed inside a transaction");
  }
  if (!c.user->unrestricted() && !is_import(c, *spec) && !is_permitted(c, *spec, args)) return Check::kRefused;
  return Check::kPassed;
}

Dispatcher::Check Dispatcher::check_pauses(Connection& c, const Dispatch& d) {
  const CommandSpec& spec = d.spec;
  const bool effect = has_effect(d.flags);
  // At the write line, a connection has one command under way whose memory no worker can judge.
  if (memory_pressure() >= Pressure::kHold && c.has_outstanding() && (c.router || effect)) {
    c.hold(Hold::kDrain);
    return Check::kWaits;
  }
  const bool about_data = spec.where != Where::kHome || spec.role == Role::kExec;
  const auto queue = d.runs_queue ? std::span(c.transaction.queue) : std::span<commands::QueuedCommand>();
  const bool waits =
      node_.pauses.holds(worker_.now(), effect) || (aof_congested_ && effect) || waits_for_bus(d.flags | spec.flags) ||
      (cannot_probe() && uses_data(d)) ||
      (node_.slot_hold.is_on() && worker_.held().waits_for_slots(caller_of(c), spec, d.args, queue, effect));
  if ((is_pausable(c) && waits && !c.transaction.part.takes_lock()) || (about_data && node_.fence.is_up())) {
    worker_.held().pause_client(c, spec.has(commands::kBlocking));
    if (node_.fence.is_up()) worker_.output().note_fenced();  // to be released as soon as it falls
    return Check::kWaits;
  }
  if (worker_.serves_busy() && !spec.has(commands::kAllowBusy)) {
    return refused(c, &spec, worker_.scripts().serving_busy()->refusal());
  }
  if (worker_.routes().has_older && c.db != Database() && effect && about_data) {
    return refused(c, &spec, cluster::databases_refusal(worker_.view()));
  }
  return Check::kPassed;
}

// While a restore or an import fills the shard, only that program writes.
Dispatcher::Check Dispatcher::check_intake(Connection& c, const Dispatch& d) {
  if (c.intake_run != 0) {
    const bool may_write = node_.intake.is_written_by(c.intake_run);
    return may_write ? Check::kPassed : refused(c, &d.spec, "OTHERMARK The shard has another mark");
  }
  const std::string_view error = c.importing ? "" : node_.intake.refusal(d.flags, worker_.config().await_data);
  return error.empty() ? Check::kPassed : refused(c, &d.spec, error);
}

// Fills in the plan: here, at which workers, or by the router.
Dispatcher::Check Dispatcher::find_way(Connection& c, Dispatch& d, std::optional<Slot> first_slot) {
  const CommandSpec& spec = d.spec;
  const auto wait_for_outstanding = [&c] {
    c.hold(Hold::kDrain);
    return Check::kWaits;
  };
  const bool barrier = spec.where != Where::kOwner || (spec.flags & (commands::kBlocking | commands::kPubsub)) != 0;
  if (c.has_outstanding() && (d.about_transaction || (barrier && !d.queueing))) return wait_for_outstanding();

  Target& target = d.plan.target;
  if (d.runs_queue) {
    d.plan = worker_.transactions().plan_exec(c);
  } else if (!spec.keys.empty() && !(d.about_transaction && c.transaction.active)) {
    commands::Caller caller = caller_of(c);
    caller.in_exec = d.queueing;
    target = worker_.locator().find_target(caller, spec, d.args, first_slot);
    if (!d.queueing && !target.refusal)
      target.several_workers |= worker_.scripts().reaches_far(caller, target.reach, spec, d.args);
  }
  const bool needs_others = target.several_workers || is_script_without_keys(spec, d.args);
  if (c.has_outstanding() && needs_others && !d.queueing) return wait_for_outstanding();

  if (c.router && is_closed_to(c, spec)) return Check::kPassed;
  if (c.router) {
    const Forwarder::Way way = worker_.router().choose(c, spec, d.args, target, d.queueing);
    if (way == Forwarder::Way::kLater) return wait_for_outstanding();
    d.plan.forward = way == Forwarder::Way::kAway;
  }
  if (d.plan.forward || !target.refusal) return Check::kPassed;
  if (c.router) worker_.stats().router_commands.add();
  if (target.nowhere_whole && !c.of_router) worker_.stats().commands[spec.id].cross_slot.add();
  refuse(c, &spec, target.refusal);
  return Check::kRefused;
}

// Whether the state of this node lets the command run here.
Dispatcher::Check Dispatcher::check_node(Connection& c, const Dispatch& d) {
  const CommandSpec& spec = d.spec;
  // No part may be refused after another one has run.
  const commands::Part& part = c.transaction.part;
  if (part && !node_.loading() && (d.queueing || part.need < commands::Part::Need::kWrite)) return Check::kPassed;
  // A queued command takes memory, whatever it does later. A router sends each script as a transaction of its own.
  const bool wrapped = c.transaction.queue.empty() && commands::checks_rights_itself(spec, d.args) &&
                       (c.of_router || (!has_effect(spec.flags) && commands::is_script_call(spec)));
  const uint32_t refused_for = d.queueing && !wrapped ? d.flags | commands::kDenyOom : d.flags;
  if (const std::string_view error = node_refusal(refused_for); !error.empty()) {
    return refused(c, &spec, error);
  }
  // Of those with keys, their routing says where the primary is.
  if ((d.flags & commands::kWrite) != 0 && spec.where != Where::kOwner && spec.keys.empty() &&
      !worker_.routes().is_primary) {
    refuse(c, &spec, Refusal::other(kReadonlyError));
    return Check::kRefused;
  }
  if (c.of_router && spec.scope == commands::Scope::kAllShards && spec.has(commands::kWrite) &&
      !worker_.view().cluster_ok) {
    return refused(c, &spec, "CLUSTERDOWN The cluster is down");
  }
  // Subscriptions and watches take memory that nothing else bounds.
  const bool registers = spec.role == Role::kWatch || spec.subscribes;
  const auto verdict =
      c.was_admitted(c.commands + 1) ? MemoryGate::Verdict::kGo : worker_.memory_gate().judge_write(refused_for);
  if (verdict == MemoryGate::Verdict::kRefuse || (registers && is_memory_full())) {
    reject(c, &spec, Refusal::no_memory(kNoRoomToWrite));
    return Check::kRefused;
  }
  if (verdict == MemoryGate::Verdict::kWait && is_pausable(c)) {
    worker_.memory_gate().hold_writer(c, refused_for);
    return Check::kWaits;
  }
  if (d.runs_queue && part && !worker_.memory_gate().has_room_for_writes(part.bytes)) {
    reject(c, &spec, Refusal::no_memory(kNoRoomForRequest));
    return Check::kRefused;
  }
  if (!memory_wait_ && d.runs_queue && (d.flags & commands::kDenyOom) != 0) {
    const MemoryGate::Verdict room = c.admit_transaction(spec);
    if (room == MemoryGate::Verdict::kRefuse) reject(c, &spec, Refusal::no_memory(kNoRoomForRequest));
    if (room != MemoryGate::Verdict::kGo) return room == MemoryGate::Verdict::kRefuse ? Check::kRefused : Check::kWaits;
  }
  if (!memory_wait_) return Check::kPassed;
  c.hold(Hold::kPaused);
  c.paused_command_blocks = spec.has(commands::kBlocking);
  worker_.eviction().add_waiter(c.id);
  return Check::kWaits;
}

// The kind of the connection, and the exclusive section.
Dispatcher::Check Dispatcher::check_context(Connection& c, const Dispatch& d) {
  const CommandSpec& spec = d.spec;
  if (is_closed_to(c, spec)) {
    return refused(c, &spec,
                   "ERR Can't execute '" + std::string(spec.full_name) +
                       "': only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET are allowed in this context");
  }
  // No pause holds a monitor back, which to redis-server is a kind of replica. So it may not touch the data.
  if (!is_pausable(c) && (d.flags & (commands::kWrite | commands::kReadonly | commands::kMayReplicate)) != 0) {
    return refused(c, &spec, "ERR Replica can't interact with the keyspace");
  }
  const bool asks_for_section = d.plan.exclusive || spec.where == Where::kExclusive;
  if (d.queueing || d.plan.forward || !(asks_for_section || d.plan.target.several_workers)) return Check::kPassed;
  // Nobody gets the section while a script takes too long.
  if (const scripting::BusyScriptPtr busy = node_.busy_scripts.any() ? node_.busy_scripts.one() : nullptr) {
    return refused(c, &spec, busy->refusal());
  }
  return asks_for_section || worker_.section().take_for(c) ? Check::kPassed : Check::kWaits;
}

// For a command that runs at once. Others ask where they run.
Dispatcher::Check Dispatcher::check_locks(Connection& c, const Dispatch& d) {
  const Target& target = d.plan.target;
  const bool by_keys = d.spec.where == Where::kOwner && !d.about_transaction;
  if (d.queueing || d.plan.forward || d.plan.exclusive || !(by_keys || d.runs_queue)) return Check::kPassed;
  const uint16_t owner = target.slot && !target.several_workers ? node_.workers.owner_of(*target.slot) : worker_.index();
  if ((d.runs_queue ? d.plan.worker : owner) != worker_.index()) return Check::kPassed;
  LockGate& gate = worker_.lock_gate();
  const commands::Transaction& t = c.transaction;
  const locks::Request request = d.runs_queue ? gate.request_of(caller_of(c), t.queue, t.watched_keys, t.part)
                                              : gate.request_of(caller_of(c), d.spec, d.args);
  const locks::Verdict verdict = gate.admit(request);
  if (verdict == locks::Verdict::kGo) return Check::kPassed;
  if (verdict == locks::Verdict::kWait) {
    gate.hold(c);
    return Check::kWaits;
  }
  refuse(c, &d.spec, LockGate::refusal_of(request));
  return Check::kRefused;
}

// ---- running ----

Dispatched Dispatcher::run_dispatched(Connection& c, const Dispatch& d) {
  const CommandSpec& spec = d.spec;
  const Target& target = d.plan.target;
  c.last_command = &spec;
  ++c.commands;
  if (c.router) worker_.stats().router_commands.add();
  c.numbering.kept = number_to_keep(c, d.flags);
  if (!d.plan.forward && !d.queueing) {
    if (uses_data(d)) note_use_of_data(c);
    // CLUSTER IMPORTSLOTS deletes keys.
    c.wrote |= c.router ? has_effect(d.flags) && !spec.has(commands::kPubsub) && worker_.routes().is_primary
                        : has_effect(d.flags) || spec.has(commands::kAdmin);
    // While the files fail, a command that came this far cannot write here. Nor can a script while members are missing.
    const bool lacks_members =
        (d.flags & commands::kWrite) == 0 && node_.member_gate.is_active() && node_.lacks_replicas(worker_.config());
    c.durability.wrote |= has_effect(d.flags) && disk_refusal_.empty() && !lacks_members && worker_.routes().is_primary;
    if (target.reach != commands::Reach::kSlot && spec.scope != commands::Scope::kEachKey) {
      worker_.stats().commands[spec.id].cross_slot.add();
    }
  }
  // Commands of a transaction are shown when it runs, and EXEC behind them.
  if (!d.queueing && !d.runs_queue && !c.internal && node_.channels.has_monitors()) {
    worker_.executor().feed_monitors(worker_.executor().monitored_name(c), c.db, d.args, spec);
  }

  Dispatched done = Dispatched::kTaken;
  if (d.queueing) {
    worker_.transactions().queue_command(c, d);
  } else if (d.about_transaction) {
    worker_.transactions().run_command(c, d);
  } else if (d.plan.forward) {
    worker_.router().take(c, spec, d.args, target);
  } else if (spec.where == Where::kOwner) {
    done = run_on_owner(c, spec, d.args, target);
  } else if (spec.where == Where::kHome) {
    run_at_home(c, spec, d.args);
  } else {
    run_exclusive(c, spec, d.args);
  }
  // CLIENT CACHING is about the next command, or transaction.
  if (done == Dispatched::kTaken && c.tracking && c.tracking->caching && !c.transaction.active &&
      !spec.has(commands::kKeepsCaching)) {
    c.tracking->caching = false;
  }
  worker_.finish_unit();
  return done;
}

Dispatched Dispatcher::run_here(Connection& c, const CommandSpec& spec, std::span<const std::string_view> args,
                                Slot slot, const commands::Caller& caller) {
  uint64_t missing_room = 0;
  if (worker_.executor().execute(spec, args, slot, caller, &c, c.reply_target(), &missing_room)) [[likely]]
    return Dispatched::kTaken;
  if (missing_room == 0) {
    c.hold(Hold::kDeferred);
    return Dispatched::kTaken;
  }
  --c.commands;
  if (worker_.memory_gate().hold_for_reply(c, missing_room)) return Dispatched::kLater;
  ++c.commands;
  reject(c, &spec, Refusal::no_memory(kNoRoomForReply));
  return Dispatched::kTaken;
}

void Dispatcher::run_at_home(Connection& c, const CommandSpec& spec, std::span<const std::string_view> args) {
  if (!worker_.executor().execute(spec, args, Slot(), caller_of(c), &c, c.reply_target())) c.hold(Hold::kDeferred);
  if (c.trusted_router && !c.internal && !c.counted_as_router) {
    c.counted_as_router = node_.clients.count_as_router(worker_.config().maxclients, machine::most_open_files());
  }
}

Dispatched Dispatcher::run_on_owner(Connection& c, const CommandSpec& spec, std::span<const std::string_view> args,
                                    const Target& target) {
  commands::Caller caller = caller_of(c);
  caller.reach = target.reach;
  if (is_import(c, spec)) {
    caller.from_primary = true;
    caller.may_block = false;
    caller.user = nullptr;
  }
  const uint16_t owner =
      target.slot && !target.several_workers ? node_.workers.owner_of(*target.slot) : worker_.index();
  if (owner != worker_.index()) {
    Task task{.sequence = c.reserve_reply(), .spec = &spec, .slot = *target.slot, .caller = caller};
    task.route_here = target.route_at_owner;
    task.admitted = c.was_admitted(c.commands);
    worker_.tasks().hand_over(owner, c, std::move(task), args);
    if (spec.has(commands::kBlocking)) c.blocked_at = owner;
    // It may come back for the router, which takes such a command only alone.
    const bool becomes_job = c.router && (target.reach != commands::Reach::kSlot || is_script_without_keys(spec, args));
    if (spec.has(commands::kBlocking) || becomes_job) c.hold(Hold::kDrain);
    return Dispatched::kTaken;
  }
  if (const Refusal refusal = target.route_at_owner ? worker_.locator().route_by_keys(caller, spec, args) : Refusal()) {
    refuse(c, &spec, refusal);
    return Dispatched::kTaken;
  }
  if (spec.has(commands::kBlocking) && target.slot) {
    worker_.blocking().run(c, spec, args, *target.slot, caller);
    return Dispatched::kTaken;
  }
  return run_here(c, spec, args, target.slot.value_or(Slot()), caller);
}

void Dispatcher::run_exclusive(Connection& c, const CommandSpec& spec, std::span<const std::string_view> args) {
  auto run = [this, &spec, copy = std::vector<std::string>(args.begin(), args.end()),
              asking = c.asking](Connection& connection) {
    const std::vector<std::string_view> views(copy.begin(), copy.end());
    commands::Caller caller = caller_of(connection);
    caller.asking = asking;
    if (!is_permitted(connection, spec, views)) return worker_.clients().release_later(connection.id);
    const bool about_data = spec.scope == commands::Scope::kAllShards || spec.scope == commands::Scope::kOnePrimary;
    if (connection.router && about_data && !worker_.routes().serves_all) {
      resp::Buffer request;
      resp::append_request(request, views);
      return worker_.clients().forward_later(connection.id, std::string(request.view()));
    }
    if (const Refusal refusal = worker_.locator().recheck_route(spec, views, caller)) {
      refuse(connection, &spec, refusal);
    } else if (!worker_.executor().execute(spec, views, Slot(), caller, &connection, connection.reply_target())) {
      return connection.hold(Hold::kDeferred);
    }
    worker_.clients().release_later(connection.id);
  };
  c.hold(Hold::kExclusive);
  worker_.section().request({.client_id = c.id,
                             .writes = worker_.scripts().may_write(spec, args),
                             .slots = worker_.lock_gate().request_of(caller_of(c), spec, args),
                             .run = std::move(run)});
}

}  // namespace guccho::runtime
