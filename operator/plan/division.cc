// The goals of the parties, by the number of slots or by memory.
#include "operator/plan/division.h"

#include <algorithm>
#include <set>
#include <tuple>

#include "operator/plan/capacity.h"
#include "operator/plan/layout.h"

namespace guccho::ops {
namespace {

// Enters the bytes of the party's slots. False: the node has not told of them all, as just after a switch.
bool weigh(const Party& party, std::vector<uint64_t>& bytes) {
  if (party.slots.empty()) return true;
  if (!party.member->has_loaded() || party.member->status->awaiting_data) return false;
  const NodeStatus& status = *party.member->status;
  SlotSet told;
  for (const SlotRange& range : status.slots) told.insert(range);
  SlotSet untold = party.slots;
  untold -= told;
  if (!untold.empty()) return false;
  // If the answer has a wrong number of sizes, the slots count as equal.
  const size_t count = told.size();
  const bool exact = status.memory.slot_bytes.size() == count;
  size_t index = 0;
  told.for_each([&](Slot slot) {
    if (party.slots.contains(slot)) {
      bytes[slot.value] = exact ? status.memory.slot_bytes[index] : status.used_memory / count;
    }
    ++index;
  });
  return true;
}

}  // namespace

Division::Division(const Picture& picture, const std::vector<int>& receivers) {
  list_parties(picture);
  if (picture.desired.spec.slot_moves.balance_by == BalanceBy::kMemory) {
    divide_by_memory(receivers);
  } else {
    divide_by_slots();
  }
}

void Division::list_parties(const Picture& picture) {
  std::set<const Member*> staying;
  for (int shard = 0; shard < picture.desired.spec.primaries; ++shard) {
    const Member* primary = picture.primary_of(shard);
    parties_.push_back({.shard = shard, .member = primary, .stays = true});
    staying.insert(primary);
  }
  for (const Member& member : picture.members) {
    if (!picture.owns_slots(member.id) || staying.contains(&member)) continue;
    parties_.push_back({.shard = member.place.shard, .member = &member});
  }
  for (Party& party : parties_) {
    if (party.member != nullptr) party.slots = picture.slots_of(party.member->id);
    party.size = party.owned = static_cast<int>(party.slots.size());
  }
}

void Division::divide_by_slots() {
  for (Party& source : parties_) {
    const Migration* migration = source.member != nullptr ? source.member->running_migration() : nullptr;
    const Party* target = migration != nullptr ? party_of(migration->target) : nullptr;
    if (target == nullptr) continue;
    const int arriving = std::min(migration->slots_left(), source.owned);
    source.size -= arriving;
    parties_[index_of(*target)].size += arriving;
  }
  std::vector<int> sizes;
  int total = 0;
  for (const Party& party : parties_) {
    total += party.size;
    if (party.stays) sizes.push_back(party.size);  // these come first
  }
  const std::vector<int> goals = even_sizes(sizes, total);
  for (size_t i = 0; i < goals.size(); ++i) parties_[i].goal = goals[i];
}

// Running migrations are left out. Their nodes get no order, and they change no other node's load.
void Division::divide_by_memory(const std::vector<int>& receivers) {
  std::vector<uint64_t> bytes(kSlotCount);
  std::vector<Holding> holdings;
  for (Party& party : parties_) {
    party.goal = party.stays ? party.owned : 0;
    if (!unweighed_ && !weigh(party, bytes)) unweighed_ = index_of(party);
    holdings.push_back({party.slots, party.stays, std::ranges::count(receivers, party.shard) != 0});
  }
  transfers_ = unweighed_ ? Transfers() : balance(holdings, bytes);
  for (const auto& [pair, slots] : *transfers_) {
    Party& giver = parties_[pair.first];
    if (giver.stays) giver.goal -= static_cast<int>(slots.size());
    parties_[pair.second].goal += static_cast<int>(slots.size());
  }
}

const Party* Division::party_of(const NodeId& id) const {
  const auto found = std::ranges::find_if(
      parties_, [&](const Party& party) { return party.member != nullptr && party.member->id == id; });
  return found == parties_.end() ? nullptr : &*found;
}

// The highest shard that leaves comes first, since shards are removed from the highest. Then the largest surplus.
std::vector<const Party*> Division::givers() const {
  std::vector<const Party*> givers;
  for (const Party& party : parties_) {
    if (party.size > party.goal) givers.push_back(&party);
  }
  std::ranges::sort(givers, {}, [](const Party* p) {
    return std::tuple(p->stays, p->stays ? 0 : -p->shard, p->goal - p->size, p->shard);
  });
  return givers;
}

std::vector<const Party*> Division::takers() const {
  std::vector<const Party*> takers;
  for (const Party& party : parties_) {
    if (party.size < party.goal) takers.push_back(&party);
  }
  std::ranges::sort(takers, {}, [](const Party* p) { return std::tuple(p->size - p->goal, p->shard); });
  return takers;
}

int Division::slots_left() const {
  int left = 0;
  for (const Party& party : parties_) left += std::max(0, party.owned - party.goal);
  return left;
}

SlotSet Division::choose(const Party& giver, const Party& taker, const SlotSet& open, size_t most) const {
  SlotSet spare;
  if (!transfers_) {
    // The giver keeps its lowest slots.
    SlotSet movable = giver.slots;
    movable -= open;
    int kept = static_cast<int>(movable.size()) - (giver.size - giver.goal);
    movable.for_each([&](Slot slot) {
      if (kept-- <= 0) spare.insert(slot);
    });
  } else if (const auto found = transfers_->find({index_of(giver), index_of(taker)}); found != transfers_->end()) {
    spare = found->second;
    spare -= open;
  }
  SlotSet takers;
  for (const Party& party : parties_) {
    if (party.size < party.goal) takers |= party.slots;
  }
  return next_slots(spare, std::min(static_cast<size_t>(taker.goal - taker.size), most), taker.slots, takers);
}

std::vector<uint64_t> Division::bytes_to_come() const {
  std::vector<uint64_t> bytes(parties_.size());
  if (transfers_) {
    for (const auto& [pair, slots] : *transfers_) bytes[pair.second] += bytes_in(*parties_[pair.first].member, slots);
    return bytes;
  }
  // Plays the remaining orders to their end.
  Division rest = *this;
  for (bool moved = true; moved;) {
    moved = false;
    const std::vector<const Party*> givers = rest.givers();
    const std::vector<const Party*> takers = rest.takers();
    for (size_t i = 0; i < std::min(givers.size(), takers.size()); ++i) {
      Party& giver = rest.parties_[rest.index_of(*givers[i])];
      Party& taker = rest.parties_[rest.index_of(*takers[i])];
      const SlotSet slots = rest.choose(giver, taker, SlotSet(), kSlotCount);
      if (giver.member->answers()) bytes[rest.index_of(taker)] += bytes_in(*giver.member, slots);
      giver.slots -= slots;
      taker.slots |= slots;
      giver.size -= static_cast<int>(slots.size());
      taker.size += static_cast<int>(slots.size());
      moved = moved || !slots.empty();
    }
  }
  return bytes;
}

}  // namespace guccho::ops
