// The source's side of one move: performs the steps of cluster/move_protocol.h. All slots of the order change their
// owner at once. Only slots that SETSLOT had opened come after that, and go key by key (open_slot.h).
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <future>
#include <optional>
#include <string>

#include "node/base/result.h"
#include "node/cluster/move_protocol.h"
#include "node/cluster/refusal.h"
#include "node/cluster/view.h"
#include "node/migration/move_log.h"
#include "node/migration/old_switch.h"
#include "node/migration/slot_sender.h"
#include "node/search/catalog/catalog.h"

namespace guccho::migration {

class Migrations;
class Host;

struct SlotOrder {
  std::string id;  // the caller's name for it
  SlotSet slots;
  NodeId target;
  uint64_t bytes_per_second = 0;  // 0: no limit
  // For so long the move waits to begin, while either node is busy with another one.
  Millis patience{1000};
};

class SlotMove {
 public:
  struct Control {
    const Wakeup& stop;
    const std::atomic<bool>& cancelled;
    MoveLog& log;
    MoveLog::Handle entry;
    // Once the target takes keys, and before the first is sent.
    std::function<Status()> on_begin;
  };
  SlotMove(Host& node, Migrations& migrations, const SlotOrder& order, Control control);

  // Returns when all slots are the target's. The error says why they stay where they were.
  Status run();

 private:
  using Step = cluster::MoveStep;
  using Progress = Result<cluster::StepResult>;

  Status sort_slots();
  Status connect();
  Status compare_clocks();
  Status move_whole();
  Status finish_open_slots();

  void hold(const Step& step);
  Progress perform(const Step& step);
  Progress open(const Step& step);
  Progress wait_to_open(const Step& step, const std::string& reason);
  Progress send(const Step& step);
  Status send_catalog(const cluster::NodeView& target);
  Progress confirm(const Step& step);
  Progress confirm_by_wait(const Step& step);
  Progress hand_over(const Step& step);
  void end(Step::Kind kind);
  Progress waiting(const std::string& reason);
  void report(const Step& step, const cluster::StepResult& result);

  Host& node_;
  Migrations& migrations_;
  const SlotOrder& order_;
  const Control control_;
  const MoveName name_;
  const Instant began_;
  SlotSet whole_;   // to be moved as a whole
  SlotSet by_key_;  // opened by SETSLOT
  OldSwitch old_switch_{node_, name_, whole_, control_.stop};
  PeerLink link_;
  std::optional<SlotSender> sender_;
  search::CatalogStamp sent_catalog_;
  bool confirmed_ = false;  // by the voters; else the switch is the old one
  Step::Hold held_ = Step::Hold::kNone;
  bus::Claim claim_;
  std::future<cluster::Answer> outcome_;  // of the claim
  // The reason for which the move gets no further, and since when.
  std::string waits_for_;
  Instant waits_since_;
  bool wait_logged_ = false;
};

}  // namespace guccho::migration
