// One list of checks, in redis-server's order. Both the full admission and the fast path's condition come from it.
//
// A *simple* command has one key (CommandSpec::is_plain_with) and a plain connection. Each check says with applies()
// whether it has anything to judge in such a command. If no check applies, the command takes the fast path. The full
// admission asks applies() too, so a condition that is too narrow shows on both paths. All checks run for any other
// command.
#include "node/runtime/worker/dispatch/admission.h"

#include "node/base/log.h"
#include "node/commands/connection/sentinel.h"
#include "node/commands/connection/sentinel_port.h"
#include "node/commands/permission.h"
#include "node/commands/scripts/scripting.h"
#include "node/commands/search/handlers.h"
#include "node/commands/text.h"
#include "node/runtime/worker/connection/callers.h"
#include "node/runtime/worker/core/proxy_exec.h"

namespace guccho::runtime {
namespace {
namespace checks {

using commands::CommandSpec;
using commands::Role;
using commands::Where;

bool is_pausable(const Connection& c) {
  return c.kind == commands::SessionKind::kNormal || c.kind == commands::SessionKind::kPubsub;
}

bool is_closed_to(const Connection& c, const CommandSpec& spec) {
  return c.kind == commands::SessionKind::kPubsub && c.resp == resp::Version::kResp2 &&
         !spec.has(commands::kForSubscribers);
}

// The first word of an HTTP request or header: a browser was made to attack us, and its body may hold commands.
bool is_http(std::string_view word) {
  return commands::equals_ignore_case("post", word) || commands::equals_ignore_case("host:", word);
}

bool is_about_data(const CommandSpec& spec) {
  return spec.where != Where::kHome || spec.role == Role::kExec;
}

Admitted refused(Connection& c, const CommandSpec* spec, std::string_view error) {
  reject(c, spec, Refusal::other(error));
  return Admitted::kRefused;
}

struct Check {
  // Only the fast path leaves it out, which does the same work in its own way.
  static constexpr bool kAlwaysRuns = false;

