// Waits on a promise that the control thread fulfils.
#include "node/migration/core_request.h"

#include <poll.h>

#include <future>
#include <memory>
#include <utility>

#include "node/migration/host.h"

namespace guccho::migration {

cluster::Answer ask_core(Host& node, cluster::Request request, const Wakeup& stop) {
  constexpr Millis kLook{20};
  // Shared: the answer may come after this call has given up.
  const auto promise = std::make_shared<std::promise<cluster::Answer>>();
  std::future<cluster::Answer> answer = promise->get_future();
  node.submit_to_core(std::move(request), [promise](const cluster::Answer& result) { promise->set_value(result); });
  while (answer.wait_for(kLook) != std::future_status::ready) {
    pollfd stopped{.fd = stop.fd(), .events = POLLIN, .revents = 0};
    if (poll(&stopped, 1, 0) > 0)
      return cluster::refuse(cluster::Refusal::Kind::kStopping, "ERR The node is shutting down");
  }
  return answer.get();
}

}  // namespace guccho::migration
