// What a primary's replicas must know of slots that move, should one of them take over: slots that SETSLOT opened,
// whose keys are partly at another node, and slots of which it holds copies or remains that nobody needs
// (whole_slots.cc).
//
// It travels as a message of a module, which a Redis node skips: one line a slot, "> 5 ID" leaves for ID, "< 5 ID"
// arrives from it, "x 5" is of no use. Sent before the change is answered, with each change, and once a second while
// there is any.
#include "node/cluster/roles/shard_moves.h"

#include <fmt/core.h>

#include "node/cluster/files/state_files.h"
#include "node/cluster/gossip/gossip.h"
#include "node/cluster/links/links.h"
#include "node/cluster/persisted.h"
#include "node/cluster/roles/leftovers.h"
#include "node/cluster/state/move_state.h"
#include "node/cluster/state/slot_owners.h"

namespace guccho::cluster {
namespace {

constexpr uint64_t kModule = 0x47756363686f4d76;  // "GucchoMv"
constexpr uint8_t kMoves = 1;
constexpr Millis kRepeat{1000};

// Nothing when it is malformed: then what was said before holds.
std::optional<ShardMoves> parse_moves(std::string_view text) {
  ShardMoves moves;
  while (!text.empty()) {
    const size_t end = text.find('\n');
    if (end == std::string_view::npos || end < 3 || text[1] != ' ') return std::nullopt;
    const char kind = text[0];
    const std::string_view rest = text.substr(2, end - 2);
    text.remove_prefix(end + 1);
    const size_t space = rest.find(' ');
    const auto slot = parse_slot(rest.substr(0, space));
    if (!slot) return std::nullopt;
    if (kind == 'x') {
      moves.useless.insert(*slot);
      continue;
    }
    const auto peer = space == std::string_view::npos ? std::nullopt : NodeId::parse(rest.substr(space + 1));
    if (!peer || (kind != '>' && kind != '<')) return std::nullopt;
    (kind == '>' ? moves.migrating : moves.importing)[slot->value] = *peer;
  }
  return moves;
}

// So long a replica may take to say that it knows: then it counts as one that cannot take over.
constexpr Millis kPatience{1000};

}  // namespace

std::string MoveNews::print_moves() const {
  std::string out;
  for (const auto& [slot, peer] : moves_.migrating) out += fmt::format("> {} {}\n", slot, peer.view());
  for (const auto& [slot, peer] : moves_.importing) out += fmt::format("< {} {}\n", slot, peer.view());
  SlotSet useless = moves_.remains;
  useless |= moves_.receiving.slots;
  useless |= own_.arrival.slots;
  useless.for_each([&](Slot s) {
    if (slots_.owner(s) != self_) out += fmt::format("x {}\n", s.value);
  });
  return out;
}

void MoveNews::tell_moves() {
  if (!self_->is_primary()) return;
  const std::string text = print_moves();
  moves_.told_at = now();
  moves_.told_any = !text.empty();
  for (const Node* replica : self_->replicas) {
    if (!replica->is_guccho() || !links_->is_open(*replica)) continue;
    links_->send(links_->link_of(*replica),
                 {.header = links_->make_header(bus::MessageType::kModule, replica),
                  .body = bus::ModuleBody{.module_id = kModule, .type = kMoves, .payload = text}});
  }
}

void MoveNews::tick() {
  std::erase_if(moves_.of_primary.importing,
                [&](const auto& move) { return slots_.owner(Slot(move.first)) == self_->primary; });
  const bool any = moves_.told_any || !moves_.migrating.empty() || !moves_.importing.empty() ||
                   !moves_.receiving.slots.empty() || !own_.arrival.from.is_null();
  if (any && now() - moves_.told_at >= kRepeat) tell_moves();
}

void MoveNews::on_module(const Node& sender, const bus::ModuleBody& body) {
  if (body.module_id != kModule || body.type != kMoves || &sender != self_->primary) return;
  if (auto moves = parse_moves(body.payload)) moves_.of_primary = std::move(*moves);
}

// This replica has just taken its primary's place, and its slots.
void MoveNews::inherit_moves() {
  const ShardMoves moves = std::exchange(moves_.of_primary, {});
  for (const auto& [slot, peer] : moves.migrating) {
    if (slots_.owner(Slot(slot)) == self_ && nodes_->find(peer) != nullptr) moves_.migrating[slot] = peer;
  }
  SlotSet useless = moves.useless;
  for (const auto& [name, slots] : moves.imports) {
    // A source that no longer claims a slot may have deleted its keys.
    slots.for_each([&](Slot s) {
      if (!slots_.is_unclaimed(s)) useless.insert(s);
    });
  }
  for (const auto& [slot, peer] : moves.importing) {
    if (slots_.owner(Slot(slot)) != self_ && nodes_->find(peer) != nullptr) moves_.importing[slot] = peer;
    useless.erase(Slot(slot));
  }
  // Slots that look empty are dropped too: their keys may have come since the last report.
  const auto is_foreign = [&](Slot s) { return slots_.owner(s) != self_ && slots_.owner(s) != nullptr; };
  const SlotSet taken = SlotSet::where([&](Slot s) {
    return moves.taken.contains(s) && !useless.contains(s) && !moves.importing.contains(s.value) && is_foreign(s);
  });
  useless.for_each([&](Slot s) {
    if (!is_foreign(s)) useless.erase(s);
  });
  leftovers_.note_ended_move(useless);
  leftovers_.drop_keys(useless |= taken);
  step_->changes.note_topology();
}

void MoveNews::replace_in_moves(const NodeId& old, const NodeId& successor) {
  bool changed = false;
  for (auto* moves :
       {&moves_.migrating, &moves_.importing, &moves_.of_primary.migrating, &moves_.of_primary.importing}) {
    for (auto& [slot, peer] : *moves) {
      if (peer != old) continue;
      peer = successor;
      changed = true;
    }
  }
  if (!changed) return;
  step_->log(LogLevel::kNotice,
             fmt::format("Slots that were moving to or from {} go on with {}", old.view(), successor.view()));
  step_->changes.note_topology();
  files_->note_news();
  tell_moves();
}

// The target's heartbeat may have overtaken the claim.
void MoveNews::note_claim(const bus::Claim& claim) {
  if (self_->primary == nullptr || self_->primary->id != claim.from) return;
  moves_.claim_of_primary = {.slots = SlotSet::of(claim.moved), .peer = claim.to};
  moves_.claim_of_primary.slots.for_each([&](Slot s) {
    const Node* owner = slots_.owner(s);
    if (owner != nullptr && owner->id == claim.to) moves_.of_primary.useless.insert(s);
  });
}

bool MoveNews::all_know() const {
  return std::ranges::none_of(self_->replicas, [&](const Node* r) {
    return links_->is_open(*r) && !r->has(kUnreachable) && !r->knows_our_slots;
  });
}

// A replica that took over without that knowledge would leave new slots without an owner, or take back what was given
// away. Its answer to a PING says what it knows.
void MoveNews::answer_when_known(RequestId request, std::string text) {
  for (const Node* r : self_->replicas) {
    r->knows_our_slots = false;
    gossip_->send_ping(*r);
  }
  moves_.awaited.push_back({.request = request, .text = std::move(text), .until = now() + kPatience});
  settle_awaited();
}

void MoveNews::settle_awaited() {
  if (moves_.awaited.empty()) return;
  const bool known = all_know() || !self_->is_primary();
  std::erase_if(moves_.awaited, [&](const AwaitedAnswer& a) {
    if (!known && now() < a.until) return false;
    step_->emit(Reply{.request = a.request, .result = a.text});
    return true;
  });
}

}  // namespace guccho::cluster
