// Moves slots without claims. This is used only if a voter, or a node of either shard, runs Redis or Valkey. The
// target takes the slots without asking the voters, so a failover at that moment can lose writes.
#include <fmt/core.h>

#include "node/cluster/files/state_files.h"
#include "node/cluster/gossip/gossip.h"
#include "node/cluster/leftovers/leftovers.h"
#include "node/cluster/links/links.h"
#include "node/cluster/moves/slot_moves.h"
#include "node/cluster/ownership/slot_ownership.h"

namespace guccho::cluster {
namespace {

// answer_when_known() delays its reply by at most this time. It then answers, although a replica may not know of the
// move yet.
constexpr Millis kReplicaPatience{1000};

}  // namespace

Answer SlotMoves::handle(const request::ReceiveSlots& r) {
  if (r.slots.empty()) {
    leftovers_->note_ended_move(std::exchange(receiving_, {}).slots);
    return publish_change();
  }
  if (const auto source = prepare_import(r.slots, r.from); !source) return std::unexpected(source.error());
  receiving_ = {r.slots, r.from};
  // Save the permission to delete the arriving keys now, as if the move had already ended. After a crash, this node can
  // then delete the unfinished copy. That is safe: the source keeps its keys until this node has taken the slots.
  leftovers_->note_ended_move(r.slots);
  files_->save_now();
  tell_replicas();
  return publish_change();
}

Answer SlotMoves::handle(const request::ClaimReceived& r) {
  const auto source = other_primary(r.from);
  if (!source) return std::unexpected(source.error());
  SlotSet missing = r.slots;
  missing -= receiving_.slots;
  if (receiving_.peer != r.from || !missing.empty())
    return refuse(Refusal::Kind::kSlotNotMoving, "ERR These slots are not being received");
  // Check that the source still owns the slots: a replica with newer data may have replaced it.
  if (const auto slot = slots_->first_not_of(*source, r.slots))
    return refuse(Refusal::Kind::kWrongOwner,
                  fmt::format("ERR {} does not own slot {} any more", r.from.view(), slot->value));
  slots_->assign_without_vote(r.slots, *self_);
  slots_->outbid_all(0);
  receiving_ = {};
  leftovers_->note_received(r.slots);
  gossip_->broadcast_pong();
  tell_replicas();
  return "OK";
}

Answer SlotMoves::handle(const request::GiveSlots& r) {
  const auto target = other_primary(r.to);
  if (!target) return std::unexpected(target.error());
  const SlotSet wrong = SlotSet::where([&](Slot s) {
    const bool is_leaving = slots_->owner(s) == self_ && leaving_.slots.contains(s) && leaving_.peer == r.to;
    return r.slots.contains(s) && slots_->owner(s) != *target && !is_leaving;
  });
  if (!wrong.empty())
    return refuse(Refusal::Kind::kSlotNotMoving,
                  fmt::format("ERR Slot {} is not leaving for {}", wrong.ranges().front().first.value, r.to.view()));
  const bool had_slots = self_->owns_slots();
  slots_->assign_without_vote(r.slots, **target);
  leaving_ = {};
  leftovers_->note_ended_move(r.slots);
  tell_replicas();
  files_->save_soon();  // This write can wait, because the new owner has saved the change.
  if (had_slots) follow_if_emptied(**target);
  return publish_change();
}

// Called on the source when the target has gone down during a move. The source keeps the slots. The target may have
// taken them just before it went down, and would announce them on its return. So the source takes a greater epoch,
// which overrides that announcement.
Answer SlotMoves::handle(const request::KeepSlots& r) {
  if (self_->is_replica()) return refuse(Refusal::Kind::kWrongRole, "ERR This node is a replica");
  if (const auto slot = slots_->first_not_of(self_, r.slots))
    return refuse(Refusal::Kind::kWrongOwner, fmt::format("ERR This node does not own slot {}", slot->value));
  leaving_ = {};
  slots_->outbid_all(1);
  gossip_->broadcast_pong();
  return publish_change();
}

// A move's reply waits until the replicas know of the move. A replica that took over without that knowledge would leave
// newly received slots without an owner, or take back slots that were given away.
void SlotMoves::answer_when_known(RequestId request, std::string text) {
  for (const Node* replica : self_->replicas) misses_our_slots_[*replica] = true;
  gossip_->ping_replicas();
  delayed_replies_.push_back({request, std::move(text), now() + kReplicaPatience});
  send_delayed_replies();
}

void SlotMoves::note_replica_knows_slots(const Node& replica) {
  if (std::exchange(misses_our_slots_[replica], false)) send_delayed_replies();
}

void SlotMoves::send_delayed_replies() {
  const auto is_behind = [&](const Node* replica) {
    return links_->is_reachable(*replica) && misses_our_slots_[*replica];
  };
  std::erase_if(delayed_replies_, [&](const DelayedReply& reply) {
    if (now() < reply.until && self_->is_primary() && std::ranges::any_of(self_->replicas, is_behind)) return false;
    step_->emit(Reply{reply.request, reply.text});
    return true;
  });
}

}  // namespace guccho::cluster
