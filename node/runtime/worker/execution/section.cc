// Taking and releasing the exclusive section from a worker.
#include "node/runtime/worker/execution/section.h"

#include <utility>

#include "node/base/clock.h"

namespace guccho::runtime {

namespace {

constexpr uint64_t kLongestHold = 200'000;  // nanoseconds

}  // namespace

bool SectionAccess::take() {
  if (worker_.serves_busy()) return false;
  if (node_.workers.size() == 1 || node_.exclusive.inside()) return true;
  wants_section_ = !node_.exclusive.seize_in_turn(worker_.index());
  if (!wants_section_) note_seized();
  // Another worker may have given keys away by routes that this one takes over only at its next turn.
  if (seized_ && node_.routes.version() != worker_.routes_version()) {
    release();
    wants_section_ = true;
  }
  return seized_;
}

void SectionAccess::note_seized() {
  seized_ = true;
  seized_at_ = worker_.clock().command_start = nanos_now();
}

void SectionAccess::act_for(WorkerState& other, const std::function<void()>& work) {
  worker_.append_log_batch();
  other.clock().now = worker_.now();
  other.clock().command_start = nanos_now();
  work();
  other.append_log_batch();
  node_.host.log_grew();
}

void SectionAccess::release() {
  worker_.append_log_batch();
  seized_ = false;
  node_.exclusive.release();
  node_.host.log_grew();
}

void SectionAccess::release_if_held_long() {
  if (seized_ && worker_.clock().command_start > seized_at_ + kLongestHold) release();
}

}  // namespace guccho::runtime
