// A worker's part in keeping the node below maxmemory. eviction.cc says how the workers share it.
#pragma once

#include <atomic>
#include <optional>
#include <vector>

#include "node/dataset/databases.h"
#include "node/runtime/worker/connection/connection_table.h"
#include "node/runtime/worker/core/worker_state.h"
#include "node/runtime/worker/execution/execute.h"

namespace guccho::runtime {

class Eviction : public PerWorker<Eviction> {
 public:
  enum class Memory : uint8_t {
    kEnough,
    kSoon,  // above maxmemory by little, and keys are being evicted
    kWait,  // above by more: the command must wait for them
    kNone   // nothing can be freed
  };

  struct Uses {
    ConnectionTable& connections;
    Executor& executor;
  };
  Eviction(WorkerState& worker, const Uses& uses) : worker_(worker), uses_(uses) {}

  // Before a command that needs memory.
  Memory ensure_memory();
  // Whether ensure_memory() need not be asked: in this turn it found much room, and the slot's partition has not used
  // its share.
  bool has_room(Slot slot) const {
    const Partition& partition = worker_.partition_of(slot);
    return has_shares_ && partition.databases.sum(&store::Keyspace::used_bytes) < room_until_[partition.index];
  }
  void forget_room() { has_shares_ = false; }
  // Some worker found the node above maxmemory.
  bool is_asked() const { return asked_.load(); }
  // These two need the worker's own partition.
  void evict_when_asked();
  void watch_memory();
  // Whether some partition has keys that the policy lets it evict now.
  bool can_evict() const;
  // For data that grows without a command. True: it must wait for the evictions that this call has asked for.
  bool delays_growth();
  void forget_sample() { score_.store(kNoSample); }

  // Connections on hold until keys are evicted.
  void add_waiter(uint64_t client) { waiters_.push_back(client); }
  bool has_waiters() const { return !waiters_.empty(); }
  void release_waiters();

 private:
  static constexpr uint64_t kNoSample = 0;
  static constexpr uint64_t kNoVictim = 1;

  void share_room(uint64_t room);
  void evict_in_held(store::EvictionPolicy policy);
  void evict_until(Eviction& first, store::EvictionPolicy policy, uint64_t end);
  void ask_to_evict();
  bool ask_all_to_evict();
  Eviction* better_place_to_evict(const Eviction& place, store::EvictionPolicy policy, uint64_t own_score);
  struct Victim : store::EvictionCandidate {
    Database db;
  };
  std::optional<Victim> sample_victim(store::EvictionPolicy policy, size_t samples);
  void evict(const Victim& victim);
  size_t evictable_keys(const Eviction& place) const;
  uint64_t limit() const;
  uint64_t memory_limit_with_slack() const;

  WorkerState& worker_;
  NodeState& node_ = worker_.node();
  const Uses uses_;
  dataset::Databases& databases_ = worker_.databases();
  const uint16_t count_ = node_.workers.size();  // of workers
  bool has_shares_ = false;
  std::vector<uint64_t> room_until_ = std::vector<uint64_t>(count_);  // of each partition's used bytes
  std::vector<uint64_t> waiters_;
  std::atomic<bool> asked_{false};
  // How good the best key of this partition's last sample is to evict: kNoSample, kNoVictim, or the score above these.
  std::atomic<uint64_t> score_{kNoSample};
};

}  // namespace guccho::runtime
