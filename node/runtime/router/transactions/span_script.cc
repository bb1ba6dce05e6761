// A script or function whose keys lie on several primaries. Its commands run in the attempt, one after the other.
#include <algorithm>

#include "node/base/clock.h"
#include "node/commands/numbers.h"
#include "node/resp/reply_reader.h"
#include "node/routing/cross_slot.h"
#include "node/runtime/router/transactions/span_commands.h"
#include "node/runtime/worker/connection/rights.h"
#include "node/runtime/worker/execution/script_run.h"

namespace guccho::runtime::spanning {
namespace {

using commands::ScriptCall;

// Half of a lock's life, since a transaction may have other commands.
constexpr Millis kLongestScript = locks::kLongestLock / 2;
// After so long, the worker's other clients have a turn.
constexpr Millis kScriptTurn{2};
// A script that has needed further slots so often takes whole primaries.
constexpr uint32_t kExtensionsToLockAll = 64;

struct FoundScript {
  ScriptCall call;
  uint32_t flags = 0;
  scripting::ScriptCache::Entry script = nullptr;  // has the body
  std::shared_ptr<scripting::Habits> habits = nullptr;
  std::string error = {};

  bool has(scripting::ScriptFlag flag) const { return (flags & scripting::kCompatible) == 0 && (flags & flag) != 0; }
};

FoundScript find_script(const Job& job, const SpanCommand& c) {
  FoundScript found{.call = {.read_only = c.spec.has(commands::kReadonly),
                             .what = c.args[1],
                             .keys = c.args.subspan(3, c.keys.size()),
                             .args = c.args.subspan(3 + c.keys.size())}};
  if (commands::parse_integer(c.args[2]) != std::ssize(c.keys)) {
    found.error = resp::text_of(Scratch(job, {}).run(c.args));
    return found;
  }
  if (c.spec.role == commands::Role::kCallFunction) {
    found.call.kind = ScriptCall::Kind::kFunction;
    const auto function = job.worker.node().functions.find(c.args[1]);
    function ? void(found.flags = function->info().flags) : void(found.error = "ERR Function not found");
    if (function) found.habits = function->library->habits;
    return found;
  }
  if (c.spec.role == commands::Role::kEvalSha) {
    found.script = job.worker.node().scripts.find(c.args[1]);
    if (!found.script) found.error = "NOSCRIPT No matching script. Please use EVAL.";
  } else if (const auto compiled = job.uses.script_inspector.evaluator().by_body(c.args[1], scripting::Origin::kEval)) {
    found.script = (*compiled)->script;
  } else {
    found.error = scripting::error_reply(compiled.error());
  }
  if (!found.script) return found;
  found.call.what = scripting::view(found.script->sha);
  found.habits = found.script->habits;
  found.flags = found.script->head.flags;
  return found;
}

std::string_view refusal_of_script(const FoundScript& found) {
  if (!found.error.empty()) return found.error;
  const bool declares_writes = (found.flags & (scripting::kCompatible | scripting::kNoWrites)) == 0;
  return found.call.read_only && declares_writes ? "ERR Can not execute a script with write flag using *_ro command."
                                                 : "";
}

std::string error_reply_of(std::string_view text) {
  resp::Buffer out;
  resp::ReplyWriter(out, resp::Version::kResp2).error(text);
  return std::string(out.view());
}

// Serves the commands of one run of a script.
class ScriptDriver {
 public:
  ScriptDriver(Attempt& attempt, const FoundScript& found) : attempt_(attempt), found_(found) {}
  ~ScriptDriver() {
    if (busy_) node_.busy_scripts.remove(busy_);
  }

  // The command has its reply at the end.
  Steps serve(const ScriptFiber::Command& asked, std::string& reply);
  // Lets the worker's other clients have a turn, and ends a script that was killed or runs too long.
  Steps look_at_time();

 private:
  // A lone script that has not written may catch the error, as at one server. Otherwise the whole transaction is
  // undone.
  void refuse(std::string_view error, std::string& reply) {
    reply = error_reply_of(error);
    if (attempt_.in_exec || attempt_.written_bytes() != 0) attempt_.give_up(Attempt::Cause::kRefused, error);
  }
  Steps ask_all_primaries(const commands::CommandSpec& spec, Words args, std::string& reply);
  Steps lock_keys(const SpanCommand& command);
  void judge_write(const SpanCommand& command);

