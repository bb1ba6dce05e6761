// One question that all workers of this node answer together.
#pragma once

#include <mutex>

#include "node/base/memory_limit.h"
#include "node/commands/context.h"
#include "node/indexer/answers.h"
#include "node/search/catalog/question.h"

namespace guccho::runtime {

class ShardQuery {
 public:
  struct Order {
    search::ParsedQuestion question;
    search::CatalogStamp catalog;
    SlotSet slots;
    Instant deadline;
    commands::Deferred reply_to;
  };
  ShardQuery(Order&& order, size_t workers) : order_(std::move(order)), missing_(workers) {}

  const Order& order() const { return order_; }
  // Another worker has failed, or the asking connection is gone.
  bool is_abandoned() const { return abandoned_.load(); }
  void abandon() { abandoned_.store(true); }

  // Each worker calls it once. The last one gets the reply.
  std::optional<std::string> add(Result<std::string> partial) {
    const std::lock_guard lock(mutex_);
    if (partial) {
      partials_.push_back(std::move(*partial));
    } else if (error_.empty()) {
      error_ = partial.error().text;
      abandon();
    }
    if (--missing_ != 0) return std::nullopt;
    if (error_.empty()) return indexer::encode_answer(order_.slots, std::exchange(partials_, {}));
    resp::Buffer reply;
    resp::ReplyWriter(reply, resp::Version::kResp2).error(error_);
    return std::string(reply.view());
  }

 private:
  const Order order_;
  std::atomic<bool> abandoned_{false};
  std::mutex mutex_;
  size_t missing_;
  std::vector<std::string> partials_;
  std::string error_;
};

}  // namespace guccho::runtime
