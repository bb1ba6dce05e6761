// Carries out the orders that Redis obeys without asking any other node. With in-sync sets, such an order could undo
// an election, or promote a replica that its primary has dropped. So the order first gets the consent that rules this
// out, and its reply waits for that.
//
// - TAKEOVER becomes a forced election, in which the voters check the newest in-sync set.
// - BUMPEPOCH, and the SETSLOT NODE that ends a key-by-key import, take the greatest epoch. A majority of the voters
//   must grant that epoch, or else each replica that could have been elected.
//
// States:    Each kind of order has a list of the requests that wait.
// Messages:  Those of an election; AskEpoch and Granted.
// Saved:     Nothing.
// Waits:     An order is refused after the manual failover timeout. It has then changed no role and no slot.
#pragma once

#include <optional>
#include <vector>

#include "node/cluster/acceptor/round.h"
#include "node/cluster/context.h"

namespace guccho::cluster {

class GuardedOrders : Context {
 public:
  using Context::Context;

  // Returns true if this class takes the request over, and will send its reply.
  bool take(const ClientRequest& e);
  void on_epoch_granted(const Node& sender, const bus::Message& m);
  void review();

 private:
  struct EpochOrder {
    RequestId id;
    std::optional<request::SetSlotNode> assignment;  // nothing: BUMPEPOCH
    Instant until{};
  };

  bool is_guarded(const request::Failover& r) const;
  void begin_takeover(RequestId id);
  void review_takeovers();

  bool epoch_needs_consent() const;
  void ask_for_epoch();
  bool has_consent(const Round& round);
  void review_epoch_orders();

  std::vector<RequestId> takeovers_;
  std::vector<EpochOrder> epoch_orders_;
  std::optional<Round> round_;
};

}  // namespace guccho::cluster
