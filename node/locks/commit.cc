// The next round.
#include "node/locks/commit.h"

#include <algorithm>
#include <tuple>

namespace guccho::locks {

namespace {

// A prepare record has no messages. Large writes are logged only once at the decider. The coordinator's own shard is
// the one that is least likely to be cut off from it.
size_t choose_decider(std::span<const Commit::Owner> owners) {
  constexpr uint64_t kLargeWrites = uint64_t{64} << 10;
  const auto rank = [](const Commit::Owner& owner) {
    const uint64_t bytes = owner.written_bytes;
    return std::tuple(owner.publishes, bytes > kLargeWrites ? bytes : 0, bytes != 0 && owner.is_own_shard, bytes);
  };
  return static_cast<size_t>(std::ranges::max_element(owners, {}, rank) - owners.begin());
}

}  // namespace

Commit::Commit(std::span<const Owner> owners, Way way) : way_(way), decider_(choose_decider(owners)) {
  roles_.reserve(owners.size());
  // At once, a reader prepares too. Its lock must last until the decider has its own, also through a failover.
  for (const Owner& owner : owners)
    roles_.push_back(owner.written_bytes != 0 || way == Way::kAtOnce ? Role::kWriter : Role::kReader);
  if (roles_[decider_] == Role::kWriter) roles_[decider_] = Role::kDecider;
}

Commit::Message Commit::message_to(size_t owner) const {
  const Role role = roles_[owner];
  switch (round_) {
    case Round::kPrepare:
      if (role == Role::kReader) return Message::kConfirm;
      if (way_ == Way::kAtOnce) return role == Role::kWriter ? Message::kPrepareAtOnce : Message::kProbe;
      return role == Role::kWriter ? Message::kPrepare : Message::kRun;
    case Round::kDecide:
      if (role != Role::kDecider) return Message::kNone;
      return way_ == Way::kAtOnce ? Message::kDecideAtOnce : Message::kDecide;
    case Round::kAsk:
      return role == Role::kDecider ? Message::kAsk : Message::kNone;
    case Round::kTell:
      if (decision_ == Decision::kAborted) return Message::kAbort;
      return role == Role::kWriter ? Message::kFinish : Message::kNone;
    case Round::kOver:
      break;
  }
  return Message::kNone;
}

void Commit::learn(Decision decision) {
  decision_ = decision;
  round_ = Round::kTell;
}

void Commit::advance(std::span<const Answer> answers, Instant now) {
  switch (round_) {
    case Round::kPrepare:
      if (std::ranges::count(answers, Answer::kYes) != std::ssize(answers)) return learn(Decision::kAborted);
      if (std::ranges::count(roles_, Role::kDecider) == 0) return learn(Decision::kCommitted);
      prepared_at_ = now;
      round_ = Round::kDecide;
      break;
    case Round::kDecide:
    case Round::kAsk:
      if (answers.front() == Answer::kYes) return learn(Decision::kCommitted);
      if (now - prepared_at_ >= kLongestQuestion) return stop_asking();
      if (answers.front() == Answer::kNo) return learn(Decision::kAborted);
      round_ = Round::kAsk;
      break;
    case Round::kTell:
    case Round::kOver:
      round_ = Round::kOver;
      break;
  }
}

}  // namespace guccho::locks
