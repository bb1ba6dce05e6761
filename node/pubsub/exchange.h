// A node's side of pub/sub between nodes, which consists of a sending and a receiving half. docs/internals/pubsub.md
// has the protocol.
#pragma once

#include <span>
#include <vector>

#include "node/pubsub/inbound.h"
#include "node/pubsub/outbound.h"

namespace guccho::pubsub {

class Exchange {
 public:
  explicit Exchange(Host& host) : outbound(host), inbound(host, outbound) {}

  // Before the calls of each turn.
  void set_time(Instant now);
  Instant now() const { return now_; }
  // `is_cut_off`: this node is on the losing side of a partition.
  void set_members(std::span<const Member> members, bool is_cut_off, const Limits& limits);
  // Acts on what has happened, and on the time. The results of both halves are valid after it.
  void review();
  // Whether review() is needless until another call is made.
  bool is_at_rest() const { return outbound.is_at_rest() && inbound.is_at_rest(); }

  // ---- links of either direction ----
  // Returns false if the peer breaks the protocol.
  [[nodiscard]] bool receive(Link link, const Frame& frame);
  // After the frames that have arrived together.
  void send_receipt(Link link);
  void close(Link link);
  std::vector<Link> overdue_links() const;

  Outbound outbound;
  Inbound inbound;

 private:
  Instant now_{};
};

}  // namespace guccho::pubsub
