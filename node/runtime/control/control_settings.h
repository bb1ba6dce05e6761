// Drives the exchange of shared settings (node/settings/exchange.h) on the bus links.
#pragma once

#include <future>
#include <set>
#include <unordered_map>
#include <unordered_set>

#include "node/bus/light.h"
#include "node/runtime/control/control.h"
#include "node/settings/exchange.h"

namespace guccho::runtime {

class NodeState;

class Control::Sharing final : private settings::Exchange::Host {
 public:
  // A starting node waits at most this long for the settings that it has missed.
  static constexpr Millis kLongestWait{1000};

  Sharing(Control& control, NodeState& state) : control_(control), state_(state) {}

  // Before the control thread starts.
  void begin();
  // Another thread. Returns when this node has the members' settings, or can expect none.
  void wait_until_informed() const { informed_future_.wait_for(kLongestWait); }

  // ---- links ----
  // A member's message has been heard on the link.
  void note_member(const Link& link);
  void note_unreachable(const NodeId& member);
  void close(cluster::LinkId link) { exchange_.close(link.value); }
  // Returns false if the peer breaks the protocol.
  [[nodiscard]] bool receive(const Link& link, const bus::LightFrame& frame);

  // ---- the loop ----
  void end_turn();

 private:
  struct Difference {
    uint64_t values = 0;  // the member's digest
    Instant since;
  };

  bool has_room(uint64_t link) const override;
  void transmit(uint64_t link, const bus::LightFrame& frame) override;

  bool may_exchange(const Link& link) const;
  void review_membership();
  void review_wait(const cluster::View& view, Instant now);
  void send(const cluster::View& view);
  void compare_members(const cluster::View& view, Instant now);

  Control& control_;
  NodeState& state_;
  settings::Exchange exchange_{*this};
  std::set<uint64_t> filled_;  // links with frames to write
  bool has_news_ = true;
  bool has_members_ = false;
  uint64_t seen_view_ = 0;
  Instant next_comparison_;
  std::unordered_map<NodeId, Difference> differences_;

  // Until the node is informed.
  bool is_informed_ = false;
  Instant began_;
  std::unordered_set<NodeId> unable_;  // members that can send no settings
  std::promise<void> informed_;
  const std::future<void> informed_future_ = informed_.get_future();
};

}  // namespace guccho::runtime
