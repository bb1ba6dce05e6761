// This node's intake mark, and the news that the writing program leaves with it. Any thread.
#pragma once

#include <atomic>
#include <mutex>
#include <optional>
#include <string_view>

#include "node/base/intake_mark.h"
#include "node/base/time.h"
#include "node/commands/command.h"
#include "node/commands/slot_notes.h"

namespace guccho::commands {

class Intake {
 public:
  IntakeMark mark() const;
  // Inside the exclusive section.
  void set_mark(const IntakeMark& mark);
  // While it is, the source alone decides which keys expire or are evicted.
  bool is_marked() const { return state_.load(std::memory_order_relaxed) != IntakeMark::State::kNone; }
  bool is_partial() const { return IntakeMark{state_.load(std::memory_order_relaxed)}.is_partial(); }
  bool is_written_by(uint64_t run) const { return run != 0 && run_.load(std::memory_order_relaxed) == run; }

  // The import's places in its source's streams, as SlotNotes. They are dropped with the mark.
  std::string checkpoints() const;
  // Inside the exclusive section. Returns false if the text is malformed.
  bool update_checkpoints(std::string_view notes);

  // The error for a client's command with these flags; empty: it may run. `awaited` is the directive await-data.
  std::string_view refusal(uint32_t flags, bool awaited) const;
  // For the operator and the metrics: the mark's state, "awaiting", or nothing.
  std::string_view condition(bool awaited) const;

  // The import says how old the copy is.
  void note_lag(Millis lag, UnixMillis now);
  // It grows while the import is silent. Nothing: this process never heard of one.
  std::optional<Millis> lag(UnixMillis now) const;
  bool has_writer(UnixMillis now) const;

  // A takeover repeats its wish. So an import goes on when the takeover was given up.
  void ask_for_end(UnixMillis now) { end_asked_.store(now); }
  bool is_end_wanted(UnixMillis now) const { return now - end_asked_.load() < kNewsLast; }

 private:
  static constexpr Millis kNewsLast{2000};

  mutable std::mutex mutex_;
  IntakeMark mark_;        // guarded by mutex_
  SlotNotes checkpoints_;  // guarded by mutex_
  std::atomic<IntakeMark::State> state_{IntakeMark::State::kNone};
  std::atomic<uint64_t> run_{0};
  std::atomic<UnixMillis> heard_{};
  std::atomic<UnixMillis> current_as_of_{};
  std::atomic<UnixMillis> end_asked_{};
};

}  // namespace guccho::commands
