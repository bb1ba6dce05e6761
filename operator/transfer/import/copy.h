// The state of the target's copy, which all followers of one attempt share. Any thread.
#pragma once

#include <mutex>
#include <set>

#include "operator/transfer/target/target.h"

namespace guccho::transfer {

// An import's knowledge from attempt to attempt.
struct ImportMemory {
  SlotSet replaceable;              // their keys may go, however few the source has
  std::set<std::string> histories;  // replication IDs that it has followed
};

class Copy {
 public:
  // The target is claimed.
  Copy(Target target, ImportMemory& memory);

  const std::vector<Shard>& shards() const { return shards_; }

  // Refuses a source that has come back with few of its keys. `held` keys of these slots are at the target.
  struct Offer {
    std::vector<std::string> histories;
    uint64_t keys = 0;  // in these slots
    bool is_empty = false;
    bool is_exact = false;  // no key comes twice
  };
  Status admit(const SlotSet& slots, uint64_t held, const Offer& offer);
  void remember(const std::string& history);

  // The shards of these slots serve nothing from the first call to the second.
  Status begin_filling(const SlotSet& slots);
  Status end_filling(const SlotSet& slots);
  bool is_whole() const;

  // Tells the target the copy's age. True: a takeover asks for the end. Fails when the target has changed.
  Result<bool> report(Millis lag);
  // Every shard that has a whole copy gets this state.
  Status end_as(IntakeMark::State state);
  bool has(IntakeMark::State state) const;
  uint64_t keys() const;

 private:
  Status update_marks(const SlotSet& changed);

  const std::vector<Shard> shards_;
  mutable std::mutex mutex_;  // guards the rest
  Target target_;
  ImportMemory& memory_;
  SlotSet missing_;
};

}  // namespace guccho::transfer
