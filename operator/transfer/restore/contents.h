// The data in the files of a restore.
#pragma once

#include "operator/transfer/restore/aof_commands.h"
#include "operator/transfer/restore/origin.h"
#include "operator/transfer/restore/restore_data.h"

namespace guccho::transfer {

class Contents final : public RestoreData {
 public:
  Contents(Store& store, Origin origin, const RestoreOrder& order)
      : store_(store),
        origin_(std::move(origin)),
        skips_modules_(order.skips_modules),
        replay_memory_(order.replay_memory),
        commands_(order.skips_modules, order.checks_sums) {}

  std::string name() const override { return origin_.name(); }
  void describe(Restored& result) const override;
  // Fails for damage, for a key that comes twice, and for a library that no node would load.
  Status check(const std::optional<store::PackedLimits>& packing, Attempt& attempt) override;
  Status count_indexes(const IndexPlan& plan, Attempt& attempt) override;
  Status select(Payloads& payloads, Attempt& attempt) override;
  Need need_in(const Room& room) const override;
  uint64_t growth_in(const Room& room) const override;
  Status try_commands(Feed& feed, Attempt& attempt) const override { return write_commands(feed, attempt); }
  std::vector<ReplayedLog> logs() const override;
  uint64_t bytes() const override { return origin_.bytes(); }
  size_t readers() const override { return origin_.is_aof_folder ? 1 : std::min(origin_.inputs.size(), kMostReaders); }
  Status write(size_t reader, Feed& feed, Attempt& attempt) const override;
  std::optional<uint64_t> expected_keys() const override;

 private:
  struct Shared;
  class Checker;

  // Of the RDB files.
  std::vector<const Census*> counts() const;
  uint64_t keys() const;
  Status write_commands(Feed& feed, Attempt& attempt) const;
  Status check_input(size_t index, Checker& checker, const Run& run);
  Status find_doubled_key(const std::set<uint64_t>& suspects, const Run& run) const;
  void warn_of_parts(Progress& progress) const;
  Status read_keys(size_t index, KeySink& sink, const Run& run) const;

  Store& store_;
  const Origin origin_;
  const bool skips_modules_;
  const uint64_t replay_memory_;
  const Selection* selection_ = nullptr;         // null: all keys are restored
  std::vector<std::optional<Census>> censuses_;  // by input; nothing for a file without an RDB
  std::atomic<uint64_t> expired_{0};
  AofCommands commands_;
  IndexFootprint indexes_;  // of the RDB files
  IndexFootprint indexes_after_commands_;
};

}  // namespace guccho::transfer
