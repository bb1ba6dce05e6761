// Shares, turns, and the choice between evicting, waiting and refusing.
#include "node/base/memory_reservation.h"

#include <algorithm>
#include <array>
#include <atomic>
#include <exception>
#include <utility>

#include "node/base/clock.h"

namespace guccho {
namespace {

constexpr size_t kUses = std::to_underlying(MemoryUse::kAnswer) + 1;
constexpr uint64_t kLeastRunStep = uint64_t{8} << 10;
constexpr uint64_t kSmallReservation = uint64_t{64} << 10;
constexpr uint64_t kLeastShare = uint64_t{256} << 10;
// The figure of the memory at rest may be this old, so even a hopeless reservation waits for a fresh one.
constexpr Millis kShortestWait{150};
// A query's wait holds up all queries behind it, and only the end of other queries makes room for it.
constexpr Millis kLongestWaitForQueries{1000};

struct UseState {
  std::atomic<uint64_t> bytes{0};
  std::atomic<bool> is_turn_taken{false};
};
std::array<UseState, kUses> use_states;

UseState& state_of(MemoryUse use) {
  return use_states[std::to_underlying(use)];
}

uint64_t large_reservation_line() {
  const MemoryLines lines = memory_lines();
  return lines.stop - lines.band / 2;
}

}  // namespace

uint64_t counted_memory(MemoryUse use) {
  return state_of(use).bytes.load(std::memory_order_relaxed);
}

// The shares of a query's stages leave a quarter of the room free, so a crowd of queries costs a cache no keys.
uint64_t memory_share(MemoryUse use) {
  if (memory_limit() == 0) return UINT64_MAX;
  const uint64_t line = large_reservation_line();
  const uint64_t eighths = use == MemoryUse::kScan || use == MemoryUse::kCursors ? 3 : 1;
  return std::max(kLeastShare, (line - std::min(line, memory_at_rest().bytes)) / 8 * eighths);
}

// ---- held and promised bytes ----

void MemoryReservation::hold(uint64_t bytes) {
  if (bytes != held_) state_of(use_).bytes.fetch_add(bytes - std::exchange(held_, bytes), std::memory_order_relaxed);
}

bool MemoryReservation::promise(uint64_t bytes, uint64_t line) {
  const bool is_granted = detail::replace_promise(promised_, bytes, line);
  promised_ = is_granted ? bytes : 0;
  return is_granted;
}

void MemoryReservation::shrink_promise(uint64_t by) {
  if (promised_ != 0) promise(promised_ - std::min(promised_, by), UINT64_MAX);
}

void MemoryReservation::release() {
  hold(0);
  end_promise();
  end_wait();
  end_turn();
}

// ---- growing ----

bool MemoryReservation::take_turn() {
  has_turn_ = has_turn_ || !state_of(use_).is_turn_taken.exchange(true);
  return has_turn_;
}

void MemoryReservation::end_turn() {
  if (std::exchange(has_turn_, false)) state_of(use_).is_turn_taken.store(false);
}

bool MemoryReservation::is_within_share(uint64_t bytes) const {
  return counted_memory(use_) + bytes <= memory_share(use_);
}

// A large reservation leaves room for writers. A small query goes on while writers wait, and a later stage goes
// further.
uint64_t MemoryReservation::line_for(uint64_t bytes) const {
  if (use_ < MemoryUse::kQuery || held_ + bytes > kSmallReservation) return large_reservation_line();
  const MemoryLines lines = memory_lines();
  return lines.stop + lines.band / 8 * (2 + std::to_underlying(use_) - std::to_underlying(MemoryUse::kQuery));
}

bool MemoryReservation::try_promise(uint64_t bytes) {
  const uint64_t growth = bytes + static_cast<uint64_t>(std::max<int64_t>(allowed_, 0));
  return (is_within_share(growth) || take_turn()) && promise(bytes, line_for(growth));
}

Grant MemoryReservation::ask(uint64_t bytes) {
  if (memory_limit() != 0 && !try_promise(bytes)) return wait_for(bytes);
  end_wait();
  return Grant::kGo;
}

Grant MemoryReservation::reserve(uint64_t bytes) {
  const Grant grant = ask(bytes);
  if (grant == Grant::kGo) hold(held_ + bytes);
  return grant;
}

// The wait for the turn has no limit of its own, since each holder of the turn ends or is refused.
Grant MemoryReservation::wait_for(uint64_t bytes) {
  const MemoryAtRest rest = memory_at_rest();
  const uint64_t own = held_ + bytes;
  // Evicted keys leave holes, so the room of one large query could cost a cache most of its keys.
  const bool is_query = use_ >= MemoryUse::kQuery;
  const bool evicts = !is_query && rest.can_evict && own <= memory_limit() / 2;
  const bool is_hopeless = !evicts && rest.bytes + own > line_for(bytes);
  const bool is_next = !is_hopeless && (has_turn_ || is_within_share(bytes));
  const Instant now = monotonic_now();
  if (!waits_since_ || !(is_next || is_hopeless)) waits_since_ = now;
  const Millis patience = is_query ? kLongestWaitForQueries : kLongestMemoryWait;
  const bool is_refused = now - *waits_since_ >= (is_hopeless ? kShortestWait : patience);
  if (is_hopeless || is_refused) end_turn();
  if (is_refused) {
    end_wait();
    return Grant::kRefuse;
  }
  if (evicts && is_next && rest.bytes + own > line_for(bytes)) want_memory(own);
  awaited_.set(is_next ? bytes : 0);
  return Grant::kWait;
}

void MemoryReservation::end_wait() {
  waits_since_.reset();
  awaited_.set(0);
  missing_ = 0;
}

// ---- work ----

MemoryReservation::Run::Run(MemoryReservation& reservation) : reservation_(reservation), outer_(running_) {
  reservation.allowed_ = memory_limit() == 0 ? INT64_MAX : static_cast<int64_t>(reservation.promised_);
  running_ = &reservation;
}

MemoryReservation::Run::~Run() {
  running_ = outer_;
  const int64_t held = static_cast<int64_t>(reservation_.held_) + std::exchange(reservation_.allocated_, 0);
  reservation_.allowed_ = 0;
  reservation_.hold(static_cast<uint64_t>(std::max<int64_t>(held, 0)));
  reservation_.end_promise();
}

// The earlier steps are resident by now, so the promise covers only the new one.
void MemoryReservation::extend_run(size_t last_allocation) {
  const auto needed = static_cast<uint64_t>(allocated_);
  const uint64_t step = needed - static_cast<uint64_t>(allowed_) + std::max(kLeastRunStep, needed / 8);
  if (std::uncaught_exceptions() != 0) return;  // a destructor must not throw
  if (try_promise(step)) {
    allowed_ += static_cast<int64_t>(step);
    return;
  }
  // The excess makes each attempt get further than the last one.
  missing_ = needed + std::max(kLeastRunStep, needed / 4);
  credit(last_allocation);
  throw Interruption();
}

uint64_t MemoryReservation::start_over() {
  missing_ += held_ + held_ / 4;
  hold(0);
  return missing_;
}

}  // namespace guccho
