// A walk through all keys takes long in a large keyspace. So a second walk visits only the slots with twice the mean
// size.
#include "node/hotkeys/big_keys.h"

#include <algorithm>
#include <functional>
#include <optional>
#include <string>
#include <utility>

namespace guccho::hotkeys {
namespace {

constexpr size_t kKeysInStep = 128;
constexpr size_t kSlotsInStep = 512;
constexpr size_t kLongestKeptName = 4096;

}  // namespace

size_t BigKeys::bytes_to_enter() const {
  return largest_.size() < kMostListed ? kLeastBytes : largest_.back().amount + 1;
}

void BigKeys::offer(std::string_view key, size_t bytes) {
  if (bytes < bytes_to_enter() || key.size() > kLongestKeptName) return;
  if (std::ranges::find(largest_, key, &RankedKey::name) != largest_.end()) return;
  largest_.insert(std::ranges::upper_bound(largest_, bytes, std::greater(), &RankedKey::amount),
                  {.name = std::string(key), .amount = bytes});
  if (largest_.size() > kMostListed) largest_.pop_back();
}

void BigKeys::advance(Walk& walk, store::Keyspace& keyspace, size_t workers, size_t least_slot_bytes) {
  size_t keys = 0;
  const store::Keyspace::Visit visit = [&](const store::Entry& entry) {
    ++keys;
    offer(entry.key(), keyspace.memory_usage(entry));
  };
  for (size_t slots = 0; slots < kSlotsInStep && keys < kKeysInStep; ++slots) {
    if (walk.slot >= kSlotCount) walk = {.slot = keyspace.worker()};
    const Slot slot(static_cast<uint16_t>(walk.slot));
    std::optional<uint64_t> next;
    if (keyspace.slot_bytes(slot) >= least_slot_bytes)
      next = keyspace.scan_slot(slot, walk.position, kKeysInStep - keys, visit);
    walk = next ? Walk{walk.slot, *next} : Walk{.slot = walk.slot + workers};
  }
}

void BigKeys::search(store::Keyspace& keyspace, size_t workers) {
  const size_t mean_bytes = keyspace.used_bytes() / std::max<size_t>(keyspace.non_empty_slots().size(), 1);
  advance(all_slots_, keyspace, workers, bytes_to_enter());
  if (2 * mean_bytes > bytes_to_enter()) advance(heavy_slots_, keyspace, workers, 2 * mean_bytes);
}

void BigKeys::look_up(store::Keyspace& keyspace, std::string_view key) {
  const Slot slot = key_slot(key);
  if (!keyspace.owns(slot)) return;
  if (const store::Entry* entry = keyspace.find({slot, key})) offer(key, keyspace.memory_usage(*entry));
}

void BigKeys::list(store::Keyspace& keyspace, uint16_t database, Ranking& out) {
  for (const RankedKey& key : std::exchange(largest_, {})) look_up(keyspace, key.name);
  for (const RankedKey& key : largest_) {
    out.push_back({.database = database, .amount = key.amount});
    assign_name(out.back().name, key.name);
  }
}

}  // namespace guccho::hotkeys
