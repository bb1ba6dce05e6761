// Time, chance and messages in the simulation of commits.
#pragma once

#include <functional>
#include <vector>

#include "node/locks/lock.h"
#include "tests/sim/scheduler.h"

namespace guccho::sim::commit {

using namespace std::chrono_literals;

struct Host {
  bool is_up = true;
  uint64_t boot = 0;
  Instant paused_until{};
  Instant split_until{};  // Until then it reaches only the hosts that are split off too.
  Millis clock_offset{0};

  void kill() { *this = {.is_up = false, .boot = boot + 1, .clock_offset = clock_offset}; }
};

struct Reply {
  enum class Kind : uint8_t { kSilent, kYes, kNo, kBusy, kUnknown };
  Kind kind = Kind::kSilent;
  uint64_t lineage = 0;
  int64_t sum = 0;
  size_t postings = 0;
  std::vector<locks::LockId> prepares = {};
  uint64_t permit = 0;
  UnixMillis time = {};
  std::string logged_replies = {};

  bool is_yes() const { return kind == Kind::kYes; }
};
using Replies = std::vector<Reply>;
using Respond = std::function<void(const Reply&)>;
using Event = std::function<void()>;

struct Call {
  Host* to = nullptr;
  std::function<void(const Respond&)> serve;
  bool may_repeat = false;
};

class Network {
 public:
  explicit Network(uint64_t seed) : rng_(seed), events_(rng_.next()) {}

  Rng& rng() { return rng_; }
  bool one_in(uint64_t count) { return count != 0 && rng_.below(count) == 0; }
  Micros up_to(Micros most) { return Micros(static_cast<int64_t>(rng_.below(static_cast<uint64_t>(most.count())))); }
  auto& any_of(auto& items) { return items[rng_.below(items.size())]; }

  Instant now() const { return events_.now(); }
  UnixMillis wall_clock(const Host& host) const {
    return UnixMillis(std::chrono::floor<Millis>(now().time_since_epoch()) + host.clock_offset);
  }
  void run_event() { events_.pop()(); }
  void after(Micros time, Event event) { events_.push(now() + time, std::move(event)); }
  // The event waits while the host is paused, and is dropped if the host is killed.
  void after(Host& host, Micros time, Event event);
  bool runs(const Host& host) const { return host.is_up && host.paused_until <= now(); }
  bool connects(const Host& a, const Host& b) const { return (a.split_until > now()) == (b.split_until > now()); }

  // One in so many messages is lost, one is late, and one is repeated if it may be. With 0, none is.
  void set_mishaps(uint64_t rarity) { rarity_ = rarity; }
  // Sends a request whose reply nobody waits for.
  void tell(Host& from, const Call& call);
  // Calls `then` once, with a reply for each call. Those that have not come in time are silent.
  void gather(Host& from, const std::vector<Call>& calls, Micros patience, std::function<void(const Replies&)> then);

 private:
  void send(Host& from, Host& to, Event event);
  void request(Host& from, const Call& call, const Respond& respond);

  Rng rng_;
  Scheduler<Event> events_;
  uint64_t rarity_ = 0;
};

}  // namespace guccho::sim::commit
