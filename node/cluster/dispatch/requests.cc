// The checks that all requests share, and their replies.
#include "node/cluster/dispatch/requests.h"

#include "node/cluster/copy/local_copy.h"
#include "node/cluster/failover/manual_failover.h"
#include "node/cluster/failures/failure_detector.h"
#include "node/cluster/files/state_files.h"
#include "node/cluster/membership/membership.h"
#include "node/cluster/moves/slot_moves.h"
#include "node/cluster/ownership/slot_ownership.h"
#include "node/cluster/recovery/recovery.h"
#include "node/cluster/roles/roles.h"
#include "node/cluster/voters/voters.h"

namespace guccho::cluster {
namespace {

using Kind = Refusal::Kind;

// Asks the first of the rules that has a handler for the request.
template <class Asked, class Rule, class... Others>
Answer ask_handler(const Asked& request, Rule& rule, Others&... others) {
  if constexpr (requires { rule.handle(request); }) {
    return rule.handle(request);
  } else {
    return ask_handler(request, others...);
  }
}

template <class... Kinds>
bool is_any(const Request& r) {
  return (std::holds_alternative<Kinds>(r) || ...);
}

}  // namespace

void Requests::on_event(const ClientRequest& e) {
  const bool number = std::holds_alternative<request::CountFailureReports>(e.request);
  if (!files_->can_save() && needs_disk(e.request)) {
    return step_->emit(
        Reply{.request = e.id,
              .result = refuse(Kind::kStateNotSaved, "ERR StateNotSaved: nothing was changed: " + files_->error())});
  }
  if (const auto fit = check_fitness(e.request); !fit) {
    return step_->emit(Reply{.request = e.id, .result = std::unexpected(fit.error())});
  }
  std::optional<Answer> known = std::visit(
      [&]<class Asked>(const Asked& r) -> std::optional<Answer> {
        if constexpr (std::is_same_v<Asked, request::HandOver>) {
          const auto begun = moves_->begin_hand_over(e.id, r.claim);
          return begun ? std::nullopt : std::optional<Answer>(std::unexpected(begun.error()));
        } else {
          return ask_handler(r, *membership_, *failures_, *voters_, *recovery_, *roles_, *files_, *slots_, *moves_,
                             *manual_failover_);
        }
      },
      e.request);
  if (!known) return;
  Answer& answer = *known;
  const bool changes_owner = std::holds_alternative<request::ClaimReceived>(e.request) ||
                             std::holds_alternative<request::GiveSlots>(e.request);
  if (changes_owner && answer) return moves_->answer_when_known(e.id, *answer);
  step_->emit(Reply{.request = e.id, .result = std::move(answer), .integer = number});
}

// A node that stops takes no slots and no role, since it would soon end with them. A stalled replica takes no role.
OrRefusal<void> Requests::check_fitness(const Request& r) const {
  using namespace request;
  using enum Refusal::Kind;
  const auto* failover = std::get_if<Failover>(&r);
  const bool is_planned_failover = failover != nullptr && failover->mode == Failover::Mode::kDefault;
  if (is_planned_failover && copy_->fitness().stopping) {
    return refuse(kStopping,
                  "ERR This node is stopping and takes no primary's role, please use CLUSTER FAILOVER FORCE");
  }
  if (is_planned_failover && copy_->fitness().is_stalled) {
    return refuse(kNoCopy, "ERR This replica does not apply its primary's writes, see INFO replication");
  }
  const auto* receive = std::get_if<ReceiveSlots>(&r);
  const bool brings_data =
      (receive != nullptr && !receive->slots.empty()) || is_any<AddSlots, ExpectSlots, SetSlotImporting, Replicate>(r);
  if (copy_->fitness().stopping && brings_data)
    return refuse(kStopping, "ERR This node is stopping and takes no slots and no new role");
  if (membership_->refuses_meets() && is_any<Meet>(r))
    return refuse(kStopping, "ERR This node is stopping and joins no cluster");
  return {};
}

// Slots may leave a node without a disk, and moves that are under way may end.
bool Requests::needs_disk(const Request& r) const {
  using namespace request;
  if (const auto* assign = std::get_if<SetSlotNode>(&r)) return assign->node == self_->id;
  if (const auto* receive = std::get_if<ReceiveSlots>(&r)) return !receive->slots.empty();
  // A refused KeepSlots would let the slots be served although the target may come back with a claim: it waits instead.
  return !is_any<Meet, CountFailureReports, SetSlotMigrating, SetSlotStable, LeaveSlots, EndArrival, GiveSlots,
                 KeepSlots>(r);
}

}  // namespace guccho::cluster
