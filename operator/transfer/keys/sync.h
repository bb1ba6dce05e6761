// The steps of PSYNC over a transfer's connection.
#pragma once

#include <functional>

#include "node/net/psync.h"
#include "operator/transfer/client/connection.h"

namespace guccho::transfer {

using Position = net::StreamPosition;
using net::SyncAnswer;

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
