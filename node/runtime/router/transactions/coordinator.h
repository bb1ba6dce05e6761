// The state that one worker keeps as the coordinator of its clients' transactions.
#pragma once

#include <unordered_map>

#include "node/runtime/router/commit/script_fibers.h"
#include "node/runtime/router/commit/span_batches.h"
#include "node/runtime/router/transactions/peeks.h"
#include "node/runtime/router/transactions/remote_watches.h"

namespace guccho::runtime {

struct Coordinator {
  ScriptFibers fibers;
  SpanGroups groups;
  SpanBatches batches{groups};
  Peeks peeks;
  std::unordered_map<uint64_t, RemoteWatches> watches;  // by client

  RemoteWatches take_watches(const Connection& c) {
    auto found = watches.extract(c.id);
    return found ? std::move(found.mapped()) : RemoteWatches{.at = {}, .lost = true};
  }
};

}  // namespace guccho::runtime
