// The operator's part, and the course of the scenario.
#include "tests/sim/moves.h"

#include <fmt/core.h>

#include <algorithm>

#include "tests/sim/convergence.h"
#include "tests/sim/default_plots.h"

namespace guccho::sim {
namespace {

constexpr Millis kOperatorPeriod{150};
// The scenario takes this share of --minutes: its faults come far more densely than the others'.
constexpr double kShareOfMinutes = 0.3;

}  // namespace

bool Moves::play() {
  world_.set_writes(true);
  world_.has_idle_phases = options_.idle_phases;
  if (options_.acknowledge) routers_.emplace(world_, clients_);
  if (options_.defaults) default_faults_.emplace(world_, nemesis_, clients_);
  operate();
  if (!(options_.plots ? play_plot() : meet_redis() && rage())) return false;
  scaling_ = false;
  if (default_faults_) default_faults_->calm_down();
  faults_.calm_down();
  std::shared_ptr<CellMover> move;
  return demand("moves_settle", [this] { return unsettled(); }) &&
         demand("no_copy_stays", [this] { return leftover(); }) &&
         (world_.shape().primaries == 1 || demand("move_ends", [&] { return last_move(move); })) &&
         demand("moves_settle", [this] { return unsettled(); }) &&
         demand("replicated_data_kept", [this] { return missing_data(world_); }) && writes_go_on() &&
         writes_outlast_replica();
}

bool Moves::play_plot() {
  return options_.defaults ? DefaultPlots(world_).play() : plots_.play();
}

// A Redis node joins and leaves in a third of the seeds. No primary fails meanwhile, since `acknowledge auto` then
// promises nothing. But the writes of that time must outlast the faults that follow.
bool Moves::meet_redis() {
  if (!default_faults_ || world_.seed() / 35 % 3 != 0) return true;
  DefaultFaults& faults = *default_faults_;
  if (!world_.run_for(Millis(world_.rng.below(3000)))) return false;
  if (!demand("auto_falls_back", [&] { return faults.admit_redis(); })) return false;
  faults.crash_a_replica();
  if (!writes_go_on() || !world_.run_for(Millis(world_.rng.below(3000)))) return false;
  if (world_.rng.below(2) == 0) world_.redis().stop(world_.rng.below(2) == 0);
  if (!demand("auto_returns", [&] { return faults.forget_redis(); })) return false;
  if (options_.faults) faults.any();
  return true;
}

// The replica never returns. In 1+1 the primary is then only half of the voters.
bool Moves::writes_outlast_replica() {
  if (!default_faults_ || world_.shape().replicas == 0) return true;
  for (int node = 0; node < world_.size(); ++node) {
    if (world_.process(node).view()->self().is_primary()) continue;
    world_.process(node).stop(world_.rng.below(2) == 0);
    break;
  }
  return world_.run_for(Millis(500)) && writes_go_on();
}

bool Moves::writes_go_on() {
  if (!routers_) return true;
  routers_->expect_writes();
  return demand("writes_go_on", [this] { return routers_->stuck_cell(); });
}

bool Moves::rage() {
  const Instant end = world_.now() + Micros(static_cast<int64_t>(options_.minutes * kShareOfMinutes * 60e6));
  while (world_.now() < end) {
    if (!world_.run_for(Micros(static_cast<int64_t>(500'000 + world_.rng.below(8'000'000))))) return false;
    if (!options_.faults) continue;
    if (default_faults_) {
      default_faults_->any();
    } else {
      options_.acknowledge&& world_.rng.below(3) != 0 ? faults_.at_members() : faults_.anywhere();
    }
  }
  return true;
}

bool Moves::demand(const char* invariant, const std::function<std::string()>& why_not) {
  const std::string reason = world_.wait(std::chrono::seconds(60) + 30 * Micros(world_.node_timeout()), why_not);
  if (world_.ok() && !reason.empty()) world_.broken(invariant, reason);
  return world_.ok();
}

void Moves::operate() {
  reap();
  attach_strays();
  if (scaling_) begin_move(options_.faults && !options_.defaults);
  world_.after(kOperatorPeriod, [this] { operate(); });
}

// A primary that was replaced does not always follow its successor by itself.
void Moves::attach_strays() {
  for (int node = 0; node < world_.size(); ++node) {
    Process& p = world_.process(node);
    const int leader = clients_.leader_of(clients_.shard_of(node));
    if (node == leader || !p.running() || p.view() == nullptr || !p.data.is_loaded()) continue;
    if (!p.view()->self().is_primary() || p.view()->self().slot_count != 0 || !is_free(node)) continue;
    if (p.view()->slots->importing.empty()) p.data.drop_slots(SlotSet::where([](Slot) { return true; }));
    p.request(cluster::request::Replicate{world_.process(leader).id()}, nullptr);
  }
}

void Moves::reap() {
  std::erase_if(movers_, [this](const auto& mover) {
    if (mover->state() == Mover::State::kRunning) return false;
    ++(mover->state() == Mover::State::kDone ? counts_.done : counts_.failed);
    return true;
  });
}

bool Moves::is_free(int node) const {
  return std::ranges::none_of(movers_,
                              [node](const auto& m) { return m->order().source == node || m->order().target == node; });
}

std::shared_ptr<CellMover> Moves::begin_move(bool with_faults) {
  const auto any_leader = [this] {
    return clients_.leader_of(static_cast<int>(world_.rng.below(static_cast<uint64_t>(world_.shape().primaries))));
  };
  // A replaced primary gets orders too, from an operator with old news.
  const bool any_source = with_faults && world_.rng.below(4) == 0;
  MoveOrder order{
      .source = any_source ? static_cast<int>(world_.rng.below(static_cast<uint64_t>(world_.size()))) : any_leader(),
      .target = any_leader(),
      .cells = {},
      .old_switch = options_.old_switch};
  const Process& source = world_.process(order.source);
  const Process& target = world_.process(order.target);
  if (clients_.shard_of(order.source) == clients_.shard_of(order.target)) return nullptr;
  if (!is_free(order.source) || !is_free(order.target) || !target.running() || !target.data.is_loaded()) return nullptr;
  const bool all = world_.rng.below(2) == 0;
  for (size_t cell = 0; cell < kCells; ++cell) {
    if (clients_.serves(order.source, cell) && (all || world_.rng.below(2) == 0)) order.cells.push_back(cell);
  }
  // A primary follows a node that has taken all of its slots and has no others.
  const bool dissolves = !order.cells.empty() && order.cells.size() == source.view()->self().slot_count;
  if (order.cells.empty() || (dissolves && world_.shard_owned_by(*target.view()) < 0)) return nullptr;
  world_.trace_event("move", order.source, order.target, order.cells.front(), order.cells.size());
  const auto at_switch = [this, order, struck = with_faults && world_.rng.below(3) == 0] {
    counts_.struck += struck ? 1 : 0;
    if (struck) faults_.strike(order);
  };
  const auto mover = movers_.emplace_back(std::make_shared<CellMover>(world_, clients_, order, at_switch));
  mover->start();
  if (with_faults && world_.rng.below(8) == 0) faults_.strike(order);
  const uint64_t patience = scaling_ && world_.rng.below(8) == 0 ? 30'000 : 12'000'000;
  world_.after(Micros(static_cast<int64_t>(world_.rng.below(patience))), [mover] { mover->cancel(); });
  return mover;
}

std::string Moves::unsettled() const {
  if (std::string why = disagreement(world_); !why.empty()) return why;
  for (int node = 0; node < world_.size(); ++node) {
    const cluster::View& view = *world_.process(node).view();
    if (!view.slots->migrating.empty() || !view.slots->importing.empty()) return fmt::format("slots move at n{}", node);
    if (view.self().is_primary() && clients_.leader_of(clients_.shard_of(node)) != node) {
      return fmt::format("n{} is a primary, and not the last one that its shard elected", node);
    }
  }
  return {};
}

std::string Moves::leftover() const {
  for (int node = 0; node < world_.size(); ++node) {
    const Cells cells = world_.process(node).data.cells();
    for (size_t cell = 0; cell < kCells; ++cell) {
      const cluster::View& view = *world_.process(node).view();
      const bool owned = view.owner_of(world_.slot_of_cell(cell))->shard_id == view.self().shard_id;
      if (cells[cell] != 0 && !owned && !clients_.may_have_remains(clients_.shard_of(node), cell)) {
        return fmt::format("n{} has a copy of cell {}", node, cell);
      }
    }
  }
  return {};
}

std::string Moves::last_move(std::shared_ptr<CellMover>& move) {
  if (move != nullptr && move->state() != Mover::State::kFailed)
    return move->state() == Mover::State::kDone ? "" : "it runs";
  const std::string reason = move != nullptr ? move->reason() : "no move began";
  move = begin_move(false);
  return "the last one: " + reason;
}

}  // namespace guccho::sim
