// The inboxes of the workers.
#include "node/runtime/worker/core/mailbox.h"

#include <algorithm>
#include <iterator>
#include <utility>

namespace guccho::runtime {
namespace {

// The client's worker copies replies into its connections. From this size on, the room for that is promised here.
void promise_room_for_copy(ReplyBatch& replies) {
  constexpr size_t kLeastPromised = size_t{32} << 10;
  if (replies.bytes.size() <= kLeastPromised || memory_limit() == 0) return;
  size_t copied = 0;
  for (const ReplyBatch::Header& h : replies.headers) copied += std::min(h.bytes, resp::Buffer::kLeastPoured);
  replies.copy.promise(copied, UINT64_MAX);
}

void move_to_end(PublishedMessages& from, PublishedMessages& to) {
  if (to.empty()) return to.swap(from);
  std::ranges::move(from, std::back_inserter(to));
  from.clear();
}

}  // namespace

void Mailbox::post(std::function<void()> work, Order order) {
  {
    const std::lock_guard lock(mutex_);
    posted_.push_back({std::move(work), order});
    has_posted_.store(true, std::memory_order_release);
  }
  wake();
}

void Mailbox::post_to(std::span<const uint16_t> workers, const std::shared_ptr<const PublishedMessage>& message) const {
  for (const uint16_t worker : workers) all_[worker]->mutex_.lock();
  for (const uint16_t worker : workers) {
    all_[worker]->published_.push_back(message);
    all_[worker]->has_mail_.store(true);
  }
  for (const uint16_t worker : workers) all_[worker]->mutex_.unlock();
  for (const uint16_t worker : workers) all_[worker]->wake();
}

// ---- receiving ----

void Mailbox::run_posted(Order order) {
  if (!has_posted_.load(std::memory_order_acquire)) return;
  std::vector<Posted> due;
  {
    const std::lock_guard lock(mutex_);
    for (Posted& posted : std::exchange(posted_, {})) {
      (order == Order::kAfterScript || posted.order == order ? due : posted_).push_back(std::move(posted));
    }
    has_posted_.store(!posted_.empty(), std::memory_order_relaxed);
  }
  for (const Posted& posted : due) posted.work();
}

std::vector<WorkerMessage> Mailbox::receive(PublishedMessages& published) {
  const std::lock_guard lock(mutex_);
  move_to_end(published_, published);
  has_mail_.store(false);
  return std::exchange(inbox_, {});
}

void Mailbox::receive_published(PublishedMessages& published) {
  if (!has_mail()) return;
  const std::lock_guard lock(mutex_);
  move_to_end(published_, published);
  has_mail_.store(!inbox_.empty());
}

// ---- sending ----

WorkerMessage& Mailbox::to(uint16_t worker) {
  if (outgoing_[worker].empty() && !std::ranges::contains(receivers_, worker)) receivers_.push_back(worker);
  return outgoing_[worker];
}

bool Mailbox::has_news() const {
  return std::ranges::any_of(receivers_, [this](uint16_t worker) { return outgoing_[worker].has_news(); });
}

// The mutexes are taken in the order of the workers.
void Mailbox::send_all() {
  std::ranges::sort(receivers_);
  for (const uint16_t worker : receivers_) all_[worker]->mutex_.lock();
  for (const uint16_t worker : receivers_) {
    Mailbox& receiver = *all_[worker];
    WorkerMessage& message = outgoing_[worker];
    move_to_end(message.published, receiver.published_);
    if (message.replies) promise_room_for_copy(*message.replies);
    if (!message.empty()) receiver.inbox_.push_back(std::exchange(message, {}));
    receiver.has_mail_.store(true);
  }
  for (const uint16_t worker : receivers_) {
    all_[worker]->mutex_.unlock();
    if (worker == index_) continue;
    stats_.handover_batches.add();
    if (!std::ranges::contains(to_wake_, worker)) to_wake_.push_back(worker);
  }
  receivers_.clear();
}

void Mailbox::flush() {
  send();
  for (const uint16_t worker : to_wake_) all_[worker]->wake();
  to_wake_.clear();
}

}  // namespace guccho::runtime
