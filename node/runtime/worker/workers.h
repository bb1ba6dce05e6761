// All workers of the node, and their keys taken together.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "node/commands/host.h"
#include "node/discard/door.h"
#include "node/slots/slots.h"

namespace guccho::runtime {

class Connection;
class Forwarder;
class NodeState;
class Worker;

class Workers final : public commands::DataHost {
 public:
  Workers(NodeState& node, uint16_t count);
  ~Workers() override;
  void create(const std::function<std::unique_ptr<Forwarder>(Worker&)>& make_router);
  // Their threads have ended.
  void destroy();

  // ---- any thread ----
  uint16_t size() const { return count_; }
  Worker& at(uint16_t index) const { return *workers_[index]; }
  const std::vector<std::unique_ptr<Worker>>& all() const { return workers_; }
  uint16_t owner_of(Slot slot) const { return static_cast<uint16_t>(slot.value % count_); }
  void wake_all();
  // The AOF or a replica has more of the log.
  void send_released_replies();
  void post_to(uint16_t worker, std::function<void()> work) const;
  // Runs `work` on that worker's thread, unless the client is gone by then.
  void post_to_client(uint16_t worker, uint64_t client, std::function<void(Connection&)> work) const;
  enum class Errors : bool { kCounted, kUncounted };
  // Gives a deferred reply to its client. `errors` says whether an error reply counts in INFO errorstats.
  void complete(commands::Deferred reply_to, std::string resp_bytes, Errors errors = Errors::kCounted);
  // Likewise for a client whose wait ends because this node is a primary no more. Its connection ends too.
  void end_wait_by_role(commands::Deferred reply_to);
  // The age of the least lively worker's last turn.
  Millis slowest_turn_age() const;

  // ---- counters; any thread ----
  std::vector<store::Keyspace*> keyspaces() const override;
  bool has_links_between_slots() const;
  std::vector<store::Keyspace*> keyspaces(Database db) const override;
  uint64_t key_count() const override;
  uint64_t keys_in_slot(Slot slot, Database db) const override;
  uint64_t keys_in_slot(Slot slot) const override;
  uint64_t used_memory() const;
  // The same without values that only a snapshot keeps and retired parts of indexes: no eviction could free them.
  uint64_t data_memory() const;
  // Of data_memory(), the bytes that are kept for indexes that are built again.
  uint64_t claimed_memory() const;
  // The slots that hold keys now.
  SlotSet non_empty_slots() const;
  uint64_t bytes_in_slot(Slot slot) const;
  bool uses_other_databases() const;

  // With the slot's partition.
  store::Keyspace& keyspace_of(Slot slot, Database db) override;

  // ---- inside the exclusive section ----
  void swap_databases(Database a, Database b) override;
  void flush_all(const discard::Permit& permit);
  // Erases the keys of slots that another node owns now, and tells our replicas.
  void drop_keys(const SlotSet& slots, const discard::Permit& permit);
  // Before all keys are removed: tells watchers, blocked clients and client-side caches.
  void all_keys_go();
  // Likewise for EffectSink::replacing_databases().
  void databases_change(Database a, Database b);

 private:
  void many_keys_change();

  NodeState& node_;
  const uint16_t count_;
  std::vector<std::unique_ptr<Worker>> workers_;
};

}  // namespace guccho::runtime
