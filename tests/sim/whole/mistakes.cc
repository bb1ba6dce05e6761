// The mistakes of a person, each alone or with a fault: slots that change their owner without their keys, and a volume
// that returns from before a move.
#include <memory>

#include "tests/sim/keyed/key_mover.h"
#include "tests/sim/whole/mishaps.h"

namespace guccho::ops {
namespace {

using namespace std::chrono_literals;

constexpr Millis kSlowLoad = 1500ms;

}  // namespace

SimNode* Mishaps::primary_of(InstanceId place) const {
  for (SimNode* node : cluster_.world.nodes().all()) {
    if (node->place.shard == place.shard && node->process.is_loaded() && !node->slots().empty()) return node;
  }
  return nullptr;
}

SimNode* Mishaps::other_primary(InstanceId place) {
  std::vector<SimNode*> others = cluster_.world.nodes().all();
  std::erase_if(others, [&](const SimNode* node) {
    return node->place.shard == place.shard || !node->process.is_loaded() || node->slots().empty();
  });
  return others.empty() ? nullptr : others[nodes_.rng.below(others.size())];
}

// A quarter of the time these are all its slots.
SlotSet Mishaps::some_slots_of(const SimNode& owner) {
  const SlotSet all = SlotSet::of(owner.slots());
  const uint64_t quarters = 1 + nodes_.rng.below(4);
  SlotSet some;
  size_t left = all.size() * quarters / 4;
  all.for_each([&](Slot slot) {
    if (left == 0) return;
    --left;
    some.insert(slot);
  });
  return some;
}

void Mishaps::give_without_keys(const SlotSet& slots, SimNode& taker) {
  namespace request = cluster::request;
  checker_.note_taken(slots);
  for (const cluster::Request& each :
       {cluster::Request(request::DelSlots{slots}), cluster::Request(request::AddSlots{slots}),
        cluster::Request(request::BumpEpoch{})}) {
    taker.process.request(each, nullptr);
  }
}

void Mishaps::move(SimNode& source, SimNode& target, const SlotSet& slots) {
  const auto reaches = [&] { return nodes_.dial(source.process, target.id()) == &target.process; };
  if (slots.empty() || !source.process.is_loaded() || !target.process.is_loaded() || !reaches()) return;
  source.begin_move(target.process, {"by-hand", slots, slots.size(), 0}, [](const Status&) {});
}

void Mishaps::take_slots(InstanceId victim) {
  const SimNode* owner = primary_of(victim);
  SimNode* taker = other_primary(victim);
  if (owner != nullptr && taker != nullptr) give_without_keys(some_slots_of(*owner), *taker);
}

// The former owner has had no room for a file, so it still holds the keys when the slots return.
void Mishaps::take_slots_and_move_back(InstanceId victim) {
  SimNode* owner = primary_of(victim);
  SimNode* taker = other_primary(victim);
  if (owner == nullptr || taker == nullptr) return;
  const SlotSet slots = some_slots_of(*owner);
  owner->process.lacks_room_to_set_aside = true;
  give_without_keys(slots, *taker);
  end_after(1s, [this, owner, taker, slots] {
    owner->process.lacks_room_to_set_aside = false;
    move(*taker, *owner, slots);
  });
}

// The two nodes have had a move before, and the owner loses more slots to its partner while it is down.
void Mishaps::take_slots_and_kill_in_load(InstanceId victim) {
  SimNode* owner = primary_of(victim);
  SimNode* taker = other_primary(victim);
  if (owner == nullptr || taker == nullptr) return;
  SlotSet first;
  first.insert(owner->slots().back().last);
  move(*owner, *taker, first);
  const auto kill_owner = [this, place = owner->place] { nodes_.as_fault([&] { kill(place); }); };
  end_after(500ms, [this, owner, taker, kill_owner] {
    if (!owner->process.is_loaded() || !taker->process.is_loaded()) return;
    const SlotSet slots = some_slots_of(*owner);
    owner->process.extra_load_time = kSlowLoad;
    kill_owner();
    give_without_keys(slots, *taker);
  });
  end_after(500ms + nodes_.up_to(2 * kSlowLoad), [owner, kill_owner] {
    owner->process.extra_load_time = 0ms;
    kill_owner();
  });
}

void Mishaps::take_slots_and_kill_in_set_aside(InstanceId victim) {
  SimNode* owner = primary_of(victim);
  if (owner == nullptr) return;
  owner->process.on_set_aside = [this, owner] {
    owner->process.lacks_room_to_set_aside = true;
    nodes_.after(0us, [this, owner] {
      nodes_.as_fault([&] { kill(owner->place); });
      owner->process.lacks_room_to_set_aside = false;
    });
  };
  end_after(2s, [owner] { owner->process.on_set_aside = nullptr; });
  take_slots(victim);
}

// The other nodes of the shard return long after the node with the old volume.
void Mishaps::return_volume_behind_move(InstanceId victim) {
  SimNode* node = cluster_.world.nodes().find(victim);
  SimNode* target = primary_of(victim);
  SimNode* source = other_primary(victim);
  if (node == nullptr || target == nullptr || source == nullptr) return;
  const sim::Volume snapshot = node->process.snapshot_of_volume();
  SlotSet slots = some_slots_of(*source);
  slots.erase(source->slots().back().last);
  move(*source, *target, slots);
  end_after(2s, [this, node, target, victim, snapshot, slots] {
    const bool has_moved = !slots.empty() && target->process.serves(slots.ranges().front().first);
    if (!has_moved || cluster_.world.nodes().find(victim) != node ||
        !snapshot.state.nodes_conf.contains(node->id().view()))
      return;
    checker_.note_rollback(node->process.data().keys() - (snapshot.data ? snapshot.data->copy.keys() : sim::KeySet()));
    nodes_.as_fault([&] {
      for (const InstanceId place : places()) {
        cluster_.world.cut_power(place);
        const bool is_late = place.shard == victim.shard && place != victim;
        keep_down(place, std::chrono::ceil<Millis>(nodes_.up_to(nodes_.node_timeout() * (is_late ? 30 : 1) / 2)));
      }
      cluster_.world.restore_volume(victim, snapshot);
    });
  });
}

}  // namespace guccho::ops
