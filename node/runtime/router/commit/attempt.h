// One try of a transaction: it takes the locks, collects the body's commands for each owner, and commits.
//
//   - No command leaves without its owner's lock, or in the same message as the request for it.
//   - Once the span's ending is not good, no command leaves, and nothing commits.
//   - Each step goes once, to the node that gave the lock or the permit.
//   - After "decide" has left, only the decider's answer ends a prepared lock.
//   - When run() returns, each lock has ended, its end is under way, or its owner will ask the decider.
#pragma once

#include "node/locks/commit.h"
#include "node/runtime/router/commit/held_locks.h"

namespace guccho::runtime {

class Attempt {
 public:
  enum class Way : uint8_t {
    kLocked,
    kAtOnce,    // the body runs before any lock. If it needs a reply, the attempt ends for kNeedsLocks
    kUnlocked,  // see Span::run_unlocked()
  };
  using Cause = Ending::Cause;

  Attempt(Span& span, Way way)
      : job(span.job), caller(span.caller), fibers(span.shared.fibers), locks(span), span_(span), way_(way) {}

  Job& job;
  const commands::Caller& caller;
  ScriptFibers& fibers;
  HeldLocks locks;
  bool in_exec = false;
  bool in_script = false;
  bool drops_indexes = false;  // it has flushed their database

  Steps run(const Span::Body& body);

  // ---- within the body ----

  bool is_good() const { return span_.ending.is_good(); }
  // Ends the transaction with this error.
  void give_up(Cause cause, std::string_view error);
  // For a body that cannot run at once. Returns is_good().
  bool require_locks();
  // The following commands are those of this member of a batch.
  void begin_member(const Span& member);
  bool has_locks() const { return way_ == Way::kLocked; }

  // Equal for slots whose commands can go in one step.
  size_t group_of(Slot slot) { return locks.index_of(slot); }
  // For commands without keys.
  Slot any_slot() const { return locks.owners.front().slots.front(); }
  // `reply` is written by the next flush() at the latest, and must stay where it is until then. It may be null.
  void add(Slot slot, Words words, std::string* reply) { add_command(slot, words, {.place = reply}); }
  void add(std::initializer_list<std::string_view> words, std::string* reply) {
    add(key_slot(words.begin()[1]), Words(words.begin(), words.size()), reply);
  }
  // Adds the integer reply to the integer reply in `sum`, by the next flush() at the latest.
  void add_to_sum(Slot slot, Words words, std::string& sum) {
    add_command(slot, words, {.place = &sum, .is_sum = true});
  }
  // The reply to a read of one key, which no owner sees. Nullopt: the key has no copy.
  std::optional<std::string> read_copy(std::initializer_list<std::string_view> words);
  // Commands whose replies the copies have told may stay behind.
  Steps flush() { return send(false); }
  Steps flush_all() { return send(true); }
  // As flush_all(). The owners announce the changes of RESTORE and DEL as this event, or with class 0 not at all.
  Steps flush_as_event(uint32_t event_class, std::string_view event);
  // As flush_all(). The commands run at the commit and get no replies, and no others may follow.
  Steps flush_deferred() { return send(true, std::string(commands::Part::kDeferred)); }
  // Whether enough commands wait for one step. An owner's other clients run between steps.
  bool is_full() const { return std::ranges::any_of(outboxes_, &Outbox::is_full); }
  uint64_t written_bytes() const;
  // For the commands that are added from now on.
  Steps use(Database db, resp::Version version);
  // The same, but use() must come before the next add().
  void use_later(Database db, resp::Version version) {
    wanted_ = {.purpose = Purpose::kSteps, .version = version, .db = db};
  }
  Database db() const { return wanted_.db; }
  resp::Version version() const { return wanted_.version; }
  // KEYS or SCAN has listed these keys, which tells the reply to their deletion.
  void note_listed(std::string_view keys);
  // The error with which the slot's owner refuses a command of these flags. Empty: none.
  const std::string& refusal_at(Slot slot, uint32_t command_flags);

 private:
  using Part = commands::Part;

  // What becomes of the owner's reply to a command.
  struct Awaited {
    std::string* place = nullptr;
    std::string predicted = {};  // it must be this, unless this is empty
    bool is_sum = false;

    void take(std::string_view reply) const;
  };
  // The commands that wait for one owner's next step.
  struct Outbox {
    Message message = {.commands = 0, .transaction = true};
    std::vector<Awaited> replies = {};
    bool may_take_long = false;
    bool is_awaited = false;  // a command has a place for its reply

    bool is_full() const;
  };

  // False: this node has no room to pass a command or a reply on, and the transaction has ended.
  bool may_copy(size_t bytes);
  Outbox& outbox_of(size_t owner);
  void add_command(Slot slot, Words words, Awaited awaited);
  Message take_message(size_t owner);
  Call call_of_step(size_t owner, Part::Step step, std::string detail = {});
  Job::Patience step_patience() const;
  bool take_replies(size_t owner, const Call& call);
  Steps send(bool all, std::string detail = {});
  Steps send_unlocked();
  void count() const;

  // attempt_commit.cc
  locks::Decider decider_of(const locks::Commit& course) const;
  std::optional<Call> call_for(size_t owner, const locks::Commit& course);
  Steps send_round(locks::Commit& course);
  Steps ask_decider(locks::Commit& course);
  Steps tell_decision(const locks::Commit& course);
  Steps commit();

  Span& span_;
  const Way way_;
  std::vector<Outbox> outboxes_;  // as HeldLocks::owners
  std::vector<size_t> publishers_;
  UpstreamKind wanted_{.purpose = Purpose::kSteps, .version = caller.resp, .db = caller.db};
  UpstreamKind pending_kind_ = wanted_;
  size_t members_ = 0;
  std::vector<uint64_t> early_clients_;  // the members' clients that may have their reply before the finish
  bool has_final_write_ = false;         // without locks
};

}  // namespace guccho::runtime
