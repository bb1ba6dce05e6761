// Decides when the transactions of one coordinator begin, and which of them share a commit.
//
// A transaction is a *member*. A *batch* is a list of members with one set of locks and one commit. Its first member
// *leads* it. A batch is *open* until its leader starts it, and *holds* its members' slots here until it ends.
//
//   - A member whose slot another batch holds waits in that slot's queue. The queue is served in the order of arrival.
//   - Any other member joins an open batch that it fits, or leads a new one.
//   - After a batch has failed, its members share in batches of half the size, and finally run alone.
//
// A wait in a queue ends with the batch that holds the slot, or when that batch stalls at other slots. A started batch
// never waits for the scheduler, so the queues add no deadlock. The locks alone isolate transactions: two batches may
// use one slot, and then meet at its owner.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <unordered_map>
#include <utility>
#include <vector>

#include "node/base/time.h"
#include "node/slots/slots.h"

namespace guccho::locks {

class Scheduler {
 public:
  using Ticket = uint64_t;  // grows with each member, from 1

  static constexpr size_t kMostMembers = 64;
  static constexpr size_t kMostSlots = 512;
  static constexpr uint64_t kMostBytes = uint64_t{64} << 10;
  // An open batch gathers members while an earlier batch for the same owners commits, unless that one is older.
  static constexpr Millis kLongestGathering{5};
  // Batches of many slots nearly always meet a commit of another coordinator. A wait for it costs half as much as a
  // split.
  static constexpr Millis kBriefWait{20};
  // A batch that runs for longer has stalled.
  static constexpr Millis kLongestTurn{50};

  enum class Sharing : uint8_t {
    kNever,
    kSameSlots,  // with members of equal slots and `needs`, since it may run long or lock further slots
    kAnySlots,   // also with other such members at its owners
  };
  struct Member {
    Sharing sharing = Sharing::kNever;
    std::pair<uint64_t, uint64_t> session = {};  // members share only if it is equal
    std::vector<uint16_t> owners = {};           // ascending
    std::vector<Slot> slots = {};                // ascending
    uint64_t needs = 0;                          // stands for what it does at each slot
    uint64_t bytes = 0;
  };
  struct Batch {
    std::vector<Ticket> members;
    std::vector<Slot> slots;
    // All members need these. For any other slot the batch waits kBriefWait, and after a split not at all.
    std::vector<Slot> common;
    bool is_of_split = false;  // one of its members has been in a batch that failed
    Instant since{};           // its leader has waited since then without progress
  };
  struct End {
    std::span<const Ticket> done = {};  // the other members return to the scheduler
    bool has_committed = false;
    bool splits = false;  // it may have failed because it was shared
    // It has waited in vain. Members that have waited for its slots since before this time begin at once.
    std::optional<Instant> overdue = {};
  };

  Ticket arrive(Member member, Instant now);
  // The members that lead a batch now, or whose batch is due now.
  std::vector<Ticket> take_woken() { return std::exchange(woken_, {}); }
  bool leads(Ticket member) const { return batches_.contains(member); }
  bool has_queues() const { return !queues_.empty(); }

  // The following take the leader of a batch.
  bool is_due(Ticket leader, Instant now) const;
  // The result is valid until end().
  const Batch& start(Ticket leader, Instant now);
  // The batch has its locks. Waiting members that need just these join it.
  void take_latecomers(Ticket leader);
  // The batch has stalled at these slots, and holds only them from now on.
  void stall(Ticket leader, std::span<const Slot> slots);
  void end(Ticket leader, const End& end, Instant now);

  // The leaders that should call stall().
  std::vector<Ticket> slow_batches(Instant now) const;

 private:
  using LineKey = std::pair<std::pair<uint64_t, uint64_t>, std::vector<uint16_t>>;  // session and owners

  struct Entry : Member {
    size_t most_members = kMostMembers;  // of its batch
    Instant since{};
  };
  struct Run : Batch {
    enum class State : uint8_t { kOpen, kStarted, kStalled };
    State state = State::kOpen;
    Sharing sharing = Sharing::kNever;  // the least of its members'
    size_t most_members = kMostMembers;
    uint64_t bytes = 0;
    Instant started{};
  };
  // The batches of kAnySlots that have one session and the same owners.
  struct Line {
    Ticket open = 0;
    size_t batches = 0;
    std::optional<std::pair<Ticket, Instant>> last_started;  // until it ends
  };
  struct Queue {
    std::set<Ticket> members;
    Instant last_commit{};
  };

  static LineKey line_of(const Member& member) { return {member.session, member.owners}; }
  bool is_like_leader(const Run& run, const Entry& entry) const;
  bool fits(const Run& run, const Entry& entry) const;
  Run* open_batch_for(const Entry& entry);
  std::optional<Slot> busiest_held_slot(const Entry& entry, const Run* own) const;
  void lead(Ticket ticket);
  void join(Run& run, Ticket ticket);
  void hold(Ticket leader, std::span<const Slot> slots);
  std::vector<Slot> let_go(Ticket leader, std::span<const Slot> slots);
  void leave_line(Ticket leader);
  void serve(std::vector<Slot> slots, std::optional<Instant> overdue);
  bool place_first(Slot slot, Ticket ticket, std::optional<Instant> overdue);

  Ticket last_ticket_ = 0;
  std::unordered_map<Ticket, Entry> entries_;
  std::unordered_map<Ticket, Run> batches_;  // by leader
  std::map<LineKey, Line> lines_;
  std::vector<Ticket> holders_;   // by slot; 0: none
  std::map<Slot, Queue> queues_;  // a slot with a queue has a holder
  std::vector<Ticket> woken_;
};

}  // namespace guccho::locks
