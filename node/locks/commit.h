// A coordinator's course from the last command of a transaction to its end. The router performs the rounds with
// sockets, and the simulator with a model of them.
//
// The coordinator holds all locks already, or it commits *at once*: each owner then gets its lock, its commands and its
// prepare or decision in one message.
#pragma once

#include <optional>
#include <span>
#include <vector>

#include "node/locks/lock.h"

namespace guccho::locks {

// A decider forgets the commit of a silent coordinator after twice this time. So a later "aborted" proves nothing.
inline constexpr Millis kLongestQuestion{60'000};

class Commit {
 public:
  enum class Role : uint8_t { kReader, kWriter, kDecider };
  struct Owner {
    uint64_t written_bytes = 0;
    bool publishes = false;
    bool is_own_shard = false;  // the coordinator's
  };
  enum class Way : uint8_t { kLocked, kAtOnce };
  enum class Message : uint8_t {
    kNone,
    // Each goes once, to the node that gave the lock or the permit.
    kConfirm,
    kRun,
    kPrepare,
    kDecide,
    kProbe,  // may be left out
    kPrepareAtOnce,
    kDecideAtOnce,
    // These go to the shard's present primary, and may be repeated or lost.
    kAsk,
    kFinish,
    kAbort,
  };
  enum class Answer : uint8_t {
    kYes,     // to kAsk: committed
    kNo,      // the message was refused or never sent; to kAsk: aborted
    kSilent,  // it may have taken effect; to kAsk: no decision was told
  };

  // A transaction with a writer has one decider. Only such a transaction can commit at once.
  Commit(std::span<const Owner> owners, Way way);

  // The index of the decider, if the transaction has a writer.
  size_t decider() const { return decider_; }
  Role role_of(size_t owner) const { return roles_[owner]; }

  bool is_over() const { return round_ == Round::kOver; }
  Message message_to(size_t owner) const;
  // One answer for each message of the round.
  void advance(std::span<const Answer> answers, Instant now);
  // The coordinator waits no longer for an answer to kAsk. The owners settle the transaction among themselves.
  void stop_asking() { round_ = Round::kOver; }
  Decision decision() const { return decision_; }

 private:
  enum class Round : uint8_t { kPrepare, kDecide, kAsk, kTell, kOver };

  void learn(Decision decision);

  Way way_;
  size_t decider_;
  std::vector<Role> roles_;
  Round round_ = Round::kPrepare;
  Decision decision_ = Decision::kUnknown;
  Instant prepared_at_{};
};

}  // namespace guccho::locks
