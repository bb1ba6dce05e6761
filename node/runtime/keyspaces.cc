// The keyspaces of all workers and databases together: counting keys, and removing many at once.
#include "node/runtime/node.h"

namespace guccho::runtime {

std::vector<store::Keyspace*> Node::keyspaces() const {
  std::vector<store::Keyspace*> out;
  for (const auto& w : workers_) {
    for (const auto& keyspace : w->databases().all()) out.push_back(keyspace.get());
  }
  return out;
}

std::vector<store::Keyspace*> Node::keyspaces(Database db) const {
  std::vector<store::Keyspace*> out;
  for (const auto& w : workers_) {
    if (store::Keyspace* keyspace = w->databases().find(db)) out.push_back(keyspace);
  }
  return out;
}

uint64_t Node::key_count() const {
  uint64_t sum = 0;
  for (const auto& w : workers_) sum += w->databases().sum(&store::Keyspace::keys);
  return sum;
}

uint64_t Node::used_memory() const {
  uint64_t sum = 0;
  for (const auto& w : workers_) sum += w->databases().sum(&store::Keyspace::used_bytes);
  return sum;
}

uint64_t Node::keys_in_slot(Slot slot) const {
  return workers_[owner_of(slot)]->databases().sum([slot](const store::Keyspace& k) { return k.slot_keys(slot); });
}

uint64_t Node::keys_in_slot(Slot slot, Database db) const {
  const store::Keyspace* keyspace = workers_[owner_of(slot)]->databases().find(db);
  return keyspace != nullptr ? keyspace->slot_keys(slot) : 0;
}

uint64_t Node::bytes_in_slot(Slot slot) const {
  return workers_[owner_of(slot)]->databases().sum([slot](const store::Keyspace& k) { return k.slot_bytes(slot); });
}

bool Node::uses_other_databases() const {
  bool uses = false;
  for (const auto& w : workers_) {
    w->databases().for_each([&](Database db, const store::Keyspace& k) { uses |= db != Database() && k.keys() != 0; });
  }
  return uses;
}

SlotSet Node::non_empty_slots() const {
  SlotSet slots;
  for (const store::Keyspace* keyspace : keyspaces()) {
    if (keyspace->keys() == 0) continue;
    for (Slot slot(static_cast<uint16_t>(keyspace->worker())); slot.value < kSlotCount; slot.value += worker_count_) {
      if (keyspace->slot_keys(slot) != 0) slots.insert(slot);
    }
  }
  return slots;
}

void Node::swap_databases(Database a, Database b) {
  for (auto& w : workers_) w->databases().exchange(a, b);
}

void Node::flush_everything() {
  all_keys_go();
  for (store::Keyspace* keyspace : keyspaces()) keyspace->flush_all();
}

void Node::drop_keys(const SlotSet& slots) {
  if (is_restoring()) return;  // more of them may come: settle_foreign_keys()
  slots.for_each([this](Slot slot) {
    Worker& w = worker(owner_of(slot));
    w.databases().for_each([&](Database db, store::Keyspace& keyspace) {
      keyspace.for_each_in_slot(slot, [&](const store::Entry& e) { w.announce_drop(db, e.key()); });
      keyspace.flush_slot(slot);
    });
  });
  for (auto& w : workers_) {
    w->append_log_batch();
    w->wake();  // who read the keys is told
  }
}

}  // namespace guccho::runtime
