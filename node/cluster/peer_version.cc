// Reads and prints the versions of members.
#include "node/cluster/peer_version.h"

#include <fmt/core.h>

#include "node/base/version.h"

namespace guccho::cluster {
namespace {

using Server = PeerVersion::Server;

}  // namespace

PeerVersion own_version() {
  const auto [major, minor, patch] = release_numbers();
  return {.server = Server::kGuccho, .release = {.major = major, .minor = minor, .patch = patch}};
}

PeerVersion sender_version(const bus::Header& header) {
  if (header.own) return {.server = Server::kGuccho, .release = header.own->release};
  return {.server = (header.flags & bus::kFlagValkey) != 0 ? Server::kValkey : Server::kRedis};
}

std::string print_release(const bus::Release& release) {
  return fmt::format("{}.{}.{}", release.major, release.minor, release.patch);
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
  return fmt::format("{}-{}", kServerName, print_release(version.release));
}

}  // namespace guccho::cluster
