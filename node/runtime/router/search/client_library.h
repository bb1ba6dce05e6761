// The replies of search in which programs for Redis and for Valkey expect different things.
#pragma once

#include "node/commands/session.h"

namespace guccho::runtime {

// By the name that CLIENT SETINFO has given.
enum class ClientLibrary : uint8_t { kUnnamed, kForRedis, kJedis, kForValkey, kGlide };

ClientLibrary library_of(const commands::Session& client);

// Valkey's search has arrays in both protocols, and GLIDE reads nothing else.
inline resp::Version search_protocol(const commands::Session& client) {
  return library_of(client) == ClientLibrary::kGlide ? resp::Version::kResp2 : client.resp;
}

// Programs for Valkey look for the words "not found" in the error for an unknown index.
std::string worded_for(ClientLibrary library, std::string_view error, std::string_view index);

}  // namespace guccho::runtime