  Attempt& attempt_;
  const FoundScript& found_;
  NodeState& node_ = attempt_.job.worker.node();
  const Instant began_ = monotonic_now();
  Instant next_look_ = began_ + kScriptTurn;
  scripting::BusyScriptPtr busy_;
  uint32_t extensions_ = 0;
  bool has_written_ = false;
  bool needs_memory_ = false;
};

Steps ScriptDriver::ask_all_primaries(const commands::CommandSpec& spec, Words args, std::string& reply) {
  if (!reads_all_keys(spec) && !may_span_all_keys(spec, attempt_.job.worker.routes()))
    co_return refuse(routing::kNeedsOnePrimary, reply);
  found_.habits->note_spanning();
  const SpanCommand command(spec, args, reply);
  co_await run_in_span(attempt_, command);
}

Steps ScriptDriver::lock_keys(const SpanCommand& command) {
  std::vector<std::string_view> keys;
  for (size_t i = 0; i < command.keys.size(); ++i) {
    if (!attempt_.locks.holds(command.slot(i))) keys.push_back(command.key(i));
  }
  if (keys.empty()) co_return;
  found_.habits->note_spanning();
  if (++extensions_ == kExtensionsToLockAll && attempt_.locks.can_lock_all()) co_await attempt_.locks.extend_to_all();
  co_await attempt_.locks.extend(keys);
  if (attempt_.is_good() &&
      std::ranges::all_of(keys, [this](std::string_view key) { return attempt_.locks.holds(key_slot(key)); }))
    co_return;
  command.reply = error_reply_of("ERR The script could not lock a key that it has not declared");
}

// As in Redis, a script without flags needs memory only if its first write does.
void ScriptDriver::judge_write(const SpanCommand& command) {
  const bool is_plain = (found_.flags & scripting::kCompatible) != 0;
  if (!has_written_)
    needs_memory_ = is_plain ? command.spec.has(commands::kDenyOom) : !found_.has(scripting::kAllowOom);
  const uint32_t flags = command.spec.flags & (needs_memory_ ? ~0U : ~uint32_t{commands::kDenyOom});
  std::string refusal;
  for (size_t i = 0; i < command.keys.size() && refusal.empty(); ++i) {
    if ((command.keys[i].flags & commands::kKeyRO) != 0 && command.spec.spanning != commands::Spanning::kStreams)
      continue;
    refusal = attempt_.refusal_at(command.slot(i), flags);
  }
  refusal.empty() ? void(has_written_ = true) : refuse(refusal, command.reply);
}

Steps ScriptDriver::serve(const ScriptFiber::Command& asked, std::string& reply) {
  using commands::Scope;
  const commands::CommandSpec* spec = commands::resolve(asked.args);
  const bool read_only = found_.call.read_only || found_.has(scripting::kNoWrites);
  std::string error = why_script_may_not(node_, attempt_.caller, spec, asked.args, read_only);
  if (error.empty() && spec->scope == Scope::kRefused) error = commands::kNoClusterSupport;
  if (!error.empty()) co_return void(reply = error_reply_of(error));
  if (spec->role == commands::Role::kSelect) co_return co_await select_in_span(attempt_, asked.args, reply);
  attempt_.use_later(attempt_.db(), asked.version);
  if (spec->scope == Scope::kAllShards || spec->scope == Scope::kOnePrimary)
    co_return co_await ask_all_primaries(*spec, asked.args, reply);
  const SpanCommand command(*spec, asked.args, reply);
  co_await lock_keys(command);
  if (reply.empty() && spec->has(commands::kWrite)) judge_write(command);
  if (!reply.empty()) co_return;
  co_await run_in_span(attempt_, command);
  co_await attempt_.flush();
}

Steps ScriptDriver::look_at_time() {
  if (monotonic_now() < next_look_) co_return;
  co_await attempt_.job.yield();
  const Instant now = monotonic_now();
  next_look_ = now + kScriptTurn;
  if (!busy_ && now - began_ >= attempt_.job.worker.config().busy_reply_threshold) {
    busy_ = std::make_shared<scripting::BusyScript>();
    busy_->is_function = found_.call.kind == ScriptCall::Kind::kFunction;
    busy_->yields = true;
    node_.busy_scripts.add(busy_);
  }
  if (busy_ && busy_->killed()) attempt_.give_up(Attempt::Cause::kKilled, "ERR " + std::string(busy_->kill_text()));
  if (now - began_ >= kLongestScript)
    attempt_.give_up(Attempt::Cause::kLimit, "ERR A script on keys of several primaries may run for 30 s at most");
}

}  // namespace

// It takes a fiber only when it has its locks. Else the scripts that wait for locks could have all fibers.
Steps script(Attempt& attempt, const SpanCommand& c) {
  if (!attempt.require_locks()) co_return;
  Job& job = attempt.job;
  const FoundScript found = find_script(job, c);
  if (const std::string_view error = refusal_of_script(found); !error.empty())
    co_return void(c.reply = error_reply_of(error));
  std::unique_ptr<ScriptFiber> fiber = attempt.fibers.take(job);
  // Each running script ends within this time.
  const Instant end = monotonic_now() + kLongestScript;
  for (; !fiber && monotonic_now() < end; fiber = attempt.fibers.take(job)) co_await job.sleep();
  if (!fiber)
    co_return attempt.give_up(
        Attempt::Cause::kLimit,
        "TRYAGAIN Too many scripts on keys of several primaries are running; nothing was written");
  const Database db = attempt.db();
  const resp::Version version = attempt.version();
  ScriptDriver driver(attempt, found);
  attempt.in_script = true;
  fiber->begin({.call = found.call,
                .body = found.script ? std::string_view(found.script->body) : "",
                .version = version,
                .user = attempt.caller.user});
  while (fiber->runs()) {
    std::string reply;
    if (fiber->command()) co_await driver.serve(*fiber->command(), reply);
    co_await driver.look_at_time();
    attempt.is_good() ? fiber->resume(reply) : fiber->cancel();
  }
  attempt.in_script = false;
  c.reply = fiber->take_reply();
  attempt.fibers.give_back(job, std::move(fiber));
  if (is_error_reply(c.reply) && c.reply.contains(scripting::kNoRoomForScript))
    attempt.give_up(Attempt::Cause::kLimit, scripting::kNoRoomForScript);
  attempt.use_later(db, version);
}

}  // namespace guccho::runtime::spanning
