// Runs an admitted command here, or hands it to the router.
#include "node/runtime/worker/dispatch/dispatch.h"

#include <variant>

#include "node/commands/command.h"
#include "node/commands/scripts/scripting.h"
#include "node/machine/machine.h"
#include "node/runtime/worker/connection/callers.h"

namespace guccho::runtime {

using commands::CommandSpec;
using commands::Role;
using commands::Where;

namespace {

uint64_t number_to_keep(const Connection& c, uint32_t flags) {
  return c.numbering.session != 0 && (has_effect(flags) || c.numbering.keeps_read) ? c.numbering.next : 0;
}

// Such a script would run at a primary, where only its read-only form keeps it from writing.
bool may_run_writes(const CommandSpec& spec) {
  return commands::is_script_call(spec) && !spec.has(commands::kReadonly);
}

// The worker must have the slot's partition. A compaction policy makes links for a new key.
bool needs_other_partitions(WorkerState& worker, const Connection& c, const CommandSpec& spec, Slot slot) {
  if (!spec.has(commands::kUsesLinkedKeys)) [[likely]]
    return false;
  return (worker.partition_of(slot).databases[c.db].links_slots() || !worker.config().ts_compaction_policy.empty()) &&
         allows_links_between_slots(worker.routes()) && !worker.held().has(worker.held().all());
}

}  // namespace

// ---- dispatching ----

// A reply waits until the members have the whole log. If the log has grown since the request arrived, their receipts
// prove that none of them had replaced this primary by then. So any record of this batch serves as the probe.
void Dispatcher::note_use_of_data(Connection& c) {
  c.replies.note_use_of_data();
  if (!worker_.config().linearizable_reads || !worker_.log_batch().empty()) [[likely]]
    return;
  if (!node_.member_gate.is_active() || !node_.log.active() || !worker_.routes().is_primary || worker_.cannot_probe())
    return;
  constexpr std::string_view kProbe[] = {"PING"};
  worker_.log_batch().add(Database(), kProbe);
}

[[gnu::always_inline]] inline commands::Caller Dispatcher::begin_plain(Connection& c, const CommandSpec& spec) {
  note_use_of_data(c);
  if (has_effect(spec.flags)) c.wrote = c.durability.wrote = true;
  return {.client_id = c.id,
          .resp = c.resp,
          .readonly = c.readonly,
          .router = c.router,
          .of_router = c.of_router,
          .wants_ages = c.wants_ages,
          .tls = c.tls,
          .ipv6 = c.ipv6,
          .listener = c.listener,
          .worker = worker_.index(),
          .db = c.db,
          .any_keys = takes_any_keys(c),
          .kept_session = c.numbering.session,
          .kept_number = number_to_keep(c, spec.flags)};
}

Dispatched Dispatcher::dispatch_plain(Connection& c, std::span<const std::string_view> args,
                                      const Ahead::Command& known_before) {
  const CommandSpec& spec = *known_before.spec;
  const Slot slot = known_before.key->slot;
  auto way = Forwarder::Way::kHere;
  if (c.router) {
    if (c.has_outstanding() || !worker_.routes().served.contains(slot))
      way = uses_.router->take_plain(c, spec, args, slot);
    if (way == Forwarder::Way::kLater) {
      c.hold(Hold::kDrain);
      return Dispatched::kLater;
    }
  }
  if (way == Forwarder::Way::kHere &&
      (!uses_.partitions.take(PartitionSet::of(known_before.partition), PartitionGate::length_of(spec)) ||
       needs_other_partitions(worker_, c, spec, slot))) [[unlikely]] {
    return dispatch_once(c, args, known_before);
  }
  if (c.router) worker_.stats().router_commands.add();
  c.last_command = &spec;
  ++c.commands;
  if (way == Forwarder::Way::kAway) return Dispatched::kTaken;
  const Dispatched done = run_here(c, spec, args, slot, begin_plain(c, spec));
  c.note_published();
  uses_.unit_end.finish();
  worker_.held().end_command();
  return done;
}

bool Dispatcher::run_out_of_turn(Connection& c, const CommandSpec& spec, std::span<const std::string_view> args, Slot slot,
                                 resp::Buffer& out) {
  // Later writes at other nodes must wait for the receipts of its events, as a link's reply does.
  const bool has_events = has_effect(spec.flags) && worker_.config().notify_keyspace_events != 0;
  if (has_events || node_.channels.has_monitors() ||
      !uses_.partitions.take(PartitionSet::of(worker_.partition_index(slot)), PartitionGate::length_of(spec))) {
    return false;
  }
  uint64_t missing_room = 0;
  const bool has_run = uses_.admission.is_still_plain(c, spec, slot) && !needs_other_partitions(worker_, c, spec, slot) &&
                       uses_.executor.execute(spec, args, slot, begin_plain(c, spec), &c, out, &missing_room);
  c.note_published();
  uses_.unit_end.finish();
  worker_.held().end_command();
  return has_run;
}

Dispatched Dispatcher::dispatch(Connection& c, std::span<const std::string_view> args,
                                const Ahead::Command& known_before) {
  if (uses_.admission.is_plain(c, known_before, args.size()) && !node_.channels.has_monitors()) [[likely]]
    return dispatch_plain(c, args, known_before);
  using Mode = commands::ReplyMode;
  if (c.reply_mode == Mode::kSkipNext) [[unlikely]]
    c.reply_mode = Mode::kSkipThis;
  const bool muted = c.muted();
  const bool is_routed_for_client = c.routed_for.id != 0;
  if (muted) [[unlikely]]
    c.replies.begin_muted();
  const Dispatched done = dispatch_once(c, args, known_before);
  if (muted) [[unlikely]]
    c.replies.end_muted();
  // A command that is held has its reply still before it.
  const bool answered = c.held() != Hold::kDeferred && c.held() != Hold::kExclusive;
  if (c.reply_mode == Mode::kSkipThis && (done == Dispatched::kLater || answered)) [[unlikely]]
    c.reply_mode = done == Dispatched::kTaken ? Mode::kOn : Mode::kSkipNext;
  // ASKING and CLUSTER ROUTER FOR are about the next command, or transaction.
  if (done == Dispatched::kTaken && !c.transaction.active && role_of(known_before.spec) != Role::kAsking) {
    c.asking = false;
    if (is_routed_for_client) c.routed_for = {};
  }
  return done;
}

Dispatched Dispatcher::dispatch_once(Connection& c, std::span<const std::string_view> args,
                                     const Ahead::Command& known_before) {
  Admitted admitted = Admission::check_form(c, known_before.spec, args);
  if (admitted == Admitted::kPassed) {
    if (c.port_role == PortRole::kReader && may_run_writes(*known_before.spec)) [[unlikely]] {
      std::vector<std::string_view> words(args.begin(), args.end());
      const std::string name = std::string(known_before.spec->name) + "_ro";
      words[0] = name;
      return dispatch_once(c, words, {.spec = commands::resolve(words)});
    }
    Dispatch d{.spec = *known_before.spec, .args = args};
    if (known_before.key) d.first_slot = known_before.key->slot;
    admitted = uses_.admission.admit(c, d);
    if (admitted == Admitted::kPassed) return run_dispatched(c, d);
  }
  return admitted == Admitted::kWaits ? Dispatched::kLater : Dispatched::kTaken;
}

void Dispatcher::end_wait(Connection& c) {
  if (c.router) uses_.router->client_closed(c.id);
  if (c.last_command->has(commands::kBlocking)) uses_.blocking.cancel(c);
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
    // The writes of a transaction's PART step are tentative, and its coordinator knows of the refusal.
    const bool is_admitted_write =
        (d.flags & commands::kWrite) != 0 && c.transaction.part.step != commands::Part::Step::kPart;
    const bool lacks_members = !is_admitted_write && node_.member_gate.is_active() && node_.lacks_replicas(worker_.config());
    c.durability.wrote |= has_effect(d.flags) && uses_.node_checks.disk_refusal().empty() && !lacks_members &&
                          worker_.routes().is_primary;
    if (target.reach != commands::Reach::kSlot && spec.scope != commands::Scope::kEachKey && !c.transaction.part) {
      worker_.stats().commands[spec.id].cross_slot.add();
    }
  }
  // Commands of a transaction are shown when it runs, and EXEC behind them.
  if (!d.queueing && !d.runs_queue && !c.internal && node_.channels.has_monitors()) {
    uses_.executor.feed_monitors(uses_.executor.monitored_name(c), c.db, d.args, spec);
  }

