// The HTTP side of the probes.
#include "node/metrics/health.h"

namespace guccho::metrics {

Result<std::unique_ptr<HttpPages>> serve_health(std::span<const std::string> bind, uint16_t port,
                                                const std::function<HealthFacts()>& facts) {
  const auto page = [&facts](Probe probe) {
    return [facts, probe] {
      const HealthAnswer a = answer(probe, facts());
      return Page{.ok = a.ok, .text = a.reason + "\n"};
    };
  };
  return HttpPages::serve(bind, port, "health-port",
                          {{"/startup", page(Probe::kStartup)},
                           {"/live", page(Probe::kLive)},
                           {"/ready", page(Probe::kReady)},
                           {"/disk", page(Probe::kDisk)}});
}

}  // namespace guccho::metrics
