// The node's services for the commands about indexes. Any thread.
#pragma once

#include "node/commands/context.h"
#include "node/search/catalog/catalog.h"

namespace guccho::search {
struct ParsedQuestion;
}

namespace guccho::commands {

class SearchHost {
 public:
  virtual ~SearchHost() = default;

  virtual search::CatalogPtr catalog() const = 0;
  // Inside the exclusive section.
  virtual void set_catalog(search::CatalogPtr catalog) = 0;
  // Completes with this shard's answer. `catalog` is the one under which the question was parsed.
  virtual void answer(search::ParsedQuestion&& question, search::CatalogStamp catalog, Deferred reply_to) = 0;
};

}  // namespace guccho::commands
