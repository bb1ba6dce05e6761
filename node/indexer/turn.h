// The state of the node during one turn of a worker, as its indexes see it.
#pragma once

#include "node/base/growth.h"
#include "node/base/time.h"
#include "node/slots/slots.h"

namespace guccho::indexer {

// Hears when a transaction has changed the documents of an index, so that a query that overlaps it runs again.
class TransactionObserver {
 public:
  virtual void note(std::string_view index, Instant now) = 0;

 protected:
  ~TransactionObserver() = default;
};

// Builds and large documents wait apart from each other. Each must ask again after kWait.
class IndexRoom {
 public:
  virtual Grant reserve_for_build(uint64_t bytes) = 0;
  virtual Grant reserve_for_document(uint64_t bytes) = 0;
  // Even a small document must wait.
  virtual bool is_full() = 0;

 protected:
  ~IndexRoom() = default;
};

struct Turn {
  UnixMillis now{};
  const SlotSet& tentative;  // these slots may hold writes that are still to be undone, so nobody reads their keys
  IndexRoom& room;
  TransactionObserver& transactions;
  Instant began{};  // after the worker has taken its partition
};

}  // namespace guccho::indexer
