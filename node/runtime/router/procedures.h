// What the router's jobs do. router.cc says which command gets which.
#pragma once

#include "node/runtime/router/job.h"

namespace guccho::runtime::procedures {

// ---- on_keys.cc ----
// The command as it is, at the owner of its first key.
Steps whole(Job& job);
// MGET and its kin: one message for each node.
Steps each_key(Job& job);
// BLPOP and its kin.
Steps blocking(Job& job);

// ---- on_transactions.cc ----
Steps watch(Job& job);
Steps exec(Job& job);
Steps exec_watched(Job& job);

// ---- on_shards.cc ----
// FLUSHALL, FUNCTION LOAD and their kin.
Steps write_to_all(Job& job);
Steps dbsize(Job& job);
Steps randomkey(Job& job);
Steps wait(Job& job);
// A copy of the call for each primary that owns slots.
std::vector<Call> for_each_shard(const Job& job, const Message& message);

// ---- on_scan.cc ----
Steps scan(Job& job);
Steps keys(Job& job);

// ---- on_nodes.cc ----
Steps info(Job& job);
Steps config_set(Job& job);
// Whether a directive of this CONFIG SET is about data, and so goes to all nodes.
bool sets_shared_directive(std::span<const std::string_view> args);
// How long an answer waits for a node that it can do without.
inline constexpr Millis kNodePatience{1000};
// A question for each other member.
std::vector<Call> for_other_nodes(const Job& job, const std::string& request);
// Answers OK, or names the nodes that did not do it. Nodes that the cluster agreed to have failed count if `all`.
void answer_for_nodes(Job& job, std::span<const Call> calls, bool all);

// ---- on_scripts.cc ----
Steps script_load(Job& job);
Steps script_flush(Job& job);
Steps script_exists(Job& job);
Steps kill(Job& job);
// Before EVALSHA and SCRIPT SHOW: gets the script from a member that has it.
Steps fetch_script(Job& job);
// The node's own job when it has met its cluster: gets the scripts and function libraries that the others have.
Steps copy_scripts(Job& job);

// ---- on_channels.cc ----
Steps list_channels(Job& job);
Steps count_subscribers(Job& job);
Steps count_patterns(Job& job);
Steps spublish(Job& job);
// Before PUBLISH.
Steps count_receivers(Job& job);
// Before SUBSCRIBE, its kin and CLIENT TRACKING, so that the client misses nothing that happens after the reply.
Steps open_relay(Job& job);

// ---- replica_reads.cc ----
// Before a read: finds out whether a replica has all that the client may have seen.
Steps verify_replica(Job& job);

}  // namespace guccho::runtime::procedures
