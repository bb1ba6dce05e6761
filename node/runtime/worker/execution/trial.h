// A *trial* is a run of a script that can be undone. A transaction with scripts is one trial. It has three uses:
//
// - The script holds only some partitions. If it needs another one that is busy, it runs again with all of them.
// - It runs at one of several primaries, without locks, for a client of a router port. If it needs a key that is
//   elsewhere or locked, the client's router runs it again in a span.
// - If it runs out of memory, none of its writes stay.
#pragma once

#include <optional>
#include <span>

#include "node/runtime/state/tentative.h"
#include "node/runtime/worker/core/worker_state.h"
#include "node/runtime/worker/execution/eviction.h"
#include "node/runtime/worker/execution/execute.h"

namespace guccho::runtime {

// PUBLISH or SPUBLISH.
inline bool is_publication(const commands::CommandSpec& spec) {
  return spec.has(commands::kPubsub) && spec.has(commands::kMayReplicate);
}
bool has_script(std::span<const commands::QueuedCommand> queue);
// Whether a trial can undo all of these commands.
bool can_be_undone(std::span<const commands::QueuedCommand> queue);

class Trial {
 public:
  struct Uses {
    Executor& executor;
    Eviction& eviction;
  };
  Trial(WorkerState& worker, const Uses& uses) : worker_(worker), uses_(uses) {}

  // It opens a unit of the log, so none may be open.
  void begin(LogBatch::Wrap wrap, bool is_for_router);
  bool runs() const { return scope_.has_value(); }
  // As of its beginning. An eviction within the trial could take a key of the journal.
  bool is_out_of_memory() const { return is_out_of_memory_; }
  // The router is to run it. Returns false if no trial runs for a router, or if its journal did not fit.
  bool fail();
  // It is to run again with all partitions. Returns false if no trial runs, or if its journal did not fit.
  bool fail_for_partitions();
  // A script has run out of memory. If the trial has written, it fails for good: a second run would only hold locks
  // longer.
  void fail_for_memory();
  // Before a write that no journal can undo, such as FLUSHALL. The trial cannot fail afterwards.
  void keep_writes();
  // After end(): the client gets OOM.
  bool has_lacked_memory() const { return has_lacked_memory_; }
  bool has_failed() const { return has_failed_; }
  // Returns false if the trial was undone.
  bool end(const commands::Caller& caller);

 private:
  bool can_undo() const { return runs() && !tentative_.journal.has_given_up(); }

  WorkerState& worker_;
  const Uses uses_;
  Tentative tentative_{Tentative::Of::kTrial};
  std::optional<store::Journal::Scope> scope_;
  bool is_for_router_ = false;
  bool must_repeat_ = false;
  bool is_out_of_memory_ = false;
  bool has_failed_ = false;
  bool has_lacked_memory_ = false;
};

}  // namespace guccho::runtime
