// TCP_USER_TIMEOUT would also end a connection whose peer answers with a closed window, so this reads TCP_INFO.
#include "node/net/link_watch.h"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>

#include <algorithm>

#include "node/net/sockets.h"

namespace guccho::net {
namespace {

config::Seconds probe_period(Millis node_timeout) {
  return std::clamp(std::chrono::floor<config::Seconds>(node_timeout), config::Seconds(1), config::Seconds(3600));
}

}  // namespace

void watch_link(int fd, Millis node_timeout) {
  set_keepalive(fd, probe_period(node_timeout));
}

bool is_dropped(int fd, Millis node_timeout) {
  tcp_info info{};
  socklen_t length = sizeof info;
  if (getsockopt(fd, IPPROTO_TCP, TCP_INFO, &info, &length) != 0) return false;
  // One probe may be on its way.
  const bool is_unanswered = info.tcpi_retransmits > 0 || info.tcpi_probes > 1;
  const Millis silence(std::min(info.tcpi_last_ack_recv, info.tcpi_last_data_recv));
  // A peer that gets none of our packets repeats its own, so it is not silent. The timeout doubles with each attempt.
  const bool has_backed_off =
      info.tcpi_retransmits >= 3 && std::chrono::microseconds(info.tcpi_rto) >= 2 * probe_period(node_timeout);
  return has_backed_off || (is_unanswered && silence >= 2 * probe_period(node_timeout));
}

}  // namespace guccho::net