  Dispatched done = Dispatched::kTaken;
  if (d.queueing) {
    uses_.transactions.queue_command(c, d);
  } else if (d.about_transaction) {
    uses_.transactions.run_command(c, d);
  } else if (d.plan.forward) {
    uses_.router->take(c, spec, d.args, target);
  } else if (spec.where == Where::kOwner) {
    done = run_on_keys(c, spec, d.args, target);
  } else if (spec.where == Where::kHome) {
    run_at_home(c, spec, d.args);
  } else if (needs_section(spec)) {
    run_exclusive(c, spec, d.args);
  } else {
    run_on_all_keys(c, spec, d.args);
  }
  if (std::exchange(worker_.running().must_repeat, false)) [[unlikely]] {
    --c.commands;
    uses_.partitions.hold(c, worker_.held().all());
    done = Dispatched::kLater;
  }
  c.note_published();
  c.routed.has_published |= spec.has(commands::kPubsub) && c.bus_tickets.message != 0;
  if (target.runs_alone && c.has_outstanding() && c.held() == Hold::kNone) c.hold(Hold::kDrain);
  // As after a forwarded write, the invalidations precede the reply to the next command.
  if (c.router && c.tracking && c.tracking->broadcast) uses_.unit_end.send_broadcasts();
  // CLIENT CACHING is about the next command, or transaction.
  if (done == Dispatched::kTaken && c.tracking && c.tracking->caching && !c.transaction.active &&
      !spec.has(commands::kKeepsCaching)) {
    c.tracking->caching = false;
  }
  uses_.unit_end.finish();
  worker_.held().end_command();
  return done;
}

