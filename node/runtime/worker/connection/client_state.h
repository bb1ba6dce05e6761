// What the worker's parts and the router note about one client, beside the Session that commands see.
#pragma once

#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "node/commands/session.h"
#include "node/net/output_limit.h"
#include "node/replication/replica_hello.h"
#include "node/runtime/state/bus_outbox.h"
#include "node/runtime/worker/core/wait_state.h"

namespace guccho::runtime {

struct ClientState : commands::Session {
  // Commands of one connection that may be under way at other nodes; above it the connection is not read.
  static constexpr size_t kMaxOutstanding = 4096;

  // The reply of the command that runs is not sent (CLIENT REPLY).
  bool muted() const { return reply_mode == commands::ReplyMode::kOff || reply_mode == commands::ReplyMode::kSkipThis; }
  // Nothing that was said before matters for the next command.
  bool is_plain() const {
    return !transaction.active && reply_mode == commands::ReplyMode::kOn && !asking && !no_touch &&
           tracking == nullptr && intake_run == 0 && routed_for.id == 0;
  }
  // The command that Hold::kPaused keeps back is a blocking one.
  bool paused_command_blocks = false;

  // For WAIT: whether a command that may write came since note_logged(), and the end of the replication log then.
  bool wrote = false;
  int64_t written_until = 0;
  // NodeState::term() at its first write since the last WAIT. In another term, this node may lack that write.
  std::optional<uint64_t> written_in_term;
  bool has_waited = true;
  // All that this connection wrote is before `head`.
  void note_logged(int64_t head, uint64_t term) {
    if (wrote) written_until = head;
    if (wrote && std::exchange(has_waited, false)) written_in_term = term;
    routed.wrote_here |= wrote;
    wrote = false;
  }

  // For OutputGate. The output is `cleared` bytes that may leave, `waiting` bytes, and a rest that was not judged yet.
  struct Durability {
    size_t cleared = 0;
    size_t waiting = 0;
    int64_t position = 0;             // of the replication log, which the waiting bytes need
    bool waiting_wrote = false;       // they may answer a write
    bool wrote = false;               // the rest may
    bool waiting_shows_data = false;  // of this node
    BusTickets tickets = {};          // which the waiting bytes need
    uint64_t waiting_since = 0;       // in nanoseconds
  };
  Durability durability;
  BusTickets bus_tickets;  // other nodes may not have confirmed these yet
  pubsub::Ticket last_subscription = 0;

  // Of a router's link whose replies to writes are kept (outcomes/outcomes.h).
  struct Numbering {
    uint64_t session = 0;     // 0: none
    uint64_t next = 1;        // the request that is dispatched now
    uint64_t kept = 0;        // for Caller::kept_number
    bool keeps_read = false;  // an empty request came before it
  };
  Numbering numbering;
  // Of a router's link: so many bytes at the front of the output answer steps with Part::kUnhurried.
  size_t unhurried_bytes = 0;
  bool is_only_unhurried = false;  // the output before the open transaction
  bool has_broken_chain = false;   // of a router's link: see resp::kFollowsInChain

  // Bookkeeping of the router.
  struct Routed {
    struct Written {
      uint32_t node = 0;          // Upstream::number()
      DataGeneration generation;  // of the node's data at the first write; another one may lack that write
    };
    std::vector<Written> wrote_at;     // for WAIT
    std::vector<uint16_t> read_slots;  // of its last reads in lanes (Lanes::may_follow_reads)
    uint32_t in_lanes = 0;             // commands
    uint32_t in_pipeline = 0;          // likewise
    uint32_t reads_to_keep = 0;
    UnixMillis flushed_at{};     // while commands waited in its pipeline
    bool sends_batches = false;  // it had all its replies when its last commands were dispatched
    bool gathers = false;        // its job may take further commands, and all others wait (Forwarder::may_join)
    bool read_replica = false;   // since it last had nothing outstanding
    bool keeps_order = false;    // likewise: it has had a command that later ones must not overtake
    bool has_published = false;  // other nodes may not have confirmed its last PUBLISH
    bool wrote_here = false;
    bool lost_writes = false;  // the last WAIT found one of those nodes replaced
  };
  Routed routed;
  uint32_t window = kMaxOutstanding;  // how many commands may be under way
  // The other end is this worker's own router. It is no client: nobody lists, counts or closes it.
  bool internal = false;

  // Bookkeeping of the worker.
  bool counted_as_router = false;  // and not for maxclients
  bool link_watched = false;       // net/link_watch.h
  bool in_flush_list = false;
  uint64_t routes_version = 0;  // by which the last command of the router port that had to leave was sent
  bool awaits_moving = false;   // see maintenance.h
  UnixMillis moving_until{};    // the end that its last MOVING named
  net::OutputLimit<UnixMillis> output_limit;
  size_t counted_memory = 0;  // of memory(), in the worker's sum
  replication::ReplicaHello replica_hello;
  // The partition in which its last blocking command waits, or waited, and the state of that command.
  static constexpr uint16_t kNowhere = 0xffff;
  uint16_t blocked_at = kNowhere;
  std::shared_ptr<WaitState> blocked_state;
  // The last command that has waited for a partition.
  struct PartitionWait {
    uint64_t after_commands = 0;
    uint64_t since = 0;  // by nanos_now()
  };
  PartitionWait partition_wait;
};

}  // namespace guccho::runtime
