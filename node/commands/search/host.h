// The node's services for the commands about indexes. Any thread.
#pragma once

#include "node/commands/context.h"
#include "node/search/catalog/catalog.h"

namespace guccho::search {
struct Question;
}

namespace guccho::commands {

class SearchHost {
 public:
  virtual ~SearchHost() = default;

  virtual search::CatalogPtr catalog() const = 0;
  // Inside the exclusive section.
  virtual void set_catalog(search::CatalogPtr catalog) = 0;
  // The same for a catalog that the log does not have yet.
  virtual void set_unlogged_catalog(search::CatalogPtr catalog) = 0;
  virtual bool has_unlogged_catalog() const = 0;
  // Completes with this shard's answer. The question has the stamp of `catalog`.
  virtual void answer(const search::Question& question, search::CatalogPtr catalog, bool tells_age,
                      Deferred reply_to) = 0;
};

}  // namespace guccho::commands
