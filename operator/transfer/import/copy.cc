// A shard's mark follows the slots that are missing there.
#include "operator/transfer/import/copy.h"

#include <algorithm>

#include "node/resp/reply_reader.h"

namespace guccho::transfer {

Copy::Copy(Target target, const ImportOrder& order, ImportMemory& memory, Millis patience)
    : shards_(target.shards()),
      order_(order),
      admission_(order.replaces && !memory.has_written && target.keys() != 0, patience),
      target_(std::move(target)),
      memory_(memory) {
  for (const Shard& shard : shards_) {
    if (shard.mark.is_partial()) missing_ |= shard.slots;
  }
}

Result<std::vector<SlotsAt>> Copy::adopt_checkpoints_of(size_t shard, const IntakeMark& before) {
  const Result<std::string_view> reply = target_.call(shard, {"CLUSTER", "INTAKE", "CHECKPOINTS"});
  if (!reply) return error_of(reply);
  commands::SlotNotes stored;
  stored.update(resp::text_of(*reply));
  std::vector<SlotsAt> adopted = inherit_checkpoints(stored, shards_[shard].slots, before, shards_[shard].mark);
  // The user may lack the right to transactions.
  Status status = status_of(target_.call(shard, {"MULTI"}));
  if (status) status = status_of(target_.call(shard, {"EXEC"}));
  if (!status) return error_of(status);
  return adopted;
}

Status Copy::adopt_checkpoints(const std::vector<Shard>& before) {
  const std::lock_guard lock(mutex_);
  std::vector<std::vector<SlotsAt>> adopted(shards_.size());
  for (size_t i = 0; i < shards_.size(); ++i) {
    Result<std::vector<SlotsAt>> own = adopt_checkpoints_of(i, before[i].mark);
    if (!own && !is_reply(own.error(), "NOPERM") && !is_reply(own.error(), "EXECABORT")) return error_of(own);
    if (own) adopted[i] = std::move(*own);
    stores_checkpoints_ &= own.has_value();
  }
  memory_.checkpoints = merge_checkpoints(memory_.checkpoints, shards_, adopted, stores_checkpoints_);
  for (size_t i = 0; i < shards_.size() && stores_checkpoints_; ++i) {
    // Checkpoints of another source stay, since a refused --replace gives that source its copy back.
    std::string notes;
    for (const SlotsAt& each : adopted[i]) notes += commands::SlotNotes::format(each.slots, "");
    for (const SlotsAt& each : checkpoints_in(memory_.checkpoints, shards_[i].slots))
      notes += commands::SlotNotes::format(each.slots, each.checkpoint.str());
    const auto written = target_.call(i, {"CLUSTER", "INTAKEMARK", shards_[i].mark.str(), "CHECKPOINTS", notes});
    if (!written) return error_of(written);
  }
  return status_of(target_.wait_for_replicas(Claim::kForReplicas));
}

SlotSet Copy::guarded(SlotSet slots) const {
  const std::lock_guard lock(mutex_);
  return slots -= memory_.replaceable;
}

std::vector<SlotsAt> Copy::checkpoints(const SlotSet& slots) const {
  const SlotSet wanted = guarded(slots);
  const std::lock_guard lock(mutex_);
  return checkpoints_in(memory_.checkpoints, wanted);
}

void Copy::note_checkpoint(const SlotSet& slots, std::string_view text) {
  const std::lock_guard lock(mutex_);
  memory_.checkpoints.assign(slots, text);
}

void Copy::note_skipped(const SkippedModules& skipped) {
  const std::lock_guard lock(mutex_);
  memory_.skipped += skipped;
}

SkippedModules Copy::skipped() const {
  const std::lock_guard lock(mutex_);
  return memory_.skipped;
}

Status Copy::update_marks(const SlotSet& changed) {
  return target_.set_states([&](const Shard& shard) {
    if (shard.slots.intersects(missing_)) return IntakeMark::State::kCopying;
    return shard.slots.empty() || shard.slots.intersects(changed) ? IntakeMark::State::kFollowing : shard.mark.state;
  });
}

Status Copy::begin_filling(const SlotSet& slots) {
  const std::lock_guard lock(mutex_);
  missing_ |= slots;
  memory_.has_written = true;
  return update_marks(slots);
}

Status Copy::end_filling(const SlotSet& slots) {
  const std::lock_guard lock(mutex_);
  missing_ -= slots;
  memory_.replaceable -= slots;
  return update_marks(slots);
}

bool Copy::is_whole() const {
  const std::lock_guard lock(mutex_);
  return missing_.empty();
}

Result<bool> Copy::report(Millis lag) {
  const std::lock_guard lock(mutex_);
  const std::vector<Shard> before = target_.shards();
  if (const Status asked = target_.ask_all({"CLUSTER", "INTAKE", "LAG", std::to_string(lag.count())}); !asked)
    return error_of(asked);
  if (!std::ranges::equal(before, target_.shards(), {}, &Shard::mark, &Shard::mark))
    return fail("a shard's mark has changed");
  return std::ranges::all_of(target_.shards(), [](const Shard& shard) { return shard.number("ending") == 1; });
}

Status Copy::end_as(IntakeMark::State state) {
  const std::lock_guard lock(mutex_);
  return target_.set_states([&](const Shard& shard) { return shard.mark.is_partial() ? shard.mark.state : state; });
}

bool Copy::has(IntakeMark::State state) const {
  const std::lock_guard lock(mutex_);
  return target_.has(state);
}

uint64_t Copy::keys() const {
  const std::lock_guard lock(mutex_);
  return target_.keys();
}

}  // namespace guccho::transfer
