// The locks of one node, and the commands and locks that wait for them.
//
// A command runs when none of its slots is locked. A lock is also behind all earlier waiters for its slots, so no
// waiter starves. A waiter whose turn has come is told so, and asks again. If it does not, it loses its place.
//
// A router's shared link must not stand still for one slot, so its command is refused after a short wait. The table
// then refuses that link's later commands for the slot too, until reopen(): else they would overtake the refused one.
//
// A *primary lock* covers all slots of the node. It is shared with reads, and excludes writes and other locks. Its
// holder also locks each slot that it uses, which keeps reads off its tentative writes.
//
// A *survey* reads all slots, as DBSIZE does, so it runs when no lock has tentative or prepared writes. New locks wait
// behind it, except while it waits for a long lock that was there before it.
//
// A *reservation* keeps a slot's elements for a blocked client of another node, until that client's router has fetched
// one and has put its next client in line. Its holder never waits, so it is in no deadlock.
#pragma once

#include <array>
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <unordered_map>
#include <vector>

#include "node/base/relaxed.h"
#include "node/locks/lock.h"

namespace guccho::locks {

struct Waiter {
  uint64_t client = 0;
  uint16_t worker = 0;  // where it waits
  friend auto operator<=>(const Waiter&, const Waiter&) = default;
};

struct Request {
  enum class Kind : uint8_t { kCommand, kSharedLink, kLock, kTryLock };
  Kind kind = Kind::kCommand;
  Waiter waiter = {};
  std::vector<Slot> slots = {};  // ascending, each once
  bool all = false;              // it may touch any slot, or asks for the primary lock
  bool first = false;       // a further lock of a running transaction. The other waiters may be waiting for its end
  bool patient = false;     // a blocked command, which also waits for a transaction in doubt
  uint64_t origin = 0;      // the client that it is for, at any node
  bool takes = true;        // false: it removes no element, so it passes a reservation
  bool only_reads = false;  // it passes a primary lock
  LockId lock = 0;          // that it asks for, or widens to a primary lock
  bool surveys = false;
};

struct Reservation {
  uint64_t origin = 0;  // as in Request
  uint64_t link = 0;    // the router's connection that ends it
  Instant since{};
};

enum class Verdict : uint8_t { kGo, kWait, kRefuse };

class LockTable {
 public:
  static constexpr Millis kLinkPatience{20};
  // A waiter keeps its place for so long after its turn has come.
  static constexpr Millis kTurn{50};
  static constexpr Millis kLongestRefusal{2000};
  // For a router that has fallen silent.
  static constexpr Millis kLongestReservation{500};
  static constexpr size_t kMostEnded = 4096;

  // ---- any thread, at any time ----
  bool is_idle() const { return !busy_.get(); }
  // False: a command on this slot may run without a question.
  bool is_marked(Slot slot) const { return marks_[slot.value].get() || primary_lock() != 0; }
  // 0: none.
  LockId primary_lock() const { return primary_lock_.get(); }

  // With kGo, the command must run, or the lock be added, before another lock can be added for its slots.
  Verdict admit(const Request& request, Instant now);
  // Refuses the link's commands for the slot until reopen().
  void close(uint64_t client, Slot slot, Instant now) { state_of(slot).refused_links[client] = now; }
  // The link's router has no further command for the slot under way.
  void reopen(uint64_t client, Slot slot);
  // A patient waiter that was woken, and needs nothing any more. Locks would else wait until its turn is over.
  void withdraw(const Waiter& waiter, Instant now);
  // Does nothing if the slot is locked, or reserved for another client.
  void reserve(Slot slot, const Reservation& reservation);
  // Does nothing unless the slot's reservation is that link's.
  void end_reservation(Slot slot, uint64_t link, Instant now);
  // Every few milliseconds, unless it is idle.
  void tick(Instant now);
  // The waiters that should ask again.
  std::vector<Waiter> take_woken() { return std::exchange(woken_, {}); }

  // False: the lock was ended before it came.
  bool add(LockId id, Lock lock);
  // For a lock that the log or a snapshot has.
  void restore(LockId id, Lock lock);
  // The lock exists, and no other lock holds the slots.
  void extend(LockId id, std::span<const Slot> slots);
  bool has_other_locks(LockId id) const { return locks_.size() != locks_.count(id); }
  // The lock exists, and is the only one.
  void widen(LockId id) { primary_lock_.set(id); }
  // The lock keeps only its slots.
  void narrow(LockId id, Instant now);
  Lock* find(LockId id);
  // 0: none.
  LockId holder_of(Slot slot) const { return marks_[slot.value].get() && !holders_.empty() ? holders_[slot.value] : 0; }
  const std::unordered_map<LockId, Lock>& locks() const { return locks_; }
  // Whether the keys of some slot may differ from their committed state.
  bool has_open_writes() const;
  // The first such slot behind this one.
  std::optional<Slot> next_with_open_writes(Slot after) const;
  // A lock in the request's way whose transaction is in doubt, or null.
  const Lock* doubtful_holder(const Request& request) const;
  // The lock is prepared.
  void set_doubt(LockId id, Prepared::Doubt doubt, Instant now);
  void release(LockId id, Instant now);
  void release_if(const std::function<bool(const Lock&)>& test, Instant now);
  // As release(). A request for the lock that waits leaves its queue, and one that comes late takes no effect.
  void end(LockId id, Instant now);
  // The node has become a replica, which has only prepared locks.
  void drop_locks(Instant now);

 private:
  using Place = int64_t;  // grows with each waiter; negative for those that go first
  struct Entry {
    Request request;
    Instant since{};
    std::optional<Instant> turn = {};  // since when it need not wait
  };
  struct SlotState {
    std::optional<Reservation> reservation;
    std::set<Place> waiters;
    std::map<uint64_t, Instant> refused_links;
  };

  SlotState& state_of(Slot slot);
  void set_holder(Slot slot, LockId id);
  void note_business() { busy_.set(!locks_.empty() || !slots_.empty() || !entries_.empty()); }
  void tidy(Slot slot);
  Place new_place(const Request& request) const { return request.first ? INT64_MIN + next_place_ : next_place_; }
  bool is_clear(const Request& request, Place place) const;
  bool is_held_long(const Request& request, Instant now) const;
  bool was_refused(const Request& request) const;
  void refuse_link(const Request& request, Instant now);
  void enqueue(const Request& request, Instant now);
  void place_survey(Place place, Instant now);
  void leave(const Waiter& waiter, Instant now);
  void offer_turn(Place place, Instant now);
  void wake_all(Instant now);

  std::unordered_map<LockId, Lock> locks_;
  std::vector<LockId> holders_;      // by slot; empty until the first lock
  std::map<Slot, SlotState> slots_;  // A slot is marked if it has a holder, or an entry here.
  std::map<Place, Entry> entries_;
  std::map<Waiter, Place> places_;
  std::set<Place> for_all_;  // with the surveys that new locks wait for
  std::set<Place> surveys_;
  std::unordered_map<LockId, Waiter> waiting_locks_;
  Place next_place_ = 1;
  std::vector<Waiter> woken_;
  std::set<LockId> ended_;
  std::deque<LockId> ended_order_;
  Relaxed<bool> busy_;
  Relaxed<LockId> primary_lock_;
  std::array<Relaxed<bool>, kSlotCount> marks_;
};

}  // namespace guccho::locks
