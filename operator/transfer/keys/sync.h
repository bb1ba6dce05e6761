// A replica's side of PSYNC, with Redis, Valkey or Guccho.
#pragma once

#include <functional>

#include "operator/transfer/client/connection.h"

namespace guccho::transfer {

// A place in a primary's stream.
struct Position {
  std::string history = "?";  // the replication ID; "?": none
  int64_t offset = -2;        // bytes of the history so far
};

struct SyncAnswer {
  bool is_full = false;  // a snapshot comes first
  Position position;
};

enum class Wanted : bool { kSnapshot, kStream };

Status greet_as_replica(Connection& server, Wanted wanted);
// In two steps, so that several servers can be asked at once.
Status ask_for_sync(Connection& server, const Position& from = {});
Result<SyncAnswer> read_sync_answer(Connection& server, const Position& from = {});
// Managed services refuse PSYNC, and so may a user's rules.
bool is_sync_refusal(const Error& error);
// After a full answer. An error of `take` is returned as it is.
Status read_snapshot(Connection& server, const std::function<Status(std::string_view)>& take);

}  // namespace guccho::transfer
