// The jobs of commands on keys, and of transactions. router.cc says which command gets which.
#pragma once

#include "node/runtime/router/transactions/coordinator.h"
#include "node/runtime/router/transactions/span_commands.h"

namespace guccho::runtime::procedures {

// ---- on_keys.cc ----
// The command as it is, at the owner of its first key.
Steps whole(Job& job, Coordinator& coordinator);
// BLPOP and its kin.
Steps blocking(Job& job, Coordinator& coordinator);
// XREAD's "$", and "+" at an empty stream, mean another entry each time that the command is sent. This puts the ID of
// the stream's last entry in their place. It leaves other commands as they are. `failed`: the job has its answer.
Steps pin_stream_positions(Job& job, bool& failed);

// ---- on_each_key.cc ----
// MGET and its kin.
Steps each_key(Job& job, Coordinator& coordinator);
// Whether a read without locks has seen one moment at which none of the keys existed.
Steps prove_absent(Job& job, Words keys, bool& are_absent);

// ---- on_spans.cc: as whole() and blocking(), for keys of several primaries ----
Steps across(Job& job, Coordinator& coordinator);
Steps blocking_across(Job& job, Coordinator& coordinator);

// ---- on_transactions.cc ----
Steps watch(Job& job, Coordinator& coordinator);
Steps exec(Job& job, Coordinator& coordinator);
Steps exec_watched(Job& job, Coordinator& coordinator);
// Commands about the connection or about this node run here, once the other nodes have run the rest.
bool runs_here(const commands::CommandSpec& spec);
// The command names all its slots, and no reply decides what it does.
bool is_simple(const commands::QueuedCommand& q);

// ---- on_pipelines.cc ----
// Whether a job of each_key() or exec() can run further commands or transactions, and this one among them.
bool may_lead(const Job& job);
bool may_follow(const Job& job, const commands::CommandSpec& spec, Words args);
bool may_follow(const Job& job, const commands::Transaction& transaction);
// Runs the job's command and its followers in one transaction. It answers all of them or none.
Steps commit_pipeline(Job& job, Coordinator& coordinator);

}  // namespace guccho::runtime::procedures
