// Takes the requests of all workers' outflows to the target, at the allowed rate.
#pragma once

#include <cstdint>
#include <memory>
#include <vector>

#include "node/base/result.h"
#include "node/cluster/move_protocol.h"
#include "node/migration/outflow.h"
#include "node/migration/peer_link.h"

namespace guccho::migration {

class Host;

class SlotSender {
 public:
  // `bytes_per_second` limits the first copy of each key; 0: no limit. Changes are not limited, lest the move never
  // end.
  SlotSender(Host& node, const SlotSet& slots, uint64_t bytes_per_second, const Wakeup& stop)
      : node_(node), slots_(slots), bytes_per_second_(bytes_per_second), stop_(stop) {}
  ~SlotSender();
  SlotSender(const SlotSender&) = delete;
  SlotSender& operator=(const SlotSender&) = delete;

  Status begin(bool old_target);
  // A kSend of the protocol. In the switch, the workers refuse commands on the slots from then on until admit().
  Result<cluster::StepResult> send(PeerLink& link, const cluster::MoveStep& step);
  void admit();

  uint64_t bytes_sent() const { return bytes_sent_; }
  // As of the last send() in a switch.
  uint64_t keys() const;

 private:
  struct Share {
    std::shared_ptr<Outflow> outflow;
    Outflow::Left left;
    uint64_t keys = 0;
  };

  Result<size_t> fill(PeerLink& link, uint16_t worker, bool in_switch);
  size_t allowed_bytes();
  cluster::StepResult result() const;

  Host& node_;
  const SlotSet slots_;
  const uint64_t bytes_per_second_;
  const Wakeup& stop_;
  std::vector<Share> shares_;  // by worker
  uint16_t next_ = 0;
  std::shared_ptr<void> snapshot_turn_;
  bool refusing_ = false;
  uint64_t bytes_sent_ = 0;
  Instant first_bytes_due_;  // the rate allows more from then on
};

}  // namespace guccho::migration
