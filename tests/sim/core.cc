// The core of this tree.
#include "tests/sim/core.h"

namespace guccho::sim {
namespace {

// An audit visits all nodes, which would triple the time of a run with 120 of them.
constexpr size_t kMaxAuditedNodes = 32;

class CurrentCore final : public Core {
 public:
  explicit CurrentCore(cluster::Member member) : member_(std::move(member)) {}

  cluster::Effects step(Instant now, UnixMillis wall, const cluster::Event& event) override {
    cluster::Effects effects = member_.step(now, wall, event);
    if (member_.view()->nodes.size() <= kMaxAuditedNodes) member_.audit();
    return effects;
  }
  std::vector<cluster::Effect> signs_of_life(Micros waited) const override { return member_.signs_of_life(waited); }

 private:
  cluster::Member member_;
};

}  // namespace

Result<std::unique_ptr<Core>> make_current_core(const cluster::Config& config, const Disk& disk, const NodeId& fresh_id,
                                                Rng rng) {
  using cluster::PersistedState;
  const Result<PersistedState> state =
      disk.nodes_conf.empty() ? PersistedState::fresh(fresh_id) : PersistedState::parse(disk.nodes_conf, disk.own);
  if (!state) return std::unexpected(state.error());
  return std::make_unique<CurrentCore>(cluster::Member(config, *state, rng));
}

}  // namespace guccho::sim
