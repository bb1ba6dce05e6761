// The messages of PUBLISH and SPUBLISH that wait for the cluster bus. Publishers wait while it is full. Any thread.
#pragma once

#include <atomic>
#include <deque>
#include <mutex>
#include <optional>
#include <utility>

#include "node/cluster/events.h"

namespace guccho::runtime {

class BusOutbox {
 public:
  bool is_empty() const { return bytes_.load() == 0; }
  bool is_full() const { return bytes_.load() >= kFullBytes; }
  // Scripts and transactions may publish too. Most do not, so they wait only from here on.
  bool is_overfull() const { return bytes_.load() >= 4 * kFullBytes; }

  void push(cluster::PublishToCluster message) {
    const std::lock_guard lock(mutex_);
    bytes_ += size_of(message);
    messages_.push_back(std::move(message));
  }
  std::optional<cluster::PublishToCluster> pop() {
    const std::lock_guard lock(mutex_);
    if (messages_.empty()) return std::nullopt;
    cluster::PublishToCluster first = std::move(messages_.front());
    messages_.pop_front();
    was_full_ |= bytes_.fetch_sub(size_of(first)) >= kFullBytes;
    return first;
  }
  // For the thread that pops. Returns true once each time that a full outbox has room again.
  bool take_news_of_room() { return !is_full() && std::exchange(was_full_, false); }

 private:
  static constexpr size_t kFullBytes = size_t{256} << 10;

  static size_t size_of(const cluster::PublishToCluster& m) { return sizeof m + m.channel.size() + m.message.size(); }

  std::mutex mutex_;
  std::deque<cluster::PublishToCluster> messages_;
  std::atomic<size_t> bytes_{0};
  bool was_full_ = false;
};

}  // namespace guccho::runtime
