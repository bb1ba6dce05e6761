// The queues between workers, and the batches that circle in them.
#include "node/runtime/worker/core/mailbox.h"

#include <algorithm>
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

}  // namespace

void Mailbox::post(std::function<void()> work) {
  {
    const std::lock_guard lock(posted_mutex_);
    posted_.push_back(std::move(work));
  }
  has_posted_.store(true, std::memory_order_release);
  wake();
}

bool Mailbox::has_input() const {
  return has_posted_.load(std::memory_order_acquire) || !published_.is_empty() ||
         !std::ranges::all_of(inbox_, &ChainQueue<WorkerMessage>::empty);
}

void Mailbox::run_posted() {
  if (!has_posted_.load(std::memory_order_relaxed) || !has_posted_.exchange(false, std::memory_order_acq_rel)) return;
  std::vector<std::function<void()>> posted;
  {
    const std::lock_guard lock(posted_mutex_);
    posted.swap(posted_);
  }
  for (const auto& work : posted) work();
}

bool Mailbox::receive(uint16_t from, WorkerMessage& message) {
  const WorkerMessage* next = inbox_[from].front();
  if (next == nullptr) return false;
  if (next->turn != 0 && next->turn > all_[from]->flushed_turn_.load(std::memory_order_acquire)) return false;
  inbox_[from].pop(message);
  spare_tasks_.give(std::move(message.read_tasks));
  spare_replies_.give(std::move(message.read_replies));
  return true;
}

TaskBatch& Mailbox::tasks_to(uint16_t worker, uint64_t routes_version) {
  std::unique_ptr<TaskBatch>& tasks = outgoing_[worker].tasks;
  if (!tasks) {
    tasks = spare_tasks_.take();
    tasks->routes_version = routes_version;
  }
  return *tasks;
}

ReplyBatch& Mailbox::replies_to(uint16_t worker) {
  std::unique_ptr<ReplyBatch>& replies = outgoing_[worker].replies;
  if (!replies) replies = spare_replies_.take();
  return *replies;
}

bool Mailbox::has_news() const {
  return std::ranges::any_of(outgoing_, &WorkerMessage::has_news);
}

void Mailbox::flush(const Mailbox* running) {
  const bool news = has_news();
  const uint64_t turn = flushed_turn_.load(std::memory_order_relaxed) + 1;
  const auto count = static_cast<uint16_t>(outgoing_.size());
  for (uint16_t to = 0; to < count; ++to) {
    WorkerMessage& message = outgoing_[to];
    if (!message.published.empty())
      all_[to]->published_.add(std::exchange(message.published, {}), &flushed_turn_, turn);
    if (message.empty()) continue;
    if (news) message.turn = turn;
    if (message.replies) promise_room_for_copy(*message.replies);
    queue_to(to).push(std::exchange(message, {}));
    stats_.handover_batches.add();
    if (!news && all_[to] != running) all_[to]->wake();
  }
  if (!news) return;
  flushed_turn_.store(turn, std::memory_order_release);
  for (uint16_t to = 0; to < count; ++to) {
    if (!queue_to(to).empty() || !all_[to]->published_.is_empty()) all_[to]->wake();
  }
}

std::vector<WorkerMessage> Mailbox::put_aside() {
  std::vector<WorkerMessage> aside(outgoing_.size());
  aside.swap(outgoing_);
  for (size_t to = 0; to < aside.size(); ++to) {
    std::swap(aside[to], outgoing_[to]);
    aside[to].replies.swap(outgoing_[to].replies);
    if (!aside[to].replies) continue;
    // The bytes stay where they are, and belong to no client any more.
    std::string_view bytes = aside[to].replies->bytes.view();
    for (ReplyBatch::Header& h : aside[to].replies->headers) {
      if (h.client_id != 0) {
        ReplyBatch& leaving = replies_to(static_cast<uint16_t>(to));
        leaving.bytes.append(bytes.substr(0, h.bytes));
        leaving.headers.push_back(h);
        h.client_id = 0;
        h.kind = ReplyBatch::Kind::kReply;
      }
      bytes.remove_prefix(h.bytes);
    }
  }
  return aside;
}

void Mailbox::free_spares() {
  spare_tasks_.clear();
  spare_replies_.clear();
  for (size_t to = 0; to < outgoing_.size(); ++to) {
    outgoing_[to].read_tasks.reset();
    outgoing_[to].read_replies.reset();
    queue_to(static_cast<uint16_t>(to)).free_spares();
  }
}

size_t Mailbox::bytes() const {
  size_t bytes = spare_tasks_.memory() + spare_replies_.memory();
  for (size_t to = 0; to < outgoing_.size(); ++to) {
    const WorkerMessage& message = outgoing_[to];
    bytes += queue_to(static_cast<uint16_t>(to)).bytes();
    if (message.read_tasks) bytes += message.read_tasks->memory();
    if (message.read_replies) bytes += message.read_replies->memory();
  }
  return bytes;
}

}  // namespace guccho::runtime
