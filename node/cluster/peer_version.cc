// Reads and prints the versions of members.
#include "node/cluster/peer_version.h"

#include <fmt/core.h>

#include <charconv>
#include <string_view>

#include "node/base/version.h"

namespace guccho::cluster {
namespace {

using Server = PeerVersion::Server;

// Returns an empty release if a number is malformed or above 255. Showing no release number is better than showing a
// wrong one.
bus::Release parse_release(std::string_view text) {
  bus::Release release;
  const char* at = text.begin();
  for (uint8_t* number : {&release.major, &release.minor, &release.patch}) {
    const auto [end, error] = std::from_chars(at, text.end(), *number);
    if (error != std::errc()) return {};
    at = end == text.end() ? end : end + 1;
  }
  return release;
}

}  // namespace

PeerVersion own_version() {
  return {.server = Server::kGuccho, .dialect = bus::OwnHeader().version, .release = parse_release(release_version())};
}

PeerVersion sender_version(const bus::Header& header) {
  if (header.own) return {.server = Server::kGuccho, .dialect = header.own->version, .release = header.own->release};
  return {.server = (header.flags & bus::kFlagValkey) != 0 ? Server::kValkey : Server::kRedis};
}

std::string print_version(const PeerVersion& version) {
  switch (version.server) {
    case Server::kUnknown:
      return "unknown";
    case Server::kRedis:
      return "redis";
    case Server::kValkey:
      return "valkey";
    case Server::kGuccho:
      break;
  }
  const bus::Release& release = version.release;
  if (release == bus::Release()) return std::string(kServerName);
  return fmt::format("{}-{}.{}.{}", kServerName, release.major, release.minor, release.patch);
}

}  // namespace guccho::cluster
