// The owners as in node/runtime/worker/lookup/lock_gate.cc, and the coordinators as in
// node/runtime/router/commit/held_locks.cc.
#include "tests/sim/lock_world.h"

#include <fmt/core.h>

#include <algorithm>

namespace guccho::sim {

using locks::Acquisition;
using locks::Request;
using locks::Verdict;

namespace {

constexpr Millis kRunTime{4000};
constexpr Millis kRouterTick{20};
constexpr Millis kFreeze{300};
constexpr uint64_t kPipeline = 4;

Millis longest_wait(bool faults) {
  return faults ? Millis(2500) : Millis(250);
}

}  // namespace

LockWorld::LockWorld(uint64_t seed, bool faults) : rng_(seed), faults_(faults) {
  slots_ = static_cast<uint16_t>(1 + rng_.below(4));
  for (uint64_t n = 2 + rng_.below(3); n > 0; --n) owners_.push_back(std::make_unique<Owner>());
  for (uint64_t n = 2 + rng_.below(10); n > 0; --n) {
    begin(*coordinators_.emplace_back(std::make_unique<Coordinator>(Coordinator{.client = new_client()})));
  }
  for (uint64_t n = rng_.below(5); n > 0; --n) send_command(new_client());
  for (size_t owner = 0; owner < owners_.size(); ++owner) {
    Link& link = *links_.emplace_back(std::make_unique<Link>(Link{new_client(), owner, some_slots().front()}));
    run_on_link(link, 0, kPipeline, false);
  }
  tick();
}

std::string LockWorld::run() {
  while (broken_.empty() && now_ < Instant() + kRunTime) {
    auto event = events_.extract(events_.begin());
    now_ = event.key();
    event.mapped()();
  }
  return broken_;
}

void LockWorld::after(Micros time, std::function<void()> event) {
  events_.emplace(now_ + time, std::move(event));
}

std::vector<Slot> LockWorld::some_slots() {
  std::vector<Slot> slots;
  for (const uint64_t bits = 1 + rng_.below((1U << slots_) - 1); const uint16_t slot : {0, 1, 2, 3}) {
    if ((bits >> slot & 1U) != 0) slots.emplace_back(slot);
  }
  return slots;
}

void LockWorld::broken(const std::string& what) {
  if (broken_.empty()) broken_ = fmt::format("{} after {} ms", what, (now_ - Instant()) / Millis(1));
}

size_t LockWorld::new_client() {
  progress_.push_back(now_);
  return progress_.size() - 1;
}

// ---- owners ----

void LockWorld::admit(Owner& owner, const Request& request, const std::function<void(Verdict)>& then) {
  const Verdict verdict = owner.table.admit(request, now_);
  if (verdict == Verdict::kWait) {
    owner.waiting[request.waiter.client] = [this, &owner, request, then] { admit(owner, request, then); };
  } else {
    then(verdict);
  }
  wake(owner);
}

void LockWorld::wake(Owner& owner) {
  for (const locks::Waiter& waiter : owner.table.take_woken()) {
    after(delay(), [&owner, waiter] {
      if (auto again = owner.waiting.extract(waiter.client)) again.mapped()();
    });
  }
}

void LockWorld::tick() {
  for (const auto& owner : owners_) {
    owner->table.tick(now_);
    wake(*owner);
  }
  const auto slowest = std::ranges::min_element(progress_);
  if (now_ - *slowest > longest_wait(faults_)) broken(fmt::format("no_hunger: client {}", slowest - progress_.begin()));
  after(Millis(5), [this] { tick(); });
}

void LockWorld::touch(Owner& owner, const Request& request) {
  const auto is_held = [&owner](Slot slot) { return owner.inside.contains(slot); };
  if (request.all ? !owner.inside.empty() : std::ranges::any_of(request.slots, is_held)) broken("exclusion");
}

void LockWorld::end_lock(Owner& owner, locks::LockId id) {
  owner.table.end(id, now_);
  std::erase_if(owner.inside, [id](const auto& entry) { return entry.second == id; });
  wake(owner);
}

// ---- coordinators ----

void LockWorld::begin(Coordinator& c) {
  note_progress(c.client);
  c.groups.clear();
  c.pauses = 0;
  const size_t always = rng_.below(owners_.size());
  for (size_t owner = 0; owner < owners_.size(); ++owner) {
    if (owner == always || rng_.below(3) != 0) c.groups.push_back({.owner = owner, .slots = some_slots()});
  }
  acquire(c);
}

void LockWorld::acquire(Coordinator& c) {
  c.course.emplace(c.groups.size(), c.pauses);
  take_step(c);
}

void LockWorld::take_step(Coordinator& c) {
  using Kind = Acquisition::Step::Kind;
  const Acquisition::Step step = c.course->step();
  ++c.step;
  if (step.kind == Kind::kHeld) return hold(c);
  for (size_t i = step.keeps; i < c.groups.size(); ++i) unlock(c.groups[i]);
  if (step.kind == Kind::kPause) {
    if (!faults_) broken("no_cycle");
    ++c.pauses;
    return after(kRouterTick, [this, &c] { acquire(c); });
  }
  queued_locks_ += step.kind == Kind::kWait ? 1 : 0;
  c.answers.assign(step.kind == Kind::kTry ? c.groups.size() : 1, std::nullopt);
  for (size_t place = 0; place < c.answers.size(); ++place) {
    ask(c, step.keeps + place, place, step.kind == Kind::kWait);
    if (step.patience)
      after(*step.patience, [this, &c, at = c.step, place] { take_answer(c, at, place, Answer::kNotNow); });
  }
}

void LockWorld::ask(Coordinator& c, size_t group, size_t place, bool waits) {
  Owner& owner = *owners_[c.groups[group].owner];
  const locks::LockId id = c.groups[group].lock = ++last_lock_;
  const Request request{.kind = waits ? Request::Kind::kLock : Request::Kind::kTryLock,
                        .waiter = {.client = 1000 + id},
                        .slots = c.groups[group].slots,
                        .lock = id};
  const auto decide = [this, &c, &owner, id, request, step = c.step, place](Verdict verdict) {
    const bool granted =
        verdict == Verdict::kGo && owner.table.add(id, {.coordinator = {}, .slots = request.slots, .since = now_});
    if (granted) touch(owner, request);
    for (const Slot slot : granted ? request.slots : std::vector<Slot>()) owner.inside[slot] = id;
    after(delay(), [this, &c, step, place, granted] {
      take_answer(c, step, place, granted ? Answer::kGranted : Answer::kBusy);
    });
  };
  const bool is_late = faults_ && rng_.below(2000) == 0;
  after(is_late ? kFreeze : delay(), [this, &owner, request, decide] { admit(owner, request, decide); });
}

void LockWorld::take_answer(Coordinator& c, uint64_t step, size_t place, Answer answer) {
  if (step != c.step || c.answers[place]) return;
  c.answers[place] = answer;
  std::vector<Answer> all;
  for (const std::optional<Answer>& each : c.answers) {
    if (!each) return;
    all.push_back(*each);
  }
  c.course->advance(all);
  take_step(c);
}

void LockWorld::unlock(Group& group) {
  if (group.lock == 0) return;
  after(delay(), [this, &owner = *owners_[group.owner], id = std::exchange(group.lock, 0)] { end_lock(owner, id); });
}

void LockWorld::hold(Coordinator& c) {
  for (const Group& group : c.groups) {
    if (owners_[group.owner]->table.find(group.lock) == nullptr) broken("exclusion: a lock was not given");
  }
  if (faults_ && c.client == 0 && rng_.below(40) == 0 && extend(c)) return;
  ++transactions_;
  const bool is_slow = faults_ && rng_.below(100) == 0;
  after(is_slow ? up_to(kFreeze) : delay(), [this, &c] {
    for (Group& group : c.groups) unlock(group);
    begin(c);
  });
}

bool LockWorld::extend(Coordinator& c) {
  const Group further{.owner = rng_.below(owners_.size()), .slots = {some_slots().back()}, .lock = ++last_lock_};
  const auto has_it = [&](const Group& g) {
    return g.owner == further.owner && std::ranges::count(g.slots, further.slots.front()) != 0;
  };
  if (std::ranges::any_of(c.groups, has_it)) return false;
  c.groups.push_back(further);
  Owner& owner = *owners_[further.owner];
  const Request request{
      .kind = Request::Kind::kLock, .waiter = {.client = 1000 + further.lock}, .slots = further.slots, .first = true};
  admit(owner, request, [this, &c, &owner, request, id = further.lock](Verdict) {
    owner.table.add(id, {.coordinator = {}, .slots = request.slots, .since = now_});
    touch(owner, request);
    owner.inside[request.slots.front()] = id;
    after(delay(), [this, &c] { hold(c); });
  });
  return true;
}

// ---- plain clients ----

void LockWorld::send_command(size_t client) {
  note_progress(client);
  Request request{.waiter = {.client = client}, .slots = some_slots()};
  if (rng_.below(20) == 0) request = {.waiter = request.waiter, .all = true};
  Owner& owner = *owners_[rng_.below(owners_.size())];
  after(delay(), [this, &owner, request, client] {
    admit(owner, request, [this, &owner, request, client](Verdict) {
      touch(owner, request);
      send_command(client);
    });
  });
}

// The commands from `number` to `end` are on the link. After a refusal the router sends the first one again, alone.
void LockWorld::run_on_link(Link& link, uint64_t number, uint64_t end, bool was_refused) {
  Owner& owner = *owners_[link.owner];
  if (number == end) {
    return after(was_refused ? kRouterTick : delay(), [this, &link, &owner, was_refused] {
      if (was_refused) owner.table.reopen(link.client, link.slot);
      run_on_link(link, link.done, link.done + (was_refused ? 1 : kPipeline), false);
    });
  }
  const Request request{.kind = Request::Kind::kSharedLink, .waiter = {.client = link.client}, .slots = {link.slot}};
  admit(owner, request, [this, &link, &owner, request, number, end, was_refused](Verdict verdict) {
    if (verdict == Verdict::kGo) {
      touch(owner, request);
      if (link.done++ != number) broken("order");
      note_progress(link.client);
    }
    refusals_ += verdict == Verdict::kRefuse ? 1 : 0;
    const bool is_refused = was_refused || verdict == Verdict::kRefuse;
    after(delay(), [this, &link, number, end, is_refused] { run_on_link(link, number + 1, end, is_refused); });
  });
}

}  // namespace guccho::sim
