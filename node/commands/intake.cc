// Which commands a mark refuses.
#include "node/commands/intake.h"

#include <algorithm>

namespace guccho::commands {

IntakeMark Intake::mark() const {
  const std::lock_guard lock(mutex_);
  return mark_;
}

void Intake::set_mark(const IntakeMark& mark) {
  const std::lock_guard lock(mutex_);
  // A takeover asks one run to end, and not the next one.
  if (mark.run != mark_.run) end_asked_.store({});
  mark_ = mark;
  state_.store(mark.state);
  run_.store(mark.run);
  if (mark.is_set()) return;
  current_as_of_.store({});
  checkpoints_ = {};
}

std::string Intake::checkpoints() const {
  const std::lock_guard lock(mutex_);
  return checkpoints_.str();
}

bool Intake::update_checkpoints(std::string_view notes) {
  const std::lock_guard lock(mutex_);
  return checkpoints_.update(notes);
}

std::string_view Intake::refusal(uint32_t flags, bool awaited) const {
  const IntakeMark mark{.state = state_.load(std::memory_order_relaxed)};
  if ((flags & (kWrite | kReadonly)) == 0) return {};
  if (mark.is_partial()) return "LOADING A restore or an import has not filled this shard yet";
  if (!mark.is_set()) return awaited ? "LOADING This shard waits for a restore or an import (await-data)" : "";
  return (flags & kWrite) != 0 ? "READONLY This cluster is a copy of another one, and has not taken over" : "";
}

std::string_view Intake::condition(bool awaited) const {
  if (is_marked()) return to_string(state_.load());
  return awaited ? "awaiting" : "";
}

void Intake::note_lag(Millis lag, UnixMillis now) {
  heard_.store(now);
  current_as_of_.store(now - lag);
}

std::optional<Millis> Intake::lag(UnixMillis now) const {
  const UnixMillis as_of = current_as_of_.load();
  return as_of == UnixMillis() ? std::nullopt : std::optional(std::max(now - as_of, Millis(0)));
}

bool Intake::has_writer(UnixMillis now) const {
  return now - heard_.load() < kNewsLast;
}

}  // namespace guccho::commands
