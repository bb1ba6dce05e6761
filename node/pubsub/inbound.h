// The receiving side of pub/sub between nodes. On the links that this node has accepted, it tells its subscriptions and
// reads its peers' streams.
//
// Invariant: each frame of a stream is delivered once and in order. If a subscriber may lack a message that was
//            confirmed, a gap is reported. docs/internals/pubsub.md lists the cases.
// Sends:     subscriptions, kComplete, kTooMany, and receipts for streams.
// Saved:     nothing.
// Waits:     for the receipt of a change until the peer is overdue. For messages that are owed, for an absent primary's
//            events, and for the majority: kLongestBreak, and then a gap is reported.
#pragma once

#include <map>
#include <optional>
#include <span>
#include <vector>

#include "node/pubsub/frames.h"
#include "node/pubsub/host.h"
#include "node/pubsub/outbound.h"

namespace guccho::pubsub {

class Inbound {
 public:
  Inbound(Host& host, Outbound& outbound) : host_(host), outbound_(outbound) {}

  void set_time(Instant now) { now_ = now; }
  void set_members(std::span<const Member> members, bool is_cut_off);
  void review();

  // ---- links ----
  // For each whole message. `owns_slots` is what its header says, so it is in order with the stream.
  void hear(Link link, const Process& process, bool owns_slots);
  bool has(Link link) const { return links_.contains(link); }
  void close(Link link);
  [[nodiscard]] bool receive(Link link, const Frame& frame);
  void send_receipt(Link link);

  // ---- this node's clients ----
  // Only the nodes of this shard hear of a topic that `is_for_shard`.
  void change(const Topic& topic, int64_t by, Ticket ticket, bool is_for_shard = false);

  // ---- results ----
  // Whether the peer sends all that this node's subscribers want on this link.
  bool is_ready(Link link) const;
  bool has_listeners() const;
  // Whether this node's subscriptions were too many for a peer.
  bool is_unlisted() const;
  // Whether time alone changes nothing.
  bool is_at_rest() const;
  std::vector<Link> overdue_links() const;
  // No peer is waited for up to this ticket.
  Ticket confirmed() const;

 private:
  // The subscriptions from a ticket on, which were answered at a time although a peer had not confirmed them.
  struct Unheard {
    Ticket from = kUnawaited;
    Instant since = Instant::max();
  };
  struct Lapse {
    uint64_t incarnation = 0;
    int64_t number = 0;
  };
  struct Debt {
    Lapse lapse;
    Instant due{};
    Instant told_at{};
  };
  struct Peer {
    std::optional<Member> member;
    std::optional<uint32_t> incarnation;
    std::optional<Link> link;  // that has last begun its stream
    uint64_t stream = 0;
    uint64_t delivered = 0;
    Unheard unheard;
    // From this ticket on, it may have skipped messages while it took its link for healthy.
    Ticket misled_from = kUnawaited;
    Lapse settled;
    std::optional<Debt> debt;
    bool makes_events = false;
    std::optional<Instant> away_since;
  };
  struct Accepted {
    Process process;
    bool owns_slots = false;
    uint64_t stream = 0;
    uint64_t received = 0;  // the number of its last frame
    uint64_t receipted = 0;
    Receipts receipts = {};
    // It was overdue, and has not confirmed all subscriptions that were answered meanwhile.
    Instant was_overdue_at = Instant::max();
    Ticket answered_through = 0;
    size_t room = 0;
    bool listens = false;
    bool is_in_shard = false;
    bool is_written_off = false;  // its peer has failed, and has not answered since
  };

  bool begin_stream(Link link, Accepted& from, const Frame& frame);
  Instant unheard_since(const Accepted& listener) const;
  void leave_link(Peer& peer);
  void end_process(const NodeId& node, Peer& peer);
  bool take_receipt(Link link, Accepted& from, const Frame& frame);
  bool take_numbered(Accepted& from, const Frame& frame);
  bool take_lapse(const Process& from, const Frame& frame);
  bool take_debt(const Frame& frame);
  void take_message(const Process& from, const Message& message);
  void review(const NodeId& node, Peer& peer);
  size_t cost_for(const Accepted& listener) const;
  void tell_all(Link link, Accepted& listener);
  void tell(Link link, Accepted& listener, const Topic& topic, int64_t by, Ticket ticket);

  Host& host_;
  Outbound& outbound_;
  Instant now_{};
  std::optional<Instant> cut_off_since_;
  std::map<NodeId, Peer> peers_;  // members, and all nodes with a link
  std::map<Link, Accepted> links_;
  Subscriptions own_;
  Subscriptions for_shard_;
  Ticket last_change_ = 0;
};

}  // namespace guccho::pubsub
