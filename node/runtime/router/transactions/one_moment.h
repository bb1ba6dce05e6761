// Reads of all primaries that show one moment: KEYS, DBSIZE, RANDOMKEY and the queries of search.
//
// Such a read first runs without locks, and the owners tell the age of their last commit (locks/commit_times.h). If a
// commit came during the read, the read runs again, and the third time under primary locks.
#pragma once

#include "node/runtime/router/transactions/coordinator.h"

namespace guccho::runtime::procedures {

struct ReadOfAll {
  // It sets `is_final` if it has seen one moment, or has failed.
  std::function<Steps(bool& is_final)> unlocked;
  // It may run several times. If the locks cannot be taken at all, the result of `unlocked` stays.
  Span::Body locked;
};
Steps read_at_one_moment(Job& job, Coordinator& coordinator, const ReadOfAll& read, Status& status);

// KEYS, DBSIZE and RANDOMKEY.
Steps list_at_one_moment(Job& job, Coordinator& coordinator);

}  // namespace guccho::runtime::procedures
