// The FT commands. Each is a job over all shards, on both ports.
#pragma once

#include "node/runtime/router/search/search_job.h"

namespace guccho::runtime::procedures {

Steps search_command(Job& job, ClusterCatalog& catalog, Coordinator& coordinator);

// ---- on_exec.cc ----
// Runs the transaction by `exec`, and then its FT commands.
Steps exec_with_searches(Job& job, ClusterCatalog& catalog, Coordinator& coordinator, Procedure exec);

// ---- on_indexes.cc ----
Steps create_index(SearchJob& search);
Steps alter_index(SearchJob& search);
Steps drop_index(SearchJob& search);
Steps change_alias(SearchJob& search);

// ---- on_queries.cc ----
Steps list_indexes(SearchJob& search);
Steps describe_index(SearchJob& search);
Steps list_tags(SearchJob& search);
Steps query_index(SearchJob& search);
Steps use_cursor(SearchJob& search);

}  // namespace guccho::runtime::procedures
