// The queue of each slot, and the turns.
#include "node/locks/lock_table.h"

#include <algorithm>

namespace guccho::locks {
namespace {

using Kind = Request::Kind;

// A refused command comes again some time later. Until then a stand-in keeps its place.
constexpr uint16_t kStandIn = UINT16_MAX;
constexpr Millis kRestOfLane{15};

Waiter stand_in_for(const Request& request) {
  return {.client = request.all ? kSlotCount : request.slots.front().value, .worker = kStandIn};
}

bool is_lock(const Request& request) {
  return request.kind == Kind::kLock || request.kind == Kind::kTryLock;
}

bool may_have_open_writes(const Lock& lock) {
  return lock.part != 0 || lock.prepared;
}

// Routers pipeline only such commands.
bool is_in_lane(const Request& request) {
  return request.kind == Kind::kSharedLink && !request.all && request.slots.size() == 1;
}

}  // namespace

LockTable::SlotState& LockTable::state_of(Slot slot) {
  marks_[slot.value].set(true);
  busy_.set(true);
  return slots_[slot];
}

void LockTable::set_holder(Slot slot, LockId id) {
  holders_.resize(kSlotCount);
  holders_[slot.value] = id;
  marks_[slot.value].set(id != 0 || slots_.contains(slot));
}

void LockTable::tidy(Slot slot) {
  const auto found = slots_.find(slot);
  if (found == slots_.end()) return;
  const SlotState& state = found->second;
  if (state.reservation || !state.waiters.empty() || !state.refused_links.empty()) return;
  slots_.erase(found);
  marks_[slot.value].set(holder_of(slot) != 0);
  note_business();
}

// ---- waiting ----

bool LockTable::is_clear(const Request& request, Place place) const {
  bool is_reserved = false;  // for this request, which the earlier waiters wait for
  for (const Slot slot : request.slots) {
    const auto found = marks_[slot.value].get() ? slots_.find(slot) : slots_.end();
    if (found == slots_.end() || !found->second.reservation || !request.takes) continue;
    if (found->second.reservation->origin != request.origin) return false;
    is_reserved = true;
  }
  if (request.all && is_lock(request))
    return !has_other_locks(request.lock) && (entries_.empty() || entries_.begin()->first >= place);
  if (request.all) return locks_.empty();
  if (request.surveys && has_open_writes()) return false;
  if (primary_lock() != 0 && !request.only_reads) return false;
  const auto has_earlier = [&](const std::set<Place>& places) {
    return is_lock(request) && !is_reserved && !places.empty() && *places.begin() < place;
  };
  return !has_earlier(for_all_) && std::ranges::none_of(request.slots, [&](Slot slot) {
    return holder_of(slot) != 0 || (marks_[slot.value].get() && has_earlier(slots_.at(slot).waiters));
  });
}

bool LockTable::is_held_long(const Request& request, Instant now) const {
  const auto is_old = [now](const auto& entry) { return now - entry.second.since >= kLinkPatience; };
  if (request.all || primary_lock() != 0) return std::ranges::any_of(locks_, is_old);
  return std::ranges::any_of(request.slots, [&](Slot slot) {
    const auto holder = locks_.find(holder_of(slot));
    return holder != locks_.end() && is_old(*holder);
  });
}

bool LockTable::was_refused(const Request& request) const {
  const auto found = is_in_lane(request) ? slots_.find(request.slots.front()) : slots_.end();
  return found != slots_.end() && found->second.refused_links.contains(request.waiter.client);
}

Verdict LockTable::admit(const Request& request, Instant now) {
  if (request.slots.empty() && !request.all && !request.surveys) return Verdict::kGo;
  if (request.kind == Kind::kLock && ended_.contains(request.lock)) return Verdict::kRefuse;
  auto known = places_.find(request.waiter);
  const auto is_same = [&](const Request& old) {
    return old.slots == request.slots && old.all == request.all && old.patient == request.patient &&
           old.only_reads == request.only_reads && old.surveys == request.surveys;
  };
  if (known != places_.end() && !is_same(entries_[known->second].request)) {
    leave(request.waiter, now);
    known = places_.end();
  }
  Entry* entry = known != places_.end() ? &entries_[known->second] : nullptr;
  const bool on_link = request.kind == Kind::kSharedLink;
  if (!was_refused(request) && is_clear(request, entry != nullptr ? known->second : new_place(request))) {
    leave(request.waiter, now);
    // The router sends the rest of its lane when this command has succeeded. The stand-in keeps the place for that.
    if (const auto place = on_link ? places_.find(stand_in_for(request)) : places_.end(); place != places_.end()) {
      std::optional<Instant>& turn = entries_[place->second].turn;
      turn = std::min(turn.value_or(now), now - kTurn + kRestOfLane);
    }
    return Verdict::kGo;
  }
  if (request.kind == Kind::kTryLock) return Verdict::kRefuse;
  const bool waited_long = entry != nullptr && now - entry->since >= kLinkPatience;
  if (on_link && (waited_long || was_refused(request) || is_held_long(request, now))) {
    refuse_link(request, now);
    return Verdict::kRefuse;
  }
  const Lock* doubtful = request.patient || on_link ? nullptr : doubtful_holder(request);
  if (doubtful != nullptr && doubtful->prepared->doubt >= Prepared::Doubt::kOverdue) {
    leave(request.waiter, now);
    return Verdict::kRefuse;
  }
  entry != nullptr ? entry->turn.reset() : enqueue(request, now);
  return Verdict::kWait;
}

void LockTable::refuse_link(const Request& request, Instant now) {
  if (is_in_lane(request)) close(request.waiter.client, request.slots.front(), now);
  const Request stand_in{.waiter = stand_in_for(request), .slots = request.slots, .all = request.all};
  // Behind a script that was undone, the command waits for that script's lock, which must not wait for it.
  const bool is_free = is_in_lane(request) && holder_of(request.slots.front()) == 0 && primary_lock() == 0;
  if (!is_free && !places_.contains(stand_in.waiter)) {
    enqueue(stand_in, now);
    offer_turn(places_[stand_in.waiter], now);
  }
  leave(request.waiter, now);
}

void LockTable::reopen(uint64_t client, Slot slot) {
  if (const auto found = slots_.find(slot); found != slots_.end()) found->second.refused_links.erase(client);
  tidy(slot);
}

void LockTable::withdraw(const Waiter& waiter, Instant now) {
  const auto known = places_.find(waiter);
  if (known != places_.end() && entries_[known->second].request.patient) leave(waiter, now);
}

void LockTable::reserve(Slot slot, const Reservation& reservation) {
  SlotState& state = state_of(slot);
  if (holder_of(slot) == 0 && (!state.reservation || state.reservation->origin == reservation.origin))
    state.reservation = reservation;
  tidy(slot);
}

void LockTable::end_reservation(Slot slot, uint64_t link, Instant now) {
  const auto found = slots_.find(slot);
  if (found == slots_.end() || !found->second.reservation || found->second.reservation->link != link) return;
  found->second.reservation.reset();
  for (const Place place : found->second.waiters) offer_turn(place, now);
  tidy(slot);
}

void LockTable::enqueue(const Request& request, Instant now) {
  const Place place = places_[request.waiter] = new_place(request);
  ++next_place_;
  entries_[place] = {.request = request, .since = now};
  busy_.set(true);
  if (request.all) for_all_.insert(place);
  if (request.kind == Kind::kLock) waiting_locks_[request.lock] = request.waiter;
  for (const Slot slot : request.slots) state_of(slot).waiters.insert(place);
  if (!request.surveys || request.all) return;
  surveys_.insert(place);
  place_survey(place, now);
}

// A lock that came later never makes a survey step aside, so a survey waits for two locks in a row at most.
void LockTable::place_survey(Place place, Instant now) {
  const Instant latest = std::min(entries_[place].since, now - kLinkPatience);
  const auto is_long = [latest](const auto& entry) {
    return may_have_open_writes(entry.second) && entry.second.since <= latest;
  };
  if (std::ranges::none_of(locks_, is_long)) {
    for_all_.insert(place);
  } else if (for_all_.erase(place) != 0) {
    for (const auto& [other, entry] : entries_) offer_turn(other, now);
  }
}

// Only a lock can have waited for this waiter, and only one that is first now.
void LockTable::leave(const Waiter& waiter, Instant now) {
  const auto known = places_.extract(waiter);
  if (!known) return;
  const Request request = std::move(entries_.extract(known.mapped()).mapped().request);
  const bool was_for_all = for_all_.erase(known.mapped()) != 0;
  surveys_.erase(known.mapped());
  if (request.kind == Kind::kLock) waiting_locks_.erase(request.lock);
  std::set<Place> first;
  const auto note_first = [&first](const SlotState& state) {
    if (!state.waiters.empty()) first.insert(*state.waiters.begin());
  };
  for (const Slot slot : request.slots) {
    slots_[slot].waiters.erase(known.mapped());
    note_first(slots_[slot]);
    tidy(slot);
  }
  if (was_for_all) {
    for (const auto& [slot, state] : slots_) note_first(state);
  }
  if (!for_all_.empty()) first.insert(*for_all_.begin());
  for (const Place place : first) offer_turn(place, now);
  note_business();
}

void LockTable::offer_turn(Place place, Instant now) {
  Entry& entry = entries_[place];
  if (entry.turn || !is_clear(entry.request, place)) return;
  entry.turn = now;
  if (entry.request.waiter.worker != kStandIn) woken_.push_back(entry.request.waiter);
}

void LockTable::tick(Instant now) {
  std::vector<Waiter> absent;
  for (auto& [place, entry] : entries_) {
    const Request& request = entry.request;
    if (entry.turn && request.waiter.worker == kStandIn && !is_clear(request, place)) entry.turn.reset();
    if (entry.turn && now - *entry.turn >= kTurn) absent.push_back(request.waiter);
    if (entry.turn || request.kind != Kind::kSharedLink || now - entry.since < kLinkPatience) continue;
    entry.turn = now;  // to be refused
    woken_.push_back(request.waiter);
  }
  for (const Waiter& waiter : absent) leave(waiter, now);
  for (const Place place : surveys_) place_survey(place, now);
  std::vector<Slot> reopened;
  std::vector<std::pair<Slot, uint64_t>> forsaken;
  const auto is_old = [now](const auto& link) { return now - link.second >= kLongestRefusal; };
  for (auto& [slot, state] : slots_) {
    if (std::erase_if(state.refused_links, is_old) != 0) reopened.push_back(slot);
    if (state.reservation && now - state.reservation->since >= kLongestReservation)
      forsaken.emplace_back(slot, state.reservation->link);
  }
  for (const auto& [slot, link] : forsaken) end_reservation(slot, link, now);
  for (const Slot slot : reopened) tidy(slot);
}

// ---- locks ----

// In the log, a lock can come before the release of the slot's last one. It takes the slot over.
bool LockTable::add(LockId id, Lock lock) {
  if (ended_.contains(id) || locks_.contains(id)) return false;
  restore(id, std::move(lock));
  return true;
}

void LockTable::restore(LockId id, Lock lock) {
  busy_.set(true);
  for (const Slot slot : lock.slots) set_holder(slot, id);
  locks_.emplace(id, std::move(lock));
}

void LockTable::extend(LockId id, std::span<const Slot> slots) {
  std::vector<Slot>& held = find(id)->slots;
  for (const Slot slot : slots) {
    if (holder_of(slot) != id) held.push_back(slot);
    set_holder(slot, id);
  }
}

void LockTable::narrow(LockId id, Instant now) {
  if (primary_lock() != id) return;
  primary_lock_.set(0);
  for (const auto& [place, entry] : entries_) offer_turn(place, now);
}

bool LockTable::has_open_writes() const {
  return std::ranges::any_of(locks_, [](const auto& entry) { return may_have_open_writes(entry.second); });
}

std::optional<Slot> LockTable::next_with_open_writes(Slot after) const {
  std::optional<Slot> next;
  for (const auto& [id, lock] : locks_) {
    if (!may_have_open_writes(lock)) continue;
    for (const Slot slot : lock.slots) {
      if (slot > after) next = std::min(next.value_or(slot), slot);
    }
  }
  return next;
}

const Lock* LockTable::doubtful_holder(const Request& request) const {
  const Lock* gravest = nullptr;
  const auto consider = [&gravest](const Lock& lock) {
    const Prepared::Doubt known = gravest != nullptr ? gravest->prepared->doubt : Prepared::Doubt::kNone;
    if (lock.prepared && lock.prepared->doubt > known) gravest = &lock;
  };
  if (request.all || request.surveys) {
    for (const auto& [id, lock] : locks_) consider(lock);
  }
  for (const Slot slot : request.slots) {
    if (const auto holder = locks_.find(holder_of(slot)); holder != locks_.end()) consider(holder->second);
  }
  return gravest;
}

void LockTable::set_doubt(LockId id, Prepared::Doubt doubt, Instant now) {
  if (std::exchange(find(id)->prepared->doubt, doubt) != doubt && doubt >= Prepared::Doubt::kOverdue) wake_all(now);
}

Lock* LockTable::find(LockId id) {
  const auto found = locks_.find(id);
  return found != locks_.end() ? &found->second : nullptr;
}

void LockTable::release(LockId id, Instant now) {
  const auto lock = locks_.extract(id);
  if (!lock) return;
  std::set<Place> waiters = for_all_;
  waiters.insert_range(surveys_);
  for (const Slot slot : lock.mapped().slots) {
    if (holder_of(slot) != id) continue;
    set_holder(slot, 0);
    if (const auto state = slots_.find(slot); state != slots_.end()) waiters.insert_range(state->second.waiters);
  }
  note_business();
  narrow(id, now);
  for (const Place place : waiters) offer_turn(place, now);
}

void LockTable::end(LockId id, Instant now) {
  const auto waiting = waiting_locks_.extract(id);
  if (waiting) {
    woken_.push_back(waiting.mapped());  // to be refused
    leave(waiting.mapped(), now);
  }
  const bool was_held = locks_.contains(id);
  release(id, now);
  if (was_held && !waiting) return;  // its request has come already
  if (!ended_.insert(id).second) return;
  ended_order_.push_back(id);
  if (ended_order_.size() <= kMostEnded) return;
  ended_.erase(ended_order_.front());
  ended_order_.pop_front();
}

void LockTable::release_if(const std::function<bool(const Lock&)>& test, Instant now) {
  std::vector<LockId> dropped;
  for (const auto& [id, lock] : locks_) {
    if (test(lock)) dropped.push_back(id);
  }
  for (const LockId id : dropped) release(id, now);
}

void LockTable::drop_locks(Instant now) {
  release_if([](const Lock& lock) { return !lock.prepared; }, now);
  wake_all(now);
}

void LockTable::wake_all(Instant now) {
  for (auto& [place, entry] : entries_) {
    if (!std::exchange(entry.turn, now) && entry.request.waiter.worker != kStandIn)
      woken_.push_back(entry.request.waiter);
  }
}

}  // namespace guccho::locks
