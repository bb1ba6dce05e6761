// The limit of data, and the pace of writers.
#include "node/memory/budget.h"

#include <algorithm>

namespace guccho::memory {
namespace {

constexpr Millis kPeriod{500};
// Slowed writers get the room that is left at a rate that would use it up in this time, so they never quite do.
constexpr Millis kPace{2000};

uint64_t less(uint64_t a, uint64_t b) {
  return a - std::min(a, b);
}

// The largest value must fit once more, to be read, saved or loaded. Two bands are free for that anyway.
uint64_t data_limit(const MemoryLines& lines, const Usage& usage, uint64_t overhead) {
  return std::max<uint64_t>(1, less(lines.rest, overhead + less(usage.largest_value, 2 * lines.band)));
}

uint64_t evict_to(const MemoryLines& lines, const Usage& usage, uint64_t overhead, uint64_t wanted) {
  const uint64_t at_rest = data_limit(lines, usage, overhead);
  // Buffers and a slow replica cost a cache a few of its keys, never most: it keeps 71 % of the limit.
  const uint64_t least = std::min(lines.limit / 100 * 71, at_rest - at_rest / 16);
  const uint64_t beside_buffers = std::max(least, less(lines.evict, overhead + usage.buffers + usage.unsent));
  const uint64_t beside_request = less(lines.tight, overhead + wanted);
  return std::max<uint64_t>(1, std::min({at_rest, beside_buffers, beside_request}));
}

}  // namespace

Budget::Period Budget::note_period(Instant now, const Usage& usage) {
  if (now >= period_end_) {
    periods_ = {Period(), periods_[0]};
    period_end_ = now + kPeriod;
  }
  const uint64_t overhead = less(usage.taken, usage.data + usage.holes + usage.buffers + usage.unsent);
  periods_[0].least_overhead = std::min(periods_[0].least_overhead, overhead);
  periods_[0].most_wanted = std::max(periods_[0].most_wanted, usage.wanted);
  return {.least_overhead = std::min(periods_[0].least_overhead, periods_[1].least_overhead),
          .most_wanted = std::max(periods_[0].most_wanted, periods_[1].most_wanted)};
}

uint64_t Budget::next_write_line(Instant now, const MemoryLines& lines, const Usage& usage, bool paced) {
  if (!paced) return lines.stop;
  // Room that writers did not use is not saved up.
  const uint64_t line =
      std::clamp(std::min(write_line_, usage.taken + usage.promised + lines.band / 16), lines.evict, lines.stop);
  const auto passed = std::chrono::duration_cast<Micros>(std::min<Instant::duration>(now - last_step_, kPace / 20));
  return line +
         (lines.stop - line) * static_cast<uint64_t>(passed.count()) / static_cast<uint64_t>(Micros(kPace).count());
}

Orders Budget::step(Instant now, const MemoryLines& lines, const Usage& usage) {
  const Period recent = note_period(now, usage);
  const bool unsent_is_high = usage.unsent > lines.band / 2;
  write_line_ = next_write_line(now, lines, usage, unsent_is_high);
  last_step_ = now;
  if (usage.taken + usage.promised <= write_line_) {
    closed_since_.reset();
  } else if (!closed_since_) {
    closed_since_ = now;
  }
  return {.data_limit = data_limit(lines, usage, recent.least_overhead),
          .evict_to = evict_to(lines, usage, recent.least_overhead, recent.most_wanted),
          .write_line = write_line_,
          .overhead = recent.least_overhead,
          .refuse_writes = closed_since_ && now - *closed_since_ >= kLongestMemoryWait,
          .unsent_is_high = unsent_is_high};
}

}  // namespace guccho::memory
