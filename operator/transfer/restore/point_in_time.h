// The cluster's data at one checkpoint of the archive. docs/internals/archive.md says how it is replayed.
#pragma once

#include <mutex>

#include "operator/transfer/restore/log_survey.h"
#include "operator/transfer/restore/restore_data.h"
#include "operator/transfer/restore/shard_logs.h"

namespace guccho::transfer {

class PointInTime final : public RestoreData {
 public:
  PointInTime(Store& store, Backup base, FoundCheckpoint checkpoint, const RestoreOrder& order)
      : store_(store),
        base_(std::move(base)),
        checkpoint_(std::move(checkpoint)),
        identity_(order.identity),
        replay_memory_(order.replay_memory) {}

  std::string name() const override { return base_.id() + " " + time_text(checkpoint_.time()); }
  void describe(Restored& result) const override;
  Status check(const std::optional<store::PackedLimits>& packing, Attempt& attempt) override;
  Status count_indexes(const IndexPlan& plan, Attempt& attempt) override;
  Status select(Payloads& payloads, Attempt& attempt) override;
  Need need_in(const Room& room) const override;
  uint64_t growth_in(const Room& room) const override;
  Status try_commands(Feed& feed, Attempt& attempt) const override;
  std::vector<ReplayedLog> logs() const override;
  uint64_t bytes() const override;
  size_t readers() const override { return std::min(logs_.shards.size(), kMostReaders); }
  Status write(size_t reader, Feed& feed, Attempt& attempt) const override;
  std::optional<uint64_t> expected_keys() const override { return logs_.keys; }

 private:
  using IsWanted = LogSurvey::IsWanted;
  struct Checked {
    Census census;
    LogSurvey survey;
    std::optional<Spool> linked = std::nullopt;  // a snapshot of the linked keys, if they were replayed apart
    uint64_t growth = 0;
    // The part of the growth that the dictionaries of indexes took with the source's workers.
    uint64_t growth_of_dictionaries = 0;
  };

  Status fetch(Attempt& attempt);
  Status read_keys(const ShardLog& log, KeySink& sink, Attempt& attempt) const;
  Status read_commands(const ShardLog& log, Attempt& attempt, const std::function<Status(Arguments)>& take) const;
  // Only the keys in `slots` for which `is_wanted` holds, if that is given.
  Status replay(const ShardLog& log, const SlotSet& slots, const IsWanted& is_wanted, Feed& feed,
                Attempt& attempt) const;
  Status replay_commands(const ShardLog& log, const SlotSet& slots, const IsWanted& is_wanted, Feed& feed,
                         Attempt& attempt) const;
  ReplayedLog log_of(const ShardLog& log, const LogSurvey& survey) const;
  Result<Spool> replay_apart(const ShardLog& log, const IsWanted& is_wanted, Attempt& attempt,
                             uint64_t maxmemory = 0) const;
  Status replay_linked(const ShardLog& log, Checked& checked, Attempt& attempt) const;
  Status check_shard(const ShardLog& log, Checked& checked, Attempt& attempt) const;
  Status count_indexes_of_shard(const ShardLog& log, Checked& checked, const IndexPlan& plan, Attempt& attempt);
  Status select_in_shard(const ShardLog& log, Payloads& payloads, Attempt& attempt) const;
  Status write_shard(const ShardLog& log, const Checked& checked, Feed& feed, Attempt& attempt) const;

  Store& store_;
  const Backup base_;
  const FoundCheckpoint checkpoint_;
  const AgeIdentity identity_;
  const uint64_t replay_memory_;
  ShardLogs logs_;
  std::deque<Checked> checked_;                                        // by shard
  std::vector<uint64_t> written_ = std::vector<uint64_t>(kSlotCount);  // each survey adds to its own slots
  std::mutex indexes_mutex_;                                           // guards the rest while they are counted
  IndexFootprint indexes_;                                             // of the bases, with the target's workers
  IndexFootprint indexes_after_commands_;
};

}  // namespace guccho::transfer
