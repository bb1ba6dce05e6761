// A shard's side of search. The FT commands themselves are jobs of the router, on both ports.
#pragma once

#include "node/commands/context.h"

namespace guccho::commands {

namespace records {
std::span<const CommandSpec> search();
}

namespace handlers {
void cluster_getindexes(Context& c);
void cluster_search(Context& c);
void cluster_setindexes(Context& c);
void cluster_useindexes(Context& c);
}  // namespace handlers

// Database 0 was flushed. The definitions belong to slot 0, so only its owner drops them.
void drop_indexes_after_flush(Context& c);
// Takes a catalog of the source of a restore or an import. An empty one drops all definitions.
void import_indexes(Context& c, std::string_view catalog, bool is_current);

}  // namespace guccho::commands
