// One step of the cycle.
#include "node/runtime/worker/upkeep/expiry.h"

#include <string_view>
#include <vector>

#include "node/base/clock.h"

namespace guccho::runtime {

namespace {

// Entries looked at by one expire step; about 50 us of work.
constexpr size_t kExpireBudget = 256;

}  // namespace

void Expiry::step() {
  const uint64_t start = nanos_now();
  if (start < not_before_) return;
  // While writes are paused, the data set and the log stay as they are. A copy waits for its source's deletions.
  // A primary that may hand its role over writes nothing that would make its copy diverge.
  if (!worker_.routes().is_primary || worker_.view().lacks_valid_data() || !node_.may_drop_keys(worker_.now())) {
    has_more_ = false;
    return;
  }
  has_more_ = false;
  const bool has_locks = !node_.locks.is_idle();
  if (has_locks) worker_.databases().spare(node_.locked_slots() |= worker_.routes().arriving);
  worker_.databases().for_each(
      [this](Database db, store::Keyspace& keyspace) { has_more_ |= expire_in(db, keyspace); });
  if (has_locks) worker_.databases().spare(worker_.routes().arriving);
  if (has_more_) worker_.stats().expire_time_cap_reached.add();
  const uint64_t took = nanos_now() - start;
  worker_.stats().expire_cycle_nanos.add(took);
  not_before_ = start + 4 * took;
  worker_.note_if_slow("expire-cycle", took);
}

// True: due keys are left.
bool Expiry::expire_in(Database db, store::Keyspace& keyspace) {
  Executor& effects = uses_.executor;
  const Executor::InDatabase selected(effects, db);
  const std::string_view verb = worker_.config().lazyfree_lazy_expire ? "UNLINK" : "DEL";
  const auto on_key = [&](Slot slot, const store::Entry& entry) {
    const std::string_view request[] = {verb, entry.key()};
    effects.replicate(request);
    effects.key_changed(slot, entry.key(), config::kNotifyExpired, "expired");
    effects.count_expired();
  };
  std::vector<std::string_view> request;
  const auto on_fields = [&](Slot slot, std::string_view key, std::span<const std::string_view> fields, bool last) {
    request.assign({"HDEL", key});
    request.insert(request.end(), fields.begin(), fields.end());
    effects.replicate(request);
    effects.count_expired_fields(fields.size());
    effects.key_changed(slot, key, config::kNotifyHash, "hexpired");
    if (last) effects.key_changed(slot, key, config::kNotifyGeneric, "del");
  };
  return keyspace.expire_cycle(worker_.now(), kExpireBudget, on_key, on_fields).more;
}

}  // namespace guccho::runtime
