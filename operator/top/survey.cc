// A silent node must not hold the screen up, so several threads ask at once, with a short timeout.
#include "operator/top/survey.h"

#include <fmt/core.h>

#include <algorithm>
#include <atomic>
#include <ranges>
#include <thread>
#include <vector>

#include "node/base/clock.h"
#include "node/resp/reply_reader.h"

namespace guccho::top {
namespace {

constexpr Millis kNodeTimeout{1500};
constexpr size_t kMostThreads = 32;
// CLIENT LIST parks a node's workers, for longer with more clients.
constexpr Millis kClientsPeriod{10'000};
constexpr int64_t kMostListedClients = 2000;

// A pod's host name begins with the pod's name.
std::string name_of(const transfer::ListedNode& node, const std::map<std::string, std::string>& names) {
  if (const auto given = names.find(node.id); given != names.end()) return given->second;
  return node.host_name.contains(".svc") ? node.host_name.substr(0, node.host_name.find('.')) : node.address.str();
}

}  // namespace

// An open connection goes first, since the node that the user has named may be the silent one.
Status Survey::renew_members() {
  Result<transfer::Topology> topology = fail("no connection is open");
  for (const transfer::ListedNode& member : members_) {
    std::optional<transfer::Connection>& connection = links_[member.id].connection;
    if (connection) topology = transfer::ask_topology(*connection, member.address);
    if (topology && topology->members.size() > 1) break;
  }
  if (!topology) topology = cluster_.topology({});
  if (!topology) return members_.empty() ? std::unexpected(topology.error()) : Status();
  members_ = std::move(topology->members);
  std::erase_if(links_, [&](const auto& link) {
    return std::ranges::count(members_, link.first, &transfer::ListedNode::id) == 0;
  });
  return {};
}

void Survey::read(Link& link, Reading& reading) const {
  if (!link.connection) {
    Result<transfer::Connection> opened = cluster_.connect(reading.node, {}, kNodeTimeout);
    if (!opened) return static_cast<void>(reading.problem = opened.error().text);
    link.connection.emplace(std::move(*opened));
    // If the node refuses this, the connection shows among the clients.
    (void)link.connection->call({"CLIENT", "SETINFO", "LIB-NAME", "guccho-top"});
  }
  transfer::Connection& connection = *link.connection;
  const auto ask = [&](transfer::Words words) {
    const Result<std::string_view> reply = connection.call(words);
    if (!reply && reading.problem.empty()) reading.problem = reply.error().text;
    return reply.value_or("");
  };
  reading.info = resp::text_of(ask({"INFO", "default", "commandstats", "guccho"}));
  if (reading.node.id.empty() && transfer::info_field(reading.info, "server_name") == "guccho") {
    reading.info.clear();
    reading.problem = "this user may not list the nodes here: name a cluster port, and allow cluster|nodes";
    return;
  }
  reading.info_at = monotonic_now();
  reading.hot_keys = ask({"HOTKEYS", "TOP"});
  reading.slow_log = ask({"SLOWLOG", "GET"});
  const int64_t clients = transfer::number_in(transfer::info_field(reading.info, "connected_clients"));
  if (clients > kMostListedClients) {
    link.clients.clear();
    if (reading.problem.empty()) reading.problem = fmt::format("its {} clients are too many to list", clients);
  } else if (!link.clients_at || reading.info_at - *link.clients_at >= kClientsPeriod) {
    link.clients = resp::text_of(ask({"CLIENT", "LIST"}));
    if (!link.clients.empty()) link.clients_at = reading.info_at;
  }
  reading.clients = link.clients;
  if (connection.is_broken()) link.connection.reset();
}

Result<Readings> Survey::look(const std::map<std::string, std::string>& names) {
  if (const Status known = renew_members(); !known) return std::unexpected(known.error());
  Readings readings;
  for (const transfer::ListedNode& member : members_) {
    readings[member.id] = {.node = member, .name = name_of(member, names)};
    links_.try_emplace(member.id);
  }
  std::atomic<size_t> next = 0;
  std::vector<std::jthread> threads;
  while (threads.size() < std::min(members_.size(), kMostThreads)) {
    threads.emplace_back([&] {
      for (size_t i = next++; i < members_.size(); i = next++)
        read(links_.at(members_[i].id), readings.at(members_[i].id));
    });
  }
  threads.clear();
  for (Reading& reading : readings | std::views::values) {
    const std::string prefix = reading.node.address.str() + ": ";
    if (reading.problem.starts_with(prefix)) reading.problem.erase(0, prefix.size());
  }
  return readings;
}

}  // namespace guccho::top
