// The sending side of pub/sub between nodes. On the links that this node has opened, it learns its peers' subscriptions
// and sends each peer a stream of numbered frames, which outlives the link.
//
// Invariant: a message is confirmed only when each peer that may have a subscriber has received it, or when the other
//            peers know of a lapse, that is, that this node does not wait for that peer.
// States:    A peer is awaited or not. It is linked, away, or given up after kLongestBreak without a link.
// Sends:     kListen, kStream, messages, kLapse, kOwed, kSettled, and receipts for changes.
// Saved:     nothing.
// Waits:     for a peer until it is overdue or suspected. For a lapse until this node reaches half of the members, or
//            suspects the others and is not cut off. The output gate ends that wait after router-max-wait.
#pragma once

#include <map>
#include <optional>
#include <span>
#include <vector>

#include "node/pubsub/backlog.h"
#include "node/pubsub/frames.h"
#include "node/pubsub/host.h"

namespace guccho::pubsub {

// Of the memory for each peer, in bytes.
struct Limits {
  size_t subscriptions = 0;
  size_t backlog = 0;
  friend bool operator==(const Limits&, const Limits&) = default;
};

class Outbound {
 public:
  // After a peer's subscriptions were too many, this node asks again so much later.
  static constexpr Millis kListenPause{10'000};
  // The caller sets the time at least this often, or else its knowledge of subscriptions is in doubt.
  static constexpr Millis kLongestTurn = kPatience / 2;

  explicit Outbound(Host& host) : host_(host) {}

  void set_time(Instant now);
  void set_members(std::span<const Member> members, bool is_cut_off, const Limits& limits);
  void review();

  // ---- links ----
  void open(Link link, const Process& process);
  bool has(Link link) const { return by_link_.contains(link); }
  void close(Link link);
  [[nodiscard]] bool receive(Link link, const Frame& frame);
  void send_receipt(Link link);

  // ---- messages ----
  // The message goes to the peers that may have a subscriber. Returns the number of those that have a link.
  size_t publish(const Message& message, Ticket ticket);
  // Tells `creditor` of a lapse of `debtor`.
  void tell_debt(const NodeId& creditor, const Process& debtor, int64_t lapse);

  // ---- results ----
  // Whether it knows the subscriptions behind each link.
  bool is_informed() const;
  // Whether a peer's subscriptions were too many for this node.
  bool has_unlisted_peer() const;
  // Whether this node has just stood still, and may have missed changes.
  bool is_in_doubt() const { return now_ < doubt_until_; }
  // Whether a keyspace event without a known subscriber may be skipped.
  bool may_skip_events() const;
  // Whether a message without a known subscriber must come here all the same.
  bool lacks_links() const;
  // Whether time alone changes nothing.
  bool is_at_rest() const;
  // Whether the link's messages wait in its backlog while it is congested.
  bool is_set_aside(Link link) const;
  std::vector<Link> overdue_links() const;
  // No peer is waited for up to this ticket.
  Ticket confirmed() const;

 private:
  // The peer's subscriptions. After the end of a link, they still count until the peer is suspected or given up.
  struct Listening {
    Subscriptions subscriptions;
    bool is_complete = false;
    bool are_too_many = false;
    size_t room = 0;
    std::optional<Instant> again_at;
    uint64_t received = 0;
    uint64_t receipted = 0;
  };
  // To one process.
  struct Stream {
    uint64_t id = 0;
    Backlog backlog = {};
    Receipts receipts = {};
    Instant last_skip = Instant::min();
  };
  struct Peer {
    Process process;
    std::optional<Link> link = {};
    Instant away_since{};
    bool is_given_up = false;
    bool is_suspected = false;
    Listening listening = {};
    Stream stream = {};
    bool is_awaited = false;
    // While it is not awaited:
    Ticket uncovered = kUnawaited;  // the first message that needs a lapse
    Instant lapse_until{};
    int64_t lapse = 0;  // the last one that is not settled
  };

  Peer& peer_of(const NodeId& node);
  bool is_responsive(const Peer& peer) const;
  bool wants(const Peer& peer, const Message& message, const std::string& digest) const;
  bool may_lapse() const;
  std::string age_of_skip(const Peer& peer) const;
  void listen(Peer& peer);
  void forget_subscriptions(Peer& peer);
  void append(Peer& peer, Backlog::Bytes frame, Ticket ticket);
  void append(Peer& peer, const Frame& frame, Ticket ticket);
  void break_stream(Peer& peer);
  void send_backlog(Peer& peer);
  void review(Peer& peer);
  void announce_lapse();

  Host& host_;
  Instant now_{};
  Instant doubt_until_{};
  Limits limits_;
  bool is_cut_off_ = false;
  std::vector<Member> members_;
  std::map<NodeId, Peer> peers_;  // numbered members, and all nodes with a link
  std::map<Link, Peer*> by_link_;
  Ticket last_message_ = 0;
  uint64_t last_stream_ = 0;
  int64_t last_lapse_ = 0;
};

}  // namespace guccho::pubsub
