// The state that one worker keeps as the coordinator of its clients' transactions.
#pragma once

#include <unordered_map>

#include "node/runtime/router/commit/span_scheduler.h"
#include "node/runtime/router/transactions/peeks.h"

namespace guccho::runtime {

// A client's WATCH at another node. It has a connection of its own.
struct RemoteWatch {
  NodeId owner;  // of its keys, by the view
  std::unique_ptr<Lease> lease = nullptr;
  uint64_t generation = 0;  // of the socket that has it
  Database db = {};         // selected there
  bool asking = false;
};
struct RemoteWatches {
  std::vector<RemoteWatch> at;
  bool lost = false;  // one of them, so EXEC answers as if a key had changed
};

struct Coordinator {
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

  RemoteWatches take_watches(const Connection& c) {
    auto found = watches.extract(c.id);
    return found ? std::move(found.mapped()) : RemoteWatches{.at = {}, .lost = true};
  }
};

}  // namespace guccho::runtime
