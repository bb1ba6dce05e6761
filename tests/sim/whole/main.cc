// The command whole_sim: plays random seeds or sweeps on several threads, and reports each violation.
#include <fmt/core.h>

#include <algorithm>
#include <atomic>
#include <charconv>
#include <chrono>
#include <map>
#include <mutex>
#include <thread>

#include "tests/sim/mark_tally.h"
#include "tests/sim/whole/run.h"

namespace guccho::ops {
namespace {

constexpr const char* kUsage =
    R"(whole_sim: the real operator over real cluster cores, with a model of keys, files, pods and volumes

  --seeds A..B        these seeds (default 1); each one plays random changes and faults
  --seed S            one seed
  --sweep             for each seed and change, one run for each step and each fault that comes after the step
  --change NAME       sweeps only this change
  --fault NAME        sweeps only this fault, also where the product does not survive it
  --step N            sweeps only this step
  --share N           sweeps every Nth run
  --released          all nodes run the core of the last release
  --jobs J            threads (default 1)
  --trace             prints every event
  --reach A,B         succeeds only if the runs reach these rare branches (node/cluster/marks.h)
  --expect INVARIANT  succeeds only if this invariant breaks

Exit: 0 all runs held, 1 an invariant broke or over 2 % of the runs wait for a person, 2 bad usage.
)";
constexpr size_t kMostBreaks = 200;
// A fault in the product could make every run wait, and the invariants say little about such a run.
constexpr size_t kRunsForOneWait = 50;

struct Command {
  RunOrder base;
  uint64_t last_seed = 1;
  bool sweeps = false;
  uint64_t share = 1;
  uint64_t jobs = 1;
  std::string expected;
  sim::MarkTally marks;
};

Result<uint64_t> parse_number(std::string_view text) {
  uint64_t value = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), value);
  if (error != std::errc() || end != text.data() + text.size() || value == 0) return fail("wants a number from 1 on");
  return value;
}

template <class T>
Status find_named(std::span<const T> all, std::string_view name, const T*& found) {
  std::string names;
  for (const T& each : all) {
    if (each.name == name) found = &each;
    names += fmt::format(" {}", each.name);
  }
  return found != nullptr ? Status() : fail("wants one of:" + names);
}

Status set_value(Command& command, std::string_view name, std::string_view value) {
  if (name == "--change") return find_named(all_changes(), value, command.base.change);
  if (name == "--fault") return find_named(Mishaps::all_kinds(), value, command.base.fault);
  if (name == "--reach") return command.marks.demand(value);
  if (name == "--expect") {
    command.expected = value;
    return {};
  }
  const size_t dots = value.find("..");
  const Result<uint64_t> first = parse_number(value.substr(0, dots));
  const Result<uint64_t> last = dots == std::string_view::npos ? first : parse_number(value.substr(dots + 2));
  if (name != "--seed" && name != "--seeds" && name != "--step" && name != "--share" && name != "--jobs") {
    return fail("is no option, see --help");
  }
  if (!first || !last) return std::unexpected((first ? last : first).error());
  if (name.starts_with("--seed")) std::tie(command.base.seed, command.last_seed) = std::pair(*first, *last);
  if (name == "--step") command.base.step = static_cast<int>(*first);
  if (name == "--share") command.share = *first;
  if (name == "--jobs") command.jobs = *first;
  return {};
}

Result<Command> parse_command(std::span<const std::string_view> args) {
  Command command;
  const std::map<std::string_view, bool*> flags = {
      {"--sweep", &command.sweeps}, {"--released", &command.base.is_released}, {"--trace", &command.base.prints_trace}};
  for (size_t i = 0; i < args.size(); ++i) {
    const std::string_view name = args[i];
    if (flags.contains(name)) {
      *flags.at(name) = true;
    } else if (const Status set = set_value(command, name, ++i < args.size() ? args[i] : ""); !set) {
      return fail(fmt::format("{} {}", name, set.error().text));
    }
  }
  command.sweeps |= command.base.change != nullptr || command.base.fault != nullptr;
  return command;
}

