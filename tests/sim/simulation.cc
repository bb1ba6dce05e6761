// The event loop, and the directory of addresses.
#include "tests/sim/simulation.h"

namespace guccho::sim {
namespace {

constexpr size_t kTraceKept = 150;
constexpr Micros kLookEvery{200'000};

}  // namespace

Simulation::Simulation(const Setup& setup)
    : rng(setup.seed * 0x9e3779b97f4a7c15ULL + 1),
      trace(kTraceKept, setup.prints_trace),
      network(setup.most_nodes, rng.next()),
      transport(*this, setup.most_nodes, setup.uses_codec, rng.below(2) == 0),
      queue_(rng.next()) {}

bool Simulation::run_for(Micros duration) {
  bool reached = false;
  after(duration, [&reached] { reached = true; });
  while (ok() && !reached) {
    const auto action = queue_.pop();
    action();
    graveyard_.clear();
  }
  return ok();
}

std::string Simulation::wait(Micros bound, const std::function<std::string()>& why_not) {
  const Instant end = now() + bound;
  std::string reason = why_not();
  while (!reason.empty() && now() < end && run_for(kLookEvery)) reason = why_not();
  return reason;
}

int Simulation::node_at(const std::string& ip) const {
  const auto found = by_address_.find(ip);
  return found == by_address_.end() ? -1 : found->second;
}

void Simulation::set_address(int node, const std::string& former, const std::string& ip) {
  by_address_.erase(former);
  by_address_[ip] = node;
}

bool Simulation::reaches(const CoreProcess& from, const CoreProcess& to) const {
  return to.running() && !network.is_cut(from.index(), to.index()) && !network.is_cut(to.index(), from.index());
}

Micros Simulation::write_time() {
  const uint64_t longest = rng.below(50) == 0 ? 100'000 : 3'000;
  return Micros(static_cast<int64_t>(50 + rng.below(longest)));
}

void Simulation::broken(std::string invariant, std::string detail) {
  if (!violation_) violation_ = Violation{std::move(invariant), std::move(detail)};
}

}  // namespace guccho::sim
