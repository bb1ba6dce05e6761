// Scripts on a worker: finding them, the rules that hold for the commands they call, and the keys of other partitions.
//
// A script begins with the partitions of its declared keys, and takes further ones as it needs them. If one of these is
// busy, waiting could end in a deadlock. So the script runs as a trial, which is then undone and runs again with all
// partitions. The node remembers such a script, and begins its later runs with all partitions.
#include <mutex>
#include <shared_mutex>

#include "node/base/clock.h"
#include "node/base/log.h"
#include "node/commands/host.h"
#include "node/commands/permission.h"
#include "node/runtime/worker/connection/rights.h"
#include "node/runtime/worker/execution/script_run.h"

namespace guccho::runtime {

using commands::CommandSpec;
using commands::ScriptCall;
using commands::Where;

thread_local BusyServer* busy_server = nullptr;

namespace {

// A script that cannot be undone waits so long for a partition.
constexpr std::chrono::seconds kLongestWait{1};
constexpr std::string_view kKeysBusy = "TRYAGAIN Another script is using a key that this one has not declared";
// Clients run a script again by themselves when they read TRYAGAIN.
constexpr std::string_view kKeysBusyLate =
    "ERR Another script is using a key that this one has not declared; what this one wrote before stays";

constexpr std::string_view kUndeclaredLocked =
    "TRYAGAIN A transaction over several primaries holds a key that the script has not declared";
constexpr std::string_view kUndeclaredLockedLate =
    "ERR A transaction over several primaries holds a key that the script has not declared; its earlier writes stay";

void put_error(resp::Buffer& reply, resp::Version version, std::string_view text) {
  resp::ReplyWriter(reply, version).error(text);
}

}  // namespace

void ScriptRunner::run_script(commands::Context& c, const ScriptCall& call) {
  const auto run = [&](uint32_t flags, scripting::Habits& habits, const auto& start) {
    const bool is_for_router = c.caller.router && uses_.script_inspector.has_trials();
    const bool may_meet_others = !c.caller.from_primary && !worker_.held().has(worker_.held().all());
    const bool may_write = !c.caller.from_primary && !call.read_only && (flags & scripting::kNoWrites) == 0;
    const bool is_trial = !c.caller.in_exec && (is_for_router || may_meet_others || may_write);
    if (is_trial) uses_.trial.begin(LogBatch::Wrap::kIfSeveral, is_for_router);
    ScriptRun script(*this, c, call, flags, habits);
    script_reply_.clear();
    resp::ReplyWriter reply(script_reply_, c.reply.version());
    const std::string_view error = script.refusal();
    error.empty() ? start(script, reply) : reply.error(error);
    if (script_reply_.view().starts_with('-') && script_reply_.view().contains(scripting::kNoRoomForScript))
      uses_.trial.fail_for_memory();
    script.finish();
    const bool holds = is_trial ? uses_.trial.end(c.caller) : !uses_.trial.has_failed();
    if (holds) c.reply.raw(script_reply_.view());
    if (!holds && uses_.trial.has_lacked_memory()) c.reply.error(scripting::kNoRoomForScript);
    script_reply_.clear();
    script_reply_.shrink(1 << 20);
  };
  const bool limited = !c.caller.from_primary;
  if (call.kind == ScriptCall::Kind::kFunction) {
    if (!functions_) functions_ = std::make_unique<scripting::Functions>(node_.functions);
    const Result<const scripting::Functions::Ready*> function = functions_->find(call.what, limited);
    if (!function) return c.reply.error(scripting::error_reply(function.error()));
    if (*function == nullptr) return c.reply.error("ERR Function not found");
    return run((*function)->place.info().flags, *(*function)->place.library->habits,
               [&](ScriptRun& script, resp::ReplyWriter& reply) {
                 functions_->run(**function, call.keys, call.args, script, reply);
               });
  }
  const scripting::Evaluator::Compiled* compiled = nullptr;
  if (call.kind == ScriptCall::Kind::kSha) {
    compiled = uses_.script_inspector.evaluator().by_sha(call.what, limited);
    if (compiled == nullptr && node_.scripts.find(call.what)) return c.reply.error(scripting::kNoRoomForScript);
    if (compiled == nullptr) return c.reply.error("NOSCRIPT No matching script. Please use EVAL.");
  } else {
    const Result<const scripting::Evaluator::Compiled*> found =
        uses_.script_inspector.evaluator().by_body(call.what, origin_of(c.caller));
    if (!found) return c.reply.error(scripting::error_reply(found.error()));
    compiled = *found;
  }
  run(compiled->script->head.flags, *compiled->script->habits, [&](ScriptRun& script, resp::ReplyWriter& reply) {
    uses_.script_inspector.evaluator().run(*compiled, call.keys, call.args, script, reply);
  });
}

void ScriptRunner::count_memory() {
  worker_.stats().eval_memory.set(uses_.script_inspector.memory());
  worker_.stats().function_memory.set(functions_ ? functions_->memory() : 0);
}

// ---- a run ----

ScriptRun::ScriptRun(ScriptRunner& runner, commands::Context& context, const ScriptCall& call, uint32_t flags,
                     scripting::Habits& habits)
    : runner_(runner),
      worker_(runner.worker_),
      uses_(runner.uses_),
      node_(worker_.node()),
      context_(context),
      call_(call),
      flags_(flags),
      habits_(habits),
      db_(context.caller.db),
      compatible_((flags & scripting::kCompatible) != 0),
      read_only_(call.read_only || (!compatible_ && (flags & scripting::kNoWrites) != 0)),
      from_primary_(context.caller.from_primary),
      out_of_memory_(uses_.trial.runs()
                         ? uses_.trial.is_out_of_memory()
                         : context.is_primary && uses_.eviction.ensure_memory() == Eviction::Memory::kNone),
      started_(nanos_now()),
      command_start_(worker_.clock().command_start),
      now_(worker_.clock().now),
      call_room_(worker_.log_batch().size()) {
  habits_.note_run();
  worker_.log_batch().begin_unit(LogBatch::Wrap::kIfSeveral);
  if (!call.keys.empty()) slot_ = context.slot;
  worker_.running().in_script = true;
}

ScriptRun::~ScriptRun() {
  finish();
}

bool ScriptRun::is_stale() const {
  return !context_.is_primary && !worker_.config().replica_serve_stale_data && !node_.host.link_to_primary_up();
}

std::string_view ScriptRun::refusal() const {
  if (compatible_) {
    if (!is_stale()) return {};
    return "MASTERDOWN Link with MASTER is down and replica-serve-stale-data is set to 'no'.";
  }
  if ((flags_ & scripting::kNoCluster) != 0 && !context_.caller.any_keys) {
    return "ERR Can not run script on cluster, 'no-cluster' flag is set.";
  }
  if (out_of_memory_ && (flags_ & (scripting::kAllowOom | scripting::kNoWrites)) == 0) {
    return "OOM allow-oom flag is not set on the script, can not run it when used memory > 'maxmemory'";
  }
  if (is_stale() && (flags_ & scripting::kAllowStale) == 0) {
    return "MASTERDOWN Link with MASTER is down, replica-serve-stale-data is set to 'no' and 'allow-stale' flag is not "
           "set on the script.";
  }
  if ((flags_ & scripting::kNoWrites) != 0) return {};
  if (!context_.is_primary && !from_primary_) return "READONLY Can not run script with write flag on readonly replica.";
  if (call_.read_only) return "ERR Can not execute a script with write flag using *_ro command.";
  return {};
}

void ScriptRun::finish() {
  if (finished_) return;
  finished_ = true;
  if (busy_) {
    node_.busy_scripts.remove(busy_);
    if (holds_section_) {
      node_.exclusive.set_serving(false);
    } else {
      node_.exclusive.resume();
    }
  }
  worker_.running().in_script = false;
  worker_.running().replicates = true;
  worker_.clock().now = now_;
  worker_.clock().command_start = command_start_;  // the script's time is that of what it called, too
  worker_.log_batch().end_unit();
}

// For a command of the script, before it runs.
void ScriptRun::note_undeclared(const Target& target) {
  if (!context_.caller.any_keys || context_.caller.reach != commands::Reach::kSlot || !target.slot) return;
  if (!call_.keys.empty() && target.slot == context_.slot && target.reach == commands::Reach::kSlot) return;
  habits_.note_undeclared_slot();
  if (!std::exchange(counted_cross_slot_, true)) worker_.stats().commands[context_.spec.id].cross_slot.add();
}

void log_for_script(int level, std::string_view text) {
  switch (level) {
    case 0:
      return log::debug("{}", text);
    case 1:
      return log::verbose("{}", text);
    case 2:
      return log::notice("{}", text);
    default:
      return log::warning("{}", text);
  }
}

scripting::Permission permission_to_call(const acl::User* user, std::span<const std::string_view> args) {
  const CommandSpec* spec = commands::resolve(args);
  if (spec == nullptr) return scripting::Permission::kUnknownCommand;
  if (user == nullptr || commands::check_permission(*user, *spec, args)) return scripting::Permission::kAllowed;
  return scripting::Permission::kDenied;
}

std::string why_script_may_not(NodeState& node, const commands::Caller& caller, const CommandSpec* spec,
                               std::span<const std::string_view> args, bool read_only, bool is_stale) {
  if (spec == nullptr) return "ERR Unknown Redis command called from script";
  if (!commands::arity_fits(*spec, args.size())) return "ERR Wrong number of args calling Redis command from script";
  if (spec->search != commands::SearchAction::kNone) {
    return "ERR A script cannot run FT commands, since they need all shards. Search first, and pass the keys to the "
           "script";
  }
  if (spec->has(commands::kNoScript)) return "ERR This Redis command is not allowed from script";
  if (!spec->has(commands::kStale) && is_stale) return "ERR Can not execute the command on a stale replica";
  const std::string why = denial(node, caller, *spec, args, acl::LogContext::kLua);
  if (!why.empty()) return "NOPERM ACL failure in script: " + why;
  if (read_only && has_effect(spec->flags)) return "ERR Write commands are not allowed from read-only scripts.";
  return {};
}

// The rules before the keys are looked at, in redis-server's order.
std::string ScriptRun::why_not(const CommandSpec* spec, std::span<const std::string_view> args) const {
  if (std::string why = why_script_may_not(node_, context_.caller, spec, args, read_only_, is_stale()); !why.empty()) {
    return why;
  }
  if (!from_primary_) {
    const std::string_view closed = node_.intake.refusal(spec->flags, worker_.config().await_data);
    if (!closed.empty()) return std::string(closed);
  }
  // A script that has written goes on, lest half of it be done. Only the memory limit stops it (CallRoom).
  if (spec->has(commands::kWrite) && !written_) {
    if (!context_.is_primary && !from_primary_) return std::string(kReadonlyError);
    if (context_.is_primary && !uses_.node_checks.disk_refusal().empty()) return uses_.node_checks.disk_refusal();
    if (context_.is_primary && node_.lacks_replicas(worker_.config())) {
      return "NOREPLICAS Not enough good replicas to write.";
    }
  }
  const bool allows_oom = !compatible_ && (flags_ & scripting::kAllowOom) != 0;
  if (out_of_memory_ && !allows_oom && !written_ && spec->has(commands::kDenyOom)) {
    return "OOM command not allowed when used memory > 'maxmemory'.";
  }
  return {};
}

void ScriptRun::call(std::span<const std::string_view> args, resp::Version version, resp::Buffer& reply) {
  std::unique_lock alone(node_.nested_turns, std::defer_lock);
  if (holds_section_) alone.lock();
  if (uses_.trial.has_failed()) return put_error(reply, version, kTrialFailed);
  const CommandSpec* spec = commands::resolve(args);
  if (const std::string error = why_not(spec, args); !error.empty()) return put_error(reply, version, error);
  const bool stores = spec->has(commands::kDenyOom) || spec->has(commands::kMayReplicate);
  if (!from_primary_ && !call_room_.admits(args, stores, worker_.log_batch().size())) {
    uses_.trial.fail_for_memory();
    return put_error(reply, version, scripting::kNoRoomForScript);
  }
  commands::Caller caller = context_.caller;
  caller.resp = version;
  caller.in_script = true;
  caller.in_exec = true;  // nothing may be answered later
  caller.may_block = false;

  caller.db = db_;
  Slot slot;
  if (!spec->keys.empty()) {
    const Target target = uses_.locator.find_target(caller, *spec, args);
    caller.reach = target.reach;
    note_undeclared(target);
    Refusal refusal = from_primary_ ? Refusal() : target.refusal;
    if (!refusal && !take(uses_.locator.partitions_of(*spec, target)))
      return refuse_here(reply, version, keys_are_busy());
    const bool owner_may_know_more =
        !refusal && target.slot && spec->where == Where::kOwner &&
        worker_.partition_of(*target.slot).routes_version > worker_.routes_version();
    if (!refusal && (target.route_at_owner || owner_may_know_more) && !from_primary_) {
      refusal = uses_.locator.route_by_keys(caller, *spec, args);
    }
    if (refusal) fail_trial();
    if (refusal.kind == Refusal::Kind::kReadsOnly) {
      return put_error(reply, version,
                       "ERR Script attempted to execute a write command while the cluster is down and readonly");
    }
    if (refusal.kind == Refusal::Kind::kClusterDown) {
      return put_error(reply, version, "ERR Script attempted to execute a command while the cluster is down");
    }
    if (refusal) {
      return put_error(reply, version, "ERR Script attempted to access a non local key in a cluster node");
    }
    if (!from_primary_ && uses_.lock_gate.is_locked_against(caller, *spec, args)) return refuse_for_lock(reply, version);
    if (target.slot) {
      slot = *target.slot;
      const bool any_slot = compatible_ || caller.any_keys || (flags_ & scripting::kAllowCrossSlotKeys) != 0;
      if (!any_slot && slot_ && *slot_ != slot) {
        return put_error(reply, version, "ERR Script attempted to access keys that do not hash to the same slot");
      }
      if (!slot_) slot_ = slot;
    }
  }
  const bool is_about_all = spec->scope == commands::Scope::kAllShards || spec->scope == commands::Scope::kOnePrimary;
  const bool needs_router =
      (is_about_all && spec->has(commands::kWrite)) || (is_publication(*spec) && node_.bus_outbox.lacks_counts());
  if (needs_router && fail_trial()) return put_error(reply, version, kTrialFailed);
  if (spec->keys.empty() && !(needs_section(*spec) ? take_section() : take(uses_.locator.partitions_of(*spec, {}))))
    return refuse_here(reply, version, keys_are_busy());
  if (reads_all_keys(*spec) && uses_.lock_gate.is_locked_against(caller, *spec, args)) return refuse_for_lock(reply, version);
  if (holds_section_ && !alone.owns_lock()) alone.lock();
  if (spec->has(commands::kWrite)) {
    if (busy_ && !busy_->begin_write()) return put_error(reply, version, "ERR " + std::string(busy_->kill_text()));
    written_ = true;
    if (needs_section(*spec)) uses_.trial.keep_writes();
  }
  if (node_.channels.has_monitors() && (spec->flags & (commands::kSkipMonitor | commands::kAdmin)) == 0)
    uses_.executor.feed_monitors("lua", db_, args, *spec);
  commands::Session* session = nullptr;
  if (spec->where != Where::kOwner) {
    if (!runner_.script_session_) runner_.script_session_ = std::make_unique<commands::Session>();
    session = runner_.script_session_.get();
    session->worker = worker_.index();
    session->db = db_;
    caller.client_id = 0;
  }
  worker_.clock().command_start = nanos_now();  // the time in Lua is the script's alone
  if (!uses_.executor.execute(*spec, args, slot, caller, session, reply)) {
    reply.clear();
    put_error(reply, version, "ERR This Redis command is not allowed from script");
  }
  if (is_about_all && reply.view().starts_with("-CROSSSLOT")) fail_trial();
  if (reply.view().starts_with("-OOM")) uses_.trial.fail_for_memory();
  if (session != nullptr) db_ = session->db;
}

bool ScriptRun::fail_trial() {
  if (uses_.trial.has_failed()) return true;
  if (!uses_.trial.fail()) return false;
  habits_.note_spanning();
  return true;
}

void ScriptRun::refuse_here(resp::Buffer& reply, resp::Version version, std::string_view error) {
  fail_trial();
  put_error(reply, version, error);
}

void ScriptRun::refuse_for_lock(resp::Buffer& reply, resp::Version version) {
  habits_.note_undeclared_slot();  // without trials, it waits for all locks from now on
  refuse_here(reply, version, written_ ? kUndeclaredLockedLate : kUndeclaredLocked);
}

// ---- other partitions ----

std::string_view ScriptRun::keys_are_busy() const {
  return written_ ? kKeysBusyLate : kKeysBusy;
}

bool ScriptRun::start_over() {
  habits_.note_partition_conflict();
  node_.note_far_script();
  return uses_.trial.fail_for_partitions();
}

bool ScriptRun::take(PartitionSet needed) {
  HeldPartitions& held = worker_.held();
  if (held.has(needed)) return true;
  const PartitionSet more = needed - held.usable();
  bool is_ready = held.add_for_script(more, {});
  if (is_ready) more.for_each(node_.workers.size(), [&](uint16_t i) { is_ready &= !held.at(i).is_unsettled(); });
  if (!is_ready && start_over()) return false;
  const bool has_all = held.has(more) || held.add_for_script(more, kLongestWait);
  if (busy_) publish_partitions();
  return has_all;
}

// No journal can undo such a command. Only one worker can hold all partitions, so no two take the section at once.
bool ScriptRun::take_section() {
  if (node_.exclusive.inside()) return true;
  const PartitionSet all = worker_.held().all();
  if (!worker_.held().has(all) && start_over()) return false;
  if (!take(all)) return false;
  node_.exclusive.seize();
  uses_.unit_end.note_seized_section();
  if (busy_ && !holds_section_) {
    // The others, parked now, must answer their clients.
    node_.exclusive.resume();
    holds_section_ = true;
    node_.exclusive.set_serving(true);
  }
  return true;
}

}  // namespace guccho::runtime
