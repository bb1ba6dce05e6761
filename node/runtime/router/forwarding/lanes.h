// Forwarded commands of one slot each. They are pipelined, and those of one slot keep their order.
//
// All commands of a slot that are under way are at one node. One that was refused or never sent waits in its slot's
// *lane*, with all later ones of the slot behind it. The first of a lane is tried alone, when nothing of the slot is
// under way any more, and its success lets the others follow. Where a node refused one and already executed a later
// read, that read is done again. After a later write, the refused one is answered with an error instead of being
// executed late. (ASK is the exception, as for any Redis Cluster client: keys of a slot that is being moved may be at
// two nodes, and the order holds for each key.)
#pragma once

#include <deque>
#include <unordered_map>
#include <vector>

#include "node/runtime/router/forwarding/job.h"
#include "node/runtime/router/forwarding/replica_reads.h"
#include "node/runtime/router/links/route.h"
#include "node/runtime/router/links/upstreams.h"
#include "node/runtime/worker/connection/connection.h"

namespace guccho::runtime {

class Lanes final : public Sender {
 public:
  // Of requests. Above it a connection has at most one command under way.
  static constexpr size_t kMaxHeldBytes = 64 * 1024 * 1024;

  struct Uses {
    ScriptInspector& script_inspector;
    ConnectionTable& connections;
    ReplicaReads& replica_reads;
    Jobs& jobs;
    Procedure run_with_locks;                // for a script that needs other slots too
    std::function<void(Connection&)> go_on;  // its last command has left the lanes, and others wait in its pipeline
  };
  Lanes(WorkerState& worker, Upstreams& upstreams, Uses uses)
      : worker_(worker), upstreams_(upstreams), uses_(std::move(uses)) {}

  bool empty() const { return spare_.size() == forwards_.size(); }
  bool full() const { return held_bytes_ >= kMaxHeldBytes; }
  // Whether the connection may have commands of the slot here, so that its next one must come here too.
  bool hold(const Connection& c, Slot slot) const {
    return c.routed.in_lanes != 0 && (loads_[slot.value].count != 0 || has_lane(slot));
  }

  // Commands of the slot wait here.
  bool has_lane(Slot slot) const { return !lanes_.empty() && lanes_.contains(slot.value); }
  // No command of the slot leaves before those that are under way are answered.
  bool is_settled(Slot slot) const {
    return loads_.empty() || loads_[slot.value].count == 0 || lanes_.contains(slot.value);
  }

  // False: a write to the slot has to wait for the connection's reads.
  bool may_follow_reads(Connection& c, Slot slot) const;

  struct Extras {
    Upstream* replica = nullptr;  // where a read is tried first
    commands::RoutedClient client = {};
    bool awaits_invalidations = false;  // see Jobs::answer_with_invalidations()
    // Of a command that has waited in its connection's pipeline.
    bool has_waited = false;
    bool spans = false;                    // a script that has asked for locks
    std::optional<Instant> deadline = {};  // from its first try
  };
  void take(Connection& c, uint64_t sequence, const commands::CommandSpec& spec, std::span<const std::string_view> args,
            Slot slot, const Extras& extras);
  void client_gone(uint64_t client);
  // At the end of a turn: answers the commands that wait for a shard that was given up. False: there were none.
  bool fail_given_up();
  // Each tick.
  void step();

  void replied(uint64_t ticket, std::string_view reply, std::string_view first_error, const Upstream& from) override;
  void lost(uint64_t ticket, bool sent) override;
  const Message* message_of(uint64_t ticket) const override { return &forwards_[ticket]->message; }

 private:
  struct Forward {
    uint64_t ticket = 0;           // its index in forwards_
    Connection* client = nullptr;  // null: it is gone
    uint64_t sequence = 0;         // place in the client's reply order
    uint64_t order = 0;            // grows with each command
    Instant deadline{};            // of waiting
    bool at_replica = false;
    bool awaits_invalidations = false;
    bool spans = false;   // a script that needs other slots too
    bool probe = false;   // its success ends the waiting of the slot's other commands
    bool rests = false;   // refused: not again before the next tick
    bool parked = false;  // at some time, so that its rights are judged again
    bool waited = false;  // counted as such
    Route route;
    Message message;
  };
  // It exists while some wait, or while the first is being tried.
  struct Lane {
    std::deque<Forward*> waiting;
    bool probing = false;
    bool is_contended = false;  // since the last tick, a node has refused a command for a lock
    bool span_failed = false;   // the last script that ran with locks was refused
  };
  // How many commands of a slot are under way, and at which node.
  struct Load {
    uint32_t count = 0;
    uint32_t at = 0;
  };
  enum class Attempt : uint8_t { kSent, kEnded, kWaits };

  Forward& make_forward();
  void note_read(Connection& c, Forward& forward);
  void submit(Forward& forward);
  void read_at_primary(Forward& forward);
  Attempt try_send(Forward& forward);
  Attempt try_span(Forward& forward);
  void executed(Forward& forward, std::string_view reply);
  void park(Forward& forward);
  void advance(Slot slot, bool new_tick);
  void open_lane(Slot slot);
  template <class Test>
  std::vector<Forward*> take_out(Slot slot, Test test);
  void fail(Forward& forward, std::string_view error);
  // Returns its client, unless that is gone. `forward` may be used for another command from here on.
  Connection* release(Forward& forward);

  WorkerState& worker_;
  Upstreams& upstreams_;
  const Uses uses_;
  // They are used again, with the room of their strings, so that a command allocates nothing.
  std::vector<std::unique_ptr<Forward>> forwards_;
  std::vector<Forward*> spare_;
  uint64_t next_order_ = 0;
  size_t held_bytes_ = 0;
  std::vector<Load> loads_;  // by slot; empty until the first command
  std::unordered_map<uint16_t, Lane> lanes_;
  std::vector<Slot> given_up_;
};

}  // namespace guccho::runtime
