// The keyspaces of one worker, one for each database. Database 0 is always there. Another one is made when a command
// first names a key in it, and stays.
#pragma once

#include <atomic>
#include <functional>
#include <memory>
#include <span>
#include <vector>

#include "node/base/result.h"
#include "node/store/keyspace.h"

namespace guccho::dataset {

// Sets `db` to a number that a file or a stream names, unless there are only `count` databases.
Status select_database(Database& db, uint64_t number, uint32_t count);

class Databases {
 public:
  Databases(size_t worker, size_t workers, size_t count);

  // ---- any thread, for counters ----
  // Null: it was never used.
  store::Keyspace* find(Database db) const { return by_number_[db.value].load(std::memory_order_acquire); }
  // In the order in which they were made, which SWAPDB does not change.
  std::span<const std::unique_ptr<store::Keyspace>> all() const {
    return {made_.data(), made_count_.load(std::memory_order_acquire)};
  }
  template <class Count>
  size_t sum(Count count) const {
    size_t total = 0;
    for (const auto& keyspace : all()) total += std::invoke(count, *keyspace);
    return total;
  }
  // Calls visit(Database, Keyspace&) in ascending order.
  template <class Visit>
  void for_each(Visit visit) const {
    size_t left = all().size();
    for (Database db; left > 0 && db.value < by_number_.size(); ++db.value) {
      store::Keyspace* keyspace = find(db);
      if (keyspace == nullptr) continue;
      --left;
      visit(db, *keyspace);
    }
  }

  // ---- the worker's thread, or anybody inside the exclusive section ----
  store::Keyspace& operator[](Database db) {
    store::Keyspace* keyspace = find(db);
    return keyspace != nullptr ? *keyspace : make(db);
  }
  void exchange(Database a, Database b);
  // Frees a part of what deletions left. False: nothing was left.
  bool free_step(size_t budget) const;

  // These hold for later keyspaces too.
  void configure(const store::PackedLimits& limits, const store::AccessPolicy& policy);
  void set_access_clock(UnixMillis now);
  void note_changes(const SlotSet& slots);
  void spare(const SlotSet& slots);
  void set_gate(store::FeatureGate& gate);

 private:
  store::Keyspace& make(Database db);

  const size_t worker_;
  const size_t workers_;
  std::vector<std::atomic<store::Keyspace*>> by_number_;
  std::vector<std::unique_ptr<store::Keyspace>> made_;  // never resized
  std::atomic<size_t> made_count_{0};
  store::PackedLimits limits_;
  store::AccessPolicy policy_;
  UnixMillis now_{};
  SlotSet noted_;
  store::FeatureGate* gate_ = nullptr;
  std::shared_ptr<const SlotSet> spared_;
};

}  // namespace guccho::dataset
