// One connection of a worker's router to a node: requests leave pipelined, replies are matched to them in order. The
// socket behind it comes and goes. The way to this node itself is a pair of sockets, so that one way of asking serves
// for all nodes.
#pragma once

#include <deque>
#include <functional>
#include <set>

#include "node/base/memory_reservation.h"
#include "node/base/time.h"
#include "node/cluster/view.h"
#include "node/net/poller.h"
#include "node/net/stream.h"
#include "node/resp/reply_framer.h"
#include "node/resp/writer.h"
#include "node/runtime/router/links/message.h"
#include "node/runtime/worker/core/worker_state.h"

namespace guccho::runtime {

class Upstream;
class Upstreams;

enum class Purpose : uint8_t {
  kCommands,
  kQuestions,  // that must not wait behind paused writes
  kReplicaReads,
  kAgedReads,  // of all keys; see Session::wants_ages
  // Of transactions over several primaries. A request for a lock may wait for memory, and a step must not wait behind
  // it. The outcomes of both are not kept.
  kLocks,
  kSteps,
  kPeeks,  // see peeks.h
  kTurns,  // commands for which a peek has reserved a key. They must not wait behind those that wait for them
};

// The state that a connection is given when it opens.
struct UpstreamKind {
  Purpose purpose = Purpose::kCommands;
  resp::Version version = resp::Version::kResp2;
  Database db = {};
  friend auto operator<=>(const UpstreamKind&, const UpstreamKind&) = default;
};

// The names under which a node keeps the outcomes of a link's writes (outcomes/outcomes.h).
struct LinkSession {
  int64_t lineage = 0;
  int64_t number = 0;
  NodeId shard;
};

// Who sent a message, under a ticket of its own choice.
class Sender {
 public:
  virtual ~Sender() = default;
  virtual void replied(uint64_t ticket, std::string_view reply, std::string_view first_error, const Upstream& from) = 0;
  // The connection broke before the reply. `sent`: it may have been executed.
  virtual void lost(uint64_t ticket, bool sent) = 0;
  // The connection broke, and an inquiry has shown that the message has no effect.
  virtual void undone(uint64_t ticket) { lost(ticket, false); }
  // Until one of the calls above. Null: nobody waits for it any more.
  virtual const Message* message_of(uint64_t ticket) const = 0;
};

class Upstream final : public EventHandler {
 public:
  // `number` names the node in the router's books.
  Upstream(WorkerState& worker, Upstreams& pool, const NodeId& node, uint32_t number, UpstreamKind kind);
  ~Upstream() override;

  const NodeId& node() const { return node_; }
  uint32_t number() const { return number_; }
  UpstreamKind kind() const { return kind_; }
  bool idle() const { return under_way_.empty() && !is_inquired(); }
  bool is_closed() const { return state_ == State::kClosed; }
  // Changes when the socket is lost, and with it all that the node knew of this connection.
  uint64_t generation() const { return generation_; }
  // The node knows that this is a router's connection (CLUSTER ROUTER HELLO), or knew it when the socket was lost.
  bool is_marked() const { return marked_; }
  // Whether messages may have marks. Before the node has answered the greeting, this is what it said last.
  bool takes_marks() const { return takes_marks_; }
  // During Sender::replied(), for a message with resp::kAsksAge: its slots have not changed at the node since this time of
  // our clock. Instant::max(): the node has not told.
  Instant unchanged_since() const { return unchanged_since_; }
  // What the other node calls this connection (CLIENT ID); 0 before it has answered the greeting.
  uint64_t remote_client() const { return greeting_steps_.empty() ? remote_client_ : 0; }
  // The error with which the node refused the last attempt to connect. Empty: it did not.
  const std::string& refusal() const { return refusal_; }
  // Sends nothing more, so that the other node closes the connection. What it has answered by then still arrives.
  void hang_up();
  // The same, once the requests that it was given have left.
  void hang_up_when_sent();

  // Connects if necessary; false: not now. The last attempt failed a moment ago, or the outcomes of the last socket
  // are not known yet.
  bool ready(const cluster::NodeView& node);
  // ready() was true. The bytes leave with flush(). `deadline`: until when a suspected node may take.
  void send(const Message& message, bool asking, Instant deadline, Sender& sender, uint64_t ticket);
  // One command whose reply nobody needs.
  void tell(std::string_view request);
  // A node keeps its reply to a delayed message until it has a further one.
  void hurry();
  // From now on all that comes behind the greeting goes there, and only tell() may be used.
  void listen(std::function<void(std::string_view)> listener) { listener_ = std::move(listener); }
  // At the end of this turn.
  void flush_later();
  void flush();

