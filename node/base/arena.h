// The memory that one allocator of the store has mapped.
//
// A value that moves to another keyspace keeps its objects where they are. That keyspace's allocator then *borrows*
// them. When it frees one, it hands it back to the arena, whose own allocator reuses it later. A borrower keeps the
// arena alive.
#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <map>
#include <mutex>
#include <set>
#include <utility>
#include <vector>

namespace guccho {

class Arena {
 public:
  // Objects that other threads have freed. Each holds the next one in its first bytes.
  class Returned {
   public:
    // Any thread.
    void push(void* object);
    bool empty() const { return !has_taken_.load(std::memory_order_relaxed) && pushed_.load() == nullptr; }
    // For the arena's allocator. Null: none is left.
    void* pop();

   private:
    std::atomic<void*> pushed_{nullptr};
    void* taken_ = nullptr;
    std::atomic<bool> has_taken_{false};
  };

  Arena() = default;
  ~Arena();
  Arena(const Arena&) = delete;
  Arena& operator=(const Arena&) = delete;

  // ---- for its own allocator ----
  // The chunk is aligned to its size. Its header must begin with a pointer to this arena.
  void* map_chunk(size_t size);

  // ---- any thread ----
  static Arena& of(const void* object, size_t chunk_size);

  // The objects that have a mapping of their own (store/mapped_objects.h).
  void add_mapping(const void* object, size_t length);
  void remove_mapping(const void* object);
  bool has_mapping(const void* object) const;
  size_t mapped_bytes() const { return mapped_bytes_.load(std::memory_order_relaxed); }
  // The length of the longest mapping of at most `most` bytes; 0 without one.
  size_t longest_mapping(size_t most) const;

  // The bytes that its allocator has borrowed, less those that it has lent, modulo 2^64.
  size_t balance() const { return balance_.load(std::memory_order_relaxed); }
  void move_balance(Arena& to, size_t bytes) {
    balance_.fetch_sub(bytes, std::memory_order_relaxed);
    to.balance_.fetch_add(bytes, std::memory_order_relaxed);
  }

  Returned small_objects;
  Returned blocks;

 private:
  std::vector<std::pair<void*, size_t>> chunks_;
  std::atomic<size_t> balance_{0};
  std::atomic<size_t> mapped_bytes_{0};
  mutable std::mutex mutex_;
  std::map<const void*, size_t> mappings_;
  std::multiset<size_t> lengths_;
};

}  // namespace guccho
