// The coordinator's side of a transaction over several primaries: its locks, and the steps that it sends to their
// owners. docs/internals/transactions.md has the protocol.
//
// Commands are collected for each owner, and leave together. An attempt that was undone can be repeated. A span
// outlives its client, since it must give its locks up.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "node/commands/part.h"
#include "node/locks/acquisition.h"
#include "node/locks/commit.h"
#include "node/runtime/router/commit/copies.h"
#include "node/runtime/router/commit/script_fibers.h"
#include "node/runtime/router/forwarding/job.h"

namespace guccho::runtime {

using Words = std::span<const std::string_view>;

inline bool may_span_primaries(const WorkerState& worker) {
  return worker.config().router_span_primaries && !worker.routes().has_other_server;
}

// Whether single commands take part in the locks: see the directive router-atomic-commands.
inline bool isolates_commands(const WorkerState& worker) {
  return worker.config().router_atomic_commands && may_span_primaries(worker);
}

class Span {
 public:
  enum class State : uint8_t {
    kGood,
    kRepeat,  // nothing was written, and a new attempt may succeed
    kFailed,  // see failure()
  };
  // Why an attempt ended, for the metrics.
  enum class Cause : uint8_t { kConflict, kLockLost, kMisprediction, kRefused, kLimit, kKilled, kUncertain };
  // Adds the transaction's commands. It runs once for each attempt.
  using Body = std::function<Steps(Span&)>;

  Span(Job& job, ScriptFibers& fibers);

  Job& job;
  ScriptFibers& fibers;
  const commands::Caller caller;
  bool in_exec = false;
  bool in_script = false;
  bool drops_indexes = false;  // this attempt has flushed their database
  // The command can run without locks, so the span fails at once if it finds cannot_lock().
  bool has_fallback = false;
  // Its commands can also run one by one. So it makes one attempt, and waits only briefly for a lock.
  bool is_shortcut = false;
  // Set while a key is reserved for the job's client (peeks.h). The span calls it before it waits for a lock.
  std::function<void()> end_turn;

  // ---- before the first attempt ----

  void need(Slot slot, uint32_t command_flags);
  void need(const commands::CommandSpec& spec, Words args);

  // Locks, runs the body and commits, until that succeeds or fails for good.
  Steps run(const Body& body);
  // For a transaction that cannot begin again.
  Steps run_once(const Body& body);
  // Without locks, each slot's commands are a transaction of their own, and an error is their reply.
  Steps run_unlocked(const Body& body);

  // ---- within the body ----

  // Locks the slots of these keys too, unless that takes a long wait. See holds(). The next attempt locks them first.
  Steps extend(Words keys);
  // Takes the primary lock of each owner, or ends the attempt. The next attempt takes those locks first. Further slots
  // then need no round trip.
  Steps extend_to_all();
  // False: extend_to_all() would fail for a member of another server, or for a shard that is down.
  bool can_lock_all() const;
  bool holds_all() const { return covered_slots_ == kSlotCount; }
  // KEYS or SCAN has listed these keys, which tells the reply to their deletion.
  void note_listed(std::string_view keys);
  bool holds(Slot slot) const { return group_of_.contains(slot); }
  bool holds_at(const NodeId& node, Slot slot) const { return holds(slot) && groups_[group_of_.at(slot)].node == node; }
  bool holds_at(const NodeId& node) const;
  // Equal for slots whose commands can go in one step.
  size_t group_of(Slot slot);
  // For commands without keys.
  Slot any_slot() const { return groups_.front().slots.front(); }
  // The step that checks the watch of a connection.
  commands::Part check_of_watch() const;

  // `reply` is written by the next flush() at the latest, and must stay where it is until then. It may be null.
  void add(Slot slot, Words words, std::string* reply) { add_command(slot, words, {.place = reply}); }
  void add(std::initializer_list<std::string_view> words, std::string* reply) {
    add(key_slot(words.begin()[1]), Words(words.begin(), words.size()), reply);
  }
  // Adds the integer reply to the integer reply in `sum`, by the next flush() at the latest.
  void add_to_sum(Slot slot, Words words, std::string& sum) {
    add_command(slot, words, {.place = &sum, .is_sum = true});
  }
  // Commands whose replies the copies have told may stay behind.
  Steps flush() { return locked_ ? send_steps(false) : send_unlocked(); }
  Steps flush_all() { return locked_ ? send_steps(true) : send_unlocked(); }
  // As flush_all(). The owners announce the changes of RESTORE and DEL as this event, or with class 0 not at all.
  Steps flush_as_event(uint32_t event_class, std::string_view event);
  // As flush_all(). The commands run at the commit and get no replies, and no others may follow.
  Steps flush_deferred() { return send_steps(true, std::string(Part::kDeferred)); }
  // Whether enough commands wait for one step. An owner's other clients run between steps.
  bool is_full() const;
  // For the commands that are added from now on.
  Steps use(Database db, resp::Version version);
  // The same, but use() must come before the next add().
  void use_later(Database db, resp::Version version) { wanted_ = {.version = version, .db = db}; }
  // The time of all commands, by this node's clock.
  UnixMillis clock() const { return clock_; }
  // How far the clock of the slot's owner is ahead of this node's. Each owner runs the commands by its own clock.
  Millis clock_skew(Slot slot) const { return holds(slot) ? groups_[group_of_.at(slot)].clock_skew : Millis(0); }
  Database db() const { return wanted_.db; }
  resp::Version version() const { return wanted_.version; }

  // The error with which the slot's owner refuses a command of these flags. Empty: none.
  const std::string& refusal_at(Slot slot, uint32_t command_flags);
  // Ends the transaction with this error.
  void give_up(Cause cause, std::string_view error);

