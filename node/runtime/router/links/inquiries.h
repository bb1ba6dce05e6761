// The messages of a link that broke, until their outcomes are known. The router asks the primary of the link's shard,
// which may be another node by now. A message that ran gets its real reply, and one that did not is sent again. After
// router-max-wait, and where the shard cannot tell, a write is answered UNCERTAIN.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "node/runtime/router/links/router_upstream.h"

namespace guccho::runtime {

class Inquiries final : public Sender {
 public:
  struct Lost {
    Sender* sender = nullptr;
    uint64_t ticket = 0;
    bool sent = false;
    uint64_t kept_number = 0;  // 0: the node cannot be asked about it
  };

  Inquiries(WorkerState& worker, Upstreams& upstreams) : worker_(worker), upstreams_(upstreams) {}

  // Each sender hears of its message, in this order. Returns the inquiry's number, or 0 when they have heard already.
  uint64_t take(const NodeId& node, const LinkSession& session, std::vector<Lost> lost);
  bool is_open(uint64_t inquiry) const { return open_.contains(inquiry); }
  bool empty() const { return open_.empty(); }
  // Whether one has ended since the last call, so that commands need not wait for the next tick.
  bool take_ended() { return std::exchange(ended_, false); }
  // Each tick.
  void step();

  void replied(uint64_t ticket, std::string_view reply, std::string_view first_error, const Upstream& from) override;
  void lost(uint64_t ticket, bool sent) override;
  const Message* message_of(uint64_t /*ticket*/) const override { return nullptr; }

 private:
  struct Inquiry {
    NodeId node;
    LinkSession session;
    std::vector<Lost> lost;
    Instant deadline;
    bool asked = false;
    std::string obstacle = "no primary answers";
  };

  void ask(uint64_t number, Inquiry& inquiry);

  WorkerState& worker_;
  Upstreams& upstreams_;
  std::map<uint64_t, Inquiry> open_;
  uint64_t last_ = 0;
  bool ended_ = false;
};

}  // namespace guccho::runtime
