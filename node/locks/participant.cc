// The rules of an owner, and the state that its records make.
#include "node/locks/participant.h"

#include <utility>

namespace guccho::locks {

bool Participant::begin_step(LockId id, uint64_t number, Instant now) {
  Lock* lock = table_.find(id);
  if (lock == nullptr || lock->prepared || number != lock->part + 1) return false;
  lock->part = number;
  lock->confirmed = now;
  return true;
}

Ruling Participant::prepare(LockId id, const Decider& decider, std::string writes) const {
  const Lock& lock = *table_.find(id);
  return {.record = CommitRecord{
              .kind = CommitRecord::Kind::kPrepare,
              .id = id,
              .coordinator = lock.coordinator,
              .slots = lock.slots,
              .prepared = {.decider = decider, .writes = std::make_shared<const std::string>(std::move(writes))}}};
}

uint64_t Participant::give_permit(uint64_t random) {
  if (permit_ == 0) permit_ = random;
  return permit_;
}

bool Participant::honours(uint64_t permit, uint64_t lineage) const {
  return permit != 0 && permit == permit_ && lineage == lineage_;
}

Ruling Participant::decide(LockId id, std::vector<Slot> owners, std::string replies) const {
  return {.writes = Ruling::Writes::kCommit,
          .record = CommitRecord{.kind = CommitRecord::Kind::kCommit,
                                 .id = id,
                                 .coordinator = table_.find(id)->coordinator,
                                 .slots = std::move(owners),
                                 .replies = std::move(replies)}};
}

Decision Participant::decision_of(const Decider& decider) const {
  if (decisions_.contains(decider.lock)) return Decision::kCommitted;
  return decider.lineage == lineage_ ? Decision::kAborted : Decision::kUnknown;
}

// An abort need not be remembered, since a commit needs the lock or the permit. Its record makes the reply wait for the
// shard's members, so a primary that was replaced never gives it.
Ruling Participant::abort(const Decider& decider) {
  revoke_permit();
  return {.writes = Ruling::Writes::kUndo, .record = CommitRecord{.id = decider.lock}};
}

Ruling Participant::finish(LockId id, Decision decision) const {
  const Lock* lock = table_.find(id);
  if (lock == nullptr || !lock->prepared) return give_up(id);
  return {.writes = decision == Decision::kCommitted ? Ruling::Writes::kCommit : Ruling::Writes::kUndo,
          .record = CommitRecord{.id = id}};
}

Ruling Participant::give_up(LockId id) const {
  const Lock* lock = table_.find(id);
  if (lock != nullptr && lock->prepared) return {};
  return {.writes = Ruling::Writes::kUndo, .record = CommitRecord{.id = id}, .is_logged = false};
}

std::vector<LockId> Participant::prepared_for(uint64_t lineage) const {
  std::vector<LockId> transactions;
  for (const auto& [id, lock] : table_.locks()) {
    if (lock.prepared && lock.prepared->decider.lineage == lineage) transactions.push_back(lock.prepared->decider.lock);
  }
  return transactions;
}

void Participant::end_unprepared(Instant now) {
  revoke_permit();
  table_.release_if([](const Lock& lock) { return !lock.prepared; }, now);
}

void Participant::apply(const CommitRecord& record, Instant now) {
  switch (record.kind) {
    case CommitRecord::Kind::kLineage:
      lineage_ = record.id;
      break;
    case CommitRecord::Kind::kPrepare: {
      if (table_.find(record.id) == nullptr)
        table_.restore(record.id, {.coordinator = record.coordinator, .slots = record.slots, .confirmed = now});
      Lock& lock = *table_.find(record.id);
      lock.since = now;
      lock.prepared = record.prepared;
      break;
    }
    case CommitRecord::Kind::kCommit:
      decisions_[record.id] = {
          .coordinator = record.coordinator, .owners = record.slots, .replies = record.replies, .since = now};
      table_.release(record.id, now);
      break;
    case CommitRecord::Kind::kEnd:
      table_.end(record.id, now);
      break;
    case CommitRecord::Kind::kForget:
      for (const LockId id : record.forgotten) decisions_.erase(id);
      break;
  }
}

std::vector<CommitRecord> Participant::snapshot() const {
  using enum CommitRecord::Kind;
  std::vector<CommitRecord> records;
  if (lineage_ != 0) records.push_back({.kind = kLineage, .id = lineage_});
  for (const auto& [id, lock] : table_.locks()) {
    if (!lock.prepared) continue;
    records.push_back(
        {.kind = kPrepare, .id = id, .coordinator = lock.coordinator, .slots = lock.slots, .prepared = *lock.prepared});
  }
  for (const auto& [id, decision] : decisions_)
    records.push_back({.kind = kCommit,
                       .id = id,
                       .coordinator = decision.coordinator,
                       .slots = decision.owners,
                       .replies = decision.replies});
  return records;
}

void Participant::clear(Instant now) {
  table_.release_if([](const Lock&) { return true; }, now);
  decisions_.clear();
  lineage_ = 0;
  revoke_permit();
}

}  // namespace guccho::locks