  WorkerState& worker_;
  NodeState& node_;
  const Admission::Uses& uses_;
};

struct Login : Check {
  bool applies(const Connection& c, const CommandSpec& /*spec*/, Slot /*slot*/) const { return !c.authenticated; }
  Admitted run(Connection& c, const Dispatch& d) const {
    if (c.authenticated || d.spec.has(commands::kNoAuth)) return Admitted::kPassed;
    if (node_.users.password_required()) {
      const bool may = commands::may_guest_send(c, d.spec, d.args) && commands::is_sentinel_guest(c, worker_.config());
      return may ? Admitted::kPassed : refused(c, &d.spec, "NOAUTH Authentication required.");
    }
    c.authenticated = true;
    return Admitted::kPassed;
  }
};

struct Rights : Check {
  bool applies(const Connection& c, const CommandSpec& /*spec*/, Slot /*slot*/) const {
    return !c.user->unrestricted();
  }
  Admitted run(Connection& c, const Dispatch& d) const {
    if (c.transaction.active && d.spec.has(commands::kNoMulti))
      return refused(c, &d.spec, "ERR Command not allowed inside a transaction");
    // A guest of Sentinel is not the default user, and Login has judged it.
    const bool may =
        c.user->unrestricted() || !c.authenticated || is_import(c, d.spec) || is_permitted(c, d.spec, d.args);
    return may ? Admitted::kPassed : Admitted::kRefused;
  }
};

// It follows the rights, since it may compile a script.
struct Flags : Check {
  static constexpr bool kAlwaysRuns = true;
  bool applies(const Connection& /*c*/, const CommandSpec& /*spec*/, Slot /*slot*/) const { return false; }
  Admitted run(Connection& c, Dispatch& d) const {
    d.runs_queue = d.spec.role == Role::kExec && c.transaction.active;
    d.flags = d.runs_queue ? Transactions::exec_flags(d.spec, c.transaction)
                           : uses_.script_inspector.effective_flags(d.spec, d.args);
    d.about_transaction = d.spec.is_about_transaction();
    d.queueing = c.transaction.active && !d.about_transaction && !d.spec.has(commands::kNeverQueued);
    return Admitted::kPassed;
  }
};

// The reader port and the Sentinel port serve only a part of the router port's commands.
struct Port : Check {
  bool applies(const Connection& c, const CommandSpec& /*spec*/, Slot /*slot*/) const {
    return c.port_role != PortRole::kPrimary;
  }
  Admitted run(Connection& c, const Dispatch& d) const {
    if (c.port_role == PortRole::kSentinel && !commands::is_served_by_sentinel(d.spec))
      return refused(c, &d.spec,
                     "ERR unknown command '" + std::string(d.spec.full_name) + "', since this port is a sentinel");
    const bool is_refused = c.port_role == PortRole::kReader && (d.flags & commands::kWrite) != 0;
    return is_refused ? refused(c, &d.spec, kReadonlyError) : Admitted::kPassed;
  }
};

// At the write line, a connection has one command under way whose memory nobody can judge.
struct WriteLine : Check {
  bool applies(const Connection& /*c*/, const CommandSpec& /*spec*/, Slot /*slot*/) const {
    return memory_pressure() >= Pressure::kHold;
  }
  Admitted run(Connection& c, const Dispatch& d) const {
    if (memory_pressure() < Pressure::kHold || !c.has_outstanding() || !(c.router || has_effect(d.flags)))
      return Admitted::kPassed;
    c.hold(Hold::kDrain);
    return Admitted::kWaits;
  }
};

struct Pause : Check {
  bool applies(const Connection& /*c*/, const CommandSpec& spec, Slot /*slot*/) const {
    return node_.pauses.holds(worker_.now(), has_effect(spec.flags)) ||
           (has_effect(spec.flags) && uses_.node_checks.are_writes_throttled()) || worker_.cannot_probe() ||
           node_.fence.is_up();
  }
  Admitted run(Connection& c, const Dispatch& d) const {
    const CommandSpec& spec = d.spec;
    const bool effect = has_effect(d.flags);
    const bool waits =
        node_.pauses.holds(worker_.now(), effect) || (uses_.node_checks.are_writes_throttled() && effect) ||
        uses_.node_checks.waits_for_bus(d.flags | spec.flags) || (worker_.cannot_probe() && uses_data(d));
    // A router's link carries the steps of many transactions, so each refuses for itself.
    const bool is_step = c.transaction.part.is_about_lock() || (c.trusted_router && spec.role == Role::kMulti);
    if ((is_pausable(c) && waits && !is_step) || (is_about_data(spec) && node_.fence.is_up())) {
      uses_.waiting.pause_client(c, spec.has(commands::kBlocking));
      if (node_.fence.is_up()) uses_.output.note_fenced();  // to be released as soon as it falls
      return Admitted::kWaits;
    }
    return Admitted::kPassed;
  }
};

// The switch of a slot move. Its slots are not served, so the fast path gives their commands only to the router, whose
// lanes hold them without stopping the connection.
struct HeldSlots : Check {
  static constexpr bool kAlwaysRuns = true;
  bool applies(const Connection& /*c*/, const CommandSpec& /*spec*/, Slot /*slot*/) const { return false; }
  // A script may use keys that it does not declare.
  bool may_touch_held(const CommandSpec& spec, std::span<const std::string_view> args) const {
    const SlotHold& hold = node_.slot_hold;
    const bool any_key = commands::is_script_call(spec) || (spec.keys.empty() && spec.has(commands::kWrite));
    if (any_key && hold.is_at_source()) return true;
    std::vector<std::string_view> keys;
    uses_.locator.collect_keys(spec, args, keys);
    return std::ranges::any_of(keys, [&hold](std::string_view key) { return hold.contains(key_slot(key)); });
  }
  Admitted run(Connection& c, const Dispatch& d) const {
    const SlotHold& hold = node_.slot_hold;
    if (!hold.is_on() || !is_pausable(c) || c.transaction.part.takes_lock()) return Admitted::kPassed;
    // The target's own router sends commands to the source, which holds them. The move waits for a lock.
    if (!hold.holds(worker_.now(), has_effect(d.flags)) || c.importing || (c.router && !hold.is_at_source()) ||
        c.transaction.part.lock != 0) {
      return Admitted::kPassed;
    }
    const auto touches = [this](const commands::QueuedCommand& q) { return may_touch_held(*q.spec, q.args); };
    if (!may_touch_held(d.spec, d.args) && !(d.runs_queue && std::ranges::any_of(c.transaction.queue, touches)))
      return Admitted::kPassed;
    uses_.waiting.pause_client(c, d.spec.has(commands::kBlocking));
    return Admitted::kWaits;
  }
};

// A script takes long. On its worker this is a nested turn, which runs only commands that leave the script's state
// alone.
struct LongScript : Check {
  static bool is_script(const commands::QueuedCommand& q) { return commands::is_script_call(*q.spec); }
  bool may_run_beside(const Connection& c, const Dispatch& d) const {
    const CommandSpec& spec = d.spec;
    if (worker_.only_answers() || commands::is_script_call(spec)) return false;
    if (d.runs_queue) return std::ranges::none_of(c.transaction.queue, is_script);
    if (d.queueing || d.about_transaction || spec.where == Where::kOwner) return true;
    const bool is_about_clients = (spec.categories & commands::kCatConnection) != 0 || spec.has(commands::kPubsub);
    return spec.where == Where::kHome && is_about_clients && !worker_.nesting().busy;
  }
  bool applies(const Connection& /*c*/, const CommandSpec& /*spec*/, Slot /*slot*/) const {
    return worker_.is_nested() || node_.busy_scripts.any();
  }
  Admitted run(Connection& c, const Dispatch& d) const {
    if (!applies(c, d.spec, Slot()) || d.spec.has(commands::kAllowBusy)) return Admitted::kPassed;
    const auto stops_command = [&](const scripting::BusyScript& script) {
      return PartitionSet(script.partitions) == worker_.held().all() ||
             (script.stops_keyless && d.spec.keys.empty() && !d.queueing && !d.about_transaction);
    };
    if (const auto busy = node_.busy_scripts.find(stops_command)) return refused(c, &d.spec, busy->refusal());
    if (!worker_.is_nested() || may_run_beside(c, d)) return Admitted::kPassed;
    if (const auto& busy = worker_.nesting().busy) return refused(c, &d.spec, busy->refusal());
    uses_.partitions.hold_for_script(c);
    return Admitted::kWaits;
  }
};

// Members of other servers have only database 0.
struct OlderMembers : Check {
  bool applies(const Connection& c, const CommandSpec& /*spec*/, Slot /*slot*/) const {
    return worker_.routes().has_other_server && c.db != Database();
  }
  Admitted run(Connection& c, const Dispatch& d) const {
    if (!applies(c, d.spec, Slot()) || !has_effect(d.flags) || !is_about_data(d.spec)) return Admitted::kPassed;
    const Status known = cluster::check_databases(worker_.view());
    return known ? Admitted::kPassed : refused(c, &d.spec, known.error().text);
  }
};

// While a restore or an import fills the shard, only that program writes.
struct Intake : Check {
  bool applies(const Connection& /*c*/, const CommandSpec& /*spec*/, Slot /*slot*/) const {
    return node_.intake.is_marked() || worker_.config().await_data;
  }
  Admitted run(Connection& c, const Dispatch& d) const {
    if (c.intake_run != 0) {
      const bool may_write = node_.intake.is_written_by(c.intake_run);
      return may_write ? Admitted::kPassed : refused(c, &d.spec, "OTHERMARK The shard has another mark");
    }
    // A query needs equal definitions at all shards, so those of a standby may bring each other up to date.
    const bool spreads_indexes =
        c.trusted_router && d.args.size() == 3 && d.spec.handler == commands::handlers::cluster_setindexes;
    const uint32_t flags = spreads_indexes ? uint32_t{commands::kReadonly} : d.flags;
    const std::string_view error = c.importing ? "" : node_.intake.refusal(flags, worker_.config().await_data);
    return error.empty() ? Admitted::kPassed : refused(c, &d.spec, error);
  }
};

// Fills in the plan: here, or by the router.
struct Way : Check {
  static constexpr bool kAlwaysRuns = true;
  // Other clients could see the command's effect before a message that this node has sent for the connection. This
  // node's messages keep their order by themselves, and a write precedes its own events anyway. So a write of this node
  // waits only for PUBLISH.
  bool waits_for_own_messages(Connection& c, const Dispatch& d) const {
    if (c.bus_tickets.message == 0 || d.queueing) return false;
    const bool may_publish = d.runs_queue || commands::is_script_call(d.spec);
    const bool is_ordered_write = d.spec.has(commands::kWrite) && has_strict_order(c);
    if (!(d.plan.forward ? may_publish || is_ordered_write : is_ordered_write && c.routed.has_published)) return false;
    if (uses_.node_checks.waits_for_receipts(c.bus_tickets.message)) return true;
    c.routed.has_published = false;
    return false;
  }
  bool applies(const Connection& c, const CommandSpec& /*spec*/, Slot slot) const {
    const bool is_served = worker_.routes().served.contains(slot);
    if (!c.router) return !is_served;
    return worker_.config().router_read_from != config::ReadFrom::kPrimary || c.readonly || c.routed.gathers ||
           (c.bus_tickets.message != 0 && (c.routed.has_published || !is_served));
  }
  Admitted run(Connection& c, Dispatch& d) const {
    const CommandSpec& spec = d.spec;
    const auto wait_for_outstanding = [&c] {
      c.hold(Hold::kDrain);
      return Admitted::kWaits;
    };
    if (c.routed.gathers && !d.queueing) {
      if (d.runs_queue) d.plan = uses_.transactions.plan_exec(c);
      if (!uses_.router->may_join(c, spec, d.args, d.plan.target)) return wait_for_outstanding();
      d.plan.forward = spec.role != Role::kMulti;
      return Admitted::kPassed;
    }
    const bool barrier = spec.where != Where::kOwner || (spec.flags & (commands::kBlocking | commands::kPubsub)) != 0;
    if (c.has_outstanding() && (d.about_transaction || (barrier && !d.queueing))) return wait_for_outstanding();

    Target& target = d.plan.target;
    if (d.runs_queue) {
      d.plan = uses_.transactions.plan_exec(c);
    } else if (!spec.keys.empty() && !(d.about_transaction && c.transaction.active)) {
      commands::Caller caller = caller_of(c);
      caller.in_exec = d.queueing;
      target = uses_.locator.find_target(caller, spec, d.args, d.first_slot);
    }
    if (c.has_outstanding() && !d.queueing && is_script_without_keys(spec, d.args)) return wait_for_outstanding();

    if (c.router && is_closed_to(c, spec)) return Admitted::kPassed;
    const bool gathers = spec.fanout == commands::Fanout::kGather && !c.router && !c.of_router && !d.queueing &&
                         !worker_.routes().serves_all && !worker_.routes().is_alone;
    if (spec.search != commands::SearchAction::kNone || gathers) {
      d.plan.forward = true;
    } else if (c.router) {
      const Forwarder::Way way = uses_.router->choose(c, spec, d.args, target, d.queueing);
      if (way == Forwarder::Way::kLater) return wait_for_outstanding();
      if (way == Forwarder::Way::kHeld) return Admitted::kWaits;
      d.plan.forward = way == Forwarder::Way::kAway;
    }
    if (d.runs_queue && !c.transaction.searches.empty() && (d.plan.forward || !target.refusal)) {
      d.plan.forward = true;
      target.spans_primaries |= c.transaction.watch_broken != nullptr;  // a span checks a watch at this node
    }
    if (waits_for_own_messages(c, d)) {
      uses_.waiting.pause_client(c, false);
      return Admitted::kWaits;
    }
    if (d.plan.forward || !target.refusal) return Admitted::kPassed;
    if (c.router) worker_.stats().router_commands.add();
    if (target.nowhere_whole && !c.of_router) worker_.stats().commands[spec.id].cross_slot.add();
    refuse(c, &spec, target.refusal);
    return Admitted::kRefused;
  }
};

// Takes the partitions of a command that runs here. The later checks may use their data.
struct Partitions : Check {
  static constexpr bool kAlwaysRuns = true;
  bool applies(const Connection& /*c*/, const CommandSpec& /*spec*/, Slot /*slot*/) const { return false; }
  PartitionSet needed_by(const Connection& c, const Dispatch& d) const {
    if (d.queueing || d.plan.forward || d.plan.exclusive || needs_section(d.spec)) return {};
    if (d.runs_queue) return d.plan.partitions;
    if (commands::is_script_call(d.spec) && uses_.script_inspector.needs_all_partitions(caller_of(c), d.spec, d.args))
      return worker_.held().all();
    return uses_.locator.partitions_of(d.spec, d.plan.target);
  }
  Admitted run(Connection& c, const Dispatch& d) const {
    const scripting::BusyScriptPtr& beside = worker_.nesting().busy;
    // The router does no work in a nested turn.
    if (d.plan.forward && !d.queueing && worker_.is_nested() && !d.spec.has(commands::kAllowBusy)) {
      if (beside) return refused(c, &d.spec, beside->refusal());
      uses_.partitions.hold_for_script(c);
      return Admitted::kWaits;
    }
    const PartitionSet needed = needed_by(c, d);
    PartitionGate& gate = uses_.partitions;
    if (!gate.take(needed, d.queueing ? PartitionGate::Length::kBrief : PartitionGate::length_of(d.spec))) {
      auto busy = node_.busy_scripts.find([&gate](const scripting::BusyScript& script) {
        return gate.missed().intersects(PartitionSet(script.partitions));
      });
      if (!busy && worker_.only_answers()) busy = beside;
      if (busy) return refused(c, &d.spec, busy->refusal());
      gate.hold(c, gate.missed());
      return Admitted::kWaits;
    }
    if (needed.empty() || node_.workers.size() == 1) return Admitted::kPassed;
    // The last holder's invalidations precede the reply.
    if (c.tracking && worker_.mailbox().has_mail()) {
      gate.hold(c, needed);
      return Admitted::kWaits;
    }
    // A move may have begun to hold its slots, and visited these partitions, since the check before.
    return HeldSlots{*this}.run(c, d);
  }
};

// Whether the state of this node lets the command run here.
struct OwnState : Check {
  bool applies(const Connection& /*c*/, const CommandSpec& spec, Slot slot) const {
    return uses_.node_checks.may_refuse(spec.flags, slot) || memory_pressure() >= Pressure::kHold;
  }
  Admitted run(Connection& c, const Dispatch& d) const {
    const CommandSpec& spec = d.spec;
    // The state of this node does not matter to a forwarded command. A client of the router port sees one server, so it
    // does not matter to a command about that client's connection either.
    const bool about_connection = spec.where == Where::kHome && (spec.categories & commands::kCatConnection) != 0;
    // But a transaction's queue, and its copies for the other nodes, take this node's memory.
    if (d.plan.forward && (d.queueing || d.runs_queue) && is_long(c.transaction))
      return check_memory(c, d, d.queueing ? uint32_t{commands::kDenyOom} : 0);
    if (d.plan.forward || (c.router && (about_connection || is_closed_to(c, spec)))) return Admitted::kPassed;
    // Only the request for a lock is judged here. A later step must not wait for memory while it has the lock.
    const commands::Part& part = c.transaction.part;
    if (part && !node_.loading() && (d.queueing || part.need < commands::Part::Need::kWrite)) return Admitted::kPassed;
    if (const std::string_view error = uses_.node_checks.node_refusal(d.flags); !error.empty()) {
      return refused(c, &spec, error);
    }
    if (const std::string& error = uses_.node_checks.shard_refusal(); !error.empty() && uses_data(d))
      return refused(c, &spec, error);
    // Of those with keys, their routing says where the primary is.
    if ((d.flags & commands::kWrite) != 0 && spec.where != Where::kOwner && spec.keys.empty() &&
        !worker_.routes().is_primary) {
      refuse(c, &spec, Refusal::other(kReadonlyError));
      return Admitted::kRefused;
    }
    if (c.of_router && spec.scope == commands::Scope::kAllShards && spec.has(commands::kWrite) &&
        !worker_.view().cluster_ok) {
      return refused(c, &spec, "CLUSTERDOWN The cluster is down");
    }
    return check_memory(c, d, d.queueing && is_long(c.transaction) ? d.flags | commands::kDenyOom : d.flags);
  }

