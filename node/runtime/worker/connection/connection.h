// A client connection: reads, parses, keeps the order of replies, and hands commands to its worker.
//
// Order: commands of one slot take effect in the order sent, replies leave in the order sent;
// commands about the connection, transactions, and node-wide commands are barriers. Commands of different slots may
// run on different workers at the same time.
#pragma once

#include <array>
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
#include "node/net/output_limit.h"
#include "node/net/poller.h"
#include "node/net/stream.h"
#include "node/replication/replica_hello.h"
#include "node/resp/batch.h"
#include "node/resp/buffer.h"
#include "node/resp/parser.h"
#include "node/runtime/worker/connection/command_handler.h"
#include "node/runtime/worker/connection/memory_gate.h"
#include "node/runtime/worker/connection/reply_order.h"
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
  kExclusive,  // waits for the exclusive section, or for Clients::release_later()
  kPaused,     // CLIENT PAUSE, a manual failover, or a lack of memory
  kOutput,     // too much is unsent: until the client reads. Its input is still read, since it may write first
};

class Connection final : public EventHandler, public commands::Session {
 public:
  // Commands of one connection that may be under way on other workers; above it the connection is not read.
  static constexpr size_t kMaxOutstanding = 4096;
  // On the router port, where replies come from the memory of other nodes: no command runs while so much is unsent,
  // and so few are under way that replies of the recent size would take no more either.
  static constexpr size_t kMostRouted = 32 * 1024 * 1024;
  // In place of proto-max-bulk-len, which the router's own node has applied.
  static constexpr uint64_t kMostRoutedBulk = uint64_t{4} << 30;
  static constexpr uint32_t kFirstWindow = 32;
  static constexpr size_t kReadChunk = 16 * 1024;
  // A connection reads so little until one read fills it. Most connections of a pool never send more at once.
  static constexpr size_t kFirstRead = 1024;
  // A larger argument is read straight to its full size.
  static constexpr size_t kBigArgument = 32 * 1024;
  // Read at a time while writers wait for memory.
  static constexpr size_t kSmallRead = 2 * 1024;
  // Read in one turn of the loop otherwise: commands that run in one go. And written in one: a fast reader would hold
  // the worker until it has all of a large reply.
  static constexpr size_t kMostRead = 32 * 1024;
  static constexpr size_t kMostWritten = 256 * 1024;

  // After a request of this size, the next ones are read in long stretches through the worker's spare buffer. Many
  // short arguments gain nothing by that, and a request above kLongRead goes into a buffer of its own size.
  static constexpr size_t kLongRequest = 8 * 1024;
  static constexpr size_t kLongArgument = 256;  // on average
  static constexpr size_t kLongRead = 320 * 1024;

  // The connections of one worker share it.
  struct Uses {
    ConnectionTable& connections;
    MemoryGate& memory_gate;
    ReadAhead& read_ahead;
    CommandHandler& handler;
  };
  Connection(WorkerState& home, const Uses& uses, net::Stream stream);
  ~Connection() override;

  void on_events(uint32_t events) override;
  bool serves_clients() const override { return true; }
  // The reply of the command that runs is not sent (CLIENT REPLY).
  bool muted() const { return reply_mode == commands::ReplyMode::kOff || reply_mode == commands::ReplyMode::kSkipThis; }
  // Nothing that was said before matters for the next command.
  bool is_plain() const {
    return !transaction.active && reply_mode == commands::ReplyMode::kOn && !asking && !no_touch &&
           tracking == nullptr && intake_run == 0;
  }
  // A command of this connection runs: its buffers must be left alone.
  bool processing() const { return processing_; }
  // Dispatches what has been read, as far as it may.
  void process();
  // Parses the head of what has been read for a process() later in this turn. False: there is nothing to parse, or
  // process() would not run it now.
  bool look_ahead(Ahead& ahead);

  // ---- replies ----
  // Where the reply of the command that runs now goes: behind everything that is outstanding, or nowhere while replies
  // are off (CLIENT REPLY).
  resp::Buffer& reply_target() {
    if (muted()) [[unlikely]]
      return muted_target();
    return pending_.empty() ? out_ : pending_.behind();
  }
  // Reserves the next place in the reply order for a reply that comes from elsewhere.
  uint64_t reserve_reply() { return pending_.reserve(muted()); }
  // Around a command that runs while replies are off: one that turns them on is answered, and one that (un)subscribes.
  void begin_muted() {
    sent_anyhow = false;
    if (unsent_) unsent_->clear();
  }
  void end_muted();
  // The reply for a reserved place.
  void fill_reply(uint64_t sequence, std::string_view bytes);
  // The same from another worker, whose batch is not read again.
  void take_reply(uint64_t sequence, std::string_view bytes);
  bool has_outstanding() const { return !pending_.empty(); }
  size_t outstanding() const { return pending_.size(); }
  // The place that reserve_reply() would reserve now.
  uint64_t next_sequence() const { return pending_.next(); }
  // Bytes outside of the reply order (MONITOR lines).
  void push_output(std::string_view bytes);
  // A message of pub/sub or of client-side caching: goes ahead of replies that are outstanding. Between commands only;
  // within the turn of a script that takes long it may wait for the end of its command.
  void push_message(std::string_view bytes);

