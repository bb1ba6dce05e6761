// Drives Scheduler as a router does.
#include "tests/sim/commit/coordinator.h"

#include "tests/sim/commit/world.h"

namespace guccho::sim::commit {

using locks::Decision;
using locks::Scheduler;

Coordinator::Coordinator(World& world, size_t clients, bool is_crowd)
    : id(world.rng().node_id()), world_(world), clients_(clients), is_crowd_(is_crowd) {
  start();
}

void Coordinator::start() {
  is_up = true;
  is_declared_failed = is_ticking_ = false;
  members_.clear();
  scheduler_ = {};
  known = {};
  for (size_t client = 0; client < clients_; ++client) world_.after(*this, world_.up_to(300ms), [this] { begin(); });
}

bool Coordinator::uses(locks::LockId lock) const {
  return std::ranges::any_of(
      members_, [lock](const auto& entry) { return entry.second.batch && entry.second.batch->uses(lock); });
}

void Coordinator::begin() {
  if (!world_.has_clients) return;
  std::vector<Slot> slots;
  for (const auto& [slot, place] : world_.places) slots.push_back(slot);
  if (is_crowd_) slots.resize(2);
  for (Slot& slot : slots) std::swap(slot, world_.any_of(slots));
  const bool reads_all = !is_crowd_ && world_.one_in(4);
  if (!reads_all) slots.resize(std::min<size_t>(slots.size(), 2 + world_.rng().below(2)));
  const size_t number = world_.transactions.size();
  Transaction& transaction = world_.transactions.emplace_back();
  for (uint64_t transfers = world_.rng().below(2) + (reads_all ? 0 : 1); transfers > 0; --transfers) {
    const auto amount = static_cast<int64_t>(1 + world_.rng().below(1000));
    transaction.postings.push_back({slots[transfers - 1], number, amount});
    transaction.postings.push_back({slots.back(), number, -amount});
  }
  std::ranges::sort(slots);
  transaction.slots = slots;
  transaction.knows_commands = !world_.one_in(2);
  std::set<uint16_t> owners;
  for (const Slot slot : slots) {
    const auto owner = std::ranges::find(world_.shards, world_.places[slot].owner->id, &Shard::id);
    owners.insert(static_cast<uint16_t>(owner - world_.shards.begin()));
  }
  const Ticket ticket = scheduler_.arrive(
      {.sharing = transaction.knows_commands ? Scheduler::Sharing::kAnySlots : Scheduler::Sharing::kSameSlots,
       .owners = {owners.begin(), owners.end()},
       .slots = slots,
       .needs = transaction.postings.size()},
      world_.now());
  members_[ticket].transaction = number;
  if (!scheduler_.leads(ticket)) world_.count(Path::kMemberWaits);
  start_due_batches();
  if (!std::exchange(is_ticking_, true)) tick();
}

// A batch stays open for a moment, as until the end of a worker's turn.
void Coordinator::start_due_batches() {
  for (const Ticket leader : scheduler_.take_woken())
    world_.after(*this, world_.up_to(2ms), [this, leader] { start_batch(leader); });
}

std::vector<size_t> Coordinator::begin_members(const Scheduler::Batch& plan) {
  std::vector<size_t> transactions;
  for (const Ticket ticket : plan.members) {
    Member& member = members_.at(ticket);
    member.has_begun = true;
    transactions.push_back(member.transaction);
    const auto has_begun = [](const auto& entry) { return entry.second.has_begun; };
    world_.check(!is_crowd_ || std::all_of(members_.begin(), members_.find(ticket), has_begun), "in_order");
  }
  return transactions;
}

void Coordinator::start_batch(Ticket leader) {
  if (!scheduler_.leads(leader) || members_.at(leader).batch) return;
  if (!scheduler_.is_due(leader, world_.now()))
    return world_.after(*this, 20ms, [this, leader] { start_batch(leader); });
  Member& member = members_.at(leader);
  member.plan = &scheduler_.start(leader, world_.now());
  member.batch = std::make_unique<Batch>(world_, *this, leader, *member.plan, begin_members(*member.plan));
  member.batch->attempt();
}

std::vector<size_t> Coordinator::take_latecomers(Ticket leader) {
  const Scheduler::Batch& plan = *members_.at(leader).plan;
  const size_t before = plan.members.size();
  scheduler_.take_latecomers(leader);
  if (plan.members.size() != before) world_.count(Path::kLatecomer);
  return begin_members(plan);
}

void Coordinator::end_batch(Ticket leader, Decision decision, size_t taken) {
  Member& first = members_.at(leader);
  const bool splits = decision == Decision::kAborted && first.plan->members.size() > 1;
  std::vector<Ticket> done = first.plan->members;
  done.resize(splits ? 0 : taken);
  if (splits) world_.count(Path::kBatchSplit);
  if (done.size() > 1) world_.count(Path::kSharedCommit);
  first.batch.reset();
  scheduler_.end(leader, {.done = done, .has_committed = decision == Decision::kCommitted, .splits = splits},
                 world_.now());
  for (const Ticket ticket : done) {
    world_.transactions[members_.extract(ticket).mapped().transaction].told = decision;
    world_.after(*this, world_.up_to(300ms), [this] { begin(); });
  }
  is_declared_failed = false;
  start_due_batches();
}

void Coordinator::tick() {
  is_ticking_ = clients_ > 1 && !members_.empty();
  if (!is_ticking_) return;
  for (const Ticket leader : scheduler_.slow_batches(world_.now()))
    scheduler_.stall(leader, members_.at(leader).batch->stalled_at());
  start_due_batches();
  world_.after(*this, 100ms, [this] { tick(); });
}

}  // namespace guccho::sim::commit
