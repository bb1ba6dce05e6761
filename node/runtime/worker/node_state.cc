// Making the shared state, and the few answers that need several of its parts.
#include "node/runtime/worker/node_state.h"

#include "node/base/clock.h"
#include "node/base/log.h"
#include "node/commands/permission.h"
#include "node/runtime/worker/worker.h"

namespace guccho::runtime {

acl::Users default_users(const config::Config& config) {
  acl::Users users(commands::acl_rules(config));
  if (!config.requirepass.empty()) users.set_default_password(commands::acl_rules(config), config.requirepass);
  return users;
}

NodeState::NodeState(const config::Config& config, WorkerHost& node)
    : host(node),
      users(default_users(config)),
      directory(static_cast<uint16_t>(config.io_threads)),
      relay_directory(static_cast<uint16_t>(config.io_threads)),
      log(config.io_threads + 1),
      exclusive(
          config.io_threads, [this](size_t i) { workers.all()[i]->wake(); },
          [this](uint64_t nanos) {
            metrics::WorkerStats& stats = workers.at(0).stats();
            stats.exclusive_sections.add();
            stats.exclusive_nanos.add(nanos);
            stats.exclusive_latency.record(nanos);
          }),
      workers(*this, static_cast<uint16_t>(config.io_threads)),
      config_(std::make_shared<const config::Config>(config)) {}

// A lone node with keys shows the slots that it will take, since `redis-cli --cluster add-node` wants all covered.
std::shared_ptr<const cluster::View> NodeState::view() const {
  std::shared_ptr<const cluster::View> newest = routes.view();
  return newest && newest->lone && workers.key_count() != 0 ? routes.current().first->view : newest;
}

void NodeState::notice_absence() {
  const std::optional<cluster::WasAbsent> absence = fence.overdue(monotonic_now());
  // Peers suspect a node after the whole timeout. Half of it is far from that, and far above a busy turn.
  if (!absence || absence->duration <= config()->cluster_node_timeout / 2) return;
  if (shutdown.is_stopping() || !routes.current().first->is_primary || !fence.raise(*absence)) return;
  log::warning(
      "This process did not run for {} ms. Clients wait until a majority confirms that its slots are still its own.",
      absence->duration.count());
  host.tell_core(*absence);
}

}  // namespace guccho::runtime