Dispatched Dispatcher::run_here(Connection& c, const CommandSpec& spec, std::span<const std::string_view> args,
                                Slot slot, const commands::Caller& caller) {
  uint64_t missing_room = 0;
  if (uses_.executor.execute(spec, args, slot, caller, &c, c.replies.target(), &missing_room)) [[likely]]
    return Dispatched::kTaken;
  if (missing_room == 0) {
    c.hold(Hold::kDeferred);
    return Dispatched::kTaken;
  }
  --c.commands;
  if (uses_.memory_gate.hold_for_reply(c, missing_room)) return Dispatched::kLater;
  ++c.commands;
  reject(c, &spec, Refusal::no_memory(kNoRoomForReply));
  return Dispatched::kTaken;
}

void Dispatcher::run_at_home(Connection& c, const CommandSpec& spec, std::span<const std::string_view> args) {
  if (!uses_.executor.execute(spec, args, Slot(), caller_of(c), &c, c.replies.target())) c.hold(Hold::kDeferred);
  if (c.trusted_router && !c.internal && !c.counted_as_router) {
    c.counted_as_router = node_.clients.count_as_router(worker_.config().maxclients, machine::most_open_files());
  }
}

Dispatched Dispatcher::run_on_keys(Connection& c, const CommandSpec& spec, std::span<const std::string_view> args,
                                   const Target& target) {
  commands::Caller caller = caller_of(c);
  caller.reach = target.reach;
  if (is_import(c, spec)) {
    caller.from_primary = true;
    caller.may_block = false;
    caller.user = nullptr;
  }
  if (const Refusal refusal = target.route_at_owner ? uses_.locator.route_by_keys(caller, spec, args) : Refusal()) {
    refuse(c, &spec, refusal);
    return Dispatched::kTaken;
  }
  if (spec.has(commands::kBlocking) && target.slot) {
    uses_.blocking.run(c, spec, args, *target.slot, caller);
    return Dispatched::kTaken;
  }
  const Dispatched done = run_here(c, spec, args, target.slot.value_or(Slot()), caller);
  if (std::exchange(worker_.running().is_handed_back, false)) {
    resp::Buffer request;
    resp::append_request(request, args);
    uses_.router->take_back(c.id, c.replies.reserve(), request.view());
  }
  return done;
}

void Dispatcher::run_on_all_keys(Connection& c, const CommandSpec& spec, std::span<const std::string_view> args) {
  uses_.executor.execute(spec, args, Slot(), caller_of(c), &c, c.replies.target());
}

void Dispatcher::run_exclusive(Connection& c, const CommandSpec& spec, std::span<const std::string_view> args) {
  auto run = [this, &spec, views = OwnedWords(args), asking = c.asking](Connection& connection) {
    commands::Caller caller = caller_of(connection);
    caller.asking = asking;
    if (!is_permitted(connection, spec, views)) return uses_.connections.release_later(connection.id);
    const bool about_data = spec.scope == commands::Scope::kAllShards || spec.scope == commands::Scope::kOnePrimary;
    if (connection.router && about_data && !worker_.routes().serves_all) {
      resp::Buffer request;
      resp::append_request(request, views);
      return uses_.waiting.forward_later(connection.id, std::string(request.view()));
    }
    if (const Refusal refusal = uses_.locator.recheck_route(spec, views, caller)) {
      refuse(connection, &spec, refusal);
      return uses_.connections.release_later(connection.id);
    }
    RunningCommand& running = worker_.running();
    running.may_await_frees = !commands::is_script_call(spec);
    const bool is_answered = uses_.executor.execute(spec, views, Slot(), caller, &connection, connection.replies.target());
    running.may_await_frees = false;
    if (!is_answered) return connection.hold(Hold::kDeferred);
    if (std::exchange(running.awaits_frees, false)) return uses_.waiting.release_after_frees(connection.id);
    uses_.connections.release_later(connection.id);
  };
  c.hold(Hold::kExclusive);
  uses_.section_jobs.request({.client_id = c.id,
                              .writes = uses_.script_inspector.may_write(spec, args),
                              .slots = uses_.lock_gate.request_of(caller_of(c), spec, args),
                              .run = std::move(run)});
}

}  // namespace guccho::runtime
