// The link of a replica to its primary: handshake, PSYNC, receiving the data set (transfer.h) and the stream, whose
// commands the workers apply (stream_applier.h).
//
// Received bytes are appended to our own log unchanged, so that offsets agree and our own replicas continue seamlessly;
// whatever ends the link, all that was received of the stream is applied. A primary that sends faster than the workers
// apply is not read for a while.
//
// An address may belong to another cluster's node by now, with the same password: nothing is asked for before the node
// there has said that it is the primary.
//
// A transfer is spooled to a file and checked whole before our own data is given up for it: a primary that dies in the
// middle leaves us what we had. Data that the primary lacks is set aside before the transfer begins.
#pragma once

#include <cstdint>
#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "node/base/memory_reservation.h"
#include "node/base/time.h"
#include "node/base/types.h"
#include "node/commands/host.h"
#include "node/config/config.h"
#include "node/dataset/stream_applier.h"
#include "node/net/poller.h"
#include "node/net/psync.h"
#include "node/net/stream.h"
#include "node/replication/read_pacer.h"
#include "node/replication/stall_watch.h"
#include "node/replication/transfer.h"
#include "node/resp/buffer.h"
#include "node/resp/parser.h"
#include "node/timelines/history.h"

namespace guccho::replication {

class Feeder;
class Follower;
struct ThreadContext;

class PrimaryLink final : public EventHandler {
 public:
  enum class State : uint8_t { kIdle, kConnecting, kHandshake, kTransfer, kOnline };

  PrimaryLink(const ThreadContext& thread, Follower& follower, Feeder& feeder, NodeId primary);
  ~PrimaryLink() override;

  void on_events(uint32_t events) override;
  // Every turn of the thread: reconnects, acknowledges, notices silence, hands batches to workers that had no room.
  void turn(Instant now);
  // The newest addresses of the primary, from the view.
  void refresh_address(const config::Config& config);
  // Applies all that was cut into commands; blocks until the workers are done, so that data and log agree.
  void settle() { applier_.settle(); }
  // As settle(), with all that was received of the primary's stream; then ends the link.
  void finish();

  const NodeId& primary() const { return primary_; }
  State state() const { return state_; }
  const std::string& ip() const { return ip_; }
  uint16_t port() const { return port_; }
  Instant last_io() const { return last_io_; }
  std::optional<Instant> down_since() const { return down_since_; }
  // Received and cut into commands; what the workers have applied of it.
  int64_t read_offset() const { return applier_.read_offset(); }
  int64_t applied_offset() const { return applier_.applied_offset(); }
  uint64_t transfer_read() const { return transfer_read_; }
  uint64_t transfer_announced() const { return transfer_ ? transfer_->announced_bytes() : 0; }
  std::string_view role_state() const;
  // Why the last attempt to follow failed, in one line; empty from the next sync on.
  const std::string& sync_error() const { return sync_error_; }
  // The link as CLIENT LIST shows it while it is online.
  commands::Session describe() const;
  // CLIENT KILL: when the link is this client, ends it; it is made again soon.
  void end_session(uint64_t client_id);
  // What is waiting for room in workers' queues, or in the AOF.
  bool has_undelivered() const { return !reading_ || dealer_.has_undelivered(); }
  // See ReadPacer.
  bool begins_pause() { return pacer_.begins_pause() && state_ == State::kOnline; }

 private:
  // The input keeps so much memory after a long command, and one read takes no more.
  static constexpr size_t kKeptInput = size_t{1} << 20;

  void connect();
  void follow_config();
  void disconnect(const std::string& why);
  void back_off(const std::string& why);
  void send_handshake();
  void send_psync();
  bool read_some();
  bool waits_for_room();
  void read();
  void drain();
  void consume();
  bool take_handshake_line();
  bool is_our_primary(std::string_view name) const;
  bool take_answer(const std::string& line);
  void take_psync_reply(std::string_view line);
  void continue_stream(const std::string& replication_id, const timelines::TimelineHistory& history);
  // Returns nullopt, and ends the link, if the sync is refused or the copy is not set aside yet.
  std::optional<discard::Permit> ask_to_replace_data();
  void take_transfer();
  void finish_transfer(discard::Permit permit);
  void begin_client();
  void take_stream();
  void take_order(std::span<const std::string_view> request);
  void note_sync_error(std::string_view why);
  // False: the writes that the record is about have not all arrived.
  bool take_outcomes(std::string_view record, size_t bytes_behind);
  void acknowledge(Instant now);
  void send_receipt();
  void send(std::string_view bytes);
  void flush();
  bool write_out();
  void watch();
  void say_alive();
  void review_stall(Instant now);

  const ThreadContext& thread_;
  Follower& follower_;
  Feeder& feeder_;
  const NodeId primary_;
  State state_ = State::kIdle;
  std::string ip_;
  uint16_t port_ = 0;
  net::Transport transport_ = net::Transport::kPlain;
  // A connection takes its transport, its password and the address that it announces from this one configuration.
  std::shared_ptr<const config::Config> dial_config_;
  net::Stream stream_;
  resp::Buffer in_;
  MemoryReservation input_memory_{MemoryUse::kLoads};
  AwaitedMemory awaited_;
  std::optional<Instant> short_since_;  // of the room for the long command in the input
  resp::Buffer out_;
  resp::CommandParser parser_;
  // What the next lines of the handshake answer, before PSYNC's.
  enum class Answer : uint8_t { kPassword, kIdLength, kId, kOther };
  std::deque<Answer> answers_;
  net::StreamPosition asked_from_;
  uint32_t watched_ = 0;  // events of the socket
  bool reading_ = true;   // false: too much is not applied yet, what comes waits in the kernel
  Instant last_sign_{};   // of life, while nothing else was said

  // Transfer.
  std::string new_replid_;
  int64_t new_offset_ = 0;
  timelines::TimelineHistory new_history_;
  std::optional<discard::Permit> permit_;  // to replace the data by this transfer
  std::unique_ptr<Transfer> transfer_;
  uint64_t transfer_read_ = 0;  // of the last one, or of that which runs

  // Stream. Bytes are taken out of in_ only at the end of a command outside MULTI, so that a transaction whose end has
  // not come is neither applied, nor acknowledged, nor in our own log.
  size_t scanned_ = 0;  // bytes of in_ that were cut into commands
  dataset::Dealer dealer_;
  dataset::StreamApplier applier_;
  int64_t acknowledged_ = -1;
  std::optional<int64_t> file_complete_at_;  // from this offset on, the AOF has each write of a receipt
  int64_t receipted_ = -1;  // by REPLCONF RECEIVED on this connection
  int64_t acknowledged_in_file_ = -1;
  int64_t requested_at_ = -1;  // the offset of the last request for an acknowledgement
  Instant last_ack_{};
  StallWatch stall_watch_;
  ReadPacer pacer_;

  // For CLIENT LIST; as in Redis a partial resynchronisation goes on as the same client.
  uint64_t client_id_ = 0;
  UnixMillis client_since_{};

  Instant last_io_{};
  Instant next_attempt_{};
  Millis pause_{0};  // of the last back_off()
  Instant backed_off_{};
  std::string sync_error_;
  bool named_successor_ = false;  // by the last command of the stream
  std::optional<Instant> down_since_;
};

}  // namespace guccho::replication
