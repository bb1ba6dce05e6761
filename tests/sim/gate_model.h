// A node's part in acknowledged and repeated writes. The rule for replies and the kept outcomes are the node's own
// classes; this is the runtime around them.
#pragma once

#include <cstdint>
#include <map>
#include <optional>

#include "node/cluster/events.h"
#include "node/cluster/view.h"
#include "node/outcomes/outcomes.h"
#include "tests/sim/dataset.h"

namespace guccho::sim {

class World;
class Process;

class GateModel {
 public:
  GateModel(World& world, Process& self) : world_(world), self_(self) {}

  // With `appendfsync always`, a replica keeps its boot ID with its files.
  void start(bool has_whole_files);
  uint64_t boot() const { return boot_; }
  void take_view(const cluster::View& view);
  // Each tick.
  void report(cluster::ReplicationStatus& status);

  // ---- as a primary ----
  bool releases(int64_t position) const { return (wait_.rule().active || falls_back_) && position <= wait_.released(); }
  // Grows when the replies that wait must never leave.
  uint64_t losses() const { return losses_; }
  outcomes::Outcomes& outcomes() { return *outcomes_; }
  void append_summary();

  // ---- as a replica ----
  void drop_data();
  void take_stream(int64_t after, const Position& to);
  void send_receipt(Process& primary);

 private:
  struct Feed {
    cluster::ReplicaProgress progress;
    uint32_t incarnation = 0;
  };

  void take_receipt(int replica, const Feed& feed);

  World& world_;
  Process& self_;
  uint64_t boot_ = 0;
  uint64_t kept_boot_ = 0;
  cluster::MemberWait wait_;
  uint64_t losses_ = 0;
  bool falls_back_ = false;    // this is a primary, and `acknowledge auto` means `primary`
  std::map<int, Feed> feeds_;  // by node
  std::optional<outcomes::Outcomes> outcomes_;
};

}  // namespace guccho::sim
