// Advances the copy of some slots along a source's stream. Each slot gets only the commands after its own checkpoint.
#pragma once

#include <deque>

#include "operator/transfer/import/batch.h"
#include "operator/transfer/import/fetched_keys.h"
#include "operator/transfer/import/replay.h"

namespace guccho::transfer {

class StreamCursor {
 public:
  struct Source {
    const SourceState& state;
    Connection& control;
    // Gives the target the source's current index definitions. Null: they cannot be read.
    std::function<Status()> copy_indexes;
  };
  // `start` is not empty, and ascends by offset. The stream begins at its first checkpoint.
  StreamCursor(Feed& feed, Copy& copy, const std::vector<SlotsAt>& start, Source source);

  int64_t offset() const { return at_.position.offset; }
  // `bytes` is the command's length in the stream. The cursor passes the command only with the outcome kDone.
  Result<Replay::Outcome> apply(const commands::CommandSpec* spec, Arguments command, size_t bytes);
  // Returns once the target has all commands so far.
  Status commit();
  // Call it when the source has answered. Also brings the checkpoints of shards without writes up to date.
  Status heartbeat(std::optional<Instant> as_of);
  // These slots get no more commands, and must be copied anew.
  Status abandon(const SlotSet& slots);

 private:
  void include_reached_slots();
  Result<Replay::Outcome> replay(const commands::CommandSpec* spec, Arguments command, size_t bytes);

  Result<Replay::Outcome> pass_module_command(Arguments command);
  Status ask_source();
  void set_exactness();

  Feed& feed_;
  Copy& copy_;
  Connection& control_;
  const LogOrigin origin_;
  const std::function<Status()> copy_indexes_;
  bool have_indexes_changed_ = false;
  FetchedKeys fetched_;
  Status source_status_;  // after an error the control connection is of no use
  Checkpoint at_;
  SlotSet reached_;  // their checkpoint is at_
  std::deque<SlotsAt> ahead_;
  CheckpointedBatch batch_{feed_, copy_, reached_, at_};
  Replay replay_{feed_, &batch_};
  std::deque<std::pair<Instant, int64_t>> recent_writes_;  // last_write at each heartbeat within kFailoverLoss
  int64_t committed_ = at_.position.offset;
  size_t commands_ = 0;  // since the last commit
  int64_t stored_everywhere_ = -1;
  bool in_source_transaction_ = false;
};

}  // namespace guccho::transfer
