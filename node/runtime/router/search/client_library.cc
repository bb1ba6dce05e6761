// Tells the libraries apart by the front of their names.
#include "node/runtime/router/search/client_library.h"

#include <fmt/core.h>

#include "node/search/catalog/changes.h"
#include "node/search/schema/arguments.h"

namespace guccho::runtime {

ClientLibrary library_of(const commands::Session& client) {
  const auto begins_with = [name = std::string_view(client.library_name)](std::string_view front) {
    return search::same_word(name.substr(0, front.size()), front);
  };
  if (client.library_name.empty()) return ClientLibrary::kUnnamed;
  if (begins_with("glide")) return ClientLibrary::kGlide;
  if (begins_with("valkey") || begins_with("iovalkey")) return ClientLibrary::kForValkey;
  return begins_with("jedis") ? ClientLibrary::kJedis : ClientLibrary::kForRedis;
}

std::string worded_for(ClientLibrary library, std::string_view error, std::string_view index) {
  const bool is_for_valkey = library == ClientLibrary::kForValkey || library == ClientLibrary::kGlide;
  const bool is_reworded = error == search::kUnknownIndex ? is_for_valkey || library == ClientLibrary::kUnnamed
                                                          : is_for_valkey && error == search::kUnknownIndexToDrop;
  return is_reworded ? fmt::format("{}: `{}` was not found", search::kUnknownIndex, search::excerpt(index))
                     : std::string(error);
}

}  // namespace guccho::runtime
