// Measuring the resident memory, and the pressure that follows from it.
#include "node/base/memory_limit.h"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <bit>
#include <charconv>
#include <utility>

#include "node/base/clock.h"
#include "node/base/growth.h"
#include "node/base/pages.h"

namespace guccho {
namespace {

// A thread reports its growth in steps of this size.
constexpr size_t kGrowthStep = size_t{128} << 10;
constexpr uint64_t kLeastAllowance = uint64_t{32} << 10;

std::atomic<uint64_t> taken_bytes{0};  // the last measurement, and the growth that was announced since
std::atomic<uint64_t> promised_bytes{0};
std::atomic<uint64_t> kernel_bytes{0};
std::atomic<uint64_t> write_line_bytes{0};
std::atomic<uint64_t> awaited_bytes{0};
std::atomic<uint64_t> wanted_bytes{0};
std::atomic<uint64_t> bytes_at_rest{0};
std::atomic<uint64_t> compacts_until{0};  // by nanos_now()
std::atomic<bool> can_evict_keys{false};

thread_local size_t unreported_growth = 0;
thread_local GrowthGuard* growth_guard = nullptr;

// Leaves the cache line alone when the value stays.
template <class T>
void store_if_changed(std::atomic<T>& place, T value) {
  if (place.load(std::memory_order_relaxed) != value) place.store(value, std::memory_order_relaxed);
}

void publish_pressure() {
  const MemoryLines lines = memory_lines();
  const uint64_t taken = taken_bytes.load();
  const uint64_t total = taken + promised_bytes.load();
  Pressure pressure = Pressure::kNone;
  size_t allowance = SIZE_MAX;
  if (lines.limit != 0) {
    if (total > lines.tight) pressure = Pressure::kTight;
    if (total > write_line()) pressure = Pressure::kHold;
    if (taken > lines.ceiling) pressure = Pressure::kFull;
    allowance = std::bit_floor(std::max((lines.evict - std::min(lines.evict, total)) / 16, kLeastAllowance));
  }
  store_if_changed(detail::memory_gauge.pressure, pressure);
  store_if_changed(detail::memory_gauge.reply_allowance, allowance);
}

void report_growth(size_t claimed) {
  const size_t growth = std::exchange(unreported_growth, 0);
  if (memory_limit() == 0) return;
  const uint64_t estimate = taken_bytes.fetch_add(growth) + growth;
  const bool is_near_limit = estimate + promised_bytes.load() > memory_lines().rest;
  if (is_near_limit) measure_memory();
  if (GrowthMeter* meter = GrowthMeter::innermost()) meter->note_step({growth, claimed, is_near_limit});
}

}  // namespace

void set_memory_limit(uint64_t bytes) {
  write_line_bytes.store(MemoryLines::of(bytes).stop);
  detail::memory_gauge.limit.store(bytes);
  measure_memory();
}

Resident read_resident() {
  // It stays open, since a node may run out of descriptors.
  static const int file = ::open("/proc/self/statm", O_RDONLY | O_CLOEXEC);
  std::array<char, 128> text{};
  const ssize_t length = ::pread(file, text.data(), text.size() - 1, 0);
  std::array<uint64_t, 3> pages{};  // mapped, resident, and resident from files
  const char* at = text.data();
  const char* end = at + std::max<ssize_t>(length, 0);
  for (uint64_t& count : pages) at = std::min(std::from_chars(at, end, count).ptr + 1, end);
  return {.anonymous = (pages[1] - std::min(pages[1], pages[2])) * system_page_size(),
          .files = pages[2] * system_page_size()};
}

uint64_t resident_memory() {
  const Resident resident = read_resident();
  return resident.anonymous + resident.files;
}

uint64_t measure_memory() {
  const uint64_t taken = read_resident().anonymous + kernel_bytes.load();
  taken_bytes.store(taken);
  publish_pressure();
  return taken;
}

bool is_memory_full() {
  return memory_pressure() == Pressure::kFull && measure_memory() > memory_lines().ceiling;
}

bool has_room_for(uint64_t bytes) {
  if (memory_limit() == 0) return true;
  measure_memory();
  const bool fits =
      growth_guard != nullptr ? growth_guard->reserve_for_call(bytes) : would_fit(bytes, memory_lines().ceiling);
  if (GrowthMeter* meter = GrowthMeter::innermost(); fits && meter != nullptr) meter->note_promise(bytes);
  return fits;
}

void set_kernel_memory(uint64_t bytes) {
  kernel_bytes.store(bytes);
}

void set_write_line(uint64_t bytes) {
  write_line_bytes.store(bytes);
  publish_pressure();
}

uint64_t write_line() {
  return write_line_bytes.load();
}

// ---- growth ----

void note_growth(size_t bytes) {
  unreported_growth += bytes;
  if (unreported_growth >= kGrowthStep) report_growth(0);
}

void claim_growth(size_t bytes) {
  unreported_growth += bytes;
  if (unreported_growth >= kGrowthStep) report_growth(bytes);
}

size_t most_kept_free(size_t without_limit) {
  constexpr size_t kLeast = size_t{4} << 20;
  return memory_limit() == 0 ? without_limit : std::clamp<size_t>(memory_limit() / 64, kLeast, without_limit);
}

void set_growth_guard(GrowthGuard* guard) {
  growth_guard = guard;
}

void ask_growth_guard(const void* buffer, size_t wanted, size_t bytes) {
  if (growth_guard != nullptr) growth_guard->before_growth(buffer, wanted, bytes);
}

// ---- promises ----

bool detail::replace_promise(uint64_t old_bytes, uint64_t bytes, uint64_t line) {
  const uint64_t tried = bytes <= line ? bytes : 0;
  const uint64_t promised = promised_bytes.fetch_add(tried - old_bytes) + tried - old_bytes;
  const bool fits =
      bytes == 0 || (bytes <= line && (taken_bytes.load() + promised <= line || measure_memory() + promised <= line));
  if (!fits) {
    constexpr uint64_t kCompactionNanos = 1'000'000'000;
    promised_bytes.fetch_sub(tried);
    compacts_until.store(nanos_now() + kCompactionNanos, std::memory_order_relaxed);
  }
  publish_pressure();
  return fits;
}

bool needs_compaction() {
  return is_memory_tight() || nanos_now() < compacts_until.load(std::memory_order_relaxed);
}

uint64_t promised_memory() {
  return promised_bytes.load();
}

bool would_fit(uint64_t bytes, uint64_t line) {
  return bytes <= line && taken_bytes.load() + promised_bytes.load() + bytes <= line;
}

// ---- waiting ----

void set_memory_at_rest(MemoryAtRest rest) {
  bytes_at_rest.store(rest.bytes, std::memory_order_relaxed);
  can_evict_keys.store(rest.can_evict, std::memory_order_relaxed);
}

MemoryAtRest memory_at_rest() {
  return {bytes_at_rest.load(std::memory_order_relaxed), can_evict_keys.load(std::memory_order_relaxed)};
}

bool want_memory(uint64_t bytes) {
  uint64_t known = wanted_bytes.load();
  while (known < bytes && !wanted_bytes.compare_exchange_weak(known, bytes)) {
  }
  return known < bytes;
}

uint64_t take_wanted_memory() {
  return wanted_bytes.exchange(0);
}

uint64_t awaited_memory() {
  return awaited_bytes.load(std::memory_order_relaxed);
}

void AwaitedMemory::set(uint64_t bytes) {
  if (bytes != bytes_) awaited_bytes.fetch_add(bytes - std::exchange(bytes_, bytes), std::memory_order_relaxed);
}

}  // namespace guccho
