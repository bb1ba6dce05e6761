// The commands of an AOF. They wait in temporary files, so a server may go on writing the AOF.
#pragma once

#include <deque>

#include "node/commands/command.h"
#include "operator/transfer/keys/key_sink.h"
#include "operator/transfer/store/spool.h"
#include "operator/transfer/target/feed.h"

namespace guccho::transfer {

using TakeCommand = std::function<Status(Arguments)>;
// Reads the first `size` bytes, and returns how many of them are whole commands and transactions.
Result<uint64_t> read_aof_commands(const std::string& path, const Spool& bytes, uint64_t size, const Run& run,
                                   const TakeCommand& take, bool checks_sums = false);

class AofCommands {
 public:
  AofCommands(bool skips_modules, bool checks_sums) : skips_modules_(skips_modules), checks_sums_(checks_sums) {}

  // Checks the commands of the next file, and keeps them. Only the last file may end inside a command or a transaction.
  Status add_file(const std::string& path, Spool&& bytes, bool is_last, const Run& run);
  Status read(const Run& run, const TakeCommand& take) const;
  // Only the commands on the keys for which `is_wanted` holds, if that is given.
  Status write(Feed& feed, const Run& run, const std::function<bool(std::string_view key)>& is_wanted = {}) const;
  // Call it before the first file.
  void set_origin(LogOrigin origin) { origin_ = origin; }
  // The commands of modules then count only for these keys. It must outlive this object.
  void ignore_modules_outside(const Selection& selection) { selection_ = &selection; }

  uint64_t count() const { return count_; }
  uint64_t bytes() const { return bytes_; }
  uint64_t torn_bytes() const { return torn_bytes_; }
  const SkippedModules& skipped() const { return skipped_; }
  // The memory of all that the commands write to the slot, as if nothing were overwritten or deleted.
  uint64_t growth(Slot slot) const { return growth_[slot.value]; }
  // Adds all but keys and their bytes.
  void raise(Need& need) const { need.raise_to(need_); }

 private:
  struct File {
    std::string path;
    Spool bytes;
    uint64_t whole_size = 0;
  };
  Status check(Arguments command);

  const bool skips_modules_;
  const bool checks_sums_;
  LogOrigin origin_ = LogOrigin::kUnknown;
  const Selection* selection_ = nullptr;
  std::deque<File> files_;
  uint64_t count_ = 0;
  uint64_t bytes_ = 0;
  uint64_t torn_bytes_ = 0;
  Need need_;
  bool is_of_partial_shard_ = false;
  SkippedModules skipped_;
  std::vector<uint64_t> growth_ = std::vector<uint64_t>(kSlotCount);
  std::vector<commands::KeyPosition> keys_;
};

}  // namespace guccho::transfer
