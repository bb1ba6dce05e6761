// The jobs of commands that ask all nodes or all primaries. router.cc says which command gets which.
#pragma once

#include "node/runtime/router/forwarding/job.h"

namespace guccho::runtime::procedures {

// Empty if the command has no procedure of its own.
Procedure of_fanout(commands::Fanout fanout);

// ---- on_shards.cc ----
// FLUSHALL, FUNCTION LOAD and their kin.
Steps write_to_all(Job& job);
struct KeyCounts {
  struct Shard {
    Slot slot;
    int64_t keys = 0;
  };
  std::vector<Shard> shards;         // empty if the job has failed
  std::optional<Micros> commit_age;  // the least that a primary has told (locks/commit_times.h)

  int64_t total() const;
};
Steps count_keys(Job& job, KeyCounts& counts);
// On such a link, a command that lists keys waits for open writes (commands/keys/listing.h). An errand has the locks.
inline Purpose purpose_of_listing(const Job& job) {
  return job.errand ? Purpose::kCommands : Purpose::kAgedReads;
}
Steps dbsize(Job& job);
Steps randomkey(Job& job);
Steps wait(Job& job);
// A copy of the call for each primary that owns slots.
std::vector<Call> for_each_shard(const Job& job, const Message& message);

// ---- on_scan.cc ----
Steps scan(Job& job);
Steps keys(Job& job);

// ---- on_gather.cc ----
Steps gather(Job& job);

// ---- on_nodes.cc ----
// How long an answer waits for a node that it can do without.
inline constexpr Millis kNodePatience{1000};
// A question for each other member.
std::vector<Call> for_other_nodes(const Job& job, const std::string& request);
// Likewise with this node, which is asked over a link too.
std::vector<Call> for_all_nodes(const Job& job, const std::string& request);
// Sends the calls, then runs the client's command at this node and adds that as the last call.
Steps others_then_here(Job& job, std::vector<Call>& calls, std::optional<Millis> patience);
// The nodes whose calls are not ok(), each with the reason. Empty: none. A node without slots that the cluster agreed
// to have failed counts only if `all`.
std::string missed_nodes(const Job& job, std::span<const Call> calls, bool all);
// Answers `reply`, or names the missed_nodes().
void answer_for_nodes(Job& job, std::span<const Call> calls, bool all, std::string_view reply = "+OK\r\n");
// For the calls of others_then_here(): as above with this node's reply, or with its error if no node did it.
void answer_order(Job& job, std::span<const Call> calls, bool all);
// The command as it is, at each node.
Steps order(Job& job);
Steps lastsave(Job& job);

// ---- on_settings.cc ----
Steps config_set(Job& job);
// Whether a directive of this CONFIG SET is not about one node's address or files, and so goes to all nodes.
bool sets_shared_directive(std::span<const std::string_view> args);
// ACL SETUSER and DELUSER.
Steps change_users(Job& job);

// ---- on_clients.cc ----
Steps list_clients(Job& job);
// CLIENT KILL and UNBLOCK.
Steps end_clients(Job& job);
// Whether such a command names clients by IDs that mean nothing, or other clients, at other nodes.
bool names_clients_here(const Connection& c, const commands::CommandSpec& spec, std::span<const std::string_view> args);

// ---- on_logs.cc ----
// SLOWLOG and COMMANDLOG.
Steps read_command_log(Job& job);
Steps count_command_log(Job& job);
Steps acl_log(Job& job);

// ---- on_hot_keys.cc ----
Steps hot_key_session(Job& job);
Steps top_keys(Job& job);

// ---- on_info.cc ----
Steps info(Job& job);
Steps role(Job& job);

// ---- on_scripts.cc ----
Steps script_load(Job& job);
Steps script_flush(Job& job);
Steps script_exists(Job& job);
Steps kill(Job& job);
// Before EVALSHA and SCRIPT SHOW: gets the script from a member that has it.
Steps fetch_script(Job& job);
// Compiles the text in a reply to SCRIPT SHOW.
void keep_script(Job& job, const Call& shown);

// ---- on_channels.cc ----
Steps list_channels(Job& job);
Steps count_subscribers(Job& job);
Steps count_patterns(Job& job);
Steps spublish(Job& job);
// Asks the other nodes how many of their clients would get a message of PUBLISH or SPUBLISH.
Steps count_elsewhere(Job& job, bool sharded, std::string_view channel, uint64_t& count);
// PUBLISH at a node that was removed from its cluster.
Steps publish_at_member(Job& job);
// The count holds for each PUBLISH to the channel that the client can run now.
struct CountedReceivers {
  uint64_t client = 0;
  std::string_view channel;
  uint64_t count = 0;
};
// Before PUBLISH.
Steps count_receivers(Job& job, CountedReceivers& counted);

}  // namespace guccho::runtime::procedures
