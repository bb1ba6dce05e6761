// Compares the served keys with the ledger.
#include "tests/sim/whole/key_checker.h"

#include <fmt/core.h>

#include <algorithm>

namespace guccho::ops {
namespace {

// A replica may lag behind by so many keys of the client.
constexpr uint32_t kKeysInFlight = 10;
// A primary that is cut off takes writes until it notices, and a stopping one until it has ended.
constexpr int kTimeoutsAfterFault = 3;

}  // namespace

void KeyChecker::note_fault() {
  ++faults_;
  const uint32_t last = nodes_.last_key();
  near_faults_.emplace_back(last - std::min(last, kKeysInFlight), UINT32_MAX);
  nodes_.after(kTimeoutsAfterFault * nodes_.node_timeout(),
               [this, index = near_faults_.size() - 1] { near_faults_[index].second = nodes_.last_key(); });
}

void KeyChecker::expect_none(const char* invariant, const sim::KeySet& keys, const char* what) {
  if (keys.empty()) return;
  const auto [first, last] = std::ranges::minmax(keys, {}, &sim::Key::number);
  nodes_.broken(invariant, fmt::format("{} keys {}, from {} (slot {}) to {} (slot {})", keys.size(), what, first.name(),
                                       first.slot.value, last.name(), last.slot.value));
}

void KeyChecker::check_waiting() {
  const sim::KeyLedger& ledger = nodes_.ledger;
  sim::KeySet lost = ledger.written() - ledger.destroyed() - ledger.set_aside();
  const sim::KeyLedger::Holdings held = nodes_.holdings();
  for (const auto& [shard, keys] : held.anywhere) lost -= keys;
  expect_none("key_kept", lost, "are in no copy");
}

void KeyChecker::check_one_canary(const std::string& bad_revision) {
  int pods = 0;
  for (InstanceId place{0, 0}; cluster_.world.has_place(place); place = {place.shard + 1, 0}) {
    for (; cluster_.world.has_place(place); ++place.ordinal) {
      const Instance& pod = cluster_.world.instance(place);
      pods += !pod.absent && pod.revision == bad_revision ? 1 : 0;
    }
  }
  if (pods > 1) nodes_.broken("one_canary", fmt::format("{} pods have a revision that cannot run", pods));
}

void KeyChecker::check_copies() {
  const std::vector<SimNode*> all = cluster_.world.nodes().all();
  for (const SimNode* primary : all) {
    if (primary->slots().empty()) continue;
    const sim::KeySet& keys = primary->process.data().keys();
    const auto copies = std::ranges::count_if(all, [&](const SimNode* node) {
      return node->place.shard == primary->place.shard && (keys - node->process.data().keys()).empty();
    });
    if (copies >= cluster_.spec().shard_size()) continue;
    nodes_.broken("copies_restored", fmt::format("shard {} has {} whole copies", primary->place.shard, copies));
  }
}

void KeyChecker::check_settled() {
  const std::string& wanted_class = cluster_.spec().persistence.storage.storage_class;
  for (const auto& [place, claim] : cluster_.world.claims()) {
    if (!wanted_class.empty() && cluster_.world.has_place(place) && claim.storage_class != wanted_class)
      nodes_.broken("settles", fmt::format("the volume of {} has the class '{}'", place.str(), claim.storage_class));
  }
  const sim::KeyLedger& ledger = nodes_.ledger;
  const sim::KeySet lost = ledger.written() - nodes_.served_keys();
  const sim::KeySet acknowledged = (lost & ledger.acknowledged()) - lost.in(taken_);
  if (faults_ == 0) {
    expect_none("acknowledged_write_served", acknowledged, "are lost without a fault");
    check_copies();
    for (const char* alarm : {"DataLost", "CopySetAside"}) {
      if (cluster_.has_shown(alarm)) nodes_.broken("no_false_alarm", fmt::format("{} was set", alarm));
    }
  }
  // With several faults, docs/guarantees.md promises nothing for a rolled-back volume or for files that may lag.
  const sim::KeySet unpromised =
      faults_ > 1 ? ledger.destroyed() | rolled_back_ | ledger.left_to_files() : ledger.destroyed();
  // A twin that takes the place of a failed original is a rolled-back volume too.
  if (!has_twin_ || faults_ == 0) {
    expect_none("acknowledged_write_served", (acknowledged & ledger.replicated()) - unpromised,
                "are lost in spite of a copy");
  }
  // A node that could not set the keys of lost slots aside still holds them, and the operator says so.
  sim::KeySet unkept = lost - ledger.destroyed() - ledger.set_aside();
  if (!unkept.empty() && cluster_.has_shown("ForeignKeys")) {
    const sim::KeyLedger::Holdings held = nodes_.holdings();
    for (const auto& [shard, keys] : held.anywhere) unkept -= keys.in(taken_);
  }
  expect_none("key_kept", unkept, "are in no copy");
  if (cluster_.has_shown("DataLost") || nodes_.has_hit_report()) return;
  const sim::KeySet near_fault = acknowledged.where([this](const sim::Key& key) {
    return std::ranges::any_of(
        near_faults_, [&](const auto& range) { return range.first <= key.number && key.number <= range.second; });
  });
  // No node can know of writes that only a rolled-back volume had.
  const sim::KeySet unknowable = rolled_back_ & ledger.destroyed();
  expect_none("loss_is_reported", acknowledged - (near_fault - ledger.replicated()) - unknowable,
              "are lost without DataLost");
}

}  // namespace guccho::ops
