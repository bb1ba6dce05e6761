// A document that owns its values, so that its key may change while it is indexed.
#pragma once

#include <memory_resource>

#include "node/search/schema/document.h"

namespace guccho::indexer {

class DocumentCopy {
 public:
  DocumentCopy(const search::Document& original, std::pmr::memory_resource& memory);
  DocumentCopy(const DocumentCopy&) = delete;
  DocumentCopy& operator=(const DocumentCopy&) = delete;

  const search::Document& document() const { return document_; }

 private:
  std::pmr::string bytes_;
  search::Document document_;  // its texts refer to `bytes_`
};

}  // namespace guccho::indexer
