// Dealing out a file, and keeping its first error.
#include "node/dataset/loader.h"

#include <fmt/format.h>

namespace guccho::dataset {

Loader::Loader(Host& node, Wakeup& wakeup, std::function<void()> while_waiting)
    : node_(node),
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

Status Loader::pace() {
  dealer_.deliver();
  dealer_.wait_until_applied(kMostUnderWay);
  return outcome();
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
