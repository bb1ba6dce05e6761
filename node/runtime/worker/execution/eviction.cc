// Eviction above maxmemory, over all workers. Near the memory limit, MemoryKeeper::evict_to() stands for
// maxmemory.
//
// Memory is the node's, keys are a partition's. As in redis-server the best of a few random keys is evicted. Each
// partition publishes how good its last sampled key was. If another one has published a better key, the worker samples
// there too, and evicts the better of the two. If that partition is busy, it asks its keeper by a flag and a wake-up.
// Meanwhile writes are taken, as by redis-server while its eviction runs over its time limit, until the node is above
// maxmemory by the slack; from there on commands that need memory wait for the evictions.
#include "node/runtime/worker/execution/eviction.h"

#include <algorithm>
#include <cmath>
#include <optional>

#include "node/base/clock.h"

namespace guccho::runtime {
namespace {

// The limit may end between two looks at it, and must not read as 0 then.
constexpr uint64_t kNoLimit = UINT64_MAX / 2;
constexpr size_t kFreedAtOnce = 1024;
constexpr size_t kEvictedInARow = 64;
// How far writes may run ahead of evictions on other workers: a 64th of maxmemory, within these.
constexpr uint64_t kMinSlack = uint64_t{64} << 10;
constexpr uint64_t kMaxSlack = uint64_t{8} << 20;

// Nothing: noeviction.
std::optional<store::EvictionPolicy> eviction_policy(config::MaxmemoryPolicy policy) {
  using Policy = config::MaxmemoryPolicy;
  using Evict = store::EvictionPolicy;
  switch (policy) {
    case Policy::kNoEviction:
      return std::nullopt;
    case Policy::kAllkeysLru:
      return Evict::kAllkeysLru;
    case Policy::kAllkeysLfu:
      return Evict::kAllkeysLfu;
    case Policy::kAllkeysRandom:
      return Evict::kAllkeysRandom;
    case Policy::kVolatileLru:
      return Evict::kVolatileLru;
    case Policy::kVolatileLfu:
      return Evict::kVolatileLfu;
    case Policy::kVolatileRandom:
      return Evict::kVolatileRandom;
    case Policy::kVolatileTtl:
      return Evict::kVolatileTtl;
  }
  return std::nullopt;
}

// One stretch of evictions, after which others are served: as long as redis-server's for maxmemory-eviction-tenacity.
uint64_t stretch_nanos(uint32_t tenacity) {
  constexpr uint64_t kStep = 50'000;
  constexpr uint64_t kNoEnd = uint64_t{3600} * 1'000'000'000;
  if (tenacity >= 100) return kNoEnd;
  if (tenacity <= 10) return kStep * tenacity;
  return static_cast<uint64_t>(10 * kStep * std::pow(1.15, tenacity - 10));
}

bool is_random(store::EvictionPolicy policy) {
  return policy == store::EvictionPolicy::kAllkeysRandom || policy == store::EvictionPolicy::kVolatileRandom;
}

// A marked shard evicts nothing, and its source may be above the same maxmemory. While the shard is filled, the value
// that took the source there may come first. The memory limit holds regardless, through MemoryGate.
uint64_t most_while_marked(uint64_t maxmemory, const IntakeMark& mark) {
  constexpr uint64_t kLeastExcess = uint64_t{1} << 20;
  return maxmemory + (mark.is_partial() ? maxmemory : maxmemory / 8) + kLeastExcess;
}

}  // namespace

size_t Eviction::evictable_keys(const Eviction& place) const {
  using Policy = config::MaxmemoryPolicy;
  const Policy policy = worker_.config().maxmemory_policy;
  const bool all = policy == Policy::kAllkeysLru || policy == Policy::kAllkeysLfu || policy == Policy::kAllkeysRandom;
  return place.databases_.sum([all](const store::Keyspace& keyspace) { return keyspace.evictable_keys(!all); });
}

uint64_t Eviction::limit() const {
  const uint64_t most = node_.memory_keeper.evict_to(worker_.config());
  return most != 0 ? most : kNoLimit;
}

uint64_t Eviction::memory_limit_with_slack() const {
  const uint64_t most = limit();
  return most + std::clamp(most / 64, kMinSlack, kMaxSlack);
}

void Eviction::share_room(uint64_t room) {
  has_shares_ = true;
  for (uint16_t i = 0; i < count_; ++i)
    room_until_[i] = at_worker(i).databases_.sum(&store::Keyspace::used_bytes) + room / (2 * uint64_t{count_});
}

void Eviction::ask_to_evict() {
  if (!asked_.exchange(true)) worker_.wake();
}

// False: no worker has anything to free.
bool Eviction::ask_all_to_evict() {
  bool possible = false;
  for (uint16_t i = 0; i < count_; ++i) {
    Eviction& w = at_worker(i);
    if (evictable_keys(w) == 0 && w.databases_.sum(&store::Keyspace::pending_frees) == 0) continue;
    possible = true;
    w.ask_to_evict();
  }
  return possible;
}

Eviction::Memory Eviction::ensure_memory() {
  const uint64_t most = limit();
  if (most == kNoLimit) return Memory::kEnough;
  if (node_.memory_keeper.refuses_writes()) return Memory::kNone;
  const auto enough = [this](uint64_t used) {
    return used <= memory_limit_with_slack() ? Memory::kEnough : Memory::kWait;
  };
  uint64_t used = node_.workers.data_memory();
  if (used <= most) {
    share_room(most - used);
    return Memory::kEnough;
  }
  if (node_.intake.is_marked()) {
    const uint64_t maxmemory = worker_.config().maxmemory;
    if (maxmemory == 0) return Memory::kEnough;
    // The source has freed what it deleted.
    for (uint16_t i = 0; i < count_; ++i) {
      if (at_worker(i).databases_.sum(&store::Keyspace::pending_frees) != 0) return Memory::kEnough;
    }
    const bool fits = node_.workers.data_memory() <= most_while_marked(maxmemory, node_.intake.mark());
    return fits ? Memory::kEnough : Memory::kNone;
  }
  if (node_.pauses.holds(worker_.now(), true))
    return Memory::kEnough;  // nothing is evicted; who writes now is let through by the pause
  const auto policy = eviction_policy(worker_.config().maxmemory_policy);
  const auto without_eviction = [this](uint64_t bytes) {
    return bytes <= node_.memory_keeper.data_limit(worker_.config()) ? Memory::kEnough : Memory::kNone;
  };
  if (!policy) return without_eviction(used);
  evict_in_held(*policy);
  used = node_.workers.data_memory();
  if (used <= limit()) return enough(used);
  if (!ask_all_to_evict()) return without_eviction(used);
  return enough(used) == Memory::kEnough ? Memory::kSoon : Memory::kWait;
}

// Until the node is below maxmemory, no key qualifies, a busy partition has a better one, or the stretch is over.
void Eviction::evict_in_held(store::EvictionPolicy policy) {
  HeldPartitions& held = worker_.held();
  if (held.usable().empty() && !held.try_add(PartitionSet::of(worker_.index()))) return;
  const auto rank = [this](const Eviction& place) {
    return std::pair(place.score_.load(std::memory_order_relaxed), evictable_keys(place));
  };
  Eviction* first = nullptr;
  held.for_each([&](const Partition& partition) {
    Eviction& place = at_worker(partition.index);
    if (first == nullptr || rank(place) > rank(*first)) first = &place;
  });
  const uint64_t begin = nanos_now();
  evict_until(*first, policy, begin + stretch_nanos(worker_.config().maxmemory_eviction_tenacity));
  worker_.note_if_slow("eviction-cycle", nanos_now() - begin);
}

void Eviction::evict_until(Eviction& first, store::EvictionPolicy policy, uint64_t end) {
  // While clients wait for memory, a hand-over to another worker for each key would take too long.
  const size_t in_a_row = is_memory_short() ? kEvictedInARow : 1;
  const size_t samples = worker_.config().maxmemory_samples;
  Eviction* place = &first;
  for (size_t evicted = 0; node_.workers.data_memory() > limit();) {
    if (!place->databases_.free_step(kFreedAtOnce)) {
      std::optional<Victim> victim = place->sample_victim(policy, samples);
      if (node_.locks.primary_lock() != 0) return;
      Eviction* other = victim && count_ > 1 && evicted++ % in_a_row == 0
                            ? better_place_to_evict(*place, policy, victim->score)
                            : nullptr;
      if (other != nullptr) {
        if (!worker_.held().try_add(PartitionSet::of(other->worker_.index()))) return other->ask_to_evict();
        std::optional<Victim> second = other->sample_victim(policy, samples);
        if (second && (is_random(policy) || second->score > victim->score)) {
          victim = std::move(second);
          place = other;
        }
      }
      if (!victim) return;
      if (!node_.locks.is_held(victim->slot)) evict(*victim);
    }
    if (nanos_now() > end) return place->ask_to_evict();
  }
}

void Eviction::evict(const Victim& victim) {
  const std::string_view request[] = {worker_.config().lazyfree_lazy_eviction ? "UNLINK" : "DEL", victim.key};
  const Executor::InDatabase selected(uses_.executor, victim.db);
  worker_.partition_of(victim.slot).databases[victim.db].erase({victim.slot, victim.key});
  uses_.executor.replicate(request);
  uses_.executor.key_changed(victim.slot, victim.key, config::kNotifyEvicted, "evicted");
  worker_.stats().evicted_keys.add();
}

std::optional<Eviction::Victim> Eviction::sample_victim(store::EvictionPolicy policy, size_t samples) {
  std::optional<Victim> victim;
  // Idle times are whole seconds, so ties are common. The larger database gives way then.
  std::pair<uint64_t, size_t> best;
  databases_.for_each([&](Database db, store::Keyspace& keyspace) {
    auto candidate = keyspace.evict_candidate(policy, samples);
    if (!candidate || std::pair(candidate->score, keyspace.keys()) < best) return;
    best = {candidate->score, keyspace.keys()};
    victim = Victim{std::move(*candidate), db};
  });
  score_.store(victim ? victim->score + kNoVictim + 1 : kNoVictim, std::memory_order_relaxed);
  return victim;
}

// The partition with the best published key, if it is not `place`, or one that has yet to publish; a random policy draws
// any key of the node.
Eviction* Eviction::better_place_to_evict(const Eviction& place, store::EvictionPolicy policy, uint64_t own_score) {
  if (is_random(policy)) {
    size_t total = 0;
    for (uint16_t i = 0; i < count_; ++i) total += evictable_keys(at_worker(i));
    if (total == 0) return nullptr;
    uint64_t drawn = own_score % total;  // a random number under this policy
    for (uint16_t i = 0; i < count_; ++i) {
      Eviction& w = at_worker(i);
      const size_t keys = evictable_keys(w);
      if (drawn < keys) return &w == &place ? nullptr : &w;
      drawn -= keys;
    }
    return nullptr;
  }
  Eviction* best = nullptr;
  uint64_t best_score = own_score + kNoVictim + 1;
  for (uint16_t i = 0; i < count_; ++i) {
    Eviction& w = at_worker(i);
    const uint64_t score = w.score_.load(std::memory_order_relaxed);
    if (&w == &place || evictable_keys(w) == 0) continue;
    if (score == kNoSample) return &w;
    if (score <= best_score) continue;
    best = &w;
    best_score = score;
  }
  return best;
}

void Eviction::evict_when_asked() {
  asked_.store(false);
  const auto policy = eviction_policy(worker_.config().maxmemory_policy);
  if (!policy || limit() == kNoLimit || !worker_.routes().is_primary || !node_.may_drop_keys(worker_.now())) return;
  if (!worker_.view().lacks_valid_data()) evict_in_held(*policy);
}

// The timer's part: evicts without a write, as after CONFIG SET maxmemory, and keeps the published score fresh when it
// will be needed soon.
void Eviction::watch_memory() {
  const auto policy = eviction_policy(worker_.config().maxmemory_policy);
  if (!policy || limit() == kNoLimit || !worker_.routes().is_primary || worker_.view().lacks_valid_data()) return;
  const uint64_t used = node_.workers.data_memory();
  if (used > limit()) {
    if (node_.may_drop_keys(worker_.now())) ask_to_evict();
    return;
  }
  if (count_ == 1 || used < limit() - limit() / 8) return;
  (void)sample_victim(*policy, worker_.config().maxmemory_samples);
}

bool Eviction::can_evict() const {
  if (worker_.config().maxmemory_policy == config::MaxmemoryPolicy::kNoEviction || !worker_.routes().is_primary ||
      node_.loading() || node_.intake.is_marked() || worker_.view().lacks_valid_data())
    return false;
  for (uint16_t i = 0; i < count_; ++i) {
    if (evictable_keys(at_worker(i)) != 0) return true;
  }
  return false;
}

bool Eviction::delays_growth() {
  const uint64_t used = node_.workers.data_memory();
  if (used <= limit() || !can_evict()) return false;
  if (node_.may_drop_keys(worker_.now())) ask_all_to_evict();
  return used > memory_limit_with_slack();
}

void Eviction::release_waiters() {
  const bool must_wait = limit() != kNoLimit && worker_.routes().is_primary && !node_.intake.is_marked() &&
                         node_.workers.data_memory() > memory_limit_with_slack();
  if (must_wait && worker_.config().maxmemory_policy != config::MaxmemoryPolicy::kNoEviction && ask_all_to_evict())
    return;
  for (const uint64_t id : std::exchange(waiters_, {})) {
    if (Connection* c = uses_.connections.find(id); c != nullptr && c->held() == Hold::kPaused) c->release();
  }
}

}  // namespace guccho::runtime
