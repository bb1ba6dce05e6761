// One exchange of a dialogue.
#include "node/net/peer_client.h"

#include <stdexcept>

#include "node/base/clock.h"
#include "node/net/dialogue.h"
#include "node/resp/writer.h"

namespace guccho::net {

Result<std::string> ask_peer(const Peer& peer, const std::vector<std::string_view>& request) try {
  const Wakeup never;
  Dialogue there(never);
  there.end_at(monotonic_now() + peer.timeout);
  if (!there.open(peer.ip, peer.login, peer.tls.get(), peer.timeout)) return fail(there.reason());
  resp::Buffer out;
  const std::vector<std::string_view> auth = peer.login.credentials.auth_request();
  if (!auth.empty()) resp::append_request(out, auth);
  const std::string_view who[] = {"CLUSTER", "MYID"};
  resp::append_request(out, who);
  std::string line;
  if (!there.write(out.view())) return fail(there.reason());
  if (!auth.empty()) {
    if (!there.read_line(line)) return fail(there.reason());
    if (line.starts_with('-')) return line;
  }
  if (!there.read_line(line)) return fail(there.reason());
  if (line.starts_with('-')) return line;
  if (!there.read_line(line)) return fail(there.reason());
  if (line != peer.id.view()) return fail("another node answers there: " + line);
  out.clear();
  resp::append_request(out, request);
  if (!there.write(out.view())) return fail(there.reason());
  if (!there.read_line(line)) return fail(there.reason());
  return line;
} catch (const std::runtime_error& no_descriptor) {
  return fail(no_descriptor.what());
}

}  // namespace guccho::net
