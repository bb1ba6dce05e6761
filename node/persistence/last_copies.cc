// A diverged copy leaves its tail where the log or the AOF has that. Any other copy is written as a snapshot.
#include "node/persistence/last_copies.h"

#include <algorithm>

#include "node/base/clock.h"
#include "node/base/log.h"
#include "node/dataset/save_at_once.h"
#include "node/persistence/rdb_file.h"
#include "node/persistence/tail_file.h"

namespace guccho::persistence {

Result<bool> LastCopies::keep_tail(ReplOffset fork, const std::function<void()>& between) {
  const std::string name = SetAsideFolder::name_of_tail(node_.timeline_history(), fork);
  if (folder_.has(name)) return true;
  Result<bool> is_taken = false;
  const Status written = folder_.add(name, [&]() -> Status {
    TailFile tail(disk_, folder_.path(), between);
    is_taken = tail.take_from(node_.replication_log(), fork.value);
    if (is_taken == false && aof_.synced() >= 0 && aof_.wait_until_synced()) {
      is_taken = tail.take_from(AofNames(*node_.config()), fork.value);
    }
    if (!is_taken) return fail(is_taken.error().text);
    if (tail.commands() == 0) return {};
    Status committed = tail.commit(name);
    if (committed) {
      log::notice("TailSetAside: the primary lacks {} commands of this copy. They are in '{}/{}'.", tail.commands(),
                  folder_.path(), name);
    }
    return committed;
  });
  return written ? is_taken : fail(written.error().text);
}

Result<bool> LastCopies::keep_whole_copy() {
  if (const Status last = folder_.take_failure(); !last) return fail(last.error().text);
  std::string name = SetAsideFolder::name_of_copy(node_.timeline_history());
  if (folder_.has(name)) return true;
  folder_.order_copy(std::move(name));
  saver_.wake();
  return false;
}

// A diverged copy must not wait for room, or a full disk would keep an ordinary failover from healing.
Result<bool> LastCopies::prepare_full_sync(const timelines::Remainder& remainder,
                                           const std::function<void()>& between) {
  using Kind = timelines::Remainder::Kind;
  if (remainder.kind == Kind::kNothing || node_.key_count() == 0 || node_.config()->set_aside_copies == 0) return true;
  Result<bool> kept = remainder.kind == Kind::kTail ? keep_tail(remainder.fork, between) : false;
  if (kept == false) kept = keep_whole_copy();
  if (kept) return kept;
  if (remainder.kind == Kind::kTail) {
    log::warning("TailNotSetAside: {}. The full sync discards the writes that the primary lacks.", kept.error().text);
    return true;
  }
  return fail(
      "CopyNotSetAside: " + kept.error().text +
      ". This node keeps its data, which the primary lacks. Make room, or set set-aside-copies 0 to discard it");
}

Status LastCopies::keep_slots(const SlotSet& slots) {
  const auto config = node_.config();
  if (config->set_aside_copies == 0) return {};
  UnixMillis now = wall_now();
  while (folder_.has(SetAsideFolder::name_of_slots(now))) now += Millis(1);
  const std::string name = SetAsideFolder::name_of_slots(now);
  Status written = folder_.add(name, [&] {
    RdbFile file(disk_, folder_.path(), "temp-slots", config->rdbchecksum);
    const auto has_timed_fields = [](const store::Keyspace* keyspace) { return keyspace->timed_hashes() != 0; };
    const dataset::Summary summary{.functions = {},
                                   .timed_fields = std::ranges::any_of(node_.keyspaces(), has_timed_fields)};
    dataset::write_slots_at_once(node_, slots, file.begin(summary, aof_.mark()), {config->rdbcompression});
    return file.commit(name);
  });
  if (written) {
    log::warning("CopySetAside: another node has taken {} slots without their keys. The keys are in '{}/{}'.",
                 slots.size(), folder_.path(), name);
  }
  return written;
}

}  // namespace guccho::persistence
