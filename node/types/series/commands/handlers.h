// The TS commands, and what their handlers share.
#pragma once

#include "node/commands/context.h"
#include "node/commands/gather.h"
#include "node/types/series/series.h"

namespace guccho::commands::records {
std::span<const CommandSpec> time_series();
}

namespace guccho::series {

// A restore or a slot move sends at most so many samples with one request.
inline constexpr size_t kMostLoadedSamples = 4096;

namespace handlers {

using commands::Context;

// series_write.cc
void add(Context& c);
void alter(Context& c);
void create(Context& c);
void decrby(Context& c);
void del(Context& c);
void incrby(Context& c);
void loadchunk(Context& c);
void madd(Context& c);

// series_rules.cc
void createrule(Context& c);
void deleterule(Context& c);

// series_read.cc
void get(Context& c);
void info(Context& c);
void range(Context& c);
void revrange(Context& c);

// series_gather.cc
void mget(Context& c);
void mrange(Context& c);
void queryindex(Context& c);
using Rows = std::span<const commands::GatheredRow>;
void join_keys(std::span<const std::string_view> args, Rows rows, resp::ReplyWriter& reply);
void join_series(std::span<const std::string_view> args, Rows rows, resp::ReplyWriter& reply);
void join_ranges(std::span<const std::string_view> args, Rows rows, resp::ReplyWriter& reply);

// Returns null after an error reply.
inline Series* expect_series(Context& c, const store::Entry* entry) {
  if (entry != nullptr && entry->type() == store::Type::kSeries) return &series_of(*entry);
  c.reply.error(entry == nullptr ? "ERR TSDB: the key does not exist"
                                 : "ERR WRONGTYPE Operation against a key holding the wrong kind of value");
  return nullptr;
}

}  // namespace handlers
}  // namespace guccho::series
