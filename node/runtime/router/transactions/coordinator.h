// The state that one worker keeps as the coordinator of its clients' transactions.
#pragma once

#include <unordered_map>

#include "node/runtime/router/commit/span_scheduler.h"
#include "node/runtime/router/transactions/peeks.h"
#include "node/runtime/router/transactions/remote_watches.h"

namespace guccho::runtime {

struct Coordinator {
  // For each command or transaction of a pipeline that runs in one job.
  static constexpr size_t kMostKeysOfFollower = 16;
  static constexpr size_t kMostBytesOfFollower = locks::Scheduler::kMostBytes / (Job::kMaxFollowers + 1);
  static constexpr int kMostAbsentScore = 8;

  Span::Shared shared;
  SpanScheduler scheduler;
  Peeks peeks;
  std::unordered_map<uint64_t, RemoteWatches> watches;  // by client
  int absent_score = 0;

  // A DEL or UNLINK of absent keys needs no commit. A look at the keys costs a third of one, so it comes first while
  // most of these commands delete nothing.
  bool expects_absent_keys() const { return absent_score >= kMostAbsentScore / 2; }
  void note_deletion(bool has_found_keys) {
    absent_score = has_found_keys ? absent_score / 2 : std::min(absent_score + 1, kMostAbsentScore);
  }

  // For the commands of such a job. The first one must not wait long for the slots of a later one.
  Span pipeline_span(Job& job) {
    return {.job = job, .shared = shared, .kind = Span::Kind::kJoined, .longest_wait = Millis(50)};
  }

  RemoteWatches take_watches(const Connection& c) {
    auto found = watches.extract(c.id);
    return found ? std::move(found.mapped()) : RemoteWatches{.at = {}, .lost = true};
  }
};

}  // namespace guccho::runtime
