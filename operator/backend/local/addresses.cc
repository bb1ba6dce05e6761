// Keeping a place's ports, or finding others.
#include "operator/backend/local/addresses.h"

#include <set>

#include "operator/backend/local/ports.h"

namespace guccho::ops::local {
namespace {

bool serving_ports_are_free(const Place& place) {
  return can_listen(place.host, place.port) && can_listen(place.host, place.bus_port) &&
         can_listen(place.host, place.router_port);
}

bool metrics_port_is_free(const Place& place) {
  return place.metrics_port == 0 || can_listen(place.host, place.metrics_port);
}

}  // namespace

bool ports_are_free(const Place& place) {
  return serving_ports_are_free(place) && metrics_port_is_free(place);
}

Result<Addresses> choose_addresses(const LocalSpec& local, const PlaceFacts& facts, const std::vector<PlaceFacts>& all,
                                   bool may_run) {
  Addresses out{.place = facts.place};
  Place& place = out.place;
  std::set<uint16_t> taken = {place.metrics_port};
  for (const PlaceFacts& other : all) {
    const Place& p = other.place;
    if (other.id != facts.id) taken.insert({p.port, p.bus_port, p.router_port, p.metrics_port});
  }
  const auto is_free = [&](uint16_t port) {
    if (can_listen(place.host, port)) return true;
    out.busy.push_back(port);
    return false;
  };

  const uint16_t first = local.first_port != 0 ? local.first_port : kDefaultFirstPort;
  const uint16_t first_router = local.first_router_port != 0 ? local.first_router_port : kDefaultFirstRouterPort;
  const bool as_wished =
      place.host == local.host && place.first_port == first && place.first_router_port == first_router;
  if (!may_run) place.removed = false;
  if (!may_run && !(as_wished && serving_ports_are_free(place))) {
    // An address that cannot be had makes every port look taken.
    if (auto host = check_host(local.host); !host) return std::unexpected(host.error());
    place.host = local.host;
    const auto chosen = choose_ports(first, first_router, taken, is_free);
    if (!chosen) return std::unexpected(chosen.error());
    place.port = chosen->port;
    place.bus_port = static_cast<uint16_t>(chosen->port + kBusOffset);
    place.router_port = chosen->router_port;
    place.first_port = first;
    place.first_router_port = first_router;
  }

  if (place.first_metrics_port == local.first_metrics_port && (may_run || metrics_port_is_free(place))) return out;
  place.first_metrics_port = local.first_metrics_port;
  place.metrics_port = 0;
  if (local.first_metrics_port == 0) return out;
  taken.insert({place.port, place.bus_port, place.router_port});
  const auto metrics = choose_metrics_port(local.first_metrics_port, taken, is_free);
  if (!metrics) return std::unexpected(metrics.error());
  place.metrics_port = *metrics;
  return out;
}

}  // namespace guccho::ops::local
