// Plays seeds of the commit protocol (docs/internals/transactions.md). world.h lists the invariants.
#include <fmt/core.h>

#include "node/locks/text.h"
#include "tests/sim/commit/faults.h"
#include "tests/sim/commit/guards.h"
#include "tests/sim/commit/upkeep.h"

namespace guccho::sim::commit {
namespace {

constexpr Millis kBusyTime{20'000};
// A decider that returns from the longest fault may still wait 120 s for a dead coordinator.
constexpr Millis kSettlingTime = kLongestFault + 200s;

void run_for(World& world, Micros time) {
  bool is_over = false;
  world.after(time, [&is_over] { is_over = true; });
  while (!is_over) world.run_event();
}

void run_round(World& world) {
  for (Shard& shard : world.shards) {
    if (!shard.is_level()) shard.replicate_soon(6ms);
    for (Node& node : shard.nodes) {
      if (node.leads && world.runs(node)) keep_up(world, node);
    }
  }
  run_for(world, 300ms);
}

std::set<std::string_view> play(uint64_t seed, Coverage& coverage) {
  World world(seed, coverage);
  check_guards(world);
  if (seed % 100 == 1) check_scheduling(world);
  // A time that was never set must not look recent.
  run_for(world, 1h);
  const Instant start = world.now();
  seed % 8 == 0 ? plan_single_fault(world) : plan_many_faults(world);
  while (world.now() < start + kBusyTime) run_round(world);
  world.has_clients = world.has_faults = false;
  world.set_mishaps(0);
  // Late messages and failovers are still under way at first.
  for (int rounds = 0; rounds < 20; ++rounds) run_round(world);
  while (!world.is_settled() && world.now() < start + kBusyTime + kSettlingTime) run_round(world);
  world.check(world.is_settled(), "settles");
  if (!world.is_settled()) return world.broken;
  world.check_transactions();
  for (Shard& shard : world.shards) shard.compare_replicas();
  return world.broken;
}

bool report_coverage(const Coverage& coverage, uint64_t seeds) {
  bool is_enough = true;
  for (size_t i = 0; i < kGoals.size(); ++i) {
    const bool is_rare = coverage[i] < kGoals[i].least * (seeds / 1000);
    fmt::print("{:9} {}{}\n", coverage[i], kGoals[i].name, is_rare ? ": TOO RARE" : "");
    is_enough = is_enough && !is_rare;
  }
  return is_enough;
}

// With `expected`, the run succeeds as soon as that invariant breaks.
bool play_seeds(uint64_t first, uint64_t last, std::string_view expected) {
  Coverage coverage{};
  uint64_t failed = 0;
  for (uint64_t seed = first; seed <= last; ++seed) {
    const std::set<std::string_view> broken = play(seed, coverage);
    for (const std::string_view invariant : broken) fmt::print("BROKEN {} in seed {}\n", invariant, seed);
    if (broken.contains(expected)) return true;
    if (!broken.empty()) ++failed;
  }
  fmt::print("{} of {} seeds failed\n", failed, last - first + 1);
  return report_coverage(coverage, last - first + 1) && failed == 0 && expected.empty();
}

uint64_t seed_of(std::string_view text) {
  return locks::take_decimal(text).value_or(0);
}

int run_program(std::span<char*> words) {
  std::map<std::string_view, std::string_view> options{{"--seeds", "1..1000"}, {"--expect", ""}};
  for (; words.size() >= 2 && options.contains(words[0]); words = words.subspan(2)) options[words[0]] = words[1];
  const std::string_view seeds = options["--seeds"];
  const size_t dots = seeds.find("..");
  const uint64_t first = seed_of(seeds.substr(0, dots));
  const uint64_t last = dots == std::string_view::npos ? first : seed_of(seeds.substr(dots + 2));
  if (words.empty() && first != 0 && first <= last) return play_seeds(first, last, options["--expect"]) ? 0 : 1;
  fmt::print(stderr, "usage: commit_sim [--seeds FIRST[..LAST]] [--expect INVARIANT]\n");
  return 2;
}

}  // namespace
}  // namespace guccho::sim::commit

int main(int argc, char** argv) {
  return guccho::sim::commit::run_program({argv + 1, argv + argc});
}
