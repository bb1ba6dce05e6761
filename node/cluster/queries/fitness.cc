// A node that stops takes no slots and no role, since it would soon end with them. A stalled replica takes no role.
#include "node/cluster/queries/fitness.h"

#include "node/cluster/state/local_data.h"

namespace guccho::cluster {
namespace {

bool is_planned_failover(const Request& request) {
  const auto* failover = std::get_if<request::Failover>(&request);
  return failover != nullptr && failover->mode == request::Failover::Mode::kDefault;
}

bool brings_slots(const Request& request) {
  const auto* receive = std::get_if<request::ReceiveSlots>(&request);
  return (receive != nullptr && !receive->slots.empty()) || std::holds_alternative<request::AddSlots>(request) ||
         std::holds_alternative<request::ExpectSlots>(request) ||
         std::holds_alternative<request::SetSlotImporting>(request);
}

}  // namespace

// An owner may still meet the replica that saves its data.
bool FitnessChecks::refuses_meets() const {
  return data_.fitness.stopping && !self_->owns_slots();
}

OrRefusal<void> FitnessChecks::check_fitness(const Request& request) const {
  using Kind = Refusal::Kind;
  if (is_planned_failover(request) && data_.fitness.stopping) {
    return refuse(Kind::kStopping,
                  "ERR This node is stopping and takes no primary's role, please use CLUSTER FAILOVER FORCE");
  }
  if (is_planned_failover(request) && data_.fitness.is_stalled) {
    return refuse(Kind::kNoCopy, "ERR This replica does not apply its primary's writes, see INFO replication");
  }
  if (data_.fitness.stopping && (brings_slots(request) || std::holds_alternative<request::Replicate>(request))) {
    return refuse(Kind::kStopping, "ERR This node is stopping and takes no slots and no new role");
  }
  if (refuses_meets() && std::holds_alternative<request::Meet>(request)) {
    return refuse(Kind::kStopping, "ERR This node is stopping and joins no cluster");
  }
  return {};
}

}  // namespace guccho::cluster
