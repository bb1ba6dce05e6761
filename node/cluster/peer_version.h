// Says which server and which version a member runs, according to the headers of its bus messages.
#pragma once

#include <cstdint>
#include <string>

#include "node/bus/message.h"

namespace guccho::cluster {

struct PeerVersion {
  enum class Server : uint8_t {
    kUnknown,  // the member has sent nothing since this process started
    kRedis,    // or Valkey before 8.0, whose messages are the same
    kValkey,
    kGuccho,
  };

  Server server = Server::kUnknown;
  // These two are set only for Guccho. The dialect says which messages and commands the member knows. The release is
  // shown to administrators.
  uint8_t dialect = 0;
  bus::Release release = {};

  bool is_known() const { return server != Server::kUnknown; }
  bool is_guccho() const { return server == Server::kGuccho; }
  bool is_valkey() const { return server == Server::kValkey; }
  // True if the member is known to run Redis, Valkey, or a Guccho dialect before bus::OwnHeader::kOneServerVersion.
  bool is_older() const { return is_known() && dialect < bus::OwnHeader::kOneServerVersion; }
  bool knows_claims() const { return dialect >= bus::OwnHeader::kClaimVersion; }
  bool knows_healing() const { return dialect >= bus::OwnHeader::kHealingVersion; }
  bool knows_histories() const { return dialect >= bus::OwnHeader::kHistoryVersion; }
  bool knows_health_notes() const { return knows_histories(); }
  bool lacks_hybrid_search() const { return is_known() && release.major == 0 && release.minor < 5; }
  bool lacks_bloom_filters() const { return lacks_hybrid_search(); }
  bool lacks_healing() const { return is_known() && !knows_healing(); }
  // True if the member is known to be too old for slot claims, with which the voters confirm a move of slots. Such a
  // member can force a move to run without that confirmation. So this is false for a member that has sent nothing yet:
  // a member that is merely down must not make moves less safe.
  bool lacks_claims() const { return is_known() && !knows_claims(); }

  friend bool operator==(const PeerVersion&, const PeerVersion&) = default;
};

PeerVersion own_version();
PeerVersion sender_version(const bus::Header& header);

// Returns a text like "guccho-0.2.0", or "guccho" if the release is unknown, or "redis", "valkey" or "unknown".
std::string print_version(const PeerVersion& version);

}  // namespace guccho::cluster
