// The place in a source's stream that the copy of some slots has reached. Everything here is pure.
#pragma once

#include "node/commands/slot_notes.h"
#include "operator/transfer/keys/log_origin.h"
#include "operator/transfer/keys/sync.h"
#include "operator/transfer/shard.h"

namespace guccho::transfer {

struct Checkpoint {
  uint64_t source = 0;    // as in the intake mark
  uint64_t run = 0;       // the run that wrote it
  bool is_exact = false;  // the slots have every command up to the position, and none after it
  Position position = {};
  Database db = {};           // the stream's selected database
  int64_t last_write = 0;     // the offset after the last command that changed data
  int64_t settled_write = 0;  // last_write as it was kFailoverLoss earlier
  std::string node = {};      // the source's node ID; empty for a single server
  std::string process = {};   // the source's run_id
  UnixMillis seen = {};       // when that process last answered
  UnixMillis as_of = {};      // the slots have all that the source had then

  std::string str() const;
  static std::optional<Checkpoint> parse(std::string_view text);
};

// A failover of the source may lose the writes of this period without stopping the import.
inline constexpr Millis kFailoverLoss{30'000};

struct SlotsAt {
  SlotSet slots;
  Checkpoint checkpoint;
};

// The readable checkpoints of these slots, by ascending offset.
std::vector<SlotsAt> checkpoints_in(const commands::SlotNotes& notes, const SlotSet& slots);

// Returns a shard's checkpoints as they hold after its mark went from `before` to `now`. One stays exact only if the
// previous run wrote it, since a run without the right to MULTI changes keys without checkpoints.
std::vector<SlotsAt> inherit_checkpoints(const commands::SlotNotes& stored, const SlotSet& owned,
                                         const IntakeMark& before, const IntakeMark& now);

// Returns one checkpoint for each slot that has any: its owner's, else this program's, else an earlier owner's. Only
// the owner's can be exact, and only if this run goes on storing checkpoints. `inherited` is in the order of `shards`.
commands::SlotNotes merge_checkpoints(const commands::SlotNotes& remembered, const std::vector<Shard>& shards,
                                      const std::vector<std::vector<SlotsAt>>& inherited, bool goes_on_storing);

// A primary of the source, as its INFO describes it.
struct SourceState {
  std::string node = {};
  std::string process = {};
  bool is_replica = false;
  UnixMillis started_by = UnixMillis::max();  // the process began no later
  Position position = {};
  Position fork = {};                    // the previous history, and the offset at which the server left it
  std::vector<std::string> owners = {};  // the node IDs of its cluster's primaries with slots
  LogOrigin origin = LogOrigin::kUnknown;

  static SourceState read(std::string_view info, UnixMillis now);
};

// Whether each slot has an exact checkpoint in the source's own stream. PSYNC can then start at the first one.
bool can_resume(const std::vector<SlotsAt>& copy, const SlotSet& slots, const SourceState& source);

}  // namespace guccho::transfer
