// Which of a connection's waiting commands leave together. Pure.
//
// A *wave* is the commands that are under way at one time. The next wave begins when all of them have their results.
#pragma once

#include <cstdint>
#include <span>

#include "node/cluster/view.h"

namespace guccho::runtime {

// A command of one slot.
struct Upcoming {
  cluster::NodeIndex owner = cluster::kNoNode;  // 0: this node
  bool writes = false;
  bool is_simple = false;  // one request without state of its client, which no script runs
  bool is_alone = false;   // it has met an obstacle, or needs a job
  uint32_t bytes = 0;
};

struct Wave {
  enum class Kind : uint8_t {
    kAlone,   // one command, which waits in its slot's lane if it must
    kChain,   // commands of one owner, which keeps their order
    kReads,   // reads of several owners. Those behind a read that has seen a young write are repeated
    kCommit,  // commands of several owners that share one transaction
  };
  Kind kind = Kind::kAlone;
  size_t size = 1;
  friend bool operator==(const Wave&, const Wave&) = default;
};

using UpcomingCommands = std::span<Upcoming* const>;

// The longest wave without a transaction. `commands` must not be empty.
Wave next_wave(UpcomingCommands commands);

struct CommitChoice {
  bool pays = false;
  size_t size = 0;  // of the transaction, or else of the commands for which the question need not be asked again
};
// Whether one transaction costs less than the waves that it replaces. So many pipelines of the worker have commands.
CommitChoice choose_commit(UpcomingCommands commands, size_t busy_pipelines);

}  // namespace guccho::runtime
