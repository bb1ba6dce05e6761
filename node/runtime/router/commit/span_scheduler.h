// Runs a worker's transactions when and as locks::Scheduler says. The leader's job runs the bodies of all members.
#pragma once

#include <unordered_map>

#include "node/locks/scheduler.h"
#include "node/runtime/router/commit/attempt.h"

namespace guccho::runtime {

class SpanScheduler {
 public:
  using Sharing = locks::Scheduler::Sharing;

  // As Span::run(). The body may get an attempt of another span. With kAnySlots, it uses only the slots that it needs.
  Steps run(Span& span, const Span::Body& body, Sharing sharing);
  size_t size() const { return members_.size(); }
  bool has_queues() const { return core_.has_queues(); }
  // Each tick.
  void step(Instant now);

 private:
  using Ticket = locks::Scheduler::Ticket;

  struct Member {
    Span* span;
    const Span::Body* body;
    Span* running = nullptr;  // while it leads a started batch: the batch's span
  };
  // How far an attempt got through its batch.
  struct Progress {
    size_t taken = 0;
    bool ended_in_body = false;  // of the last member that was taken
  };

  Span joined_span(const locks::Scheduler::Batch& batch) const;
  Steps run_members(Attempt& attempt, const locks::Scheduler::Batch& batch, Instant started, Progress& progress);
  Steps lead(Ticket leader, Sharing sharing);
  void end_member(Ticket ticket, const Span& ran);
  void wake_leaders();

  locks::Scheduler core_;
  std::unordered_map<Ticket, Member> members_;
};

}  // namespace guccho::runtime
