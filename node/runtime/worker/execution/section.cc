// Taking and releasing the exclusive section from a worker.
#include "node/runtime/worker/execution/section.h"

#include <utility>

#include "node/base/clock.h"
#include "node/runtime/worker/worker.h"

namespace guccho::runtime {

namespace {

constexpr uint64_t kLongestHold = 200'000;  // nanoseconds

}  // namespace

// The command has left its connection's buffer, so the job repeats the dispatcher's checks when its turn comes.
void SectionAccess::request(SectionJob job) {
  job.slots.kind = locks::Request::Kind::kCommand;  // it cannot be refused any more
  node_.exclusive.request([this, job = std::move(job)] {
    Connection* connection = worker_.find_connection(job.client_id);
    if (connection == nullptr || connection->closing()) return;
    worker_.clock().now = wall_now();
    const bool paused = job.writes ? node_.holds_writes(worker_.now()) : node_.pauses.holds(worker_.now(), false);
    if (paused || worker_.lock_gate().admit(job.slots) != locks::Verdict::kGo) {
      worker_.held().pause_job(job);
    } else {
      worker_.clock().command_start = nanos_now();
      job.run(*connection);
      worker_.finish_unit_slowly();
      worker_.append_finished_units();
    }
  });
}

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

bool SectionAccess::take_for(Connection& c) {
  if (take()) return true;
  c.hold(Hold::kExclusive);
  section_waiters_.push_back(c.id);
  return false;
}

bool SectionAccess::is_wanted() const {
  return wants_section_ || !section_waiters_.empty() ||
         (worker_.blocking().has_deferred() && !node_.holds_writes(worker_.now()));
}

void SectionAccess::retry() {
  // Beside a busy script the commands are dispatched again to be refused.
  if (!take() && !node_.busy_scripts.any()) return;
  if (!node_.holds_writes(worker_.now())) worker_.blocking().retry_deferred();
  worker_.finish_unit();
  for (const uint64_t id : std::exchange(section_waiters_, {})) {
    if (Connection* c = worker_.find_connection(id)) c->release();
  }
}

void SectionAccess::act_for(Worker& other, const std::function<void()>& work) {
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
