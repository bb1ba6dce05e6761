// The course of a sweep's run, and that of a random one.
#include "tests/sim/whole/run.h"

#include <fmt/core.h>

#include <algorithm>
#include <exception>
#include <sstream>

namespace guccho::ops {
namespace {

using namespace std::chrono_literals;
using sim::Persistence;

constexpr Millis kTimeToSettle = 60s;
constexpr Millis kWritePeriod = 50ms;
constexpr uint64_t kSeedsPerIdleRun = 10;
constexpr uint64_t kSeedsPerRunWithMistakes = 3;
constexpr uint64_t kSeedsPerRunWithLocalVolumes = 7;
constexpr size_t kFirstKeys = 40;  // of each primary
// The shard that a scale-in removes has the longest log, so a choice by offsets would be wrong.
constexpr int kOverwrites = 4;

template <class T>
const T& any_of(std::span<const T> choices, Rng& rng) {
  return choices[rng.below(choices.size())];
}

Setup random_setup(const RunOrder& order) {
  Rng rng(order.seed);
  Setup setup;
  setup.primaries = static_cast<int>(1 + rng.below(4));
  setup.replicas = setup.primaries == 1 || rng.below(4) == 0 ? 2 : 1;
  setup.persistence = static_cast<Persistence>(rng.below(4));
  setup.acknowledges_replica = rng.below(2) == 0;
  setup.has_pods = rng.below(4) != 0;
  setup.is_released = rng.below(8) == 0 || order.is_released;
  setup.has_local_volumes = setup.has_pods && order.seed % kSeedsPerRunWithLocalVolumes == 0;
  if (setup.has_local_volumes) setup.machines = 4;
  return setup;
}

// The place that an act of the operator names, as in "replicate at 1-0".
std::optional<InstanceId> place_in(const std::string& act) {
  InstanceId place;
  char dash = 0;
  std::istringstream last_word(act.substr(act.rfind(' ') + 1));
  last_word >> place.shard >> dash >> place.ordinal;
  return last_word && last_word.eof() && dash == '-' ? std::optional(place) : std::nullopt;
}

class Run {
 public:
  explicit Run(const RunOrder& order)
      : order_(order), setup_(order.change != nullptr ? setup_of_sweep(order) : random_setup(order)) {
    cluster_.world.nodes().released = sim::last_release();
  }

  RunResult play() {
    try {
      if (form()) order_.change != nullptr ? play_step_of_sweep() : play_at_random();
      finish();
      if (is_waiting_) checker_.check_waiting();
    } catch (const std::exception& thrown) {
      nodes_.broken("core_invariant", thrown.what());
    }
    return {.setup = setup_,
            .violation = nodes_.violation(),
            .is_waiting = is_waiting_,
            .story = nodes_.ok() && !is_waiting_ ? "" : nodes_.trace.last() + cluster_.describe(),
            .steps = steps_,
            .hash = nodes_.trace.hash(),
            .simulated = nodes_.now().time_since_epoch(),
            .marks = nodes_.marks};
  }

 private:
  bool demand_settled(const char* invariant) {
    if (!is_waiting_ && cluster_.settle(kTimeToSettle)) return true;
    // Where each machine has a copy of each shard, every member needs a successor of its own, which takes longer.
    const bool changes_class = !cluster_.spec().persistence.storage.storage_class.empty();
    if (!is_waiting_ && changes_class && cluster_.settle(kTimeToSettle)) return true;
    if (!is_waiting_ && checker_.faults() > 0 && return_stranded_copy() && cluster_.settle(kTimeToSettle)) return true;
    // A node may have had no room to set the keys of such slots aside. A scale-in must then keep that node.
    const bool keeps_taken_keys = checker_.has_taken_slots() && cluster_.has_shown("ForeignKeys");
    is_waiting_ = keeps_taken_keys || checker_.faults() > (mishaps_.harmless_strikes() > 0 ? 0 : 1);
    if (!is_waiting_) nodes_.broken(invariant, "the cluster is not as its spec says");
    return false;
  }

  // A fault may have destroyed all copies of a shard but a stranded one. A person then brings its machine back.
  bool return_stranded_copy() {
    const Condition* ready = cluster_.world.resource().status.condition("Ready");
    if (!setup_.has_local_volumes || ready == nullptr || ready->status == ConditionStatus::kTrue) return false;
    restore_machines(cluster_);
    return true;
  }

  bool form() {
    create_cluster(cluster_, setup_);
    if (!demand_settled("cluster_forms")) return false;
    // The voters of a small cluster take a moment to agree on their list.
    const auto can_decide = [](const sim::KeyedNode* node) {
      return node->view()->cluster_ok && !node->view()->electorate.no_automatic_failover;
    };
    for (int i = 0; i < 100 && !std::ranges::all_of(nodes_.nodes(), can_decide); ++i) cluster_.run_for(100ms);
    if (!demand_settled("cluster_forms")) return false;
    nodes_.write_at_each_primary(kFirstKeys, kOverwrites);
    cluster_.run_for(100ms);
    mishaps_.take_snapshots();
    // Without writes, several timelines begin at one offset.
    const bool is_idle = order_.change == nullptr && order_.seed % kSeedsPerIdleRun == 0;
    if (!is_idle) nodes_.write_every(kWritePeriod);
    return cluster_.run_for(1s);
  }

