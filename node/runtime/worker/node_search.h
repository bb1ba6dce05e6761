// The state of search that all workers of a node share. Any thread.
#pragma once

#include <atomic>

#include "node/commands/search/host.h"
#include "node/runtime/state/cursors.h"
#include "node/runtime/state/shard_query.h"
#include "node/runtime/state/transaction_times.h"

namespace guccho::runtime {

class NodeState;

class NodeSearch final : public commands::SearchHost {
 public:
  explicit NodeSearch(NodeState& node) : node_(node) {}

  search::CatalogPtr catalog() const override { return catalog_.load(); }
  void set_catalog(search::CatalogPtr catalog) override;
  void set_unlogged_catalog(search::CatalogPtr catalog) override;
  bool has_unlogged_catalog() const override { return is_unlogged_.load(); }
  // Grows with each new catalog, and is cheaper to read.
  uint64_t generation() const { return generation_.load(); }
  // On the worker of the asking connection.
  void answer(const search::Question& question, search::CatalogPtr catalog, bool tells_age,
              commands::Deferred reply_to) override;
  // The same, for a question that is parsed already.
  void start(ShardQuery::Order&& order);
  // Writers wait while some worker has not indexed the earlier writes.
  bool is_behind() const { return workers_behind_.load(std::memory_order_relaxed) != 0; }
  void count_behind(int workers) { workers_behind_ += workers; }
  Cursors& cursors() { return cursors_; }
  TransactionTimes& transactions() { return transactions_; }

 private:
  NodeState& node_;
  std::atomic<search::CatalogPtr> catalog_{search::Catalog::empty()};
  std::atomic<uint64_t> generation_{0};
  std::atomic<bool> is_unlogged_{false};
  std::atomic<int> workers_behind_{0};
  Cursors cursors_;
  TransactionTimes transactions_;
};

}  // namespace guccho::runtime
