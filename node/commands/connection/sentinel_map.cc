// A listener's address comes first, then sentinel-host, and then the addresses of single nodes.
#include "node/commands/connection/sentinel_map.h"

#include <algorithm>
#include <optional>

#include "node/commands/numbers.h"
#include "node/config/live_settings.h"

namespace guccho::commands {
namespace {

// Libraries open a pool of connections to each.
constexpr size_t kMaxReplicas = 3;
constexpr size_t kMaxSentinels = 4;

bool names_hosts(const Session& session, const cluster::View& view) {
  return session.tls && view.names_for_tls;
}

// The outside address of the port of this role, at the listener that the client came through.
std::optional<ToldAddress> address_at_listener(const Session& session, const config::Config& config,
                                               const cluster::View& view, PortRole role) {
  const config::LiveSettings& live = config::live_of(config);
  const auto used = std::ranges::find(live.listeners, session.listener, [](const auto& l) { return l.second.port; });
  if (used == live.listeners.end()) return std::nullopt;
  const auto wanted = live.listeners.find(listener_name(router_listener_of(used->first), role));
  const auto book = wanted != live.listeners.end() ? live.addresses.find(wanted->second.port) : live.addresses.end();
  if (book == live.addresses.end() || !book->second.contains(config::kAllNodes)) return std::nullopt;
  const OutsideAddress& outside = book->second.at(config::kAllNodes);
  return ToldAddress{outside.host, outside.port, view.self().id};
}

void add_sentinels(SentinelMap& map, const cluster::View& view, std::span<const MemberPorts> members) {
  for (const MemberPorts& member : members) {
    if (member.sentinel == 0 || map.sentinels.size() == kMaxSentinels) continue;
    // Clients keep these addresses for ever, and another cluster's node may get the IP. Behind a balancer it is of no
    // use at all.
    const std::string& host = member.hostname.empty() ? member.ip : member.hostname;
    if (map.is_shared ? member.hostname.empty() : member.node == view.self().id || host.empty()) continue;
    map.sentinels.push_back({host, member.sentinel, member.node});
  }
}

// Some libraries ask the sentinels in turn, and change their primary at each new answer. So all nodes name the member
// that has run longest, which a node that joins or returns does not displace.
void name_single_nodes(SentinelMap& map, const Session& session, const cluster::View& view,
                       std::span<const MemberPorts> members) {
  const std::string own_host = map.primary.host;
  const auto address = [&](const MemberPorts& member, uint16_t port) {
    const std::string& host = names_hosts(session, view) && !member.hostname.empty() ? member.hostname : member.ip;
    return ToldAddress{host.empty() ? own_host : host, port, member.node};
  };
  const auto oldest = std::ranges::find_if(members, [](const MemberPorts& member) { return member.router != 0; });
  if (oldest != members.end()) map.primary = address(*oldest, oldest->router);
  for (const MemberPorts& member : members) {
    if (member.reader != 0 && map.replicas.size() < kMaxReplicas)
      map.replicas.push_back(address(member, member.reader));
  }
}

}  // namespace

ToldAddress own_router_address(const Session& session, const config::Config& config, const cluster::View& view) {
  if (auto outside = address_at_listener(session, config, view, PortRole::kPrimary)) return *std::move(outside);
  const size_t colon = session.local_address.rfind(':');
  ToldAddress told{session.local_address.substr(0, colon), config.router_port, view.self().id};
  if (session.port_role == PortRole::kPrimary)
    told.port = static_cast<uint16_t>(parse_integer(session.local_address.substr(colon + 1)).value_or(0));
  if (told.host.starts_with('[')) told.host = told.host.substr(1, told.host.size() - 2);
  if (names_hosts(session, view) && !view.self().hostname.empty()) told.host = view.self().hostname;
  if (!config.sentinel_host.empty()) told.host = config.sentinel_host;
  if (config.sentinel_port != 0) told.port = config.sentinel_port;
  return told;
}

SentinelMap map_for(const Session& session, const config::Config& config, const cluster::View& view,
                    std::span<const MemberPorts> members) {
  const bool is_outside = address_at_listener(session, config, view, PortRole::kPrimary).has_value();
  SentinelMap map{.primary = own_router_address(session, config, view),
                  .is_shared = is_outside || !config.sentinel_host.empty()};
  if (session.port_role != PortRole::kSentinel) {
    map.replicas = {map.primary};
    if (map.is_shared) map.sentinels = {map.primary};
    map.other_sentinels = view.nodes.size() - 1;
    return map;
  }
  if (is_outside) {
    if (const auto reader = address_at_listener(session, config, view, PortRole::kReader)) map.replicas = {*reader};
    if (const auto own = address_at_listener(session, config, view, PortRole::kSentinel)) map.sentinels = {*own};
  } else if (map.is_shared) {
    if (config.router_reader_port != 0) map.replicas = {{map.primary.host, config.router_reader_port, view.self().id}};
    map.sentinels = {{map.primary.host, config.router_sentinel_port, view.self().id}};
  } else {
    name_single_nodes(map, session, view, members);
  }
  if (!is_outside) add_sentinels(map, view, members);
  map.other_sentinels = map.sentinels.size();
  return map;
}

}  // namespace guccho::commands
