// Wraps a follower's writes to each shard in a transaction that ends with a checkpoint.
#pragma once

#include "operator/transfer/import/copy.h"
#include "operator/transfer/target/feed.h"

namespace guccho::transfer {

// Errors go to the feed. If the target cannot store checkpoints, only this program keeps them, without transactions.
class CheckpointedBatch {
 public:
  // The caller advances `at`. It changes `slots` only after a commit.
  CheckpointedBatch(Feed& feed, Copy& copy, const SlotSet& slots, const Checkpoint& at);

  void add(Slot slot, Database db, Arguments command, Effect effect = Effect::kOptional);
  // For steps that use the feed directly. The checkpoints are inexact from here to the commit.
  void leave_transactions();

  enum class Shards : bool { kWritten, kAll };
  // Returns once the target has applied all commands.
  Status commit(Shards shards);

 private:
  struct Part {
    const Shard* shard = nullptr;
    Slot slot;  // any slot of the shard
    Database db = {};
    bool is_open = false;
    std::string labels = {};                        // kLabelBytes for each queued command, to name one that fails
    std::vector<size_t> with_required_effect = {};  // positions of queued commands, ascending
  };

  void open(Part& part);
  void add_checkpoint(Part& part, bool is_exact);
  void execute();
  void withdraw_checkpoint(Part& part);
  void check_replies(Part& part, std::string_view replies);

  Feed& feed_;
  Copy& copy_;
  const SlotSet& slots_;
  const Checkpoint& at_;
  std::vector<Part> parts_;
  std::vector<uint16_t> part_of_ = std::vector<uint16_t>(kSlotCount);
  bool is_direct_ = false;
};

// Outside of a batch. Replaces the checkpoint of these slots; an empty text removes it.
Status store_checkpoint(Feed& feed, Copy& copy, const SlotSet& slots, std::string_view text);

}  // namespace guccho::transfer
