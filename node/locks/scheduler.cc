// Places members in batches and queues.
#include "node/locks/scheduler.h"

#include <algorithm>
#include <iterator>

namespace guccho::locks {

// ---- who shares a batch ----

bool Scheduler::is_like_leader(const Run& run, const Entry& entry) const {
  return entry.slots == run.slots && entry.needs == entries_.at(run.members.front()).needs &&
         run.common.size() == run.slots.size();
}

bool Scheduler::fits(const Run& run, const Entry& entry) const {
  const Entry& leader = entries_.at(run.members.front());
  const Sharing sharing = std::min(run.sharing, entry.sharing);
  if (sharing == Sharing::kNever || entry.session != leader.session) return false;
  if (run.members.size() >= std::min(run.most_members, entry.most_members)) return false;
  if (is_like_leader(run, entry)) return true;
  if (sharing != Sharing::kAnySlots || run.bytes + entry.bytes > kMostBytes) return false;
  // A further owner could delay the members that do not need it.
  return run.slots.size() + entry.slots.size() <= kMostSlots && std::ranges::includes(leader.owners, entry.owners);
}

Scheduler::Run* Scheduler::open_batch_for(const Entry& entry) {
  const auto line = entry.sharing == Sharing::kAnySlots ? lines_.find(line_of(entry)) : lines_.end();
  if (line == lines_.end() || line->second.open == 0) return nullptr;
  Run& run = batches_.at(line->second.open);
  return fits(run, entry) ? &run : nullptr;
}

// Of the slots that other batches than `own` hold. A crowd gathers at the slot that it has in common.
std::optional<Slot> Scheduler::busiest_held_slot(const Entry& entry, const Run* own) const {
  std::optional<std::pair<size_t, Slot>> busiest;
  for (const Slot slot : entry.slots) {
    const Ticket holder = holders_[slot.value];
    if (holder == 0 || (own != nullptr && holder == own->members.front())) continue;
    const auto queue = queues_.find(slot);
    const size_t length = queue != queues_.end() ? queue->second.members.size() : 0;
    if (!busiest || length > busiest->first) busiest = {length, slot};
  }
  return busiest.transform([](const auto& found) { return found.second; });
}

void Scheduler::lead(Ticket ticket) {
  const Entry& entry = entries_.at(ticket);
  Run& run = batches_[ticket];
  run.common = entry.slots;
  run.since = entry.since;
  run.sharing = entry.sharing;
  join(run, ticket);
  woken_.push_back(ticket);
  if (entry.sharing != Sharing::kAnySlots) return;
  Line& line = lines_[line_of(entry)];
  ++line.batches;
  if (const Ticket full = std::exchange(line.open, ticket); full != 0) woken_.push_back(full);
}

void Scheduler::join(Run& run, Ticket ticket) {
  const Entry& entry = entries_.at(ticket);
  run.members.push_back(ticket);
  std::vector<Slot> slots;
  slots.reserve(run.slots.size() + entry.slots.size());
  std::ranges::set_union(run.slots, entry.slots, std::back_inserter(slots));
  run.slots = std::move(slots);
  std::erase_if(run.common, [&entry](Slot slot) { return !std::ranges::binary_search(entry.slots, slot); });
  run.sharing = std::min(run.sharing, entry.sharing);
  run.most_members = std::min(run.most_members, entry.most_members);
  run.is_of_split |= entry.most_members != kMostMembers;
  run.bytes += entry.bytes;
  hold(run.members.front(), entry.slots);
}

Scheduler::Ticket Scheduler::arrive(Member member, Instant now) {
  holders_.resize(kSlotCount);
  const Ticket ticket = ++last_ticket_;
  const Entry& entry = entries_[ticket] = {std::move(member), kMostMembers, now};
  Run* open = open_batch_for(entry);
  // It must not pass the members that wait for a slot of that batch.
  if (!queues_.empty() && std::ranges::any_of(entry.slots, [this](Slot slot) { return queues_.contains(slot); }))
    open = nullptr;
  if (const std::optional<Slot> slot = busiest_held_slot(entry, open)) {
    queues_.try_emplace(*slot).first->second.members.insert(ticket);
  } else {
    open != nullptr ? join(*open, ticket) : lead(ticket);
  }
  return ticket;
}

// ---- a batch ----

bool Scheduler::is_due(Ticket leader, Instant now) const {
  const Entry& entry = entries_.at(leader);
  if (entry.sharing != Sharing::kAnySlots) return true;
  const Line& line = lines_.at(line_of(entry));
  return line.open != leader || !line.last_started || now - line.last_started->second >= kLongestGathering;
}

const Scheduler::Batch& Scheduler::start(Ticket leader, Instant now) {
  Run& run = batches_.at(leader);
  run.state = Run::State::kStarted;
  run.started = now;
  if (const Entry& entry = entries_.at(leader); entry.sharing == Sharing::kAnySlots) {
    Line& line = lines_.at(line_of(entry));
    if (line.open == leader) line.open = 0;
    line.last_started = {leader, now};
  }
  return run;
}

void Scheduler::take_latecomers(Ticket leader) {
  Run& run = batches_.at(leader);
  if (queues_.empty() || run.sharing == Sharing::kNever) return;
  for (const Slot slot : std::vector(run.slots)) {
    const auto queue = queues_.find(slot);
    if (queue == queues_.end() || holders_[slot.value] != leader) continue;
    std::set<Ticket>& members = queue->second.members;
    for (; !members.empty(); members.erase(members.begin())) {
      const Entry& entry = entries_.at(*members.begin());
      if (!is_like_leader(run, entry) || !fits(run, entry)) break;
      join(run, *members.begin());
    }
    if (members.empty()) queues_.erase(queue);
  }
}

std::vector<Scheduler::Ticket> Scheduler::slow_batches(Instant now) const {
  std::vector<Ticket> leaders;
  for (const auto& [leader, run] : batches_) {
    if (run.state != Run::State::kOpen && now - run.started >= kLongestTurn) leaders.push_back(leader);
  }
  std::ranges::sort(leaders);
  return leaders;
}

void Scheduler::stall(Ticket leader, std::span<const Slot> slots) {
  Run& run = batches_.at(leader);
  run.state = Run::State::kStalled;
  std::vector<Slot> kept;
  std::vector<Slot> others;
  const std::set<Slot> obstacles(slots.begin(), slots.end());
  std::ranges::partition_copy(run.slots, std::back_inserter(kept), std::back_inserter(others),
                              [&obstacles](Slot slot) { return obstacles.contains(slot); });
  hold(leader, kept);
  serve(let_go(leader, others), std::nullopt);
}

void Scheduler::leave_line(Ticket leader) {
  const Entry& entry = entries_.at(leader);
  if (entry.sharing != Sharing::kAnySlots) return;
  const auto found = lines_.find(line_of(entry));
  Line& line = found->second;
  if (line.last_started && line.last_started->first == leader) {
    line.last_started.reset();
    if (line.open != 0) woken_.push_back(line.open);
  }
  if (--line.batches == 0) lines_.erase(found);
}

void Scheduler::end(Ticket leader, const End& end, Instant now) {
  leave_line(leader);
  const Run run = std::move(batches_.extract(leader).mapped());
  std::vector<Slot> queued = let_go(leader, run.slots);
  // A crowd keeps its order only in one queue.
  const auto crowded = std::ranges::find_if(run.common, [this](Slot slot) { return queues_.contains(slot); });
  const std::span<const Slot> common(crowded != run.common.end() ? crowded : run.common.begin(), run.common.end());
  for (const Ticket ticket : run.members) {
    if (std::ranges::contains(end.done, ticket)) {
      entries_.erase(ticket);
      continue;
    }
    Entry& entry = entries_.at(ticket);
    if (end.splits) entry.most_members = (run.members.size() + 1) / 2;
    // Its ticket puts it before those that have come since.
    const Slot slot = common.empty() ? entry.slots.front() : common.front();
    queues_[slot].members.insert(ticket);
    queued.push_back(slot);
  }
  if (end.has_committed) {
    for (const Slot slot : queued) queues_.at(slot).last_commit = now;
  }
  serve(std::move(queued), end.overdue);
}

// ---- slots and their queues ----

void Scheduler::hold(Ticket leader, std::span<const Slot> slots) {
  for (const Slot slot : slots) {
    if (holders_[slot.value] == 0) holders_[slot.value] = leader;
  }
}

// Returns the slots that have become free and have a queue.
std::vector<Slot> Scheduler::let_go(Ticket leader, std::span<const Slot> slots) {
  std::vector<Slot> queued;
  for (const Slot slot : slots) {
    if (holders_[slot.value] != leader) continue;
    holders_[slot.value] = 0;
    if (queues_.contains(slot)) queued.push_back(slot);
  }
  return queued;
}

// The member that has waited longest goes first, so no queue starves.
void Scheduler::serve(std::vector<Slot> slots, std::optional<Instant> overdue) {
  std::ranges::sort(slots, {}, [this](Slot slot) { return *queues_.at(slot).members.begin(); });
  slots.erase(std::ranges::unique(slots).begin(), slots.end());
  for (const Slot slot : slots) {
    Queue& queue = queues_.at(slot);
    for (; !queue.members.empty(); queue.members.erase(queue.members.begin())) {
      Instant& since = entries_.at(*queue.members.begin()).since;
      since = std::max(since, queue.last_commit);
      if (!place_first(slot, *queue.members.begin(), overdue)) break;
    }
    if (queue.members.empty()) queues_.erase(slot);
  }
}

// Returns false if the member stays in the slot's queue.
bool Scheduler::place_first(Slot slot, Ticket ticket, std::optional<Instant> overdue) {
  Entry& entry = entries_.at(ticket);
  if (overdue && entry.since <= *overdue) {
    entry.most_members = 1;
    lead(ticket);
    return true;
  }
  if (const Ticket holder = holders_[slot.value]; holder != 0) {
    Run& run = batches_.at(holder);
    const bool joins = run.state == Run::State::kOpen && fits(run, entry) && !busiest_held_slot(entry, &run);
    if (joins) join(run, ticket);
    return joins;
  }
  const auto is_stalled = [this](Slot other) {
    return holders_[other.value] != 0 && batches_.at(holders_[other.value]).state == Run::State::kStalled;
  };
  // It changes the queue only for a stalled batch. Otherwise the holders of its slots could take turns for ever.
  if (const auto stalled = std::ranges::find_if(entry.slots, is_stalled); stalled != entry.slots.end()) {
    queues_[*stalled].members.insert(ticket);
    return true;
  }
  Run* open = open_batch_for(entry);
  open != nullptr && !busiest_held_slot(entry, open) ? join(*open, ticket) : lead(ticket);
  return true;
}

}  // namespace guccho::locks