  // The same, but behind the replies that are outstanding.
  void push_behind_replies(std::string_view bytes);

  // ---- holding ----
  void hold(Hold reason) { hold_ = reason; }
  Hold held() const { return hold_; }
  // Ends a hold and goes on with what is in the query buffer.
  void release();

  // Writes what can be written, about `most` bytes; the rest when the socket is reported ready again. False when the
  // connection is to be closed.
  bool flush(size_t most = kMostWritten);
  bool is_output(const resp::Buffer& buffer) const { return &buffer == &out_; }
  // The output has a gap for `bytes` before its last two bytes. With `may_write`, the socket takes as much as it can
  // straight from `bytes`. Only the rest is copied.
  void fill_gap(std::string_view bytes, bool may_write);
  bool wants_flush() const { return !out_.empty(); }
  void close_soon();
  // Nothing of this client is under way, as far as can be seen from here.
  bool at_rest() const;
  bool closing() const { return closing_; }

  // ---- the client's end (connection_end.cc) ----
  // The client has closed its side. Its commands still run.
  bool client_closed() const { return client_closed_; }
  // Ends a wait that nobody would see the end of. For a connection with client_closed().
  void stop_waiting();
  // The node stops: the commands that have arrived are the last ones.
  void stop_reading();
  // Its router has given it up: no further command runs, and it ends when those that were taken have.
  void abandon();
  // A command runs, or a reply has not left yet.
  bool owes_replies() const;
  // The command that Hold::kPaused keeps back is a blocking one.
  bool paused_command_blocks = false;

  // The connection becomes a replica's: its stream leaves, with output that was not yet sent and input not yet read.
  net::Stream take_stream(std::string& unsent, std::string& unread);

  size_t output_bytes() const { return out_.size() + pending_.bytes(); }
  size_t output_room() const { return out_.capacity() + pending_.bytes(); }
  void update_usage();
  // What it takes of maxmemory-clients.
  size_t memory();
  void shrink_buffers();

  // ---- under a memory limit (connection_memory.cc) ----
  // When the next command first lacked memory, by nanos_now(): now, if it has not before.
  uint64_t waits_for_memory_since();
  MemoryGate::Verdict admit_transaction(const commands::CommandSpec& exec);
  // Whether the command with this number had its room promised while it arrived. It does not wait for room again: the
  // buffers of such commands may be all that keeps writers waiting.
  bool was_admitted(uint64_t command) const {
    return command == admitted_command_ && memory_pressure() != Pressure::kFull;
  }
  size_t query_bytes() const { return query_.size(); }
  uint64_t promised_bytes() const { return request_room_.bytes(); }
  // Commands from `sequence` on wait at worker `at` until this client has read (held_commands.h).
  void note_deferred(uint16_t at, uint64_t sequence);
  void resume_deferred();
  // Frees the buffers that are empty.
  void free_buffers();
  // A held connection may read again once memory is less short.
  void read_again();
  // For `time`, the client has not read its replies, or has not gone on with a long request.
  bool is_stalled(Millis time) const;
  bool is_deadlocked(Millis time) const;
  void close_for_memory(std::string_view why);

  // For WAIT: whether a command that may write came since note_logged(), and the end of the replication log then.
  bool wrote = false;
  int64_t written_until = 0;
  // All that this connection wrote is before `head`.
  void note_logged(int64_t head) {
    if (wrote) written_until = head;
    routed.wrote_here |= wrote;
    wrote = false;
  }

  // For OutputGate. The output is `cleared` bytes that may leave, `waiting` bytes, and a rest that was not judged yet.
  struct Durability {
    size_t cleared = 0;
    size_t waiting = 0;
    int64_t position = 0;        // of the replication log, which the waiting bytes need
    bool waiting_wrote = false;  // they may answer a write
    bool wrote = false;          // the rest may
    bool waiting_shows_data = false;  // of this node
  };
  Durability durability;
  // The command that is dispatched now reads or writes this node's data.
  void note_use_of_data() { data_used_until_ = pending_.next() + 1; }
  // Whether output that was not judged yet, or is still to come, may tell of this node's data.
  bool shows_data() const { return data_used_until_ != 0; }
  // All output so far is judged.
  void end_use_of_data() {
    const bool answered = pending_.empty() || pending_.first() >= data_used_until_;
    if (answered && hold_ != Hold::kDeferred && hold_ != Hold::kExclusive) data_used_until_ = 0;
  }

