// The checks that all requests of clients and of the admin service share, and their replies.
#include "node/cluster/copy/local_copy.h"
#include "node/cluster/dispatch/dispatcher.h"
#include "node/cluster/failover/manual_failover.h"
#include "node/cluster/failures/failure_detector.h"
#include "node/cluster/files/state_files.h"
#include "node/cluster/membership/membership.h"
#include "node/cluster/moves/slot_moves.h"
#include "node/cluster/orders/guarded_orders.h"
#include "node/cluster/ownership/slot_ownership.h"
#include "node/cluster/recovery/recovery.h"
#include "node/cluster/roles/roles.h"
#include "node/cluster/voters/voters.h"

namespace guccho::cluster {
namespace {

// Asks the first of the protocols that has a handler for the request.
template <class Asked, class Protocol, class... Others>
Answer ask_handler(const Asked& asked, Protocol& protocol, Others&... others) {
  if constexpr (requires { protocol.handle(asked); }) {
    return protocol.handle(asked);
  } else {
    return ask_handler(asked, others...);
  }
}

template <class... Kinds>
bool is_any(const Request& r) {
  return (std::holds_alternative<Kinds>(r) || ...);
}

bool receives_slots(const Request& r) {
  return is_any<request::ReceiveSlots>(r) && !std::get<request::ReceiveSlots>(r).slots.empty();
}

// Slots may leave a node whose disk fails, and its moves may end. KeepSlots is not refused either, since the slots
// would then be served although the target may return with a claim. Its step waits for the disk instead.
bool needs_disk(const Request& r, const NodeId& self) {
  using namespace request;
  if (const auto* assign = std::get_if<SetSlotNode>(&r)) return assign->node == self;
  return receives_slots(r) || !is_any<Meet, CountFailureReports, SetSlotMigrating, SetSlotStable, LeaveSlots,
                                      EndArrival, ReceiveSlots, GiveSlots, KeepSlots>(r);
}

}  // namespace

// A node that stops takes no slots and no role, since it would soon end with them. A stalled replica takes no role.
OrRefusal<void> Dispatcher::check_request(const Request& r) const {
  using namespace request;
  using enum Refusal::Kind;
  if (!files_->can_save() && needs_disk(r, self_->id))
    return refuse(kStateNotSaved, "ERR StateNotSaved: nothing was changed: " + files_->error());
  const Fitness& fitness = copy_->fitness();
  const bool is_planned_failover = is_any<Failover>(r) && std::get<Failover>(r).mode == Failover::Mode::kDefault;
  if (is_planned_failover && fitness.stopping)
    return refuse(kStopping,
                  "ERR This node is stopping and takes no primary's role, please use CLUSTER FAILOVER FORCE");
  if (is_planned_failover && fitness.is_stalled)
    return refuse(kNoCopy, "ERR This replica does not apply its primary's writes, see INFO replication");
  if (fitness.stopping && (receives_slots(r) || is_any<AddSlots, ExpectSlots, SetSlotImporting, Replicate>(r))) {
    return refuse(kStopping, "ERR This node is stopping and takes no slots and no new role");
  }
  if (membership_->refuses_meets() && is_any<Meet>(r))
    return refuse(kStopping, "ERR This node is stopping and joins no cluster");
  return {};
}

void Dispatcher::on_event(const ClientRequest& e) {
  const auto reply_if_refused = [&](const OrRefusal<void>& outcome) {
    if (!outcome) step_->emit(Reply{e.id, std::unexpected(outcome.error())});
  };
  if (const auto allowed = check_request(e.request); !allowed) return reply_if_refused(allowed);
  if (orders_->take(e)) return;
  std::visit(
      [&]<class Asked>(const Asked& r) {
        if constexpr (std::is_same_v<Asked, request::HandOver>) {
          reply_if_refused(moves_->begin_hand_over(e.id, r.claim));
        } else {
          Answer answer = ask_handler(r, *files_, *membership_, *failures_, *voters_, *manual_failover_, *slots_,
                                      *moves_, *recovery_, *roles_);
          if (answer && is_any<request::ClaimReceived, request::GiveSlots>(e.request))
            return moves_->answer_when_known(e.id, *answer);
          step_->emit(Reply{e.id, std::move(answer), is_any<request::CountFailureReports>(e.request)});
        }
      },
      e.request);
}

}  // namespace guccho::cluster
