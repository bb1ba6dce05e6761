// Opening ports, all or none.
#include "node/runtime/ports.h"

#include <unistd.h>

#include <algorithm>
#include <array>

#include "node/base/log.h"
#include "node/config/edit.h"
#include "node/config/live_settings.h"
#include "node/net/sockets.h"
#include "node/runtime/control/control.h"
#include "node/runtime/node.h"
#include "node/runtime/worker/worker.h"

namespace guccho::runtime {

namespace {

struct PortDirective {
  std::string_view name;
  uint16_t config::Config::*port;
  PortUse kind;
};

constexpr std::array<PortDirective, 5> kPorts = {
    {{"port", &config::Config::port, {PortKind::kCluster}},
     {"tls-port", &config::Config::tls_port, {PortKind::kClusterTls}},
     {"router-port", &config::Config::router_port, {PortKind::kRouter}},
     {"router-reader-port", &config::Config::router_reader_port, {PortKind::kRouter, PortRole::kReader}},
     {"router-sentinel-port", &config::Config::router_sentinel_port, {PortKind::kRouter, PortRole::kSentinel}}}};

// Sockets that listen but are not served yet; closed unless taken.
class Opened {
 public:
  Opened() = default;
  ~Opened() { close_all(); }
  Opened(const Opened&) = delete;
  Opened& operator=(const Opened&) = delete;
  void close_all() {
    for (const auto& [fd, kind] : take()) close(fd);
  }
  Status open(const config::Config& config, const PortDirective& p) {
    if (config.*p.port == 0) return {};
    Result<std::vector<int>> fds = net::listen_tcp(config, config.*p.port);
    if (!fds) return fail(fds.error().text);
    for (const int fd : *fds) sockets_.emplace_back(fd, p.kind);
    return {};
  }
  std::vector<std::pair<int, PortUse>> take() { return std::exchange(sockets_, {}); }

 private:
  std::vector<std::pair<int, PortUse>> sockets_;
};

PortUse kind_of(const config::ListenerPort& listener) {
  return {listener.router ? PortKind::kOutsideRouter : PortKind::kOutsideCluster, listener.role};
}

bool is_listener(const Listener& open, const config::ListenerPort& wanted) {
  return open.outside_port() == wanted.port && open.kind() == kind_of(wanted);
}

}  // namespace

Result<std::vector<std::unique_ptr<Listener>>> Ports::open_listeners(const config::Config& config) const {
  std::vector<std::unique_ptr<Listener>> out;
  for (const auto& [name, wanted] : config::live_of(config).listeners) {
    if (std::ranges::any_of(listeners_, [&](const auto& open) { return is_listener(*open, wanted); })) continue;
    const Result<std::vector<int>> fds = net::listen_tcp(config, wanted.port);
    if (!fds) return fail("listener " + name + ": " + fds.error().text);
    for (const int fd : *fds) out.push_back(std::make_unique<Listener>(state_, fd, kind_of(wanted), wanted.port));
  }
  return out;
}

Status Ports::open() {
  const auto config = state_.config();
  Opened opened;
  for (const PortDirective& p : kPorts) {
    if (Status s = opened.open(*config, p); !s) return s;
  }
  for (const auto& [fd, kind] : opened.take()) listeners_.push_back(std::make_unique<Listener>(state_, fd, kind));
  if (!config->unixsocket.empty()) {
    Result<int> fd = net::listen_unix(*config);
    if (!fd) return fail(fd.error().text);
    listeners_.push_back(std::make_unique<Listener>(state_, *fd, PortUse{PortKind::kUnix}));
  }
  auto outside = open_listeners(*config);
  if (!outside) return fail(outside.error().text);
  std::ranges::move(*outside, std::back_inserter(listeners_));
  thread_.start();
  return node_.control().listen();
}

void Ports::start() {
  const auto paused = thread_.pause();
  for (auto& listener : listeners_) start(*listener);
}

void Ports::start(Listener& listener) {
  if (state_.workers.size() != 1) return listener.start(thread_.poller());
  const int socket = listener.listening_socket();
  WorkerAccepts& deputy = deputies_.try_emplace(socket, *this, socket).first->second;
  listener.start(thread_.poller(), {&state_.workers.at(0).poller(), &deputy});
}

// The event comes again as long as a connection waits.
void Ports::WorkerAccepts::on_events(uint32_t events) {
  const auto alone = ports_.thread_.try_to_stand_in();
  if (!alone) return;
  const auto listener = std::ranges::find(ports_.listeners_, socket_, &Listener::listening_socket);
  if (listener != ports_.listeners_.end()) (*listener)->on_events(events);
}

void Ports::close() {
  const auto paused = thread_.pause();
  listeners_.clear();
}

// New ports are opened before anything is closed. A port that stays and only changes its addresses must be closed
// first, since an address and the wildcard that covers it exclude each other; its connections that were not accepted
// yet are lost, as by redis-server. Failure leaves the old sockets, or opens them again.
Status Ports::reopen(const config::Config& old, const config::Config& fresh) {
  const auto paused = thread_.pause();
  const auto open_new = [](const config::Config& c, const PortDirective& p, Opened& into) {
    Status s = into.open(c, p);
    return s ? Status() : fail(config::set_failed(p.name, "Unable to listen on this port: " + s.error().text));
  };
  const auto serve = [this](Opened& opened) {
    for (const auto& [fd, kind] : opened.take()) {
      listeners_.push_back(std::make_unique<Listener>(state_, fd, kind));
      start(*listeners_.back());
    }
  };
  const auto stop_serving = [this](PortUse kind) {
    std::erase_if(listeners_, [kind](const auto& l) { return l->kind() == kind; });
  };
  // A port may go from one listener to another, so those that end are closed first.
  std::erase_if(listeners_, [&](const auto& open) {
    const auto stays = [&](const auto& wanted) { return is_listener(*open, wanted.second); };
    return open->outside_port() != 0 && std::ranges::none_of(config::live_of(fresh).listeners, stays);
  });
  auto outside = open_listeners(fresh);
  if (!outside) return fail(outside.error().text);
  Opened opened;
  for (const PortDirective& p : kPorts) {
    if (old.*p.port == fresh.*p.port) continue;
    if (Status s = open_new(fresh, p, opened); !s) return s;
  }
  if (old.bind != fresh.bind) {
    std::vector<PortDirective> stay;
    for (const PortDirective& p : kPorts) {
      if (old.*p.port == fresh.*p.port && fresh.*p.port != 0) stay.push_back(p);
    }
    for (const PortDirective& p : stay) stop_serving(p.kind);
    Opened rebound;
    for (const PortDirective& p : stay) {
      const Status s = rebound.open(fresh, p);
      if (s) continue;
      rebound.close_all();
      for (const PortDirective& again : stay) {
        if (Status back = rebound.open(old, again); !back) log::warning("CONFIG SET bind: {}", back.error().text);
      }
      serve(rebound);
      return fail(config::set_failed("bind", "Failed to bind to specified addresses: " + s.error().text));
    }
    serve(rebound);
  }
  for (const PortDirective& p : kPorts) {
    if (old.*p.port == fresh.*p.port) continue;
    stop_serving(p.kind);
    log::notice("{} is now {}", p.name, fresh.*p.port);
  }
  serve(opened);
  for (auto& listener : *outside) start(*listeners_.emplace_back(std::move(listener)));
  return {};
}

}  // namespace guccho::runtime
