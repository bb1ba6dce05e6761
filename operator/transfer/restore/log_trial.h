// Runs every command of a log in a scratch node, so that a refused one is found before the target loses a key.
//
// The node gets only the keys of the base that commands can reach. If those exceed its memory, the trial halves them by
// their hashes and tries each half in a node of its own. Linked keys (log_survey.h) stay in one part.
#pragma once

#include "operator/transfer/restore/aof_commands.h"
#include "operator/transfer/restore/log_survey.h"
#include "operator/transfer/restore/scratch_node.h"

namespace guccho::transfer {

// A base of keys, and the commands that follow it.
struct ReplayedLog {
  using IsWanted = LogSurvey::IsWanted;

  uint64_t bytes = 0;  // of both, for the progress
  std::function<Status(KeySink&, Attempt&)> read_base;
  std::function<Status(const TakeCommand&, Attempt&)> read_commands;
  // Writes the commands on the wanted keys, as the restore will.
  std::function<Status(const IsWanted&, Feed&, Attempt&)> write_commands;
  IsWanted is_replayed = nullptr;  // null: the restore replays all keys
};

// The keys that commands can reach, before and after those commands.
struct TriedKeys {
  Census before;
  Census after;
};

// Fails at the first refused command. The error passes lacks_memory() if even the smallest part does not fit the node.
// `keys` may be null, which saves a snapshot of each part.
Status try_log(const ReplayedLog& log, const ScratchOptions& options, TriedKeys* keys, Attempt& attempt);

}  // namespace guccho::transfer
