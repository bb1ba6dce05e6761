// The attempts of one batch of the scheduler.
#pragma once

#include "node/locks/acquisition.h"
#include "node/locks/commit.h"
#include "node/locks/known_owners.h"
#include "node/locks/scheduler.h"
#include "tests/sim/commit/owner.h"

namespace guccho::sim::commit {

class Coordinator;

class Batch {
 public:
  Batch(World& world, Coordinator& host, locks::Scheduler::Ticket leader, const locks::Scheduler::Batch& plan,
        std::vector<size_t> transactions);

  // The batch ends with a call of Coordinator::end_batch(), which destroys it.
  void attempt();
  bool uses(locks::LockId lock) const;
  std::span<const Slot> stalled_at() const { return stalled_at_.empty() ? slots_ : stalled_at_; }

 private:
  struct Part {
    Shard* shard = nullptr;
    Node* node = nullptr;
    std::vector<Slot> slots = {};
    locks::LockId lock = 0;
    locks::KnownOwner known = {};
    uint64_t steps = 0;
    size_t postings_read = 0;
    Postings writes = {};
  };

  bool attempt_at_once();
  void acquire(locks::Acquisition course);
  void read(const std::vector<Call>& calls, size_t first_part);
  void extend();
  locks::Commit plan_commit(locks::Commit::Way way);
  void write();
  void commit(const locks::Commit& course);
  void take_reply(Part& part, locks::Commit::Message message, const Reply& reply);
  void end(locks::Decision decision);
  void abandon();

  bool writes() const;
  std::function<bool()> test_of_fresh_reads() const;
  Part& part_at(Shard& shard);
  Call lock(Part& part, locks::Request::Kind kind);
  void take_grant(Part& part, const Reply& reply, UnixMillis asked);
  void unlock_from(size_t first_part);
  Call step(Part& part, Step step);
  Call step_at_once(Part& part, Step step);
  std::optional<Call> call_for(Part& part, locks::Commit::Message message);
  void gather(const std::vector<Call>& calls, Micros patience, std::function<void(const Replies&)> then);

  World& world_;
  Coordinator& host_;
  const locks::Scheduler::Ticket leader_;
  const std::vector<Slot> slots_;
  const std::vector<Slot> awaited_;
  const bool is_brief_;  // it waits briefly for slots that only some members need
  std::vector<size_t> transactions_;
  uint32_t attempts_ = 0;
  bool has_tried_at_once_ = false;
  std::vector<Slot> stalled_at_;

  // The rest belongs to one attempt.
  bool is_at_once_ = false;
  UnixMillis clock_{};
  std::vector<Part> parts_;
  std::vector<Slot> undeclared_;
  locks::Decider decider_;
  std::vector<Slot> prepared_owners_;
  int64_t sum_ = 0;
  std::shared_ptr<bool> has_fresh_reads_;
};

}  // namespace guccho::sim::commit
