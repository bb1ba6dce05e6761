// Notices that this node's files are older than what its shard knows.
#pragma once

#include "node/cluster/context.h"

namespace guccho::cluster {

class RestartChecks : Context {
 public:
  using Context::Context;

  // Peers list this replica as a slot owner, in an epoch that it does not remember.
  void resume_forgotten_role(const bus::UpdateBody& told);
  // The same for a primary that has not served since its start.
  void resume_forgotten_slots(const bus::UpdateBody& told);
  // After each event.
  void review();

 private:
  bool continues_files(const Node& replica) const;
  bool beats_files(const Node& replica) const;
  bool is_about_to_answer(const Node& replica) const;
  void report_late_answer(const Node& replica);
  bool has_newer_owner(Slot slot, ConfigEpoch epoch) const;
  void set_waiting(bool waits);
};

}  // namespace guccho::cluster
