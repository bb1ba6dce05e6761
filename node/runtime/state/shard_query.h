// One question that all workers of this node answer together.
#pragma once

#include <functional>
#include <mutex>

#include "node/base/memory_reservation.h"
#include "node/commands/context.h"
#include "node/indexer/answers.h"
#include "node/search/catalog/question.h"

namespace guccho::runtime {

// The ID of the FT command whose statistics get the time of this work.
uint16_t command_of(search::Topic topic, search::QueryKind kind);

class ShardQuery {
 public:
  struct Times {
    Instant first_scan = Instant::max();  // when the first worker began to read its index
    Instant last_transaction{};           // of the index, when the last worker ended (transaction_times.h)
  };
  struct Order {
    std::unique_ptr<MemoryReservation> memory = {};  // of the question
    search::ParsedQuestion question;
    uint16_t command = 0;
    search::CatalogStamp catalog;
    SlotSet slots = {};
    Instant deadline;
    commands::Deferred reply_to;
    bool tells_age = false;  // see indexer::encode_answer()
    // In place of a reply, on the worker of `reply_to`. After an error it gets no partial results.
    std::function<void(std::vector<std::string>, Times)> take_partials = {};
  };
  ShardQuery(Order&& order, size_t workers) : order_(std::move(order)), missing_(workers) {}

  const Order& order() const { return order_; }
  // Another worker has failed, or the asking connection is gone.
  bool is_abandoned() const { return abandoned_.load(); }
  void abandon() { abandoned_.store(true); }

  // While results that wait for other workers take much memory, only their own queries go on.
  bool may_begin_scan() const;
  // Each worker calls it once. It returns true for the last one.
  bool add(Result<std::string> partial, Times times);
  // For that worker. Returns nullopt while the reply waits for memory.
  std::optional<std::string> take_reply(Instant now);
  // In its place, for Order::take_partials.
  void hand_over_partials();
  static std::string error_reply(std::string_view error);

 private:
  const Order order_;
  std::atomic<bool> abandoned_{false};
  mutable std::mutex mutex_;
  size_t missing_;
  std::vector<std::string> partials_;
  MemoryReservation results_{MemoryUse::kAnswer};
  std::string error_;
  Times times_;
};

}  // namespace guccho::runtime
