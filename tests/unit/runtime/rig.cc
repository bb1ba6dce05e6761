// The rig's node, and its clients.
#include "tests/unit/runtime/rig.h"

#include <sys/socket.h>

#include <algorithm>
#include <array>

#include "node/base/clock.h"
#include "node/runtime/router/router.h"

namespace guccho::runtime::testing {
namespace {

config::Config two_workers() {
  config::Config config;
  config.io_threads = 2;
  config.cluster_enabled = true;
  return config;
}

cluster::NodeView member(char digit, const std::string& ip, uint16_t flags) {
  cluster::NodeView member;
  member.id = *NodeId::parse(std::string(40, digit));
  member.ip = ip;
  member.tcp_port = 7000;
  member.flags = flags;
  return member;
}

}  // namespace

void Client::write(std::string_view commands) const {
  std::string bytes = std::string(commands) + ";";
  std::ranges::replace(bytes, ';', '\n');
  ASSERT_EQ(::send(socket.get(), bytes.data(), bytes.size(), MSG_NOSIGNAL), static_cast<ssize_t>(bytes.size()));
}

std::string_view Client::write_some(std::string_view bytes) const {
  return bytes.substr(
      static_cast<size_t>(std::max<ssize_t>(0, ::send(socket.get(), bytes.data(), bytes.size(), MSG_NOSIGNAL))));
}

std::string Client::read() const {
  const std::string bytes = commands::testing::one_line(read_bytes());
  char next = 0;
  return bytes + (::recv(socket.get(), &next, 1, MSG_DONTWAIT | MSG_PEEK) == 0 ? "closed" : "");
}

std::string Client::read_bytes() const {
  std::string bytes;
  std::array<char, 4096> part{};
  for (;;) {
    const ssize_t count = ::recv(socket.get(), part.data(), part.size(), MSG_DONTWAIT);
    if (count <= 0) return bytes;
    bytes.append(part.data(), static_cast<size_t>(count));
  }
}

Rig::Rig()
    : node(two_workers(), *this),
      commands_{rest_,
                rest_,
                rest_,
                node.workers,
                rest_,
                node.channels,
                rest_,
                rest_,
                rest_,
                rest_,
                rest_,
                rest_,
                node.command_logs,
                node.scripts,
                node.functions,
                node.busy_scripts,
                node.intake,
                node.search} {
  node.workers.create([](Worker& each) { return std::make_unique<Router>(each); });
  node.set_loading(false);
  slots_.owner.fill(0);
  slots_.assigned = kSlotCount;
  publish_view();
}

Rig::~Rig() {
  node.workers.destroy();
}

void Rig::publish_view() {
  const auto view = std::make_shared<cluster::View>();
  view->nodes = {member('1', "10.0.0.1", bus::kFlagMyself | bus::kFlagPrimary),
                 member('2', "10.0.0.2", bus::kFlagPrimary)};
  view->slots = std::make_shared<const cluster::SlotTable>(slots_);
  view->cluster_ok = true;
  view->down_reason = cluster::DownReason::kNone;
  node.routes.publish(view, std::make_shared<const RouteTable>(routing::make_routes(view, nullptr)));
  for (const auto& each : node.workers.all()) each->refresh_routes();
}

void Rig::give_away(std::string_view key) {
  slots_.owner[key_slot(key).value] = 1;
  publish_view();
}

void Rig::configure(const std::function<void(config::Config&)>& edit) {
  const auto config = std::make_shared<config::Config>(*node.config());
  edit(*config);
  node.set_config(config);
  for (const auto& each : node.workers.all()) each->set_config(config);
}

void Rig::unpause() {
  node.pauses.unpause_by_command();
  for (const auto& each : node.workers.all()) each->release_paused();
}

Client Rig::connect(uint16_t index) {
  std::array<int, 2> ends{};
  EXPECT_EQ(::socketpair(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0, ends.data()), 0);
  EXPECT_TRUE(node.clients.client_joined(node.config()->maxclients));
  const uint64_t id = node.clients.next_id() + 1;
  worker(index).clients().adopt(net::Stream::plain(ends[0]), {.is_unix = true}, false);
  return {.socket = Descriptor(ends[1]), .id = id};
}

void Rig::settle() {
  for (int round = 0; round < 8; ++round) {
    turn(0);
    turn(1);
  }
}

std::string Rig::ask(const Client& client, std::string_view commands) {
  client.write(commands);
  settle();
  return client.read();
}

}  // namespace guccho::runtime::testing
