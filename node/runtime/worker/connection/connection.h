// A client connection: it decides when its socket is read and written, when its commands run, and when it ends.
//
// Commands that run at this node take effect in the order sent, and all replies leave in that order. The router
// keeps that order for the commands that it sends to other nodes (router/forwarding/pipelines.h).
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "node/base/memory_limit.h"
#include "node/commands/command.h"
#include "node/commands/session.h"
#include "node/net/poller.h"
#include "node/net/stream.h"
#include "node/resp/buffer.h"
#include "node/runtime/worker/connection/client_socket.h"
#include "node/runtime/worker/connection/client_state.h"
#include "node/runtime/worker/connection/command_handler.h"
#include "node/runtime/worker/connection/memory_gate.h"
#include "node/runtime/worker/connection/replies.h"
#include "node/runtime/worker/connection/request_reader.h"
#include "node/runtime/worker/core/worker_state.h"
#include "node/slots/slots.h"
#include "node/store/key.h"
#include "node/store/table.h"

namespace guccho::runtime {

class ConnectionTable;
class ReadAhead;

// Why a connection takes no further commands at the moment.
enum class Hold : uint8_t {
  kNone,
  kDrain,      // a barrier, or too many commands under way: until all outstanding replies are there
  kDeferred,   // a command's reply comes later (WAIT, CLUSTER ..., SHUTDOWN)
  kExclusive,  // waits for the exclusive section, or for ConnectionTable::release_later()
  kPartition,  // its next command waits for a partition that another worker holds
  kPaused,     // CLIENT PAUSE, a manual failover, or a lack of memory
  kOutput,     // too much is unsent: until the client reads. Its input is still read, since it may write first
};

class Connection final : public EventHandler, public ClientState {
 public:
  // On the router port, where replies come from the memory of other nodes: no command runs while so much is unsent,
  // and so few are under way that replies of the recent size would take no more either.
  static constexpr size_t kMostRouted = 32 * 1024 * 1024;
  static constexpr uint32_t kFirstWindow = 32;

  // The connections of one worker share it.
  struct Uses {
    ConnectionTable& connections;
    MemoryGate& memory_gate;
    ReadAhead& read_ahead;
    CommandHandler& handler;
  };
  Connection(WorkerState& home, const Uses& uses, net::Stream stream);

  WorkerState& home() const { return home_; }
  const Uses& uses() const { return uses_; }

  void on_events(uint32_t events) override;
  bool serves_clients() const override { return true; }

  // ---- replies ----
  // The reply for a reserved place.
  void fill_reply(uint64_t sequence, std::string_view bytes);
  // The same from the mailbox, whose batch is not read again.
  void take_reply(uint64_t sequence, std::string_view bytes);
  bool has_outstanding() const { return !replies.outstanding().empty(); }
  // After a command that ran at this worker: for a router port, its reply waits for its messages and events.
  void note_published() {
    if (const pubsub::Ticket ticket = home_.take_bus_ticket(); ticket != 0 && (router || of_router))
      bus_tickets.message = ticket;
  }
  // Bytes outside of the reply order (MONITOR lines).
  void push_output(std::string_view bytes);
  // A message of pub/sub or of client-side caching: goes ahead of replies that are outstanding. Between commands only;
  // within the turn of a script that takes long it may wait for the end of its command.
  void push_message(std::string_view bytes);

  // The same, but behind the replies that are outstanding.
  void push_behind_replies(std::string_view bytes);
  // After its commands have run.
  void push_late_messages() {
    if (!late_messages_.empty()) [[unlikely]]
      push_message(std::exchange(late_messages_, {}));
  }

  // All output so far is judged (output_gate.h).
  void end_use_of_data() {
    if (hold_ != Hold::kDeferred && hold_ != Hold::kExclusive) replies.end_use_of_data();
  }

  // ---- holding ----
  void hold(Hold reason) { hold_ = reason; }
  Hold held() const { return hold_; }
  // Holds the connection if too many replies are outstanding, or more than `allowance` bytes are unsent.
  bool hold_for_replies(size_t allowance) {
    const bool holds = replies.outstanding().size() >= window ||
                       (replies.bytes() >= allowance && replies.bytes() >= most_output());
    if (holds) hold_ = has_outstanding() ? Hold::kDrain : Hold::kOutput;
    return holds;
  }
  // Ends a hold and goes on with what is in the query buffer.
  void release();

  // Writes what can be written, about `most` bytes; the rest when the socket is reported ready again. False when the
  // connection is to be closed.
  bool flush(size_t most = ClientSocket::kMostWritten);
  void close_soon();
  // Nothing of this client is under way, as far as can be seen from here.
  bool at_rest() const;
  bool closing() const { return closing_; }

  // ---- the client's end (connection_end.cc) ----
  // The last byte of input was read.
  void end_input();
  // Ends a wait that nobody would see the end of. For a connection whose client has closed its side.
  void stop_waiting();
  // The node stops: the commands that have arrived are the last ones.
  void stop_reading();
  // Its router has given it up: no further command runs, and it ends when those that were taken have.
  void abandon();
  // A command runs, or a reply has not left yet.
  bool owes_replies() const;

  // The connection becomes a replica's: its stream leaves, with output that was not yet sent and input not yet read.
  net::Stream take_stream(std::string& unsent, std::string& unread);

  void update_usage();
  // What it takes of maxmemory-clients.
  size_t memory();
  void shrink_buffers();

  // ---- under a memory limit (connection_memory.cc) ----
  // Frees the buffers that are empty.
  void free_buffers();
  // A held connection may read again once memory is less short.
  void read_again();
  // For `time`, the client has not read its replies, or has not gone on with a long request.
  bool is_stalled(Millis time) const;
  bool is_deadlocked(Millis time) const;
  void close_for_memory(std::string_view why);

  ClientSocket socket;
  RequestReader requests{*this};
  Replies replies{*this};

 private:
  bool reads() const { return !socket.input_ended() && (hold_ == Hold::kNone || reads_while_held()); }
  void place_reply(uint64_t sequence, std::string_view bytes, ReplyOrder::Source source);
  // connection_memory.cc
  bool reads_while_held() const;
  bool waits_for_reader() const { return hold_ == Hold::kOutput; }
  size_t most_output() const;
  // False: the connection is closed.
  bool make_room_for(size_t bytes);
  void update_interest();

  WorkerState& home_;
  const Uses& uses_;
  Hold hold_ = Hold::kNone;
  bool closing_ = false;
  std::string late_messages_;  // they came while its script ran
};

}  // namespace guccho::runtime
