// Runs commands' handlers on a worker, and carries out their effects.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "node/commands/context.h"
#include "node/dataset/host.h"
#include "node/resp/buffer.h"
#include "node/runtime/worker/connection/connection.h"
#include "node/runtime/worker/connection/output_gate.h"
#include "node/runtime/worker/core/worker_state.h"
#include "node/runtime/worker/lookup/script_inspector.h"
#include "node/runtime/worker/notify/invalidate.h"
#include "node/runtime/worker/notify/publish.h"

namespace guccho::runtime {

// A handler may wait or run a script, and both execute further commands. So these two parts stand above the executor.
class BlockHandler {
 public:
  virtual ~BlockHandler() = default;
  virtual void block(const commands::Context& context, const commands::Block& block) = 0;
};
class ScriptHandler {
 public:
  virtual ~ScriptHandler() = default;
  virtual void run_script(commands::Context& context, const commands::ScriptCall& call) = 0;
};

class Executor final : public commands::EffectSink {
 public:
  struct Uses {
    ScriptInspector& script_inspector;
    OutputGate& output;
    PubSub& pubsub;
    Tracker& tracker;
  };
  Executor(WorkerState& worker, const Uses& uses) : worker_(worker), uses_(uses) {}
  void set_handlers(BlockHandler& blocking, ScriptHandler& scripts) {
    blocking_ = &blocking;
    scripts_ = &scripts;
  }

  // Runs a handler here; its reply goes to `out`. Returns false when the reply was deferred. A reply that does not fit
  // the memory is an error, unless the caller can run the command again: then nothing has happened, the result is
  // false, and `missing_room` has the reply's size. It is also false after RunningCommand::must_repeat.
  bool execute(const commands::CommandSpec& spec, std::span<const std::string_view> args, Slot slot,
               const commands::Caller& caller, commands::Session* session, resp::Buffer& out,
               uint64_t* missing_room = nullptr);
  // For a caller with a kept_number, after its command has run. Nothing: the reply comes later.
  void keep_outcome(const commands::Caller& caller, std::optional<std::string_view> reply);
  // As dataset::Worker::apply().
  std::string_view apply(dataset::Source source, const commands::CommandSpec& spec,
                         std::span<const std::string_view> args, dataset::Place place);
  // As migration::Worker::announce_drop().
  void announce_drop(Database db, std::span<const std::string> keys);

  // Makes the writes final, and lets other clients see their effects. The caller logs them.
  void commit(Tentative& tentative);

  // While it lives, replication and keyspace events are about this database.
  class InDatabase {
   public:
    InDatabase(Executor& executor, Database db)
        : running_(executor.worker_.running()), before_(std::exchange(running_.db, db)) {}
    ~InDatabase() { running_.db = before_; }
    InDatabase(const InDatabase&) = delete;
    InDatabase& operator=(const InDatabase&) = delete;

   private:
    RunningCommand& running_;
    const Database before_;
  };

  // ---- MONITOR ----
  std::string monitored_name(const Connection& c) const;
  // Nothing when monitors do not see such commands.
  void feed_monitors(std::string_view who, Database db, std::span<const std::string_view> args,
                     const commands::CommandSpec& spec);

  // ---- EffectSink ----
  void use_database(Database db) override { worker_.running().db = db; }
  void replacing_databases(Database a, Database b) override;
  void replicate(std::span<const std::string_view> args) override;
  void begin_log_unit() override { worker_.log_batch().begin_unit(LogBatch::Wrap::kIfSeveral); }
  void end_log_unit() override { worker_.log_batch().end_unit(); }
  void key_changed(Slot slot, std::string_view key, uint32_t event_class, std::string_view event) override;
  void key_missed(Slot slot, std::string_view key) override;
  void removing_all_keys() override;
  bool reply_after_frees() override { return worker_.running().awaits_frees = worker_.running().may_await_frees; }
  bool keeps_expired() const override;
  bool undoes_refused_write() const override;
  bool can_reach(Slot slot) const override;
  void send_again(const store::KeyRef& key) override;
  void block(const commands::Context& context, const commands::Block& block) override;
  uint64_t publish(const commands::Caller& caller, bool sharded, std::string_view channel,
                   std::string_view message) override;
  void run_script(commands::Context& context, const commands::ScriptCall& call) override;
  scripting::Evaluator& evaluator() override;
  void reply_stored(commands::Context& context, std::string_view bytes) override;
  void count_hit() override;
  void count_miss() override;
  void count_expired() override;
  void count_expired_fields(size_t fields) override;

 private:
  // For reads that ask several owners at once (locks/commit_times.h). Nullopt: any slot may have changed.
  void note_write(std::optional<Slot> slot);
  void tell_move(std::span<const std::string_view> args);
  void count_slot_usage(const commands::CommandSpec& spec, std::span<const std::string_view> args, Slot slot,
                        uint64_t nanos, size_t reply_bytes, size_t log_mark);
  void sample_keys(const commands::CommandSpec& spec, std::span<const std::string_view> args, hotkeys::Cost cost,
                   size_t reply_bytes);

  WorkerState& worker_;
  NodeState& node_ = worker_.node();
  bool applies_log_ = false;
  const Uses uses_;
  const commands::Host& commands_ = node_.host.commands();
  hotkeys::Tracker& hot_keys_ = node_.hot_keys.tracker(worker_.index());
  BlockHandler* blocking_ = nullptr;
  ScriptHandler* scripts_ = nullptr;
  bool blocked_now_ = false;      // the handler that runs has called block()
  bool has_noted_write_ = false;  // since the last handler began
  // After reply_stored(): the output of this connection has a gap for these bytes, before its last line end.
  Connection* gap_in_ = nullptr;
  std::string_view gap_bytes_;
  resp::Buffer apply_reply_;  // of commands of the primary's stream, looked at and forgotten
  std::vector<commands::KeyPosition> key_scratch_;
  std::vector<std::string_view> sampled_keys_;
};

}  // namespace guccho::runtime
