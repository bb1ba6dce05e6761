// A bounded list, the newest first.
#include "node/migration/move_log.h"

#include <algorithm>

#include "node/base/clock.h"

namespace guccho::migration {
namespace {

// Entries of moves that have ended.
constexpr size_t kMostEntries = 200;

std::string_view state_word(const SlotProgress& progress) {
  if (progress.state == SlotProgress::State::kRunning) return progress.phase;
  if (progress.state == SlotProgress::State::kDone) return "success";
  return progress.cancelled ? "cancelled" : "failed";
}

}  // namespace

MoveLog::Handle MoveLog::add(const std::string& id, const SlotSet& slots, const NodeId& source, const NodeId& target,
                             bool is_import) {
  const std::lock_guard lock(mutex_);
  while (entries_.size() >= kMostEntries && entries_.back().progress.state != SlotProgress::State::kRunning) {
    entries_.pop_back();
  }
  Entry& entry = entries_.emplace_front(Entry{.handle = ++last_, .progress = {}, .listed = {}});
  entry.progress.id = entry.listed.name = id;
  entry.progress.target = entry.listed.target = target;
  entry.progress.state = SlotProgress::State::kRunning;
  entry.progress.slots_total = static_cast<uint32_t>(slots.size());
  entry.listed.is_import = is_import;
  entry.listed.slots = slots;
  entry.listed.source = source;
  entry.listed.created = entry.listed.updated = wall_now();
  return entry.handle;
}

void MoveLog::update(Handle move, const std::function<void(SlotProgress&)>& change) {
  const std::lock_guard lock(mutex_);
  const auto entry = std::ranges::find(entries_, move, &Entry::handle);
  if (entry == entries_.end() || entry->progress.state != SlotProgress::State::kRunning) return;
  change(entry->progress);
  entry->listed.updated = wall_now();
}

void MoveLog::finish(Handle move, const Status& outcome, bool cancelled) {
  update(move, [&](SlotProgress& progress) {
    progress.state = outcome ? SlotProgress::State::kDone : SlotProgress::State::kEnded;
    progress.reason = outcome ? "" : outcome.error().text;
    progress.cancelled = cancelled;
    progress.waits_for.clear();
    progress.backlog = 0;
  });
}

void MoveLog::remove(Handle move) {
  const std::lock_guard lock(mutex_);
  std::erase_if(entries_, [move](const Entry& entry) { return entry.handle == move; });
}

void MoveLog::set_recorded(const SlotProgress& recorded) {
  const std::lock_guard lock(mutex_);
  recorded_ = recorded;
}

SlotProgress MoveLog::get(Handle move) const {
  const std::lock_guard lock(mutex_);
  const auto entry = std::ranges::find(entries_, move, &Entry::handle);
  return entry != entries_.end() ? entry->progress : SlotProgress();
}

// Of several that have not ended, the oldest runs.
SlotProgress MoveLog::last_export() const {
  const std::lock_guard lock(mutex_);
  const Entry* found = nullptr;
  for (const Entry& entry : entries_) {
    const bool runs = entry.progress.state == SlotProgress::State::kRunning;
    if (!entry.listed.is_import && (found == nullptr || runs)) found = &entry;
  }
  return found != nullptr ? found->progress : SlotProgress();
}

SlotProgress MoveLog::export_named(const std::string& id) const {
  const std::lock_guard lock(mutex_);
  for (const Entry& entry : entries_) {
    if (!entry.listed.is_import && entry.progress.id == id) return entry.progress;
  }
  SlotProgress unknown;
  unknown.id = id;
  return recorded_.id == id ? recorded_ : unknown;
}

std::vector<commands::SlotMigration> MoveLog::list() const {
  const std::lock_guard lock(mutex_);
  std::vector<commands::SlotMigration> moves;
  for (const Entry& entry : entries_) {
    const SlotProgress& progress = entry.progress;
    commands::SlotMigration& move = moves.emplace_back(entry.listed);
    move.state = state_word(progress);
    move.message = progress.cancelled ? "" : progress.reason + progress.waits_for;
    move.backlog = progress.backlog;
  }
  return moves;
}

}  // namespace guccho::migration
