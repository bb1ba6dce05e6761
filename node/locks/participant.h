// An owner's side of the commit protocol (docs/internals/transactions.md).
//
// A primary gets a Ruling for each step. It commits or undoes the lock's writes, logs the record in one unit with them,
// and then calls apply(). Its reply must wait until the whole log is as safe as a write. Followers only call apply().
//
// The *lineage* is a random number that a shard draws once and keeps with its data. A shard with another lineage than a
// transaction names has lost its data, so the lack of a decision proves nothing there.
//
// The *permit* is a random number that a primary tells with each grant, and keeps only in memory. It stands in for the
// decider's lock while that does not exist yet: a coordinator names it to lock, run and decide in one step. Whatever
// would end that lock revokes the permit. So after the answer "aborted", no node of the shard can commit.
#pragma once

#include <optional>
#include <string>
#include <unordered_map>
#include <vector>

#include "node/locks/commit_record.h"
#include "node/locks/lock_table.h"

namespace guccho::locks {

struct Ruling {
  enum class Writes : uint8_t { kStay, kCommit, kUndo };
  Writes writes = Writes::kStay;
  std::optional<CommitRecord> record = {};
  bool is_logged = true;  // otherwise the record is only applied
};

class Participant {
 public:
  // A transaction that this shard has committed as its decider.
  struct Committed {
    NodeId coordinator;
    std::vector<Slot> owners;  // one slot of each prepared owner
    std::string replies = {};  // to the commands that ran in the deciding step
    Instant since{};
  };

  explicit Participant(LockTable& table) : table_(table) {}

  uint64_t lineage() const { return lineage_; }
  const std::unordered_map<LockId, Committed>& decisions() const { return decisions_; }

  // ---- a primary ----

  // Each step up to the decision begins with this. False: the lock has ended, or an earlier step is missing.
  bool begin_step(LockId id, uint64_t number, Instant now);
  Ruling prepare(LockId id, const Decider& decider, std::string writes) const;
  Ruling decide(LockId id, std::vector<Slot> owners, std::string replies = {}) const;
  // `random` becomes the permit if there is none. It is not 0.
  uint64_t give_permit(uint64_t random);
  // Whether a step may lock and decide. The lock must be added in the same call as this check.
  bool honours(uint64_t permit, uint64_t lineage) const;
  void revoke_permit() { permit_ = 0; }
  // The answer to a question about a transaction. kAborted holds only once abort() has been carried out.
  Decision decision_of(const Decider& decider) const;
  Ruling abort(const Decider& decider);
  // Carries a decision out at another owner than the decider. It may come any number of times.
  Ruling finish(LockId id, Decision decision) const;
  // Ends a lock without a decision, unless it is prepared.
  Ruling give_up(LockId id) const;
  // The transactions that are prepared here, and that the shard of this lineage decides.
  std::vector<LockId> prepared_for(uint64_t lineage) const;
  // All tentative writes have been undone. Prepared locks stay, since their records have the writes.
  void end_unprepared(Instant now);

  // ---- any node ----

  void apply(const CommitRecord& record, Instant now);
  // The records that give this state to a node without any.
  std::vector<CommitRecord> snapshot() const;
  // The node's data was erased.
  void clear(Instant now);

 private:
  LockTable& table_;
  uint64_t lineage_ = 0;  // 0: the shard has taken part in no transaction
  uint64_t permit_ = 0;
  std::unordered_map<LockId, Committed> decisions_;
};

}  // namespace guccho::locks
