// What a primary's replicas must know of slots that move, should one of them take over: slots that SETSLOT opened,
// whose keys are partly at another node, and slots of which it holds copies or remains that nobody needs
// (whole_slots.cc).
//
// It travels as a message of a module, which a Redis node skips: one line a slot, "> 5 ID" leaves for ID, "< 5 ID"
// arrives from it, "x 5" is of no use. Sent before the change is answered, with each change, and once a second while
// there is any.
#include <fmt/core.h>

#include <algorithm>

#include "node/cluster/rules.h"

namespace guccho::cluster {

namespace {

constexpr uint64_t kModule = 0x47756363686f4d76;  // "GucchoMv"
constexpr uint8_t kMoves = 1;
constexpr Millis kRepeat{1000};

std::string print_moves(const Core& c) {
  std::string out;
  for (const auto& [slot, peer] : c.moves.migrating) out += fmt::format("> {} {}\n", slot, peer.view());
  for (const auto& [slot, peer] : c.moves.importing) out += fmt::format("< {} {}\n", slot, peer.view());
  SlotSet useless = c.moves.remains;
  useless |= c.moves.receiving.slots;
  useless |= c.own.arrival.slots;
  useless.for_each([&](Slot s) {
    if (c.slots.owner(s) != c.self) out += fmt::format("x {}\n", s.value);
  });
  return out;
}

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

}  // namespace

void tell_moves(Core& c) {
  if (!c.self->is_primary()) return;
  const std::string text = print_moves(c);
  c.moves.told_at = c.now;
  c.moves.told_any = !text.empty();
  for (const Node* replica : c.self->replicas) {
    if (!replica->is_guccho() || !replica->link_open) continue;
    send_message(c, replica->link,
                 {.header = make_header(c, bus::MessageType::kModule, replica),
                  .body = bus::ModuleBody{.module_id = kModule, .type = kMoves, .payload = text}});
  }
}

void shard_moves_tick(Core& c) {
  std::erase_if(c.moves.of_primary.importing,
                [&c](const auto& move) { return c.slots.owner(Slot(move.first)) == c.self->primary; });
  const bool any = c.moves.told_any || !c.moves.migrating.empty() || !c.moves.importing.empty() ||
                   !c.moves.receiving.slots.empty() || !c.own.arrival.from.is_null();
  if (any && c.now - c.moves.told_at >= kRepeat) tell_moves(c);
}

void on_module(Core& c, const Node& sender, const bus::ModuleBody& body) {
  if (body.module_id != kModule || body.type != kMoves || &sender != c.self->primary) return;
  if (auto moves = parse_moves(body.payload)) c.moves.of_primary = std::move(*moves);
}

void on_event(Core& c, const PrimaryOrder& e) {
  using enum PrimaryOrder::Kind;
  const Node* primary = c.self->primary;
  if (primary == nullptr || primary->is_guccho()) return;
  ShardMoves& moves = c.moves.of_primary;
  switch (e.kind) {
    case kImporting:
      moves.importing[e.slot.value] = e.node;
      break;
    case kMigrating:
      moves.migrating[e.slot.value] = e.node;
      break;
    case kAssigned:
    case kStable:
      // The primary may die before it claims what it was assigned: the slot counts as arriving until then.
      if (e.node != primary->id) moves.importing.erase(e.slot.value);
      moves.migrating.erase(e.slot.value);
      break;
    case kImportBegun:
      moves.imports[e.import] = e.slots;
      break;
    case kImportEnded:
      moves.imports.erase(e.import);
      break;
    case kSyncedAnew:
      moves = {};
      break;
    case kTakeOver:
      if (e.node != primary->id || c.config.replica_no_failover || !c.can_save()) break;
      c.notice("The primary has shut down and chose this replica to take over.");
      (void)request_failover(c, {.mode = request::Failover::Mode::kForce});
      break;
  }
}

// This replica has just taken its primary's place, and its slots.
void inherit_moves(Core& c) {
  const ShardMoves moves = std::exchange(c.moves.of_primary, {});
  for (const auto& [slot, peer] : moves.migrating) {
    if (c.slots.owner(Slot(slot)) == c.self && c.find(peer) != nullptr) c.moves.migrating[slot] = peer;
  }
  SlotSet useless = moves.useless;
  for (const auto& [name, slots] : moves.imports) {
    // A source that no longer claims a slot may have deleted its keys.
    slots.for_each([&](Slot s) {
      if (!c.slots.is_unclaimed(s)) useless.insert(s);
    });
  }
  for (const auto& [slot, peer] : moves.importing) {
    if (c.slots.owner(Slot(slot)) != c.self && c.find(peer) != nullptr) c.moves.importing[slot] = peer;
    useless.erase(Slot(slot));
  }
  // Slots that look empty are dropped too: their keys may have come since the last report.
  const auto is_foreign = [&c](Slot s) { return c.slots.owner(s) != c.self && c.slots.owner(s) != nullptr; };
  const SlotSet taken = SlotSet::where([&](Slot s) {
    return moves.taken.contains(s) && !useless.contains(s) && !moves.importing.contains(s.value) && is_foreign(s);
  });
  useless.for_each([&](Slot s) {
    if (!is_foreign(s)) useless.erase(s);
  });
  if (!useless.empty()) c.drop_keys(useless);
  if (!taken.empty()) c.drop_keys(taken, true);
  c.changes.note_topology();
}

void replace_in_moves(Core& c, const NodeId& old, const NodeId& successor) {
  bool changed = false;
  for (auto* moves :
       {&c.moves.migrating, &c.moves.importing, &c.moves.of_primary.migrating, &c.moves.of_primary.importing}) {
    for (auto& [slot, peer] : *moves) {
      if (peer != old) continue;
      peer = successor;
      changed = true;
    }
  }
  if (!changed) return;
  c.log(LogLevel::kNotice,
        fmt::format("Slots that were moving to or from {} go on with {}", old.view(), successor.view()));
  c.changes.note_topology();
  c.learned();
  tell_moves(c);
}

}  // namespace guccho::cluster