// A run without a fault counts the steps of the change.
void add_sweep(const Command& command, RunOrder order, std::vector<RunOrder>& orders) {
  const RunOrder& asked = command.base;
  order.fault = nullptr;
  const bool is_one_run = asked.step != 0 && asked.fault != nullptr;
  const int steps = is_one_run ? asked.step : run_whole(order).steps;
  if (asked.fault == nullptr) orders.push_back(order);
  for (order.step = 1; order.step <= steps && (asked.fault != nullptr || !asked.prints_trace); ++order.step) {
    uint64_t turn = order.seed + static_cast<uint64_t>(order.step);
    for (const Mishaps::Kind& fault : Mishaps::all_kinds()) {
      order.fault = &fault;
      const bool is_wanted = asked.fault != nullptr
                                 ? asked.fault == &fault
                                 : !fault.is_mistake && is_promised(setup_of_sweep(order), *order.change, fault);
      if (is_wanted && (asked.step == 0 || asked.step == order.step) && turn++ % command.share == 0)
        orders.push_back(order);
    }
  }
}

std::vector<RunOrder> orders_of(const Command& command) {
  std::vector<RunOrder> orders;
  for (RunOrder order = command.base; order.seed <= command.last_seed; ++order.seed) {
    if (!command.sweeps) orders.push_back(order);
    for (const Change& change : command.sweeps ? all_changes() : std::span<const Change>()) {
      order.change = &change;
      if (command.base.change == nullptr || command.base.change == &change) add_sweep(command, order, orders);
    }
  }
  return orders;
}

int play(const Command& command) {
  const auto began = std::chrono::steady_clock::now();
  const std::vector<RunOrder> orders = orders_of(command);
  std::atomic<size_t> next = 0;
  std::mutex mutex;
  size_t runs = 0;
  size_t breaks = 0;
  size_t waits = 0;
  bool is_caught = false;
  Micros simulated{0};
  sim::MarkTally marks = command.marks;
  const auto work = [&] {
    for (size_t i = next++; i < orders.size(); i = next++) {
      const RunResult result = run_whole(orders[i]);
      const std::lock_guard lock(mutex);
      ++runs;
      marks.add_run(result.marks);
      simulated += result.simulated;
      if (orders.size() == 1) fmt::print("{}", result.story);
      waits += result.is_waiting ? 1 : 0;
      if (result.is_waiting) fmt::print("WAITS for a person: whole_sim {}\n", orders[i].str());
      if (!result.violation) continue;
      fmt::print("BROKEN {}: {}\n  {}; again with: whole_sim {}\n", result.violation->invariant,
                 result.violation->detail, result.setup.str(), orders[i].str());
      is_caught |= result.violation->invariant == command.expected;
      if (++breaks == kMostBreaks || is_caught) next = orders.size();
    }
  };
  for (std::vector<std::jthread> threads; threads.size() < command.jobs;) threads.emplace_back(work);
  using Seconds = std::chrono::duration<double>;
  fmt::print("{} runs, {} broken, {} waiting, {:.2f} simulated hours in {:.1f} s\n", runs, breaks, waits,
             Seconds(simulated).count() / 3600, Seconds(std::chrono::steady_clock::now() - began).count());
  if (!command.expected.empty() && !is_caught) fmt::print("{} was not broken\n", command.expected);
  const bool holds = marks.report() && runs > 0 && breaks == 0 && waits <= 1 + runs / kRunsForOneWait;
  return (command.expected.empty() ? holds : is_caught) ? 0 : 1;
}

}  // namespace
}  // namespace guccho::ops

int main(int argc, char** argv) {
  const std::vector<std::string_view> args(argv + 1, argv + argc);
  if (std::ranges::count(args, "--help") != 0) {
    fmt::print("{}", guccho::ops::kUsage);
    return 0;
  }
  const auto command = guccho::ops::parse_command(args);
  if (command) return guccho::ops::play(*command);
  fmt::print(stderr, "whole_sim: {}\n", command.error().text);
  return 2;
}
