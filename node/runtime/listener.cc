// Accepting clients.
#include "node/runtime/listener.h"

#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <memory>

#include "node/base/log.h"
#include "node/config/live_settings.h"
#include "node/net/sockets.h"
#include "node/runtime/worker/worker.h"

namespace guccho::runtime {
namespace {

// Connections taken in one turn, so that a flood of them on one port does not starve the others.
constexpr int kAcceptsPerTurn = 1000;

constexpr const char* kProtected =
    "-DENIED Redis is running in protected mode because protected mode is enabled and no password is set for the "
    "default user. In this mode connections are only accepted from the loopback interface. If you want to connect from "
    "external computers to Redis you may adopt one of the following solutions: 1) Just disable protected mode sending "
    "the command 'CONFIG SET protected-mode no' from the loopback interface by connecting to Redis from the same host "
    "the server is running, however MAKE SURE Redis is not publicly accessible from internet if you do so. Use CONFIG "
    "REWRITE to make this change permanent. 2) Alternatively you can just disable the protected mode by editing the "
    "Redis configuration file, and setting the protected mode option to 'no', and then restarting the server. 3) If "
    "you started the server manually just for testing, restart it with the '--protected-mode no' option. 4) Set up an "
    "authentication password for the default user. NOTE: You only need to do one of the above things in order for the "
    "server to start accepting connections from the outside.\r\n";

bool is_router(PortKind kind) {
  return kind == PortKind::kRouter || kind == PortKind::kOutsideRouter;
}

net::Stream accept_client(int fd, PortKind kind, const config::Config& config, const NodeState& node) {
  if (kind == PortKind::kClusterTls || (is_router(kind) && config.router_tls)) {
    return net::Stream::tls_server(fd, *node.tls(), config.tls_auth_clients);
  }
  if (!config.live || kind == PortKind::kUnix) return net::Stream::plain(fd);
  return net::Stream::accepted(fd, {.contexts = node.tls(),
                                    .for_clients = true,
                                    .client_certificates = config.live->client_certificates,
                                    .takes_plaintext = !config.live->refuses_plaintext});
}

}  // namespace

Listener::Listener(NodeState& node, int fd, PortUse kind, uint16_t outside_port)
    : net::Acceptor(fd, kAcceptsPerTurn), node_(node), kind_(kind), outside_port_(outside_port) {}

void Listener::refuse(int fd, const char* text) {
  (void)!::send(fd, text, std::strlen(text), MSG_NOSIGNAL | MSG_DONTWAIT);
  close(fd);
  node_.workers.at(0).stats().connections_rejected.add();  // no other thread adds to it
}

// A connection inherits the options that the listening socket had when it was established. That saves five system calls.
void Listener::set_options(int fd, config::Seconds keepalive) {
  const auto set = [keepalive](int socket) {
    net::set_no_delay(socket);
    net::set_keepalive(socket, keepalive);
  };
  if (std::exchange(keepalive_, keepalive) != keepalive) {
    set(listening_socket());
    are_options_inherited_ = false;
  }
  if (!are_options_inherited_) set(fd);
}

void Listener::accepted(const net::Accepted& peer) {
  const auto config = node_.config();
  if (config->protected_mode && !node_.users.password_required() && !peer.is_loopback)
    return refuse(peer.fd, kProtected);
  if (!node_.clients.client_joined(config->maxclients)) {
    // Clients of a server without cluster support know only the first text.
    const bool plain = is_router(kind_.kind) || !config->cluster_enabled;
    return refuse(peer.fd, plain ? "-ERR max number of clients reached\r\n"
                                 : "-ERR max number of clients + cluster connections reached\r\n");
  }
  if (!peer.is_unix) set_options(peer.fd, config->tcp_keepalive);
  auto stream = std::make_shared<net::Stream>(accept_client(peer.fd, kind_.kind, *config, node_));
  Worker& worker = node_.workers.at(next_worker_);
  next_worker_ = static_cast<uint16_t>((next_worker_ + 1) % node_.workers.size());
  worker.take_client([&worker, stream, peer, router = is_router(kind_.kind), outside = outside_port_ != 0,
                      role = kind_.role] { worker.clients().adopt(std::move(*stream), peer, router, outside, role); });
}

}  // namespace guccho::runtime
