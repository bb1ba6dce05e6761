// Takes a scheduler through the cases that random clients seldom reach, or that only show as a delay.
#include "tests/sim/commit/guards.h"

namespace guccho::sim::commit {

namespace {

using locks::Scheduler;
using Tickets = std::vector<Scheduler::Ticket>;

Scheduler::Member on_slots(std::initializer_list<uint16_t> slots, std::vector<uint16_t> owners = {0, 1}) {
  Scheduler::Member member{.sharing = Scheduler::Sharing::kAnySlots, .owners = std::move(owners)};
  for (const uint16_t slot : slots) member.slots.emplace_back(slot);
  return member;
}

struct Case {
  Scheduler scheduler;
  Instant now = Instant() + 1h;

  Scheduler::Ticket arrive(Scheduler::Member member) { return scheduler.arrive(std::move(member), now); }
  // Returns the members, or none if the ticket leads no batch.
  Tickets start(Scheduler::Ticket leader) {
    return scheduler.leads(leader) ? scheduler.start(leader, now).members : Tickets();
  }
  void commit(const Tickets& members) { scheduler.end(members.front(), {.done = members, .has_committed = true}, now); }
};

bool shares_only_with_its_like() {
  Case c;
  c.arrive(on_slots({1, 2}));
  c.arrive(on_slots({3, 4}));
  Scheduler::Member other_user = on_slots({1, 2});
  other_user.session.first = 1;
  Scheduler::Member script = on_slots({5, 6});
  script.sharing = Scheduler::Sharing::kSameSlots;
  Scheduler::Member large = on_slots({7, 8});
  large.bytes = Scheduler::kMostBytes + 1;
  for (const Scheduler::Member& member : {other_user, script, on_slots({9}, {0, 2}), large}) c.arrive(member);
  if (c.start(1) != Tickets{1, 2}) return false;
  c.arrive(on_slots({1, 2}));
  c.commit({1, 2});
  return c.start(3) == Tickets{3} && c.start(4) == Tickets{4} && c.start(5) == Tickets{5};
}

bool keeps_further_owners_out() {
  Case c;
  c.start(c.arrive(on_slots({1})));
  for (const std::vector<uint16_t>& owners : {std::vector<uint16_t>{0, 1}, {0}, {0, 2}})
    c.arrive(on_slots({1, static_cast<uint16_t>(2 + owners.back())}, owners));
  c.commit({1});
  return c.start(2) == Tickets{2, 3} && !c.scheduler.leads(4);
}

bool takes_only_equal_latecomers() {
  Case c;
  const Scheduler::Batch& batch = c.scheduler.start(c.arrive(on_slots({1, 2})), c.now);
  Scheduler::Member writer = on_slots({1, 2});
  writer.needs = 1;
  for (const Scheduler::Member& member : {on_slots({1, 2}), writer, on_slots({1, 2})}) c.arrive(member);
  c.scheduler.take_latecomers(1);
  return batch.members == Tickets{1, 2};
}

bool splits_a_failed_batch() {
  Case c;
  for (uint16_t slot = 1; slot <= 4; ++slot) c.arrive(on_slots({slot}));
  c.start(1);
  c.scheduler.end(1, {.splits = true}, c.now);
  if (!c.scheduler.leads(1)) return false;
  const Scheduler::Batch& half = c.scheduler.start(1, c.now);
  return half.members == Tickets{1, 2} && half.is_of_split && c.start(3) == Tickets{3, 4};
}

// The second member needs the stalled slot too, and must not take the third one's slot with it.
bool frees_the_other_slots_of_a_stalled_batch() {
  Case c;
  c.start(c.arrive(on_slots({1, 2})));
  c.arrive(on_slots({1, 2}));
  c.arrive(on_slots({1, 3}));
  if (!c.scheduler.slow_batches(c.now).empty() ||
      c.scheduler.slow_batches(c.now + Scheduler::kLongestTurn) != Tickets{1})
    return false;
  c.scheduler.stall(1, std::array{Slot(2)});
  return c.start(3) == Tickets{3} && !c.scheduler.leads(2);
}

// A commit renews the patience of those behind it, and a timeout lets the overdue ones begin together.
bool ends_the_waits_behind_a_timeout() {
  Case c;
  const Instant arrival = c.now;
  Scheduler::Member alone = on_slots({1});
  alone.sharing = Scheduler::Sharing::kNever;
  for (int i = 0; i < 4; ++i) c.arrive(alone);
  c.now += 10s;
  c.commit(c.start(1));
  if (c.scheduler.start(2, c.now).since != c.now) return false;
  c.now += 5s;
  c.arrive(alone);
  c.scheduler.end(2, {.done = Tickets{2}, .overdue = arrival + 10s}, c.now);
  return c.scheduler.leads(3) && c.scheduler.leads(4) && !c.scheduler.leads(5);
}

bool serves_the_oldest_queue_first() {
  Case c;
  c.start(c.arrive(on_slots({1, 2})));
  Scheduler::Member script = on_slots({2});
  script.sharing = Scheduler::Sharing::kSameSlots;
  c.arrive(script);
  c.arrive(on_slots({1}));
  c.scheduler.take_woken();
  c.commit({1});
  return c.scheduler.take_woken() == Tickets{2, 3};
}

bool gathers_only_briefly() {
  Case c;
  c.start(c.arrive(on_slots({1})));
  c.arrive(on_slots({2}));
  return !c.scheduler.is_due(2, c.now) && c.scheduler.is_due(2, c.now + Scheduler::kLongestGathering);
}

}  // namespace

void check_scheduling(World& world) {
  for (const auto holds : {shares_only_with_its_like, keeps_further_owners_out, takes_only_equal_latecomers,
                           splits_a_failed_batch, frees_the_other_slots_of_a_stalled_batch,
                           ends_the_waits_behind_a_timeout, serves_the_oldest_queue_first, gathers_only_briefly}) {
    world.check(holds(), "scheduling");
  }
}

}  // namespace guccho::sim::commit