  // Gives up on a node that the cluster agreed to have failed (null: that is no longer known), that does not let us
  // connect, or that is suspected and silent.
  void check(Instant now, const cluster::NodeView* node);

  // Links must use TLS now: a plain one is closed as soon as no command waits for a reply on it.
  void end_if_plain();
  // Likewise when it is numbered and should not be, or the reverse.
  void end_if_misnumbered(const cluster::NodeView* node);
  // For a link that may stay idle for long, as hundreds of others do.
  void free_large_buffers();
  bool listens() const { return static_cast<bool>(listener_); }

  void on_events(uint32_t events) override;

 private:
  enum class State : uint8_t { kClosed, kConnecting, kOpen };
  enum class Greeting : uint8_t { kRequired, kOptional, kHello, kMark, kId, kNumber, kMarks };
  enum class Numbering : uint8_t { kNotAsked, kAtReplica, kRefused, kOn };
  struct UnderWay {
    Sender* sender = nullptr;
    uint64_t ticket = 0;
    uint64_t end = 0;  // position in the stream of sent bytes after its last byte
    Instant deadline = Instant::max();
    size_t replies_before = 0;
    bool names_scripts = false;
    resp::Marks marks = 0;
    uint64_t kept_number = 0;  // of its last request; 0: its outcome is not kept
    uint64_t waited = 0;       // the link's waited_ when it was sent
    bool is_delayed = false;
  };

  bool connect_to_self();
  bool connect_to(const cluster::NodeView& node);
  size_t give_scripts(const Message& message);
  void read();
  void drain();
  bool write_from(resp::Buffer& bytes, uint64_t& written);
  void take_replies();
  void take_reply(std::string_view reply);
  std::string_view take_age(std::string_view reply);
  void greet(const cluster::NodeView& node, bool is_self);
  void take_greeting(std::string_view reply);
  void take_session(std::string_view reply);
  bool wants_numbers() const;
  bool is_inquired() const;
  bool is_dropped(Instant now);
  void end_when_idle();
  // `inquires`: false when the senders have waited long enough.
  void lose(Millis pause, bool inquires = true);
  void watch(bool writes);
  void update_interest();
  bool find_room();

  WorkerState& worker_;
  Upstreams& pool_;
  const NodeId node_;
  const uint32_t number_;
  const UpstreamKind kind_;
  State state_ = State::kClosed;
  uint64_t generation_ = 0;
  net::Stream stream_;
  bool watching_writes_ = false;
  bool in_dirty_list_ = false;
  std::optional<Instant> delayable_at_;  // the time of the last Message::may_be_delayed, until a later turn sends
  bool delays_pay_ = true;
  bool hangs_up_ = false;
  bool ends_when_idle_ = false;
  // Under a memory limit, of the reply that is arriving: the size that has room, and since when it waits for more.
  size_t admitted_ = 0;
  MemoryReservation reply_room_;
  uint64_t waits_since_ = 0;  // by nanos_now(); 0: it does not wait
  uint64_t waited_ = 0;       // nanoseconds of all earlier waits
  AwaitedMemory awaited_;
  bool skipping_ = false;
  MemoryReservation memory_{MemoryUse::kRouter};
  Instant not_before_{};        // of the next attempt to connect
  Instant connect_deadline_{};  // of the one under way, greeting included
  Instant next_look_{};         // of is_dropped()
  // Nothing else is sent before it was answered, by the node that is meant.
  resp::Buffer greeting_;
  std::deque<Greeting> greeting_steps_;  // still to be answered
  std::string refusal_;
  bool marked_ = false;
  bool takes_marks_ = kind_.purpose == Purpose::kCommands;
  Instant unchanged_since_ = Instant::max();
  std::optional<Instant> read_at_;  // no earlier than the last read from the socket
  uint64_t remote_client_ = 0;
  Numbering numbering_ = Numbering::kNotAsked;
  LinkSession session_;
  uint64_t requests_ = 0;  // behind the greeting
  uint64_t inquiry_ = 0;   // about the last socket
  std::set<scripting::Sha1> given_scripts_;
  uint64_t scripts_generation_ = 0;  // of this node's cache, when they were given
  resp::Buffer out_;
  resp::Buffer in_;
  resp::ReplyFramer framer_;
  uint64_t sent_ = 0;  // bytes of out_ that this socket has taken
  std::deque<UnderWay> under_way_;
  std::string first_error_;  // among the replies before that of the first of them
  std::function<void(std::string_view)> listener_;
};

}  // namespace guccho::runtime