  // A long queue needs room below the memory limit, whatever it does later. A short one may drain a full node.
  static bool is_long(const commands::Transaction& transaction) {
    constexpr size_t kBytesPerCommand = 128;
    constexpr size_t kLongQueueBytes = size_t{16} << 10;
    return transaction.queued_bytes + kBytesPerCommand * (transaction.queue.size() + transaction.searches.size()) >
           kLongQueueBytes;
  }

  Admitted check_memory(Connection& c, const Dispatch& d, uint32_t refused_for) const {
    const CommandSpec& spec = d.spec;
    const commands::Part& part = c.transaction.part;
    // Subscriptions and watches take memory that nothing else bounds.
    const bool registers = spec.role == Role::kWatch || spec.subscribes;
    const auto verdict = c.requests.room().was_admitted(c.commands + 1) ? MemoryGate::Verdict::kGo
                                                                        : uses_.memory_gate.judge_write(refused_for);
    if (verdict == MemoryGate::Verdict::kRefuse || (registers && is_memory_full())) {
      reject(c, &spec, Refusal::no_memory(kNoRoomToWrite));
      // The transaction will not run, and its queue may be what other writers wait for.
      if (d.queueing) {
        c.transaction.queue = std::vector<commands::QueuedCommand>();
        c.transaction.queued_bytes = 0;
      }
      return Admitted::kRefused;
    }
    if (verdict == MemoryGate::Verdict::kWait && is_pausable(c)) {
      uses_.memory_gate.hold_writer(c, refused_for);
      return Admitted::kWaits;
    }
    if (d.runs_queue && part && !uses_.memory_gate.has_room_for_writes(part.bytes)) {
      reject(c, &spec, Refusal::no_memory(kNoRoomForRequest));
      return Admitted::kRefused;
    }
    const bool makes_copies = (d.flags & commands::kDenyOom) != 0 || d.plan.forward;
    if (!uses_.node_checks.waits_for_eviction() && d.runs_queue && makes_copies) {
      const MemoryGate::Verdict room = c.requests.room().admit_transaction(spec);
      if (room == MemoryGate::Verdict::kRefuse) reject(c, &spec, Refusal::no_memory(kNoRoomForRequest));
      if (room != MemoryGate::Verdict::kGo)
        return room == MemoryGate::Verdict::kRefuse ? Admitted::kRefused : Admitted::kWaits;
    }
    if (!uses_.node_checks.waits_for_eviction()) return Admitted::kPassed;
    c.hold(Hold::kPaused);
    c.paused_command_blocks = spec.has(commands::kBlocking);
    uses_.eviction.add_waiter(c.id);
    return Admitted::kWaits;
  }
};

// The kind of the connection, and the exclusive section.
struct KindAndSection : Check {
  bool applies(const Connection& c, const CommandSpec& /*spec*/, Slot /*slot*/) const {
    return c.kind != commands::SessionKind::kNormal;
  }
  Admitted run(Connection& c, const Dispatch& d) const {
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
    if (d.queueing || d.plan.forward || !(d.plan.exclusive || needs_section(spec))) return Admitted::kPassed;
    // Nobody gets the section while a script takes too long.
    const scripting::BusyScriptPtr busy = node_.busy_scripts.any() ? node_.busy_scripts.one() : nullptr;
    return busy ? refused(c, &spec, busy->refusal()) : Admitted::kPassed;
  }
};

// For a command that runs at once. A job for the exclusive section asks when it runs.
struct Locks : Check {
  bool applies(const Connection& /*c*/, const CommandSpec& /*spec*/, Slot slot) const {
    return !node_.locks.is_idle() && node_.locks.is_marked(slot);
  }
  Admitted run(Connection& c, const Dispatch& d) const {
    if (node_.locks.is_idle()) return Admitted::kPassed;
    // A transaction that has had its reply may not have finished here. Its writes must not break a later watch.
    const bool watches = d.spec.role == Role::kWatch && !c.transaction.active;
    const bool by_keys = (d.spec.where == Where::kOwner && (!d.about_transaction || watches)) ||
                         (d.spec.where == Where::kExclusive && !needs_section(d.spec)) ||
                         (d.spec.where == Where::kHome && d.spec.needs_all_slots != nullptr);
    if (d.queueing || d.plan.forward || d.plan.exclusive || !(by_keys || d.runs_queue)) return Admitted::kPassed;
    LockGate& gate = uses_.lock_gate;
    const commands::Transaction& t = c.transaction;
    const locks::Request request = d.runs_queue ? gate.request_of(caller_of(c), t.queue, t.watched_keys, t.part)
                                                : gate.request_of(caller_of(c), d.spec, d.args);
    const locks::Verdict verdict = gate.admit(request);
    if (verdict == locks::Verdict::kGo) return Admitted::kPassed;
    if (verdict == locks::Verdict::kWait) {
      uses_.waiting.hold_for_lock(c);
      return Admitted::kWaits;
    }
    refuse(c, &d.spec, gate.refusal_of(request));
    return Admitted::kRefused;
  }
};

template <class... Each>
struct List {
  static bool any_applies(const Check& with, const Connection& c, const CommandSpec& spec, Slot slot) {
    return (Each{with}.applies(c, spec, slot) || ...);
  }

