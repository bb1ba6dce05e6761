// A queue from one producer thread to one consumer thread, without locks. It takes no memory before its first value,
// grows by a cell at a time, and reuses the cells that were read. Its users bound its length.
#pragma once

#include <atomic>
#include <cstddef>
#include <utility>

namespace guccho::runtime {

template <class T>
class ChainQueue {
 public:
  ChainQueue() = default;
  ChainQueue(const ChainQueue&) = delete;
  ChainQueue& operator=(const ChainQueue&) = delete;
  ~ChainQueue() {
    for (Link* link = oldest_; link != nullptr;) drop(std::exchange(link, link->next.load()));
  }

  // ---- the producer ----
  void push(T&& value) {
    Cell* cell = take_spare();
    if (cell == nullptr) {
      cell = new Cell;
      ++cells_;
    }
    cell->value = std::move(value);
    cell->next.store(nullptr, std::memory_order_relaxed);
    std::exchange(newest_, cell)->next.store(cell, std::memory_order_release);
  }
  void free_spares() {
    for (; Cell* cell = take_spare(); --cells_) delete cell;
  }
  size_t bytes() const { return cells_ * sizeof(Cell); }

  // ---- the consumer ----
  // Null when the queue is empty.
  const T* front() const {
    const Cell* cell = next();
    return cell != nullptr ? &cell->value : nullptr;
  }
  bool pop(T& out) {
    Cell* cell = next();
    if (cell == nullptr) return false;
    out = std::move(cell->value);
    read_.store(cell, std::memory_order_release);
    return true;
  }

  // Either side; exact only about the caller's own calls.
  bool empty() const { return next() == nullptr; }

 private:
  struct Link {
    std::atomic<Link*> next{nullptr};
  };
  struct Cell : Link {
    T value;
  };

  Cell* next() const {
    return static_cast<Cell*>(read_.load(std::memory_order_acquire)->next.load(std::memory_order_acquire));
  }
  // The cells before the one that was read last are spare.
  Cell* take_spare() {
    for (;;) {
      if (oldest_ == known_read_) known_read_ = read_.load(std::memory_order_acquire);
      if (oldest_ == known_read_) return nullptr;
      Link* link = std::exchange(oldest_, oldest_->next.load(std::memory_order_relaxed));
      if (link != &start_) return static_cast<Cell*>(link);
    }
  }
  void drop(Link* link) {
    if (link != &start_) delete static_cast<Cell*>(link);
  }

  // The chain runs from oldest_ over read_ to newest_.
  alignas(64) Link start_;
  std::atomic<Link*> read_{&start_};
  alignas(64) Link* oldest_ = &start_;
  Link* known_read_ = &start_;
  Link* newest_ = &start_;
  size_t cells_ = 0;
};

}  // namespace guccho::runtime
