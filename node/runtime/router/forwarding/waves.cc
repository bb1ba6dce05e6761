// The rules for each kind of wave.
#include "node/runtime/router/forwarding/waves.h"

#include <algorithm>

#include "node/locks/scheduler.h"

namespace guccho::runtime {
namespace {

template <class Test>
size_t count_leading(UpcomingCommands commands, const Test& test) {
  const auto fits = [&test](const Upcoming* c) { return !c->is_alone && c->owner != cluster::kNoNode && test(*c); };
  return static_cast<size_t>(std::ranges::find_if_not(commands, fits) - commands.begin());
}

}  // namespace

Wave next_wave(UpcomingCommands commands) {
  const cluster::NodeIndex owner = commands.front()->owner;
  const size_t chain = count_leading(commands, [owner](const Upcoming& c) { return c.owner == owner; });
  const size_t reads = count_leading(commands, [](const Upcoming& c) { return c.is_simple && !c.writes; });
  if (chain == 0) return {};
  return reads > chain ? Wave{Wave::Kind::kReads, reads} : Wave{Wave::Kind::kChain, chain};
}

CommitChoice choose_commit(UpcomingCommands commands, size_t busy_pipelines) {
  // The waves of several pipelines share their messages, while their transactions would meet each other's locks.
  constexpr size_t kMostBusy = 4;
  if (busy_pipelines > kMostBusy) return {.size = 1};
  // A commit costs about as much CPU time as eight waves, and each command in it an eighth of a wave more.
  constexpr size_t kLeastWaves = 8;
  constexpr size_t kLongWave = 8;
  // A member of this size still shares a batch.
  commands = commands.first(std::min(commands.size(), locks::Scheduler::kMostSlots / 2));
  uint64_t bytes = 0;
  const size_t size = count_leading(commands, [&bytes](const Upcoming& c) {
    return c.is_simple && (bytes += c.bytes) <= locks::Scheduler::kMostBytes / 2;
  });
  size_t waves = 0;
  size_t taken = 0;
  for (; taken < size; ++waves) {
    const size_t next = next_wave(commands.subspan(taken, size - taken)).size;
    if (next > kLongWave) break;
    taken += next;
  }
  return {.pays = waves >= kLeastWaves * busy_pipelines, .size = std::max<size_t>(taken, 1)};
}

}  // namespace guccho::runtime
