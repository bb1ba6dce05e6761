// Pub/sub on the control thread: connects pubsub::Exchange with the bus links, the outbox and the workers.
#pragma once

#include <array>
#include <memory>
#include <optional>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "node/pubsub/exchange.h"
#include "node/runtime/control/control.h"
#include "node/runtime/worker/node_state.h"

namespace guccho::runtime {

class Control::Publisher final : private pubsub::Host {
 public:
  Publisher(Control& control, NodeState& state);

  // ---- the loop ----
  void begin_turn(Instant now) { exchange_.set_time(now); }
  // Whether messages wait that could leave now.
  bool has_work() const;
  void end_turn();
  // For the core, each tick.
  cluster::LightMessages take_report();

  // ---- links ----
  // Before the core gets the message.
  void hear(const Link& link, const bus::Header& header);
  void open(cluster::LinkId link);
  void close(cluster::LinkId link);
  void note_connected() { has_news_ = true; }
  // Returns false if the peer breaks the protocol.
  [[nodiscard]] bool receive(cluster::LinkId link, const bus::LightFrame& frame);
  // After the frames of one read.
  void end_input(cluster::LinkId link);
  // A message for a member without light frames.
  void queue_whole(Link& link, const bus::Message& message);

 private:
  void transmit(pubsub::Link link, std::string_view bytes) override;
  bool is_congested(pubsub::Link link) const override;
  bool leads_into_shard(pubsub::Link link) const override;
  void deliver(const pubsub::Process& from, const pubsub::Message& message) override;
  void close_subscribers(const pubsub::Gap& gap) override;
  Instant last_skip() const override { return outbox_.last_skip(); }
  void count(const pubsub::Topic& topic, int64_t by) override;

  bool is_suspected(const Link& link) const;
  bool has_room(const Link& link) const;
  bool holds_up(const Link& link) const;
  bool has_whole_links() const;
  bool lacks_links() const;
  bool is_member(const NodeId& peer) const;
  void follow_view();
  void review_members();
  void publish(BusOutbox::Message message, bool needs_core);
  void queue(Link& link, std::string_view bytes);
  void take_changes();
  void publish_batch();
  void flush();
  void share_knowledge();
  void tell_workers();

  Control& control_;
  NodeState& state_;
  BusOutbox& outbox_ = state_.bus_outbox;
  pubsub::Exchange exchange_{*this};
  std::shared_ptr<const cluster::View> view_;
  // What the exchange has of that view.
  std::vector<pubsub::Member> members_;
  pubsub::Limits limits_;
  bool is_cut_off_ = false;
  bool has_lost_link_ = false;                               // so it may have a stranger to forget
  std::unordered_map<uint64_t, pubsub::Process> answering_;  // by outbound link
  BusOutbox::Knowledge knowledge_;
  std::vector<uint64_t> filled_;  // links that have got bytes in this turn
  size_t batch_bytes_ = 0;
  bool has_input_ = false;   // a frame has come since end_input()
  bool has_news_ = false;    // for the workers
  bool is_at_rest_ = false;  // informed, with all receipts, and without news since
  Instant told_at_{};
  // A node that has just started or joined holds messages and subscriptions back until its links are up.
  bool is_joining_ = true;
  std::optional<Instant> joined_at_;
  // The newer one first. Messages of a peer may be on their way when this node forgets the peer.
  std::array<std::shared_ptr<const cluster::View>, 2> recent_views_;
  Instant view_noted_at_{};
  cluster::LightMessages counts_;
};

}  // namespace guccho::runtime
