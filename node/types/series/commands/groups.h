// GROUPBY: one series for each value of a label, whose samples reduce those of its members at the same time.
#pragma once

#include "node/commands/gather.h"
#include "node/types/series/commands/many_query.h"

namespace guccho::series {

// A row's data is the label's value as one of Texts, and then the bytes of each sample.
void reply_groups(resp::ReplyWriter& reply, const ManyQuery& query, std::span<const commands::GatheredRow> rows);

}  // namespace guccho::series
