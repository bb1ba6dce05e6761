// The reply to FT.SEARCH.
#pragma once

#include "node/search/request/hit.h"
#include "node/search/request/hit_content.h"

namespace guccho::search {

struct PageEntry {
  const SearchHit* hit = nullptr;
  HitContent content;
};

void write_search_reply(resp::ReplyWriter& reply, const SearchPlan& plan, uint64_t total,
                        std::span<const PageEntry> page);

}  // namespace guccho::search
