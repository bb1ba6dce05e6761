// The search indexes of Redis or Valkey, as an import reads them from the running server.
#pragma once

#include "node/search/catalog/catalog.h"
#include "operator/transfer/client/connection.h"
#include "operator/transfer/keys/modules.h"

namespace guccho::transfer {

struct ForeignIndexes {
  search::CatalogPtr catalog;
  std::vector<std::string> unreadable;  // each has a name and the reason

  // Fails if an index cannot be copied, unless `skips`.
  Result<SkippedModules> judge(const std::string& server, bool skips) const;
};

// Returns nullopt if the server refuses FT._LIST, or has no search.
Result<std::optional<ForeignIndexes>> read_foreign_indexes(Connection& server);

// What a command of the source's stream means for them.
enum class IndexCommand : uint8_t {
  kNone,
  kChangesDefinition,
  kChangesAlias,
  kDeletesDocuments,  // which the stream does not name
};
IndexCommand classify_index_command(Arguments command);

}  // namespace guccho::transfer
