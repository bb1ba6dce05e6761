// Runs writes in a guccho-node of this program's own, for commands that the target must not see or cannot repeat.
#pragma once

#include "operator/transfer/keys/key_sink.h"
#include "operator/transfer/store/spool.h"
#include "operator/transfer/target/rights.h"

namespace guccho::transfer {

struct ScratchOptions {
  uint64_t memory_limit = 0;  // of the node's process, in bytes; 0: what this machine can spare
  uint64_t maxmemory = 0;
};

// The node listens on loopback with a random password, and expires nothing.
Status try_in_scratch_node(const Writes& write, Attempt& attempt, const ScratchOptions& options);
// Also returns a snapshot of the result.
Result<Spool> run_in_scratch_node(const Writes& write, Attempt& attempt, const ScratchOptions& options);
// For an error of these two.
bool lacks_memory(const Error& error);

Status read_spooled_snapshot(const Spool& snapshot, KeySink& sink, const Run& run);

}  // namespace guccho::transfer
