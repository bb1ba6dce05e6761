// The way of batches to the workers.
#include "node/dataset/dealer.h"

#include <algorithm>

namespace guccho::dataset {

Dealer::Dealer(Host& node, Feedback feedback, std::function<void()> while_waiting)
    : node_(node),
      feedback_(std::move(feedback)),
      while_waiting_(std::move(while_waiting)),
      ways_(node.worker_count()) {
  for (uint16_t i = 0; i < node.worker_count(); ++i) ways_[i].worker = &node.worker(i);
}

Batch& Dealer::batch_for(Slot slot) {
  std::unique_ptr<Batch>& batch = ways_[node_.owner_of(slot)].filling;
  if (!batch) batch = std::make_unique<Batch>(feedback_);
  return *batch;
}

void Dealer::deliver(int64_t start) {
  for (Way& way : ways_) {
    if (!way.filling) continue;
    // The worker's count includes the batches of other dealers since our last one.
    if (way.progress.bytes() == 0) way.progress = ApplyProgress(way.worker->applied_batches());
    way.progress.handed_over(start, way.filling->bytes());
    way.waiting.push_back(std::move(way.filling));
  }
  push();
}

void Dealer::apply_alone(std::unique_ptr<Batch> batch, int64_t start) {
  deliver(start);
  wait_until_applied();
  const uint16_t worker = batch->partitions().front();
  ways_[worker].filling = std::move(batch);
  deliver(start);
  wait_until_applied();
}

void Dealer::drop_filling() {
  for (Way& way : ways_) way.filling.reset();
}

void Dealer::push() {
  for (Way& way : ways_) {
    while (!way.waiting.empty() && way.worker->push_batch(way.waiting.front())) way.waiting.pop_front();
    way.progress.applied(way.worker->applied_batches());
  }
}

bool Dealer::has_undelivered() const {
  return std::ranges::any_of(ways_, [](const Way& way) { return !way.waiting.empty(); });
}

void Dealer::wait_until_applied(size_t bytes) {
  constexpr Millis kLook(10);
  for (push(); unapplied_bytes() > bytes && !node_.stopping(); push()) {
    feedback_.applied.wait(kLook);
    while_waiting_();
  }
  // Workers end their turn before they stop, and use the feedback in it. The section begins after that.
  if (node_.stopping()) node_.run_exclusively([] {});
}

size_t Dealer::filling_bytes() const {
  size_t bytes = 0;
  for (const Way& way : ways_) bytes += way.filling ? way.filling->bytes() : 0;
  return bytes;
}

size_t Dealer::unapplied_bytes() const {
  size_t bytes = 0;
  for (const Way& way : ways_) bytes += way.progress.bytes();
  return bytes;
}

int64_t Dealer::applied_until(int64_t end) const {
  for (const Way& way : ways_) {
    end = std::min(end, way.progress.applied_until(way.worker->applied_batches()).value_or(end));
  }
  return end;
}

}  // namespace guccho::dataset
