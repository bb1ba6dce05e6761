// Tells running queries which documents were written between their steps.
#pragma once

#include "node/search/index/containers/id_set.h"
#include "node/search/schema/document.h"

namespace guccho::search::indexing {

struct Changes {
  IdSet created;
  IdSet replaced;
};

class Watchers {
 public:
  // The changes are noted for as long as the caller keeps the result.
  std::shared_ptr<const Changes> watch() {
    drop_finished();
    auto changes = std::make_shared<Changes>();
    watchers_.push_back(changes);
    return changes;
  }

  void note(IdSet Changes::* kind, DocumentId id) {
    drop_finished();
    for (const auto& changes : watchers_) (*changes.lock().*kind).insert(id);
  }

 private:
  void drop_finished() {
    std::erase_if(watchers_, [](const auto& changes) { return changes.expired(); });
  }

  std::vector<std::weak_ptr<Changes>> watchers_;
};

}  // namespace guccho::search::indexing
