// Queues jobs, and keeps those that a pause or a lock holds back.
#include "node/runtime/worker/execution/section_jobs.h"

#include "node/base/clock.h"
#include "node/runtime/worker/connection/callers.h"

namespace guccho::runtime {

// The command has left its connection's buffer, so the job repeats the dispatcher's checks when its turn comes.
void SectionJobs::request(SectionJob job) {
  job.slots.kind = locks::Request::Kind::kCommand;  // only a transaction in doubt makes it fail
  node_.exclusive.request([this, job = std::move(job)] {
    Connection* connection = uses_.connections.find(job.client_id);
    if (connection == nullptr || connection->closing()) return;
    worker_.clock().now = wall_now();
    const locks::Verdict verdict = is_paused(job) ? locks::Verdict::kWait : uses_.lock_gate.admit(job.slots);
    if (verdict == locks::Verdict::kWait) {
      paused_.push_back(job);
    } else if (verdict == locks::Verdict::kRefuse) {
      refuse(*connection, connection->last_command, uses_.lock_gate.refusal_of(job.slots));
      uses_.connections.release_later(job.client_id);
    } else {
      worker_.clock().command_start = nanos_now();
      uses_.unit_end.finish_everywhere();
      job.run(*connection);
      uses_.unit_end.finish_everywhere();
      worker_.append_finished_units();
      worker_.mailbox().flush();
    }
  });
}

bool SectionJobs::is_paused(const SectionJob& job) const {
  return job.writes ? node_.holds_writes(worker_.now()) : node_.pauses.holds(worker_.now(), false);
}

void SectionJobs::release_paused() {
  for (SectionJob& job : std::exchange(paused_, {})) {
    is_paused(job) ? paused_.push_back(std::move(job)) : request(std::move(job));
  }
}

}  // namespace guccho::runtime