  InstanceId any_place() {
    const std::vector<SimNode*> alive = cluster_.world.nodes().all();
    return alive.empty() ? InstanceId() : alive[nodes_.rng.below(alive.size())]->place;
  }

  void apply(const Change& change) {
    nodes_.trace_event("CHANGE", -1, -1, 0, 0, std::string(change.name));
    const std::optional<Instant> before = nodes_.last_fault();
    mishaps_.remember_change(change);
    change.apply(cluster_);
    if (nodes_.last_fault() != before) checker_.note_fault();
  }

  // A node's step may be in the middle of an event, so its fault is an event of its own.
  void play_step_of_sweep() {
    const auto is_due = [this] { return ++steps_ == order_.step && order_.fault != nullptr; };
    cluster_.on_act = [&](const std::string& act) {
      if (is_due()) mishaps_.strike(*order_.fault, place_in(act) ? *place_in(act) : any_place());
    };
    nodes_.on_step = [&](const sim::KeyedNode& node, const char*) {
      if (!is_due()) return;
      nodes_.after(0us,
                   [this, place = cluster_.world.nodes().place_of(node)] { mishaps_.strike(*order_.fault, place); });
    };
    apply(*order_.change);
    demand_settled("settles");
    cluster_.on_act = nullptr;
    nodes_.on_step = nullptr;
  }

  void play_at_random() {
    const Change* change = nullptr;
    const bool has_mistakes = order_.seed % kSeedsPerRunWithMistakes == 0;
    const auto draw_fault = [&]() -> const Mishaps::Kind& {
      return any_of(has_mistakes && nodes_.rng.below(3) != 0 ? Mishaps::mistakes() : Mishaps::drawn_kinds(),
                    nodes_.rng);
    };
    for (uint64_t events = 2 + nodes_.rng.below(5); events > 0 && nodes_.ok(); --events) {
      if (change == nullptr || nodes_.rng.below(4) == 0) {
        do {
          change = &any_of(setup_.has_local_volumes ? all_changes() : common_changes(), nodes_.rng);
        } while (change->leaves_one_node);
        if (nodes_.rng.below(2) == 0) mishaps_.take_snapshots();
        apply(*change);
      } else if (const Mishaps::Kind& fault = draw_fault(); is_promised(setup_, *change, fault)) {
        nodes_.after(nodes_.up_to(100ms), [this, &fault] { mishaps_.strike(fault, any_place()); });
      }
      cluster_.run_for(100ms + std::chrono::ceil<Millis>(nodes_.up_to(nodes_.rng.below(2) == 0 ? 500ms : 4s)));
    }
  }

  void finish() {
    while (mishaps_.time_left() > 0ms && cluster_.run_for(mishaps_.time_left())) {
    }
    // The operator leaves an administrator's division alone, also one that has emptied a shard.
    if (checker_.has_taken_slots()) cluster_.ask_for_rebalance();
    if (!nodes_.ok() || !demand_settled("settles")) return;
    nodes_.write_every(0ms);
    const auto is_up = [](const SimNode* node) { return node->answers() && node->process.view()->cluster_ok; };
    for (int i = 0; i < 100 && !std::ranges::all_of(cluster_.world.nodes().all(), is_up); ++i) cluster_.run_for(100ms);
    if (cluster_.run_for(1s) && demand_settled("settles")) checker_.check_settled();
  }

  const RunOrder& order_;
  Setup setup_;
  OperatedCluster cluster_{order_.seed, order_.prints_trace};
  sim::KeyedCluster& nodes_ = cluster_.nodes();
  KeyChecker checker_{cluster_};
  Mishaps mishaps_{cluster_, checker_};
  int steps_ = 0;
  bool is_waiting_ = false;
};

}  // namespace

std::string RunOrder::str() const {
  std::string text = fmt::format("--seed {}{}", seed, is_released ? " --released" : "");
  if (change != nullptr) text += fmt::format(" --change {}", change->name);
  if (fault != nullptr) text += fmt::format(" --fault {} --step {}", fault->name, step);
  return text;
}

Setup setup_of_sweep(const RunOrder& order) {
  constexpr Persistence kModes[] = {Persistence::kNone, Persistence::kAlways, Persistence::kEverySecond,
                                    Persistence::kSnapshot};
  Setup setup{.persistence = kModes[order.seed % 4],
              .acknowledges_replica = (order.seed % 4 == 1 || order.seed % 4 == 2) == (order.seed / 4 % 2 == 0),
              .has_pods = order.seed % 3 != 2,
              .is_released = order.is_released};
  if (order.change->prepare != nullptr) order.change->prepare(setup);
  return setup;
}

bool is_promised(const Setup& setup, const Change& change, const Mishaps::Kind& fault) {
  if (fault.is_only_by_name || (fault.needs_files && setup.persistence == Persistence::kNone)) return false;
  return !fault.needs_peers || !change.leaves_one_node;
}

RunResult run_whole(const RunOrder& order) {
  return Run(order).play();
}

}  // namespace guccho::ops
