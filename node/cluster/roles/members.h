// Decides which replicas this primary waits for.
#pragma once

#include <vector>

#include "node/cluster/context.h"
#include "node/cluster/state/service_state.h"

namespace guccho::cluster {

class InSyncReplicas : Context {
 public:
  using Context::Context;

  // After each event.
  void review();

 private:
  const ReplicaProgress* progress_of(const bus::Roster::Entry& member) const;
  void follow_progress(MemberState::Awaited& a, bool stood_still);
  bool is_awaited(const NodeId& node) const;
  void admit_replicas();
  std::vector<bus::Roster::Entry> wanted_members() const;
  bool gathers_members(const std::vector<bus::Roster::Entry>& members);
  bool reaches_majority();
  bool voters_get_through();
  bool ask_judges_about_port();
  bool has_checked_port();
  bool drops_running_replica(const bus::Roster& roster, const std::vector<bus::Roster::Entry>& members) const;
  void update_roster();
  void take_confirmation();
  void lead();
  void set_rule(bool active);
};

}  // namespace guccho::cluster
