// Prunes an archiver's series on a thread of its own, since that may read a base and remove many files.
#pragma once

#include <future>

#include "operator/transfer/backups/prune.h"

namespace guccho::transfer {

// One thread calls all its functions.
class Pruner {
 public:
  Pruner(Store& store, const Run& run) : store_(store), run_(run) {}

  // Does nothing for a retention without a limit. If a pruning is running, this one follows it.
  void request(const Retention& retention, Millis delay);
  // Call it often. After a pruning that has removed a chain, it returns the series' windows once.
  std::optional<Windows> poll();
  // Until the requested pruning has ended.
  std::optional<Windows> wait();

 private:
  struct Outcome {
    std::optional<Windows> windows = std::nullopt;
    bool has_more_to_do = false;
  };
  Outcome prune_once(const Retention& retention);

  Store& store_;
  const Run& run_;
  Retention retention_;
  std::optional<Instant> due_;
  Millis pause_{0};  // before the last repetition
  std::future<Outcome> running_;
};

}  // namespace guccho::transfer
