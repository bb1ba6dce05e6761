// Lock tables, coordinators and plain clients under a seeded scheduler. The tables and the coordinators' course are the
// node's own. A run fails when one of these breaks:
//
//   exclusion   no command and no second transaction runs on a slot while a transaction holds it
//   order       the commands of a shared link for one slot run in the order sent
//   no_cycle    without faults, no coordinator waits until its patience ends
//   no_hunger   each client ends each of its commands within 250 ms, and within 2.5 s under faults
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "node/base/random.h"
#include "node/locks/acquisition.h"
#include "node/locks/lock_table.h"

namespace guccho::sim {

class LockWorld {
 public:
  // With `faults`, coordinators freeze while they hold locks, and requests for locks are late. One coordinator also
  // locks further slots out of order, as a script with undeclared keys does.
  LockWorld(uint64_t seed, bool faults);

  // Returns the first broken invariant. Empty: none.
  std::string run();
  uint64_t transactions() const { return transactions_; }
  uint64_t queued_locks() const { return queued_locks_; }
  uint64_t refusals() const { return refusals_; }

 private:
  using Answer = locks::Acquisition::Answer;
  struct Owner {
    locks::LockTable table;
    std::map<uint64_t, std::function<void()>> waiting;  // by client
    std::map<Slot, locks::LockId> inside;               // transactions between their lock and its end
  };
  struct Group {
    size_t owner = 0;
    std::vector<Slot> slots = {};
    locks::LockId lock = 0;
  };
  struct Coordinator {
    size_t client = 0;
    std::vector<Group> groups = {};
    uint32_t pauses = 0;
    std::optional<locks::Acquisition> course = {};
    uint64_t step = 0;  // late answers are of earlier ones
    std::vector<std::optional<Answer>> answers = {};
  };
  // A router's link with one lane.
  struct Link {
    size_t client = 0;
    size_t owner = 0;
    Slot slot = {};
    uint64_t done = 0;
  };

  void after(Micros time, std::function<void()> event);
  Micros up_to(Micros most) { return Micros(static_cast<int64_t>(rng_.below(static_cast<uint64_t>(most.count())))); }
  Micros delay() { return Micros(20) + up_to(Micros(rng_.below(50) == 0 ? 3000 : 200)); }
  std::vector<Slot> some_slots();
  void broken(const std::string& what);
  size_t new_client();
  void note_progress(size_t client) { progress_[client] = now_; }

  // `then` gets kGo or kRefuse.
  void admit(Owner& owner, const locks::Request& request, const std::function<void(locks::Verdict)>& then);
  void wake(Owner& owner);
  void tick();
  void touch(Owner& owner, const locks::Request& request);
  void end_lock(Owner& owner, locks::LockId id);

  void begin(Coordinator& c);
  void acquire(Coordinator& c);
  void take_step(Coordinator& c);
  void ask(Coordinator& c, size_t group, size_t place, bool waits);
  void take_answer(Coordinator& c, uint64_t step, size_t place, Answer answer);
  void unlock(Group& group);
  void hold(Coordinator& c);
  // False: it has that slot already.
  bool extend(Coordinator& c);

  void send_command(size_t client);
  void run_on_link(Link& link, uint64_t number, uint64_t end, bool was_refused);

  Rng rng_;
  const bool faults_;
  Instant now_{};
  std::multimap<Instant, std::function<void()>> events_;
  std::vector<std::unique_ptr<Owner>> owners_;
  std::vector<std::unique_ptr<Coordinator>> coordinators_;
  std::vector<std::unique_ptr<Link>> links_;
  std::vector<Instant> progress_;  // by client
  uint16_t slots_ = 0;
  locks::LockId last_lock_ = 0;
  std::string broken_;
  uint64_t transactions_ = 0;
  uint64_t queued_locks_ = 0;
  uint64_t refusals_ = 0;
};

}  // namespace guccho::sim
