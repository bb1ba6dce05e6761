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

constexpr size_t kKeysPerVisit = 512;

bool is_foreign(const Worker& worker, Slot slot) {
  const cluster::View& view = worker.view();
  if (!view.self().is_primary() || view.owns(slot)) return false;
  const cluster::SlotTable::Moving* arriving = view.slots->import_of(slot);
  return arriving == nullptr || arriving->whole;
}

// False when there is nothing left to do.
std::optional<bool> purge_some(const Host& node, Worker& worker, Slot slot) {
  if (!is_foreign(worker, slot)) return false;
  if (node.paused(worker.now(), true) || node.fenced()) return std::nullopt;
  std::vector<std::string> keys;
  worker.databases().for_each([&](Database db, store::Keyspace& keyspace) {
    if (!keys.empty()) return;
    keyspace.scan_slot(slot, 0, kKeysPerVisit, [&](const store::Entry& entry) { keys.emplace_back(entry.key()); });
    for (const std::string& key : keys) {
      worker.announce_drop(db, key);
      keyspace.erase({slot, key});
    }
  });
  return !keys.empty();
}

}  // namespace

void purge_foreign_keys(Host& node, const SlotSet& slots, const Wakeup& stop) {
  slots.for_each([&](Slot slot) {
    while (node.keys_in_slot(slot) > 0) {
      const auto more = visit<bool>(node.worker(node.owner_of(slot)), stop,
                                    [&](Worker& worker) { return purge_some(node, worker, slot); });
      if (!more.value_or(false)) return;
    }
  });
}

}  // namespace guccho::migration
