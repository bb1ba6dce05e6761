// Takes one owner through the cases.
#include "tests/sim/commit/guards.h"

#include "node/locks/recovery.h"

namespace guccho::sim::commit {

void check_guards(World& world) {
  const auto expect = [&world](bool holds) { world.check(holds, "guards"); };
  const auto store = std::make_unique<Store>();
  locks::LockTable& table = store->table;
  locks::Participant& participant = store->participant;
  const Instant now = Instant() + 30s;

  // A step is a sign of life.
  table.add(2, {.coordinator = {}, .slots = {Slot(2)}});
  expect(participant.begin_step(2, 1, now));
  expect(locks::remedy_for(*table.find(2), locks::Use::kSilent, now) == locks::Remedy::kWait);

  // A prepare has its own age, takes no further step, and is listed only for its decider.
  store->carry_out(participant.prepare(2, {.lock = 9, .lineage = 5}, ""), now);
  expect(locks::remedy_for(*table.find(2), locks::Use::kUsed, now) == locks::Remedy::kWait);
  expect(!participant.begin_step(2, 2, now));
  expect(participant.prepared_for(6).empty());

  // Only a prepared lock can be finished with a commit.
  table.add(3, {.coordinator = {}, .slots = {Slot(3)}});
  expect(participant.finish(3, locks::Decision::kCommitted).writes == locks::Ruling::Writes::kUndo);

  // The time in which a coordinator believes "aborted" begins with the prepare.
  locks::Commit course(std::array{locks::Commit::Owner{.written_bytes = 1}}, locks::Commit::Way::kLocked);
  for (const auto answer : {locks::Commit::Answer::kYes, locks::Commit::Answer::kNo})
    course.advance({&answer, 1}, now + 1h);
  expect(course.decision() == locks::Decision::kAborted);

  // Giving up logs nothing, and keeps a late request for the lock out.
  expect(!store->carry_out(participant.give_up(4), now));
  expect(!table.add(4, {.coordinator = {}, .slots = {Slot(4)}}));

  // A wait that ends leaves the queue, and its request is refused.
  using Kind = locks::Request::Kind;
  const locks::Request waiting{.kind = Kind::kLock, .waiter = {5}, .slots = {Slot(3), Slot(5)}, .lock = 5};
  expect(table.admit(waiting, now) == locks::Verdict::kWait);
  store->carry_out(participant.give_up(5), now);
  expect(table.admit({.kind = Kind::kTryLock, .waiter = {6}, .slots = {Slot(5)}}, now) == locks::Verdict::kGo);
  expect(table.take_woken() == std::vector{waiting.waiter} && table.admit(waiting, now) == locks::Verdict::kRefuse);

  // A permit needs its lineage, and ends with the unprepared locks.
  expect(participant.honours(participant.give_permit(7), 0) && !participant.honours(7, 1));
  store->cut(now);
  expect(!participant.honours(7, 0) && !participant.honours(0, 0));

  // The table remembers an aborted lock too, but not for ever.
  participant.give_permit(8);
  store->carry_out(participant.abort({.lock = 9}), now);
  expect(!participant.honours(8, 0));

  // A writer that publishes decides. Otherwise the coordinator's own shard does, if it writes.
  const auto decider = [](locks::Commit::Owner second) {
    return locks::Commit(std::array{locks::Commit::Owner{.written_bytes = 9, .is_own_shard = second.publishes}, second},
                         locks::Commit::Way::kAtOnce)
        .decider();
  };
  expect(decider({1, true, false}) == 1 && decider({1, false, true}) == 1 && decider({0, false, true}) == 0);
}

}  // namespace guccho::sim::commit
