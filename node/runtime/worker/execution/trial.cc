// The beginning and the end of a trial.
#include "node/runtime/worker/execution/trial.h"

#include <algorithm>

#include "node/commands/scripts/scripting.h"

namespace guccho::runtime {

bool has_script(std::span<const commands::QueuedCommand> queue) {
  return std::ranges::any_of(queue, [](const commands::QueuedCommand& q) { return commands::is_script_call(*q.spec); });
}

bool can_be_undone(std::span<const commands::QueuedCommand> queue) {
  return std::ranges::all_of(queue, [](const commands::QueuedCommand& q) {
    return q.spec->where == commands::Where::kOwner || is_publication(*q.spec);
  });
}

void Trial::begin(LogBatch::Wrap wrap, bool is_for_router) {
  is_for_router_ = is_for_router;
  must_repeat_ = false;
  is_out_of_memory_ = worker_.routes().is_primary && uses_.eviction.ensure_memory() == Eviction::Memory::kNone;
  has_lacked_memory_ = false;
  worker_.log_batch().begin_unit(wrap);
  worker_.running().tentative = &tentative_;
  scope_.emplace(&tentative_.journal);
}

bool Trial::fail() {
  has_failed_ |= is_for_router_ && can_undo();
  return has_failed_;
}

bool Trial::fail_for_partitions() {
  must_repeat_ = has_failed_ = can_undo();
  return has_failed_;
}

void Trial::fail_for_memory() {
  if (!has_failed_ && (tentative_.journal.bytes() != 0 || !tentative_.effects.empty()))
    has_lacked_memory_ = has_failed_ = can_undo();
}

void Trial::keep_writes() {
  if (!runs()) return;
  scope_.reset();
  worker_.running().tentative = nullptr;
  uses_.executor.commit(tentative_);
}

bool Trial::end(const commands::Caller& caller) {
  scope_.reset();
  worker_.running().tentative = nullptr;
  if (has_failed_) {
    worker_.log_batch().empty_unit();
    worker_.node().undo(tentative_);
    worker_.running().must_repeat = must_repeat_;
    worker_.running().is_handed_back = caller.router && !has_lacked_memory_ && !must_repeat_;
  } else {
    uses_.executor.commit(tentative_);
  }
  worker_.log_batch().end_unit();
  return !std::exchange(has_failed_, false);
}

}  // namespace guccho::runtime