  static Admitted run(const Check& with, Connection& c, Dispatch& d) {
    const bool is_simple = d.first_slot && d.spec.is_plain_with(d.args.size()) && c.is_plain();
    Admitted result = Admitted::kPassed;
    const auto passes = [&]<class One>(const One& check) {
      if (!is_simple || One::kAlwaysRuns || check.applies(c, d.spec, *d.first_slot)) result = check.run(c, d);
      return result == Admitted::kPassed;
    };
    return (passes(Each{with}) && ...) ? Admitted::kPassed : result;
  }
};

using All = List<Login, Rights, Flags, Port, WriteLine, Pause, HeldSlots, LongScript, OlderMembers, Intake, Way,
                 Partitions, OwnState, KindAndSection, Locks>;
// Those of All that may apply to a command which has passed them before.
using Changing = List<WriteLine, Pause, LongScript, OlderMembers, Intake, OwnState, Locks>;

}  // namespace checks
}  // namespace

[[gnu::flatten]] bool Admission::is_plain(const Connection& c, const Ahead::Command& known, size_t argc) const {
  const commands::CommandSpec* spec = known.spec;
  if (!known.key || spec == nullptr || !commands::arity_fits(*spec, argc) || !spec->is_plain_with(argc) ||
      !c.is_plain())
    return false;
  return !checks::All::any_applies({worker_, node_, uses_}, c, *spec, known.key->slot);
}

bool Admission::is_still_plain(const Connection& c, const commands::CommandSpec& spec, Slot slot) const {
  return worker_.routes().served.contains(slot) &&
         !checks::Changing::any_applies({worker_, node_, uses_}, c, spec, slot);
}

Admitted Admission::admit(Connection& c, Dispatch& d) const {
  return checks::All::run({worker_, node_, uses_}, c, d);
}

Admitted Admission::check_form(Connection& c, const commands::CommandSpec* spec,
                               std::span<const std::string_view> args) {
  if (spec == nullptr && checks::is_http(args[0])) {
    log::warning("Possible SECURITY ATTACK: {} sent an HTTP request. The connection is closed", c.address);
    c.close_soon();
    return Admitted::kWaits;
  }
  const bool by_proxy = role_of(spec) == commands::Role::kExec && !c.router && is_proxy_exec(args);
  const bool is_part = role_of(spec) == commands::Role::kMulti && c.trusted_router && commands::parse_part(args);
  if (role_of(spec) == commands::Role::kMulti && c.of_router && !is_part && commands::parse_part(args))
    return checks::refused(c, spec, "NOPERM For keys of several primaries, masteruser needs the right to PSYNC");
  if (spec == nullptr || (!commands::arity_fits(*spec, args.size()) && !by_proxy && !is_part)) {
    return checks::refused(c, spec, commands::arity_error(spec, args));
  }
  return Admitted::kPassed;
}

}  // namespace guccho::runtime
