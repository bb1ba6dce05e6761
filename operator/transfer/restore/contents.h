// The data in the files of a restore. It is read once to check it, and once more to write it.
#pragma once

#include "operator/transfer/restore/aof_commands.h"
#include "operator/transfer/restore/origin.h"

namespace guccho::transfer {

class Contents {
 public:
  Contents(Store& store, const Origin& origin, bool skips_modules)
      : store_(store), origin_(origin), skips_modules_(skips_modules), commands_(skips_modules) {}

  // Reads every byte. Fails for damage, for a key that comes twice, and for a library that no node would load.
  Status check(const std::optional<store::PackedLimits>& packing, Attempt& attempt);

  // After check(). The counts are those of the RDB files.
  std::vector<const Census*> counts() const;
  uint64_t keys() const;
  uint64_t expired_keys() const { return expired_; }
  SkippedModules skipped() const;
  const AofCommands& commands() const { return commands_; }

  // So many threads should share the files.
  size_t readers() const;
  // Writes the keys of one reader's files.
  Status write_keys(size_t reader, Feed& feed, Attempt& attempt) const;
  Status write_commands(Feed& feed, Attempt& attempt) const;

 private:
  struct Shared;
  class Checker;

  Status check_input(size_t index, Checker& checker, const Run& run);
  Status find_doubled_key(const std::set<uint64_t>& suspects, const Run& run) const;
  void warn_of_parts(Progress& progress) const;
  Status read_keys(size_t index, KeySink& sink, const Run& run) const;

  Store& store_;
  const Origin& origin_;
  const bool skips_modules_;
  std::vector<std::optional<Census>> censuses_;  // by input; nothing for a file without an RDB
  std::atomic<uint64_t> expired_{0};
  AofCommands commands_;
};

}  // namespace guccho::transfer
