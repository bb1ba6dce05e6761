// The newest view of the cluster, and the routes that follow from it. One thread publishes, and any thread reads.
#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <mutex>
#include <utility>

#include "node/cluster/view.h"
#include "node/routing/route_table.h"

namespace guccho::runtime {

class Routes {
 public:
  // Null until the control thread's first step.
  std::shared_ptr<const cluster::View> view() const { return view_.load(); }
  // With their version.
  std::pair<std::shared_ptr<const routing::RouteTable>, uint64_t> current() const {
    const std::lock_guard lock(mutex_);
    return {table_, version_.load(std::memory_order_relaxed)};
  }
  uint64_t version() const { return version_.load(std::memory_order_acquire); }
  // How often this node went from replica to a primary with slots.
  uint64_t failovers() const { return failovers_.load(); }

  void publish(std::shared_ptr<const cluster::View> view, std::shared_ptr<const routing::RouteTable> table) {
    {
      const std::lock_guard lock(mutex_);
      if (table_ && !table_->is_primary && table->is_primary && view->self().slot_count > 0) failovers_.fetch_add(1);
      table_ = std::move(table);
      version_.fetch_add(1, std::memory_order_release);
    }
    view_.store(std::move(view));
  }

 private:
  std::atomic<std::shared_ptr<const cluster::View>> view_;
  mutable std::mutex mutex_;  // guards table_
  std::shared_ptr<const routing::RouteTable> table_;
  std::atomic<uint64_t> version_{0};
  std::atomic<uint64_t> failovers_{0};
};

}  // namespace guccho::runtime