  State state() const { return state_; }
  bool is_good() const { return state_ == State::kGood; }
  bool is_uncertain() const { return !is_good() && cause_ == Cause::kUncertain; }
  bool has_effects() const;
  // The error for the client.
  const std::string& failure() const { return failure_; }
  // A slot moves key by key, or the nodes' user lacks the right to take locks. Only with `has_fallback`.
  bool cannot_lock() const { return cannot_lock_; }
  // Whether an owner refused it, as it refuses an EXEC.
  bool was_refused() const { return cause_ == Cause::kRefused && !written_; }

 private:
  friend class SpanBatches;
  friend class SpanGroups;
  using Part = commands::Part;

  static constexpr std::string_view kNoRoomAtCoordinator =
      "OOM A value does not fit the memory limit of the node that you are connected to; nothing was written";

  static constexpr std::string_view kSlotsUncovered =
      "CLUSTERDOWN This needs all keys, and not all slots have an owner";

  // What becomes of the owner's reply to a command.
  struct Awaited {
    std::string* place = nullptr;
    std::string predicted = {};  // it must be this, unless this is empty
    bool is_sum = false;

    void take(std::string_view reply) const;
  };
  // The slots of one owner.
  struct Group {
    std::vector<Slot> slots;
    NodeId node = {};
    NodeId shard = {};
    Part::Need need = Part::Need::kRead;
    uint64_t bytes = 0;      // see Part
    locks::LockId lock = 0;  // 0: none was asked for
    uint64_t parts = 0;
    Message pending = {.commands = 0, .transaction = true};
    std::vector<Awaited> replies = {};

    uint64_t lineage = 0;
    int64_t covered_slots = 0;  // by its primary lock
    UnixMillis asked_at = {};
    Millis clock_skew{0};
    std::string write_refusal = {};
    std::string memory_refusal = {};
    std::vector<std::string> to_copy = {};  // keys
    uint64_t written_bytes = 0;
    bool publishes = false;
    bool may_take_long = false;  // a pending command
    bool is_awaited = false;     // a pending command has a place for its reply

    bool is_full() const;
    void clear_pending();
  };

  // span.cc
  Steps attempt(const Body& body);
  // False: this node has no room to pass a command or a reply on, and the transaction has ended.
  bool may_copy(size_t bytes);
  void add_command(Slot slot, Words words, Awaited awaited);
  void reset();
  void repeat(Cause cause, std::string_view error);
  void count_attempt() const;
  Part part_for(const Group& group, Part::Step step, Part::Need need) const;

  // span_locks.cc
  Steps lock();
  void note_all_held();
  bool form_groups(std::string& obstacle);
  Call call_about_lock(Group& group, Part::Step step, std::span<const Slot> slots);
  void take_grant(Group& group, const Call& call);
  Steps ask_for_locks(std::span<Group> groups, const locks::Acquisition::Step& step,
                      std::vector<locks::Acquisition::Answer>& answers, std::string& obstacle);
  Steps probe_stalled_owners(uint32_t pauses, bool& all_answer, std::string& obstacle);
  Steps acquire(uint32_t pauses, bool& is_held, std::string& obstacle);
  bool covers_wanted_slots();
  bool needs_shard_given_up() const;
  void take_copies(const Group& group, std::string_view reply);
  void unlock(Group& group);
  void forget_lock(Group& group);

  // span_extend.cc
  std::optional<size_t> group_at_owner(Slot slot);

  // span_commit.cc
  static void ask_for_copies(const Group& group, Part& part, Message& message);
  Call call_of_step(Group& group, Part::Step step, std::string detail = {});
  // How long the other owners keep their locks for the sake of one that does not answer its step.
  Millis step_patience() const;
  void note_failure(const Call& call);
  bool take_replies(Group& group, const Call& call);
  Steps send_steps(bool all, std::string detail = {});
  Steps send_round(locks::Commit& course, const locks::Decider& decider, const std::vector<Slot>& writers);
  Steps ask_decider(locks::Commit& course, const locks::Decider& decider);
  Steps tell_decision(const locks::Commit& course);
  Steps commit();

  // span_unlocked.cc
  Steps send_unlocked();

  const std::string rights_;  // Message::proxy_exec
  std::map<Slot, Part::Need> needs_;
  std::map<Slot, uint64_t> stored_bytes_;
  std::vector<std::string> copied_keys_;  // their copies come with the locks
  bool predicts_ = false;
  bool wants_all_ = false;    // each lock is a primary lock
  uint32_t conflicts_ = 0;    // attempts that could not lock a further slot
  uint32_t lost_places_ = 0;  // waits for a lock that timed out
  uint32_t silent_steps_ = 0;
  bool can_repeat_ = true;
  std::set<NodeId> refusers_;  // the owners that could not grant their last lock, other than for a conflict

  // Of one attempt.
  std::vector<Group> groups_;  // in the order of locking
  std::map<Slot, size_t> group_of_;
  std::optional<Copies> copies_;
  UpstreamKind wanted_;
  UpstreamKind pending_kind_;
  UnixMillis clock_{};
  std::vector<uint32_t> wrote_at_;  // see Connection::Routed
  uint32_t extensions_ = 0;
  int64_t covered_slots_ = 0;
  State state_ = State::kGood;
  Cause cause_ = Cause::kLockLost;
  std::string failure_;
  bool cannot_lock_ = false;
  bool locked_ = false;
  bool written_ = false;  // without locks, so the write is final
};

}  // namespace guccho::runtime