  // Of a router's link whose replies to writes are kept (outcomes/outcomes.h).
  struct Numbering {
    uint64_t session = 0;     // 0: none
    uint64_t next = 1;        // the request that is dispatched now
    uint64_t kept = 0;        // for Caller::kept_number
    bool keeps_read = false;  // an empty request came before it
  };
  Numbering numbering;
  size_t ready_bytes() const { return out_.size(); }

  // Bookkeeping of the router.
  struct Routed {
    std::vector<uint32_t> wrote_at;  // for WAIT: Upstream::number() of the nodes
    std::vector<uint16_t> read_slots;  // of its last reads in lanes (Lanes::may_follow_reads)
    uint32_t in_lanes = 0;           // commands
    uint32_t reads_to_keep = 0;
    bool read_replica = false;       // since it last had nothing outstanding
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
  bool handed_over = false;  // commands to other workers since the last flush
  // By which routes the last of these were sent, or the last command of the router port that had to leave.
  uint64_t routes_version = 0;
  bool flush_deferred = false;
  net::OutputLimit<UnixMillis> output_limit;
  size_t counted_memory = 0;  // of memory(), in the worker's sum
  replication::ReplicaHello replica_hello;
  // The worker where its last blocking command waits, or waited.
  static constexpr uint16_t kNowhere = 0xffff;
  uint16_t blocked_at = kNowhere;
  WorkerState& home() const { return home_; }

 private:
  void read_input();
  // False: more input may wait.
  bool read_little();
  void read_long_requests();
  void consume_request(size_t bytes, size_t arguments);
  // False: nothing came, or the connection has ended.
  bool read_once(char* into, size_t most);
  bool reads() const { return !input_ended_ && (hold_ == Hold::kNone || reads_while_held()); }
  void place_reply(uint64_t sequence, std::string_view bytes, ReplyOrder::Source source);
  // connection_memory.cc
  bool reads_while_held() const;
  bool waits_for_reader() const { return hold_ == Hold::kOutput || !deferred_.empty(); }
  size_t most_output() const;
  void admit_request();
  resp::ParseStatus skip_request(const resp::ParserLimits& limits);
  void end_large_request();
  // False: the connection is closed.
  bool make_room_for(size_t bytes);
  // connection_end.cc
  void note_hang_up(uint32_t events);
  void end_input();
  void end_output();
  // What was found already, then the rest of the buffer.
  void dispatch_all(Ahead& ahead);
  void update_interest();
  resp::Buffer& muted_target();
  bool over_query_limit() const;
  resp::ParserLimits limits() const;

  WorkerState& home_;
  const Uses& uses_;
  net::Stream stream_;
  resp::Buffer query_;
  resp::Buffer out_;
  resp::CommandParser parser_;
  ReplyOrder pending_;
  std::unique_ptr<resp::Buffer> unsent_;  // replies of commands while replies are off, to be forgotten
  uint64_t data_used_until_ = 0;  // the places in the reply order before this one may show data; 0: none
  Hold hold_ = Hold::kNone;
  uint32_t interest_ = 0;
  bool closing_ = false;
  bool client_closed_ = false;  // the kernel may still have input
  bool input_ended_ = false;    // query_ has the last byte
  bool output_ended_ = false;   // replies are discarded
  bool polled_ = true;
  bool processing_ = false;
  Ahead* ahead_ = nullptr;  // what look_ahead() found, until the next look at the buffer

  bool sends_long_values_ = false;  // by its last request
  bool sends_little_ = true;        // no read has filled its buffer

  size_t admitted_ = 0;  // the request that is arriving may grow to this size
  MemoryPromise request_room_;
  bool large_request_ = false;  // it has request_room_ until it is answered
  bool skipping_ = false;       // it does not fit
  const commands::CommandSpec* skipped_command_ = nullptr;
  struct MemoryWait {
    uint64_t command = 0;  // the count of commands before the one that waits
    uint64_t since = 0;
  };
  MemoryWait memory_wait_;
  struct Deferral {
    uint16_t worker;
    uint64_t sequence;
  };
  std::vector<Deferral> deferred_;
  UnixMillis admitted_at_{};
  uint64_t admitted_command_ = 0;
  UnixMillis unsent_since_ = UnixMillis::max();  // the socket has taken nothing of the output since then
};

}  // namespace guccho::runtime
