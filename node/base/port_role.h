// The role that each of the router's ports plays for its clients.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace guccho {

enum class PortRole : uint8_t {
  kPrimary,   // the router port: one server
  kReader,    // a read-only replica of that server
  kSentinel,  // a sentinel that watches both
};

inline constexpr PortRole kPortRoles[] = {PortRole::kPrimary, PortRole::kReader, PortRole::kSentinel};

constexpr std::string_view port_name(PortRole role) {
  return role == PortRole::kPrimary ? "router" : role == PortRole::kReader ? "reader" : "sentinel";
}

// A listener of the router port has a further listener for each of the other ports.
inline std::string listener_name(std::string_view of_router_port, PortRole role) {
  return std::string(of_router_port) + (role == PortRole::kPrimary ? "" : "/" + std::string(port_name(role)));
}

inline std::string_view router_listener_of(std::string_view listener) {
  return listener.substr(0, listener.find('/'));
}

}  // namespace guccho
