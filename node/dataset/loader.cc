// Dealing out a file, and keeping its first error.
#include "node/dataset/loader.h"

#include <fmt/format.h>

#include <algorithm>

#include "node/base/clock.h"
#include "node/base/memory_limit.h"
#include "node/dataset/room.h"

namespace guccho::dataset {

Loader::Loader(Host& node, Wakeup& wakeup, std::function<void()> while_waiting)
    : node_(node),
      while_waiting_(while_waiting),
      dealer_(node, {Source::kFile, wakeup, std::bind_front(&Loader::note_failure, this)}, std::move(while_waiting)),
      applier_(node, dealer_, 0) {}

// Keys that have expired are loaded too: the primary decides on expiry, and writes a DEL when it does.
void Loader::record(uint64_t position, rdb::Record&& record, size_t size) {
  const Slot slot = key_slot(record.key);
  dealer_.batch_for(slot).add_record(position, {db_, slot}, std::move(record), size);
}

void Loader::string_record(uint64_t position, std::string_view key, std::string_view value,
                           std::optional<UnixMillis> expiry) {
  const Slot slot = key_slot(key);
  dealer_.batch_for(slot).add_string(position, {db_, slot}, key, value, expiry);
}

Status Loader::select(uint64_t database) {
  return select_database(db_, database, node_.database_count());
}

Status Loader::library(std::string_view code) {
  Status loaded;
  node_.run_exclusively([&] { loaded = node_.load_library(code); });
  return loaded;
}

Status Loader::index_catalog(std::string_view encoded) {
  Status loaded;
  node_.run_exclusively([&] { loaded = node_.load_index_catalog(encoded); });
  return loaded;
}

void Loader::intake_mark(const IntakeMark& mark) {
  node_.run_exclusively([&] { node_.set_intake_mark(mark); });
}

void Loader::checkpoints(std::string_view notes) {
  node_.run_exclusively([&] { node_.update_checkpoints(notes); });
}

// A worker copies a batch into its keyspace before it frees the batch, so the copy must fit.
Status Loader::pace() {
  if (Status s = make_room(dealer_.filling_bytes()); !s) return s;
  dealer_.deliver();
  dealer_.wait_until_applied(kMostUnderWay);
  wait_until_freed();
  return outcome();
}

Status Loader::make_room(uint64_t bytes) {
  if (has_room_for(bytes + dealer_.unapplied_bytes())) return {};
  dealer_.wait_until_applied();
  wait_until_freed();
  wait_for_compaction(bytes);
  Status room = check_room(bytes);
  if (!room) dealer_.drop_filling();
  return room;
}

// The commands of an AOF leave the same holes as they did when they first ran. Workers close them while memory is
// awaited.
void Loader::wait_for_compaction(uint64_t bytes) {
  constexpr Millis kWithoutProgress{2000};
  AwaitedMemory awaited;
  awaited.set(bytes + 1);
  uint64_t least = UINT64_MAX;
  for (Instant end = Instant::max(); !has_room_for(bytes) && monotonic_now() < end && !node_.stopping();) {
    uint64_t holes = 0;
    for (const store::Keyspace* k : node_.keyspaces())
      holes += k->held_bytes() - std::min(k->held_bytes(), k->used_bytes());
    if (holes < memory_lines().band / 4) return;
    if (holes < least - least / 64) {
      least = holes;
      end = monotonic_now() + kWithoutProgress;
    }
    dealer_.feedback().applied.wait(Millis(5));
    while_waiting_();
  }
}

void Loader::wait_until_freed() {
  const auto frees = [](const store::Keyspace* keyspace) { return keyspace->pending_frees() > 0; };
  while (std::ranges::any_of(node_.keyspaces(), frees) && !node_.stopping()) {
    for (uint16_t i = 0; i < node_.worker_count(); ++i) node_.worker(i).wake();
    dealer_.feedback().applied.wait(Millis(1));
    while_waiting_();
  }
}

Status Loader::finish_file() {
  db_ = Database();
  applier_.drop_transaction();
  applier_.settle();
  return outcome();
}

void Loader::note_failure(uint64_t position, std::string_view what, std::string_view why) {
  constexpr size_t kShown = 100;
  const std::lock_guard lock(mutex_);
  if (position >= failed_at_) return;
  failed_at_ = position;
  outcome_ = fail(fmt::format("offset {}: {:?}: {}", position, what.substr(0, kShown), why));
}

Status Loader::outcome() {
  if (node_.stopping()) return fail("the node stops");
  const std::lock_guard lock(mutex_);
  return outcome_;
}

}  // namespace guccho::dataset
