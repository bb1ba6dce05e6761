// Making keyspaces, and the settings that all of them share.
#include "node/dataset/databases.h"

#include <fmt/core.h>

namespace guccho::dataset {

Status select_database(Database& db, uint64_t number, uint32_t count) {
  if (number >= count) return fail(fmt::format("database {} does not exist with 'databases {}'", number, count));
  db = Database(static_cast<uint16_t>(number));
  return {};
}

Databases::Databases(size_t worker, size_t workers, size_t count)
    : worker_(worker), workers_(workers), by_number_(count), made_(count) {
  make(Database());
}

store::Keyspace& Databases::make(Database db) {
  auto& keyspace = made_[made_count_.load()] = std::make_unique<store::Keyspace>(worker_, workers_);
  keyspace->packed_limits() = limits_;
  keyspace->set_access_policy(policy_);
  keyspace->set_access_clock(now_);
  keyspace->note_changes(noted_);
  keyspace->spare(spared_);
  keyspace->set_gate(gate_);
  keyspace->allow_journals();
  made_count_.fetch_add(1);
  by_number_[db.value].store(keyspace.get());
  return *keyspace;
}

void Databases::exchange(Database a, Database b) {
  store::Keyspace& first = (*this)[a];
  by_number_[a.value].store(&(*this)[b]);
  by_number_[b.value].store(&first);
}

bool Databases::free_step(size_t budget) const {
  for (const auto& keyspace : all()) {
    if (keyspace->pending_frees() == 0) continue;
    keyspace->free_step(budget);
    return true;
  }
  return false;
}

void Databases::configure(const store::PackedLimits& limits, const store::AccessPolicy& policy) {
  limits_ = limits;
  policy_ = policy;
  for (const auto& keyspace : all()) {
    keyspace->packed_limits() = limits;
    keyspace->set_access_policy(policy);
  }
}

void Databases::set_access_clock(UnixMillis now) {
  now_ = now;
  for (const auto& keyspace : all()) keyspace->set_access_clock(now);
}

void Databases::set_gate(store::FeatureGate& gate) {
  gate_ = &gate;
  for (const auto& keyspace : all()) keyspace->set_gate(gate_);
}

void Databases::spare(const SlotSet& slots) {
  if (spared_ ? *spared_ == slots : slots.empty()) return;
  spared_ = slots.empty() ? nullptr : std::make_shared<const SlotSet>(slots);
  for (const auto& keyspace : all()) keyspace->spare(spared_);
}

void Databases::note_changes(const SlotSet& slots) {
  noted_ = slots;
  for (const auto& keyspace : all()) keyspace->note_changes(slots);
}

}  // namespace guccho::dataset
