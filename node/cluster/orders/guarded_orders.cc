// Holds an order back until it can lose no acknowledged write.
#include "node/cluster/orders/guarded_orders.h"

#include <fmt/core.h>

#include <algorithm>
#include <utility>
#include <variant>

#include "node/cluster/failover/manual_failover.h"
#include "node/cluster/failures/failure_detector.h"
#include "node/cluster/files/state_files.h"
#include "node/cluster/gossip/gossip.h"
#include "node/cluster/in_sync/in_sync_replicas.h"
#include "node/cluster/links/links.h"
#include "node/cluster/moves/slot_moves.h"
#include "node/cluster/ownership/slot_ownership.h"
#include "node/cluster/voters/voters.h"

namespace guccho::cluster {
namespace {

constexpr Millis kAskForEpochAgain{200};

std::unexpected<Refusal> refuse_takeover() {
  return refuse(Refusal::Kind::kMayLoseWrites,
                "ERR NoMajority: no majority of the voters confirms that this replica has every acknowledged write. "
                "CLUSTER FAILOVER TAKEOVER ACCEPT-LOSS takes over all the same");
}

}  // namespace

bool GuardedOrders::take(const ClientRequest& e) {
  if (const auto* failover = std::get_if<request::Failover>(&e.request)) {
    if (!is_guarded(*failover)) return false;
    begin_takeover(e.id);
    return true;
  }
  const auto* assignment = std::get_if<request::SetSlotNode>(&e.request);
  const bool takes_epoch = assignment != nullptr
                               ? assignment->node == self_->id && moves_->imports_by_key(assignment->slot)
                               : std::holds_alternative<request::BumpEpoch>(e.request);
  if (!takes_epoch || !epoch_needs_consent()) return false;
  epoch_orders_.push_back({.id = e.id,
                           .assignment = assignment != nullptr ? std::optional(*assignment) : std::nullopt,
                           .until = now() + config_.manual_failover_timeout});
  return true;
}

void GuardedOrders::review() {
  if (!takeovers_.empty()) review_takeovers();
  if (!epoch_orders_.empty()) review_epoch_orders();
}

// --- TAKEOVER ---

bool GuardedOrders::is_guarded(const request::Failover& r) const {
  return r.mode == request::Failover::Mode::kTakeover && !r.accepts_loss && self_->primary != nullptr &&
         self_->primary->owns_slots() && in_sync_->binds_shard();
}

void GuardedOrders::begin_takeover(RequestId id) {
  Answer begun = voters_->reaches_quorum()
                     ? manual_failover_->handle(request::Failover{.mode = request::Failover::Mode::kForce})
                     : refuse_takeover();
  begun ? takeovers_.push_back(id) : step_->emit(Reply{id, std::move(begun)});
}

void GuardedOrders::review_takeovers() {
  if (!self_->is_primary() && manual_failover_->is_running()) return;
  for (const RequestId id : std::exchange(takeovers_, {}))
    step_->emit(Reply{id, self_->is_primary() ? Answer("OK") : refuse_takeover()});
}

// --- the greatest epoch ---

// While a slot move is being decided, the order's own handler decides what to do.
bool GuardedOrders::epoch_needs_consent() const {
  if (!is_slot_owner(*self_) || !in_sync_->binds_shard() || moves_->has_open_claim()) return false;
  return !slots_->has_greatest_epoch() && (!in_sync_->is_open() || in_sync_->has_electable_replica());
}

// The claim lists no slots, since the administrator may just have taken some from a node with a greater epoch. So a
// voter checks only whether this shard has a newer primary.
void GuardedOrders::ask_for_epoch() {
  if (!round_ || round_->subject().kept_epoch != self_->config_epoch) {
    const ConfigEpoch epoch(slots_->greatest_epoch().value + 1);
    round_ = Round(*this, {.from = self_->id, .to = self_->id, .epoch = epoch, .kept_epoch = self_->config_epoch});
  }
  if (now() < round_->ask_at()) return;
  round_->ask_again_at(now() + failures_->repeat_period(kAskForEpochAgain));
  for (const Node* n : *nodes_) {
    if (n != self_ && (voters_->is_voter(*n) || n->primary == self_))
      links_->send_claim(*n, bus::ClaimBody::Step::kAskEpoch, round_->subject());
  }
}

void GuardedOrders::on_epoch_granted(const Node& sender, const bus::Message& m) {
  if (round_ && round_->subject() == std::get<bus::ClaimBody>(m.body).claim) round_->note_answer(sender, m);
}

// A replica grants an epoch only while it follows this node and does not stand. Its next election has a later epoch.
bool GuardedOrders::has_consent(const Round& round) {
  const auto has_granted = [&round](const NodeId& replica) { return round.has_accepted(replica); };
  return (in_sync_->is_open() && std::ranges::all_of(in_sync_->electable_replicas(), has_granted)) ||
         round.is_won(slots_->grant_epoch(*self_, round.subject()));
}

void GuardedOrders::review_epoch_orders() {
  bool is_bumped = false;
  if (files_->can_save() && epoch_needs_consent()) {
    ask_for_epoch();
    is_bumped = round_ && has_consent(*round_);
    if (is_bumped) {
      slots_->take_granted_epoch(round_->subject().epoch);
      round_.reset();
    }
  }
  // Another node may have taken a greater epoch meanwhile. The next round then asks for a new one.
  const bool is_ready = files_->can_save() && !epoch_needs_consent();
  std::erase_if(epoch_orders_, [&](const EpochOrder& order) {
    if (!is_ready && now() < order.until) return false;
    Answer answer =
        refuse(Refusal::Kind::kMayLoseWrites,
               "ERR NoMajority: neither the voters nor the in-sync replicas confirm that this node is still "
               "its shard's primary. With 'acknowledge primary', it takes a new epoch all the same");
    if (is_ready && order.assignment) {
      answer = moves_->handle(*order.assignment);
    } else if (is_ready) {
      answer = is_bumped ? fmt::format("BUMPED {}", self_->config_epoch.value) : slots_->handle(request::BumpEpoch());
    }
    step_->emit(Reply{order.id, std::move(answer)});
    return true;
  });
  if (epoch_orders_.empty()) round_.reset();
}

}  // namespace guccho::cluster
