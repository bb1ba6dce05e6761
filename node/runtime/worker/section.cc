// Commands on keys of several workers. Their worker seizes the exclusive section in the middle of its turn and runs
// them on the data of all. To park the others costs more than many commands do, so it keeps the section for what else
// the turn brings, up to kLongestHold.
//
// While the section is held, any worker's log batch may get writes to any slot. So one batch is appended before another
// one is written to.
#include "node/base/clock.h"
#include "node/runtime/node.h"
#include "node/runtime/worker/worker.h"

namespace guccho::runtime {

namespace {

constexpr uint64_t kLongestHold = 200'000;  // nanoseconds

}  // namespace

bool Worker::take_section() {
  if (serving_busy_) return false;
  if (count_ == 1 || node_.exclusive().inside()) return true;
  wants_section_ = !node_.exclusive().seize_in_turn(index_);
  if (!wants_section_) note_seized();
  // Another worker may have given keys away by routes that this one takes over only at its next turn.
  if (seized_ && node_.routes_version() != routes_version_) {
    release_section();
    wants_section_ = true;
  }
  return seized_;
}

void Worker::note_seized() {
  seized_ = true;
  seized_at_ = command_start_ = nanos_now();
}

bool Worker::take_section_for(Connection& c) {
  if (take_section()) return true;
  c.hold(Hold::kExclusive);
  section_waiters_.push_back(c.id);
  return false;
}

bool Worker::waits_for_section() const {
  return wants_section_ || !section_waiters_.empty() || (blocking_.has_put_off() && !node_.paused(now_, true));
}

void Worker::retry_section() {
  // Beside a busy script the commands are dispatched again to be refused.
  if (!take_section() && !node_.busy_scripts().any()) return;
  if (!node_.paused(now_, true)) blocking_.retry_put_off();
  finish_unit();
  for (const uint64_t id : std::exchange(section_waiters_, {})) {
    if (Connection* c = find_connection(id)) c->release();
  }
}

void Worker::act_for(Worker& other, const std::function<void()>& work) {
  append_log_batch();
  other.now_ = now_;
  other.command_start_ = nanos_now();
  work();
  other.append_log_batch();
  node_.log_grew();
}

void Worker::finish_own_unit() {
  if (blocked().has_ready()) blocking_.serve_ready();
  if (!own_messages_.empty()) deliver_own_messages();
  if (tracking_.pending) deliver_own_invalidations();
}

void Worker::finish_unit_slowly() {
  if (serving_busy_) return;  // the script is not over
  finish_own_unit();
  // To serve a client changes keys, for which clients of any worker may wait.
  for (bool again = node_.exclusive().inside(); again;) {
    again = false;
    for (uint16_t i = 0; i < count_; ++i) {
      Worker& other = node_.worker(i);
      if (!other.has_unfinished()) continue;
      act_for(other, [&] { other.finish_own_unit(); });
      again = true;
    }
  }
  if (seized_ && command_start_ > seized_at_ + kLongestHold) release_section();
}

void Worker::release_section() {
  append_log_batch();
  seized_ = false;
  node_.exclusive().release();
  node_.log_grew();
}

}  // namespace guccho::runtime
