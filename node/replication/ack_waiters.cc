// Who waits for what, and who need not any longer.
#include "node/replication/ack_waiters.h"

#include <algorithm>

namespace guccho::replication {

AckWaiters::Answer AckWaiters::answer_of(const Waiter& waiter) const {
  std::string reply = ":" + std::to_string(replicas_that_reached(waiter)) + "\r\n";
  if (waiter.what == commands::Acknowledged::kApplied) return {waiter.reply_to, reply};
  return {waiter.reply_to, (own_file_ >= waiter.position ? "*2\r\n:1\r\n" : "*2\r\n:0\r\n") + reply};
}

bool AckWaiters::is_satisfied(const Waiter& waiter) const {
  if (waiter.what == commands::Acknowledged::kInFileHereToo && own_file_ < waiter.position) return false;
  return replicas_that_reached(waiter) >= waiter.replicas;
}

int64_t AckWaiters::replicas_that_reached(const Waiter& waiter) const {
  return std::ranges::count_if(replicas_, [&](const Position& p) {
    return (waiter.what != commands::Acknowledged::kApplied ? p.in_file : p.applied) >= waiter.position;
  });
}

std::optional<AckWaiters::Answer> AckWaiters::add(const Waiter& waiter) {
  const std::lock_guard lock(mutex_);
  if (is_satisfied(waiter)) return answer_of(waiter);
  const uint64_t client = waiter.reply_to.client_id;
  waiters_.emplace(Place(waiter.position, client), waiter);
  positions_.emplace(client, waiter.position);
  if (waiter.deadline) deadlines_.emplace(*waiter.deadline, client);
  return std::nullopt;
}

void AckWaiters::erase(std::map<Place, Waiter>::iterator at) {
  const Waiter& waiter = at->second;
  const uint64_t client = waiter.reply_to.client_id;
  if (waiter.deadline) deadlines_.erase({*waiter.deadline, client});
  positions_.erase(client);
  waiters_.erase(at);
}

AckWaiters::Answer AckWaiters::take(std::map<Place, Waiter>::iterator at) {
  Answer answer = answer_of(at->second);
  erase(at);
  return answer;
}

// Who waits for more than `furthest` waits on.
std::vector<AckWaiters::Answer> AckWaiters::take_satisfied(int64_t furthest) {
  std::vector<Answer> answers;
  for (auto at = waiters_.begin(); at != waiters_.end() && at->second.position <= furthest;) {
    const auto here = at++;
    if (is_satisfied(here->second)) answers.push_back(take(here));
  }
  return answers;
}

std::vector<AckWaiters::Answer> AckWaiters::update_own_file(int64_t position) {
  const std::lock_guard lock(mutex_);
  own_file_ = position;
  return take_satisfied(position);
}

std::vector<AckWaiters::Answer> AckWaiters::end_own_file() {
  std::vector<Answer> answers;
  const std::lock_guard lock(mutex_);
  for (auto at = waiters_.begin(); at != waiters_.end();) {
    const auto here = at++;
    if (here->second.what != commands::Acknowledged::kInFileHereToo) continue;
    answers.push_back(
        {take(here).reply_to, "-ERR WAITAOF cannot be used when numlocal is set but appendonly is disabled.\r\n"});
  }
  return answers;
}

std::vector<AckWaiters::Answer> AckWaiters::update(std::vector<Position> replicas, Instant now) {
  const std::lock_guard lock(mutex_);
  replicas_ = std::move(replicas);
  int64_t furthest = -1;
  for (const Position& p : replicas_) furthest = std::max({furthest, p.applied, p.in_file});
  std::vector<Answer> answers = take_satisfied(furthest);
  while (!deadlines_.empty() && deadlines_.begin()->first <= now) {
    const uint64_t client = deadlines_.begin()->second;
    answers.push_back(take(waiters_.find({positions_.at(client), client})));
  }
  return answers;
}

std::optional<AckWaiters::Answer> AckWaiters::unblock(uint64_t client, bool with_error) {
  const std::lock_guard lock(mutex_);
  const auto position = positions_.find(client);
  if (position == positions_.end()) return std::nullopt;
  Answer answer = take(waiters_.find({position->second, client}));
  if (with_error) answer.reply = "-UNBLOCKED client unblocked via CLIENT UNBLOCK\r\n";
  return answer;
}

void AckWaiters::forget(uint64_t client) {
  const std::lock_guard lock(mutex_);
  const auto position = positions_.find(client);
  if (position != positions_.end()) erase(waiters_.find({position->second, client}));
}

std::vector<commands::Deferred> AckWaiters::take_all() {
  std::vector<commands::Deferred> all;
  const std::lock_guard lock(mutex_);
  for (const auto& [place, waiter] : waiters_) all.push_back(waiter.reply_to);
  waiters_.clear();
  positions_.clear();
  deadlines_.clear();
  return all;
}

std::optional<Instant> AckWaiters::next_deadline() const {
  const std::lock_guard lock(mutex_);
  if (deadlines_.empty()) return std::nullopt;
  return deadlines_.begin()->first;
}

size_t AckWaiters::size() const {
  const std::lock_guard lock(mutex_);
  return waiters_.size();
}

}  // namespace guccho::replication
