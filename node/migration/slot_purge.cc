// A few keys a visit.
#include "node/migration/slot_purge.h"

#include <string>
#include <vector>

#include "node/cluster/view.h"
#include "node/migration/host.h"
#include "node/migration/worker_visit.h"
#include "node/store/keyspace.h"

namespace guccho::migration {
namespace {

constexpr size_t kKeysPerVisit = 2048;
constexpr size_t kKeysPerRequest = 256;

bool is_foreign(const Worker& worker, Slot slot) {
  const cluster::View& view = worker.view();
  if (!view.self().is_primary() || view.owns(slot)) return false;
  const cluster::SlotTable::Moving* arriving = view.slots->import_of(slot);
  return arriving == nullptr || (arriving->whole && !arriving->in_doubt);
}

// Returns how many keys it has removed.
size_t purge_some(Worker& worker, Slot slot) {
  const std::optional<discard::Permit> permit = discard::pass(worker.view().proof_for(slot));
  if (!permit) return 0;
  std::vector<std::string> keys;
  worker.databases().for_each([&](Database db, store::Keyspace& keyspace) {
    if (!keys.empty() || keyspace.slot_keys(slot) == 0) return;
    keyspace.scan_slot(slot, 0, kKeysPerRequest, [&](const store::Entry& entry) { keys.emplace_back(entry.key()); });
    worker.announce_drop(db, keys, *permit);
    for (const std::string& key : keys) keyspace.erase({slot, key});
  });
  return keys.size();
}

// Takes the slots that it has emptied off the list.
std::optional<bool> purge_turn(const Host& node, Worker& worker, std::vector<Slot>& slots) {
  worker.refresh_routes();
  if (!worker.view().self().is_primary()) slots.clear();
  if (!slots.empty() && (node.paused(worker.now(), true) || node.fenced())) return std::nullopt;
  for (size_t removed = 0; removed < kKeysPerVisit && !slots.empty();) {
    if (is_foreign(worker, slots.back()) && worker.search_delays_purge_of(slots.back())) return std::nullopt;
    const size_t keys = is_foreign(worker, slots.back()) ? purge_some(worker, slots.back()) : 0;
    if (keys == 0) slots.pop_back();
    removed += keys;
  }
  return true;
}

}  // namespace

void purge_foreign_keys(Host& node, const SlotSet& slots, const Wakeup& stop) {
  std::vector<std::vector<Slot>> by_worker(node.worker_count());
  slots.for_each([&](Slot slot) {
    if (node.keys_in_slot(slot) > 0) by_worker[node.owner_of(slot)].push_back(slot);
  });
  for (uint16_t index = 0; index < node.worker_count(); ++index) {
    std::vector<Slot>& left = by_worker[index];
    while (!left.empty()) {
      if (!visit<bool>(node.worker(index), stop, [&](Worker& worker) { return purge_turn(node, worker, left); }))
        return;
    }
  }
}

}  // namespace guccho::migration
