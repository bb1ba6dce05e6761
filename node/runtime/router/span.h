// The coordinator's side of one attempt at a transaction over several primaries: its locks, and the parts that it sends
// to their owners. docs/transactions.md has the protocol.
//
// Commands are collected for each owner, and leave together with flush(). An attempt that has written nothing can be
// repeated. One that has written is completed at all costs: it waits for successors, and outlives its client.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "node/commands/part.h"
#include "node/locks/acquisition.h"
#include "node/locks/lock.h"
#include "node/runtime/router/job.h"

namespace guccho::runtime {

using Words = std::span<const std::string_view>;

class Span {
 public:
  enum class State : uint8_t {
    kGood,
    kRepeat,  // nothing was written, and a new attempt may succeed
    kFailed,  // see failure()
  };

  // The job has its client.
  explicit Span(Job& job);

  Job& job;
  const commands::Caller caller;

  // ---- before lock() ----
  void need(Slot slot, uint32_t command_flags);
  void need(const commands::CommandSpec& spec, Words args);

  // Without it the span is *unlocked*: each slot's commands are a transaction of their own, and an error is their
  // reply.
  Steps lock();
  // Locks a further slot, if that takes no long wait. See holds(). Else the next attempt, if any, locks it first.
  Steps extend(Slot slot);
  bool holds(Slot slot) const { return group_of_.contains(slot); }
  bool holds_at(const NodeId& node, Slot slot) const { return holds(slot) && groups_[group_of_.at(slot)].node == node; }
  bool holds_at(const NodeId& node) const;
  // Equal for slots whose commands can go in one part.
  size_t group_of(Slot slot);
  // For commands without keys.
  Slot any_slot() const { return groups_.front().slots.front(); }
  // The words that begin a transaction on a watch's connection.
  std::string opening_of_check() const;

  // ---- commands ----
  // `reply` is written by the next flush(), and must stay where it is until then. It may be null.
  void add(Slot slot, Words words, std::string* reply);
  void add(std::initializer_list<std::string_view> words, std::string* reply) {
    add(key_slot(words.begin()[1]), Words(words.begin(), words.size()), reply);
  }
  Steps flush() { return send(false); }
  // For the commands that are added from now on.
  Steps use(Database db, resp::Version version);
  Database db() const { return db_; }
  resp::Version version() const { return version_; }
  // The next flush() is refused where a command of these flags would be. The refusal is the commands' reply.
  void judge_next(uint32_t command_flags) { judged_ = commands::need_of(command_flags); }
  // Asks the other owners than this slot's whether they would refuse a command of these flags. Empty: none would.
  Steps judge_at_others(Slot slot, uint32_t command_flags, std::string& refusal);
  // Sends the last commands, and gives all locks up. Each span that was locked needs it, in any state.
  Steps finish();

  State state() const { return state_; }
  bool is_good() const { return state_ == State::kGood; }
  bool has_written() const { return written_; }
  // The error for the client.
  const std::string& failure() const { return failure_; }
  // Whether an owner refused the lock, as it refuses an EXEC.
  bool was_refused() const { return refused_; }
  // The next attempt begins.
  void reset();

 private:
  static constexpr uint32_t kMostRepeats = 8;

  // The slots of one owner.
  struct Group {
    std::vector<Slot> slots;
    NodeId node = {};
    commands::Part::Need need = commands::Part::Need::kRead;
    uint64_t bytes = 0;      // see Part
    locks::LockId lock = 0;  // 0: none was asked for
    uint64_t parts = 0;
    Message pending = {.commands = 0, .transaction = true};
    std::vector<std::string*> replies = {};
    bool sent_twice = false;  // the pending part
  };

  bool form_groups(std::string& obstacle);
  std::string opening(const Group& group, commands::Part::Step step, commands::Part::Need need) const;
  Call call_about_lock(Group& group, commands::Part::Step step);
  Steps ask_for_locks(std::span<Group> groups, const locks::Acquisition::Step& step,
                      std::vector<locks::Acquisition::Answer>& answers, std::string& obstacle);
  Steps lock_again(Group& group, Millis longest);
  void unlock(Group& group);
  Steps send(bool last);
  Call call_of_part(Group& group, bool last);
  // False: the part is to be sent again.
  bool take_result(Group& group, const Call& call, bool last);
  void answer_all(Group& group, std::string_view reply);
  void give_up(std::string_view error);

  const std::string rights_;  // Message::proxy_exec
  std::map<Slot, commands::Part::Need> needs_;
  std::map<Slot, uint64_t> stored_bytes_;
  std::vector<Group> groups_;  // in the order of locking
  std::map<Slot, size_t> group_of_;
  Database db_;
  resp::Version version_;
  commands::Part::Need judged_ = commands::Part::Need::kRead;
  State state_ = State::kGood;
  std::string failure_;
  Instant locked_at_{};
  uint32_t repeats_ = 0;
  bool locked_ = false;
  bool written_ = false;
  bool refused_ = false;
  bool reply_lost_ = false;
};

}  // namespace guccho::runtime
