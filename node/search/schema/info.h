// The reply to FT.INFO.
#pragma once

#include "node/resp/writer.h"
#include "node/search/schema/definition.h"

namespace guccho::search {

struct IndexFigures {
  uint64_t documents = 0;
  uint64_t terms = 0;
  uint64_t records = 0;
  uint64_t bytes = 0;
  uint64_t failures = 0;
  uint64_t vector_backlog = 0;
  uint64_t queries = 0;
  bool indexing = false;
  double percent_indexed = 1;  // from 0 to 1, as in Redis
  std::string last_error;
  std::string last_error_key;
};

void write_info(resp::ReplyWriter& reply, const Definition& definition, const IndexFigures& figures);

}  // namespace guccho::search
