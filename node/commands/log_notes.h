// The commands of a replication log that are no writes.
#pragma once

#include <optional>
#include <span>
#include <string_view>

#include "node/commands/text.h"

namespace guccho::commands {

// The index definitions (search::Catalog) are a field of RDB, and a PING in the log. Other servers skip both.
inline constexpr std::string_view kCatalogField = "guccho-indexes";
inline constexpr std::string_view kCatalogPing = "indexes ";
// The memory of an index depends on the number of the node's workers.
inline constexpr std::string_view kWorkersField = "guccho-workers";

// This PING begins a transaction that deletes the keys of other nodes' slots. No client has asked for those deletions.
inline constexpr std::string_view kCleanUpPing = "guccho-clean-up";

// The fields of a file that is set aside: why it was written, and for each key that a tail has deleted, the key's
// database, a blank and its name.
inline constexpr std::string_view kSetAsideField = "guccho-set-aside";
inline constexpr std::string_view kDeletedKeyField = "guccho-deleted";

inline std::optional<std::string_view> logged_catalog(std::span<const std::string_view> request) {
  if (request.size() != 2 || !equals_ignore_case("ping", request[0]) || !request[1].starts_with(kCatalogPing))
    return std::nullopt;
  return request[1].substr(kCatalogPing.size());
}

// PING is the heartbeat and carries the log's own records. REPLCONF asks for an acknowledgement.
inline bool is_log_note(std::span<const std::string_view> request) {
  return request.empty() || (equals_ignore_case("ping", request[0]) && !logged_catalog(request)) ||
         equals_ignore_case("replconf", request[0]);
}

}  // namespace guccho::commands
