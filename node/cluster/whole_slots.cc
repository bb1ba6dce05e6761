// Slots that move as a whole between two nodes of ours (move_protocol.h): the requests of both sides while keys are
// copied, and the switch of releases before 0.2.0. There the target claims the slots without asking the voters, so a
// failover at that moment can lose writes. It serves only while a node that matters lacks claims.cc.
#include "node/cluster/whole_slots.h"

#include <fmt/core.h>

#include <algorithm>

#include "node/cluster/rules.h"

namespace guccho::cluster {

namespace {

using Kind = Refusal::Kind;

OrRefusal<Node*> other_primary(Core& c, const NodeId& id) {
  if (c.self->is_replica()) return refuse(Kind::kWrongRole, "ERR This node is a replica: ask its primary");
  Node* n = c.find(id);
  if (n == nullptr || n->in_handshake())
    return refuse(Kind::kUnknownNode, fmt::format("ERR Unknown node {}", id.view()));
  if (n == c.self) return refuse(Kind::kNamesSelf, "ERR Slots do not move from a node to itself");
  if (n->is_replica()) return refuse(Kind::kPeerIsReplica, fmt::format("ERR {} is a replica", id.view()));
  return n;
}

// The source of a move would hand out an older copy, and the target would write into one.
constexpr const char* kCopyInDoubt =
    "TRYAGAIN This node does not know yet whether it holds the newest copy of its shard";

// The first slot that is not the node's; nothing when all are.
std::optional<Slot> first_not_of(const Core& c, const SlotSet& slots, const Node* node) {
  std::optional<Slot> found;
  slots.for_each([&](Slot s) {
    if (!found && c.slots.owner(s) != node) found = s;
  });
  return found;
}

std::optional<Slot> first_of(const SlotSet& slots, const std::map<uint16_t, NodeId>& moves) {
  for (const auto& [slot, peer] : moves) {
    if (slots.contains(Slot(slot))) return Slot(slot);
  }
  return std::nullopt;
}

// Workers must know; the disk need not.
Answer shown(Core& c) {
  c.changes.note_topology();
  c.changed(Urgency::kNow);
  return "OK";
}

// Greater than any that is known, so that the claim outweighs the old owner's, and by `lead` more than the next one.
void take_newest_epoch(Core& c, uint64_t lead) {
  uint64_t others = c.epochs.current().value - (c.epochs.current().value == c.self->config_epoch.value ? 1 : 0);
  for (const Node* n : c.nodes) {
    if (n != c.self) others = std::max(others, n->config_epoch.value);
  }
  if (lead == 0 && c.self->config_epoch.value > others) return;
  c.epochs.observe(CurrentEpoch(std::max(c.epochs.current().value, others) + 1 + lead));
  c.self->config_epoch = ConfigEpoch(c.epochs.current().value);
  c.notice(fmt::format("New configEpoch set to {}", c.self->config_epoch.value));
}

// So long a replica may take to say that it knows: then it counts as one that cannot take over.
constexpr Millis kPatience{1000};
constexpr uint16_t kUnreachable = bus::kFlagFail | bus::kFlagPfail;

bool all_know(const Core& c) {
  return std::ranges::none_of(
      c.self->replicas, [](const Node* r) { return r->link_open && !r->has(kUnreachable) && !r->knows_our_slots; });
}

}  // namespace

// A replica that took over without that knowledge would leave new slots without an owner, or take back what was given
// away. Its answer to a PING says what it knows.
void answer_when_known(Core& c, RequestId request, std::string text) {
  for (Node* r : c.self->replicas) {
    r->knows_our_slots = false;
    send_ping(c, *r);
  }
  c.moves.awaited.push_back({.request = request, .text = std::move(text), .until = c.now + kPatience});
  settle_awaited(c);
}

void settle_awaited(Core& c) {
  if (c.moves.awaited.empty()) return;
  const bool known = all_know(c) || !c.self->is_primary();
  std::erase_if(c.moves.awaited, [&](const AwaitedAnswer& a) {
    if (!known && c.now < a.until) return false;
    c.emit(Reply{.request = a.request, .result = a.text});
    return true;
  });
}

Answer handle(Core& c, const request::LeaveSlots& r) {
  if (r.slots.empty()) {
    c.moves.leaving = {};
    return shown(c);
  }
  const auto target = other_primary(c, r.to);
  if (!target) return std::unexpected(target.error());
  if (const auto s = first_not_of(c, r.slots, c.self)) {
    return refuse(Kind::kWrongOwner, fmt::format("ERR This node does not own slot {}", s->value));
  }
  if (const auto s = first_of(r.slots, c.moves.migrating)) {
    return refuse(Kind::kSlotMoving, fmt::format("ERR Slot {} is on its way to {}, key by key", s->value,
                                                 c.moves.migrating[s->value].view()));
  }
  if (!has_settled_data(c)) return refuse(Kind::kUndecided, kCopyInDoubt);
  if (claim_about(c, c.self->id) != nullptr || !c.own.arrival.from.is_null()) {
    return refuse(Kind::kUndecided, "TRYAGAIN An earlier move of slots is not decided yet");
  }
  // Until then its predecessor may be elected, with other contents of these slots.
  if (c.members.rule.closed)
    return refuse(Kind::kUndecided, "TRYAGAIN A majority has not stored this primary's roster yet");
  const bool confirmed = can_confirm(c, *c.self, **target);
  const std::string obstacle = confirmed ? obstacle_to_claim(c, {.from = c.self->id, .to = r.to}) : "";
  if (!obstacle.empty()) return refuse(Kind::kUndecided, "TRYAGAIN " + obstacle);
  c.moves.leaving = {.slots = r.slots, .peer = r.to};
  (void)shown(c);
  // The replicas must hear of the move before they hear that the slots are gone, or they would set the keys aside.
  for (Node* replica : c.self->replicas) send_ping(c, *replica);
  return std::string(confirmed ? kConfirmedSwitch : "OK");
}

OrRefusal<Node*> check_import(Core& c, const SlotSet& slots, const NodeId& from) {
  const auto source = other_primary(c, from);
  if (!source) return source;
  if (!has_settled_data(c)) return refuse(Kind::kUndecided, kCopyInDoubt);
  if (c.moves.arrival.offered || claim_about(c, c.self->id) != nullptr) {
    return refuse(Kind::kUndecided, "TRYAGAIN An earlier move of slots is not decided yet");
  }
  if (const auto s = first_not_of(c, slots, *source)) {
    return refuse(Kind::kWrongOwner,
                  fmt::format("ERR {} does not own slot {}, as this node sees it", from.view(), s->value));
  }
  if (const auto s = first_of(slots, c.moves.importing)) {
    return refuse(Kind::kSlotMoving, fmt::format("{}{} arrives from {}, key by key", kOpenSlot, s->value,
                                                 c.moves.importing[s->value].view()));
  }
  return source;
}

Answer handle(Core& c, const request::ReceiveSlots& r) {
  if (r.slots.empty()) {
    c.moves.remains |= c.moves.receiving.slots;
    c.moves.receiving = {};
    return shown(c);
  }
  if (const auto source = check_import(c, r.slots, r.from); !source) return std::unexpected(source.error());
  c.moves.receiving = {.slots = r.slots, .peer = r.from};
  tell_moves(c);
  return shown(c);
}

Answer handle(Core& c, const request::ClaimReceived& r) {
  const auto source = other_primary(c, r.from);
  if (!source) return std::unexpected(source.error());
  SlotSet missing = r.slots;
  missing -= c.moves.receiving.slots;
  if (c.moves.receiving.peer != r.from || !missing.empty())
    return refuse(Kind::kSlotNotMoving, "ERR These slots are not being received");
  // Another may have taken the owner's place, with newer data.
  if (const auto s = first_not_of(c, r.slots, *source)) {
    return refuse(Kind::kWrongOwner, fmt::format("ERR {} does not own slot {} any more", r.from.view(), s->value));
  }
  r.slots.for_each([&c](Slot s) { c.slots.assign(s, *c.self); });
  c.moves.receiving = {};
  c.moves.remains -= r.slots;
  take_newest_epoch(c, 0);
  c.must_save();
  broadcast_pong(c);
  tell_moves(c);
  return "OK";
}

Answer handle(Core& c, const request::GiveSlots& r) {
  const auto target = other_primary(c, r.to);
  if (!target) return std::unexpected(target.error());
  std::optional<Slot> wrong;
  r.slots.for_each([&](Slot s) {
    const Node* owner = c.slots.owner(s);
    const bool may =
        owner == *target || (owner == c.self && c.moves.leaving.slots.contains(s) && c.moves.leaving.peer == r.to);
    if (!may && !wrong) wrong = s;
  });
  if (wrong)
    return refuse(Kind::kSlotNotMoving, fmt::format("ERR Slot {} is not leaving for {}", wrong->value, r.to.view()));
  const bool had_slots = c.self->owns_slots();
  r.slots.for_each([&](Slot s) { c.slots.assign(s, **target); });
  c.moves.leaving = {};
  c.moves.remains |= r.slots;
  tell_moves(c);
  c.save_soon = true;  // the new owner's claim is on disk there
  if (had_slots && !c.self->owns_slots() && c.config.allow_replica_migration) {
    c.log(LogLevel::kWarning,
          fmt::format("Configuration change detected. Reconfiguring myself as a replica of {}", r.to.view()));
    follow(c, **target, "our last slot went to it");
  }
  return shown(c);
}

// The node that was to claim slots of ours failed, and nobody knows whether it had claimed them: should it come back
// with a claim, ours is newer.
Answer handle(Core& c, const request::KeepSlots& r) {
  if (c.self->is_replica()) return refuse(Kind::kWrongRole, "ERR This node is a replica");
  if (const auto s = first_not_of(c, r.slots, c.self)) {
    return refuse(Kind::kWrongOwner, fmt::format("ERR This node does not own slot {}", s->value));
  }
  c.moves.leaving = {};
  take_newest_epoch(c, 1);
  c.must_save();
  broadcast_pong(c);
  c.changes.note_topology();
  return "OK";
}

}  // namespace guccho::cluster
