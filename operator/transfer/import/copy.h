// The state of the target's copy, which all followers of one attempt share. Any thread.
#pragma once

#include <mutex>

#include "operator/transfer/import/admission.h"
#include "operator/transfer/import/import.h"
#include "operator/transfer/import/source_catalogs.h"
#include "operator/transfer/target/target.h"

namespace guccho::transfer {

// An import's knowledge from attempt to attempt.
struct ImportMemory {
  SlotSet replaceable;  // their keys may go, whatever the source has
  commands::SlotNotes checkpoints = {};
  SkippedModules skipped = {};
  bool has_written = false;
};

class Copy {
 public:
  // The target is claimed.
  Copy(Target target, const ImportOrder& order, ImportMemory& memory, Millis patience);
  // Before any follower starts: takes over the checkpoints that the shards had under their earlier marks.
  Status adopt_checkpoints(const std::vector<Shard>& before);

  const std::vector<Shard>& shards() const { return shards_; }
  const ImportOrder& order() const { return order_; }
  Admission& admission() { return admission_; }
  SourceCatalogs& catalogs() { return catalogs_; }

  bool stores_checkpoints() const { return stores_checkpoints_; }
  // Leaves out the slots that --replace has given up.
  std::vector<SlotsAt> checkpoints(const SlotSet& slots) const;
  void note_checkpoint(const SlotSet& slots, std::string_view text);
  SlotSet guarded(SlotSet slots) const;
  void note_skipped(const SkippedModules& skipped);
  SkippedModules skipped() const;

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
  Result<std::vector<SlotsAt>> adopt_checkpoints_of(size_t shard, const IntakeMark& before);
  Status update_marks(const SlotSet& changed);

  const std::vector<Shard> shards_;
  const ImportOrder& order_;
  Admission admission_;
  SourceCatalogs catalogs_;
  bool stores_checkpoints_ = true;
  mutable std::mutex mutex_;  // guards the rest
  Target target_;
  ImportMemory& memory_;
  SlotSet missing_;
};

}  // namespace guccho::transfer
