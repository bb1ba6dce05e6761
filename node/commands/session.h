// What commands may know and change of the connection that sent them. The runtime's connection is one of these; it is
// touched only by the connection's own worker, or by anybody inside the exclusive section.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "node/base/owned_words.h"
#include "node/base/port_role.h"
#include "node/base/time.h"
#include "node/base/types.h"
#include "node/commands/part.h"
#include "node/resp/writer.h"
#include "node/slots/slots.h"

namespace guccho::acl {
class User;
}

namespace guccho::commands {

struct CommandSpec;
struct MemberPorts;

// Which data a command may touch. Whoever runs it sees to it that no other thread does meanwhile.
enum class Reach : uint8_t {
  kSlot,    // one slot
  kKeys,    // the slots of the keys that it names
  kAll,     // all slots (SORT with patterns)
  kCopies,  // any keys, which all lie in one slot of a scratch keyspace
};

// The client of another node for which a router sends a command (CLUSTER ROUTER FOR).
struct RoutedClient {
  uint64_t id = 0;         // 0: none
  bool tracks = false;     // this node remembers the keys that the command reads
  uint32_t waited_ms = 0;  // for a peek: how long the client has been blocked
};

// The part of a session that travels with a command to another worker.
struct Caller {
  uint64_t client_id = 0;
  resp::Version resp = resp::Version::kResp2;
  bool readonly = false;      // READONLY was sent: a replica may serve reads
  bool asking = false;        // ASKING came before this command
  bool from_primary = false;  // the replication stream: no routing, no expiry decisions, no reply
  bool importing = false;     // see Session
  bool no_touch = false;      // CLIENT NO-TOUCH: reads leave the access clock alone
  bool router = false;        // came in on the router port
  bool of_router = false;     // see Session
  bool peeks = false;         // see Session
  bool wants_ages = false;    // see Session
  bool tls = false;           // with the next two: which address of another node it is told
  bool ipv6 = false;
  uint16_t listener = 0;
  uint16_t worker = 0;        // the connection's
  Database db = {};
  Reach reach = Reach::kSlot;
  bool any_keys = false;      // it takes the cluster for one server: its keys may lie in several slots
  uint32_t receipt = 0;       // see Session
  // The reply is kept under this number of a router's session (outcomes/outcomes.h). Number 0: it is not.
  uint64_t kept_session = 0;
  uint64_t kept_number = 0;
  uint64_t lock = 0;          // of the part that it belongs to (part.h)
  uint64_t routed_for = 0;    // see RoutedClient
  uint32_t waited_ms = 0;     // likewise
  bool tracked = false;       // the keys that it reads are remembered for this client (CLIENT TRACKING)
  bool in_exec = false;       // inside EXEC
  bool in_script = false;     // called by a script
  bool may_block = true;      // false inside EXEC and scripts, and for the replication stream
  std::shared_ptr<const acl::User> user = nullptr;  // whose rules bind what a script does; null: it may do everything

  // The client that client-side caching sees.
  uint64_t origin() const { return routed_for != 0 ? routed_for : client_id; }
  // A peek that keeps a client's place among those who wait for a key, and reserves the key when its turn has come.
  bool stands_in_line() const { return peeks && routed_for != 0; }
};

// A command that waits for EXEC, with copies of its arguments.
struct QueuedCommand {
  const CommandSpec* spec;
  OwnedWords args;
};

// Set to true by whichever worker changes a watched key; read by EXEC.
using WatchFlag = std::shared_ptr<std::atomic<bool>>;

struct WatchedKey {
  Database db;
  std::string name;
  friend auto operator<=>(const WatchedKey&, const WatchedKey&) = default;
};

// An FT command of a transaction. It needs all shards, so it runs after the commit.
struct QueuedSearch {
  QueuedCommand command;
  size_t place = 0;  // how many of the other commands precede it
};

struct Transaction {
  bool active = false;    // between MULTI and EXEC or DISCARD
  bool poisoned = false;  // a command was refused while queueing: EXEC answers EXECABORT
  std::vector<QueuedCommand> queue;
  std::vector<QueuedSearch> searches;
  size_t queued_bytes = 0;
  uint32_t flags_of_any = 0;  // of the queued commands, with those that a script's head adds
  uint32_t flags_of_all = ~uint32_t{0};
  WatchFlag watch_broken;  // null: nothing is watched
  std::vector<WatchedKey> watched_keys;  // ascending
  bool watches_elsewhere = false;        // the router has some of them watched at another node
  std::optional<Slot> first_slot;        // of the queued commands
  bool spans_primaries = false;          // when the commands were queued
  Part part;
};

// What a connection subscribed to. Made with its first subscription; copies of a session are for show and share it.
struct Subscriptions {
  std::set<std::string, std::less<>> channels;
  std::set<std::string, std::less<>> patterns;
  std::set<std::string, std::less<>> shard_channels;
  bool empty() const { return channels.empty() && patterns.empty() && shard_channels.empty(); }
};

// CLIENT TRACKING ON, with its options.
struct Tracking {
  bool broadcast = false;  // BCAST: told about all keys with one of the prefixes
  bool opt_in = false;     // remembers keys only after CACHING YES
  bool opt_out = false;    // remembers keys except after CACHING NO
  bool no_loop = false;    // not told about its own changes
  bool caching = false;    // CACHING YES or NO came before the command that runs next
  bool broken = false;     // the connection that invalidations are redirected to is gone
  uint64_t redirect = 0;   // id of that connection; 0: none
  uint16_t redirect_worker = 0;
  NodeId redirect_node;        // null: this one
  bool read_by_script = false;  // at another node, so this one does not know all the keys
  std::vector<std::string> prefixes;

