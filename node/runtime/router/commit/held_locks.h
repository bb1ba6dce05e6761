// The locks of one attempt, one at each owner, and the copies that came with them.
//
// The first locks are awaited in the order of the shard IDs, with no later one held (locks/acquisition.h). Any other
// lock is only tried, or awaited for a limited time. So no deadlock lasts. A failure goes into the span's ending.
#pragma once

#include <flat_map>

#include "node/locks/acquisition.h"
#include "node/locks/lock.h"
#include "node/runtime/router/commit/copies.h"
#include "node/runtime/router/commit/span.h"

namespace guccho::runtime {

class HeldLocks {
 public:
  using Part = commands::Part;

  struct Owner {
    std::vector<Slot> slots;
    NodeId node = {};
    NodeId shard = {};
    Part::Need need = Part::Need::kRead;
    uint64_t bytes = 0;      // see Part
    locks::LockId lock = 0;  // 0: none was asked for, or it has ended
    uint64_t steps = 0;
    std::vector<Slot> further = {};         // to be tried next
    std::vector<std::string> to_copy = {};  // keys, for the next message
    uint64_t written_bytes = 0;             // of its commands with effects

    // From its grant.
    UnixMillis asked_at = {};
    locks::KnownOwner known = {};
    int64_t covered_slots = 0;  // by its primary lock
    std::string write_refusal = {};
    std::string memory_refusal = {};
  };

  explicit HeldLocks(Span& span) : span_(span) {}

  std::vector<Owner> owners;
  std::optional<Copies> copies;

  // Takes the locks that the span needs. It pauses and begins again while an owner cannot grant its lock.
  Steps acquire();
  // For a commit at once: finds the owners, and names their locks. False: one of them has given no permit, or is sick.
  bool name_locks();
  // Locks the slots of these keys too, unless that takes a long wait. See holds(). The next attempt locks them first.
  Steps extend(Words keys);
  // Takes the primary lock of each owner, or ends the attempt. The next attempt takes those locks first. Further slots
  // then need no round trip.
  Steps extend_to_all();
  // Aborts the lock without a wait.
  void unlock(Owner& owner);
  // The lock has ended, or only the decider's answer may end it.
  void forget(Owner& owner) const;

  // False: extend_to_all() would fail for a member of another server, or for a shard that is down.
  bool can_lock_all() const;
  bool holds_all() const { return covered_slots_ == kSlotCount; }
  bool holds(Slot slot) const { return index_of_.contains(slot); }
  bool holds_at(const NodeId& node, Slot slot) const { return holds(slot) && owners[index_of_.at(slot)].node == node; }
  bool holds_at(const NodeId& node) const { return std::ranges::contains(owners, node, &Owner::node); }
  // The place of the slot's owner in `owners`. Without locks, each slot gets a place of its own.
  size_t index_of(Slot slot);
  // The time of all commands, by this node's clock.
  UnixMillis clock() const { return clock_; }
  // How far the clock of the slot's owner is ahead of this node's. Each owner runs the commands by its own clock.
  Millis clock_skew(Slot slot) const { return holds(slot) ? owners[index_of_.at(slot)].known.clock_skew : Millis(0); }

  Part part_for(const Owner& owner, Part::Step step, Part::Need need) const;
  static void ask_for_copies(const Owner& owner, Part& part, Message& message);
  void take_copies(Owner& owner, std::string_view reply);
  // For a step that was refused or got no reply.
  void note_failure(const Call& call);
  // How long the other owners keep their locks for the sake of one that does not answer.
  Job::Patience step_patience(bool may_take_long) const;

 private:
  static constexpr uint32_t kMostConflicts = 6;  // of further locks
  using Answers = std::vector<locks::Acquisition::Answer>;

  bool find_owners();
  void index_slots();
  size_t set_unawaited_aside();
  bool is_doubtful(const Owner& owner) const;
  void name_lock(Owner& owner) const;
  Call call_about_lock(Owner& owner, Part::Step step, std::span<const Slot> slots);
  void take_grant(Owner& owner, const Call& call);
  locks::Acquisition::Answer take_answer(Owner& owner, const Call& call, bool has_waited);
  Steps ask_for_locks(std::span<Owner> asked, locks::Acquisition::Step step, Answers& answers);
  Steps probe_doubtful_owners(uint32_t pauses, bool& all_answer);
  Steps lock_in_order(uint32_t pauses, bool& is_held);
  bool covers_wanted_slots();
  void start_clock();

  // further_locks.cc
  std::optional<size_t> index_for_further(Slot slot);
  Steps lock_further(bool may_wait);

  Span& span_;
  Job& job_ = span_.job;
  Ending& ending_ = span_.ending;
  std::flat_map<Slot, size_t> index_of_;
  std::string obstacle_;  // the error for the client, if no lock comes
  UnixMillis clock_{};    // 0 until all first locks are held
  uint32_t extensions_ = 0;
  int64_t covered_slots_ = 0;
};

// A link to a node that has failed ends much sooner.
inline constexpr Millis kLongestStep = locks::kLongestLock / 2;
inline constexpr std::string_view kNoRoomAtCoordinator =
    "OOM A value does not fit the memory limit of the node that you are connected to; nothing was written";
inline constexpr std::string_view kSlotsUncovered = "CLUSTERDOWN This needs all keys, and not all slots have an owner";

}  // namespace guccho::runtime
