// A node whose clients run transfers, audits and mixes of both. Each client has one transaction at a time.
#pragma once

#include <map>
#include <memory>

#include "node/locks/known_owners.h"
#include "tests/sim/commit/batch.h"

namespace guccho::sim::commit {

class Coordinator : public Host {
 public:
  using Ticket = locks::Scheduler::Ticket;

  // The clients of a crowd all use the first two slots, and only those.
  Coordinator(World& world, size_t clients, bool is_crowd = false);

  // Starts without any memory of earlier transactions.
  void start();
  bool uses(locks::LockId lock) const;
  bool is_busy() const { return is_up && !members_.empty(); }
  // `taken`: how many of the members have run.
  void end_batch(Ticket leader, locks::Decision decision, size_t taken);
  // Returns the transactions of the batch, with those that join it now.
  std::vector<size_t> take_latecomers(Ticket leader);

  const NodeId id;
  locks::KnownOwners known;
  bool is_declared_failed = false;
  Instant stalled_until{};  // Until then its transactions stand still, but it answers questions.

 private:
  struct Member {
    size_t transaction = 0;
    bool has_begun = false;
    const locks::Scheduler::Batch* plan = nullptr;  // while it leads a started batch
    std::unique_ptr<Batch> batch = nullptr;
  };

  void begin();
  void start_due_batches();
  void start_batch(Ticket leader);
  std::vector<size_t> begin_members(const locks::Scheduler::Batch& plan);
  void tick();

  World& world_;
  const size_t clients_;
  const bool is_crowd_;
  locks::Scheduler scheduler_;
  std::map<Ticket, Member> members_;
  bool is_ticking_ = false;
};

}  // namespace guccho::sim::commit
