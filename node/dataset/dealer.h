// Deals batches out to the workers by slot, and knows how far they have applied them. One thread uses a dealer, and
// only one dealer at a time has batches under way.
#pragma once

#include <deque>
#include <functional>
#include <memory>
#include <vector>

#include "node/dataset/apply_progress.h"
#include "node/dataset/batch.h"
#include "node/dataset/host.h"

namespace guccho::dataset {

class Dealer {
 public:
  // A thread that waits for the workers calls `while_waiting` at least every 10 ms.
  Dealer(Host& node, Feedback feedback, std::function<void()> while_waiting);

  const Feedback& feedback() const { return feedback_; }
  Batch& batch_for(Slot slot);
  // Sends the batches that were filled. They come from behind the position `start` of their stream.
  void deliver(int64_t start = 0);
  // Applies a batch that needs several partitions, behind all others and before any later one. It blocks.
  void apply_alone(std::unique_ptr<Batch> batch, int64_t start);
  // Forgets the batches that were filled and not delivered.
  void drop_filling();
  // Sends what the workers had no room for.
  void push();
  bool has_undelivered() const;

  // Blocks until at most `bytes` of what was delivered are not applied, or the node stops.
  void wait_until_applied(size_t bytes = 0);
  // Of the batches that are being filled.
  size_t filling_bytes() const;
  // As of the last push().
  size_t unapplied_bytes() const;
  // Of a stream that was delivered up to `end`: the prefix that all workers have applied.
  int64_t applied_until(int64_t end) const;

 private:
  struct Way {
    Worker* worker = nullptr;
    std::unique_ptr<Batch> filling;
    std::deque<std::unique_ptr<Batch>> waiting;  // for room in the worker's queue
    ApplyProgress progress{0};
  };

  Host& node_;
  const Feedback feedback_;
  const std::function<void()> while_waiting_;
  std::vector<Way> ways_;  // by worker
};

}  // namespace guccho::dataset
