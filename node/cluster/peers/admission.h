// Decides whether this node serves alone, and who may join it.
#pragma once

#include <string_view>

#include "node/cluster/context.h"

namespace guccho::cluster {

class Admission : Context {
 public:
  using Context::Context;

  // After each event.
  void review_loneness();
  // A PING of a node that is not known here.
  void on_strangers_ping(const bus::Header& h);
  // A lone node that has keys takes all slots.
  void before_handshake();
  // Whether admits() may refuse somebody, so that a handshake must ask who is there before it sends MEET.
  bool may_refuse() const;
  // Whether the sender knows another owner of a slot than this node does. The sender must be a stranger.
  bool disputes_slots(const bus::Header& h) const;
  bool has_node_in_common(const bus::Message& m) const;
  // Whether the message comes from another cluster that has slots of this one. The log names the refusal.
  bool is_from_rival_cluster(const bus::Message& m);
  void report_rival_cluster(std::string_view node);
  // Whether the sender may become a member. The log names a refusal. `after_its_meet`: this node has admitted the
  // sender's MEET, and `h` ends the handshake that followed.
  bool admits(const bus::Header& h, bool after_its_meet = false);

 private:
  bool has_keys_alone() const;
  bool uses_databases() const;
  std::string_view admission_refusal(const bus::Header& h, bool after_its_meet) const;

  NodeId last_refused_;  // whose handshake the log told of last
};

}  // namespace guccho::cluster