  // Whether the keys that the next command reads are to be remembered.
  bool remembers() const { return !broadcast && !(opt_in && !caching) && !(opt_out && caching); }
};

// CLIENT MAINT_NOTIFICATIONS.
enum class Maintenance : uint8_t {
  kOff,
  kOn,
  kWithoutEndpoint,  // the client has asked for notifications that name no other node
};
enum class ReplyMode : uint8_t { kOn, kOff, kSkipNext, kSkipThis };  // this: of the command that runs
enum class SessionKind : uint8_t { kNormal, kReplica, kMonitor, kPubsub, kPrimary };

struct Session {
  uint64_t id = 0;
  std::string name;          // CLIENT SETNAME
  std::string library_name;  // CLIENT SETINFO
  std::string library_version;
  std::string sentinel_name;  // of the primary that it has last asked SENTINEL for
  // On the Sentinel port: what its last answer or event was made from (connection/sentinel_map.h).
  std::shared_ptr<const std::vector<MemberPorts>> member_ports;
  std::shared_ptr<const acl::User> user;  // null: not a client of ours, may do everything
  std::string address;                    // "ip:port" of the client
  std::string local_address;
  int fd = -1;
  SessionKind kind = SessionKind::kNormal;
  resp::Version resp = resp::Version::kResp2;
  ReplyMode reply_mode = ReplyMode::kOn;
  bool sent_anyhow = false;  // the command that runs answered by messages, which CLIENT REPLY does not hold back
  bool authenticated = false;
  bool gave_sentinel_password = false;  // see connection/sentinel.h
  bool readonly = false;
  bool asking = false;  // for the next command only
  bool no_evict = false;
  bool takes_redirects = false;  // CLIENT CAPA redirect; only CLIENT LIST and KILL look at it
  Maintenance maintenance = Maintenance::kOff;
  bool no_touch = false;
  bool tls = false;
  bool ipv6 = false;
  uint16_t listener = 0;  // the port of the listener that it came through; 0: none
  bool router = false;  // came in on the router port, or on the port of `port_role`
  PortRole port_role = PortRole::kPrimary;
  bool of_router = false;  // the router of a member, which speaks for its clients (CLUSTER ROUTER HELLO)
  // Such a router, whose user may also replicate. Its node has applied the limits for one client already, and to close
  // this connection would harm all the clients that share it.
  bool trusted_router = false;
  // Its BLPOP and BZPOPMIN take nothing, and answer when one of their keys exists (CLUSTER ROUTER PEEK).
  bool peeks = false;
  // After a recent commit in their slots, its MGET, EXISTS and TOUCH answer with a map of one pair: the commit's age in
  // microseconds, and the reply (CLUSTER ROUTER AGES, locks/commit_times.h). Only routers of 0.5.0 send these commands
  // here. Reads of all keys wait for open writes on such a connection, and tell the age too.
  bool wants_ages = false;
  RoutedClient routed_for;  // for the next command or transaction only
  // The source of a move (CLUSTER IMPORTSLOTS OPEN). It writes to the slots that arrive, and to no others. Its writes
  // are applied as those of a primary are on a replica, and its node has applied the limits and rights of clients.
  bool importing = false;
  // A restore or an import (CLUSTER INTAKE ATTACH). Its commands run as a primary's, while the mark has this run.
  uint64_t intake_run = 0;
  bool is_trusted() const { return trusted_router || importing || intake_run != 0; }
  Database db;
  uint32_t receipt = 0;  // what the log says when its blocking command takes an element; 0: nothing
  bool close_after_reply = false;
  Transaction transaction;
  std::shared_ptr<Subscriptions> subscriptions;  // null: none
  std::shared_ptr<Tracking> tracking;            // null: off
  // The router has found the connection that the next CLIENT TRACKING names for REDIRECT at this other node.
  std::optional<NodeId> redirect_found_at;

  // For CLIENT LIST and INFO.
  UnixMillis created{};
  UnixMillis last_interaction{};
  const CommandSpec* last_command = nullptr;
  uint64_t commands = 0;
  size_t query_buffer_used = 0;
  size_t query_buffer_free = 0;
  size_t output_buffer_used = 0;
  size_t output_queue_length = 0;
  size_t output_queue_bytes = 0;
  uint16_t worker = 0;   // home worker
  bool blocked = false;  // waits in a blocking command
};

}  // namespace guccho::commands
