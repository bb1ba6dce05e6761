// The CF commands that read a filter.
#include <fmt/format.h>

#include "node/commands/numbers.h"
#include "node/types/cuckoo/commands/handlers.h"
#include "node/types/cuckoo/filter.h"
#include "node/types/sketches/commands/chunks.h"

namespace guccho::cuckoo::handlers {
namespace {

using sketches::Sketch;

// As in Redis, a key of another type has no items.
const Sketch* filter_or_null(Context& c) {
  const store::Entry* entry = c.find_for_read(c.key(1));
  return entry != nullptr && entry->type() == store::Type::kCuckoo ? &sketches::sketch_of(*entry) : nullptr;
}

// Returns null after an error reply.
const Sketch* read_filter(Context& c) {
  return sketches::read_sketch(c, c.key(1), store::Type::kCuckoo, kNotFound);
}

void answer_each_item(Context& c) {
  const Sketch* filter = filter_or_null(c);
  for (const std::string_view item : c.args.subspan(2))
    c.reply.boolean(filter != nullptr && contains(*filter, Item::of(item)));
}

void reply_chunk(Context& c, int64_t cursor, std::string_view chunk) {
  c.reply.array(2);
  c.reply.integer(cursor);
  chunk.empty() ? c.reply.null() : c.reply.bulk(chunk);
}

}  // namespace

void exists(Context& c) {
  answer_each_item(c);
}

void mexists(Context& c) {
  c.reply.array(c.argc() - 2);
  answer_each_item(c);
}

void count(Context& c) {
  const Sketch* filter = filter_or_null(c);
  c.reply.integer(filter != nullptr ? static_cast<int64_t>(cuckoo::count(*filter, Item::of(c.arg(2)))) : 0);
}

void info(Context& c) {
  // The size is the one that Redis reports. MEMORY USAGE tells what the filter takes here.
  constexpr uint64_t kBytesPerFilter = 40;
  constexpr uint64_t kBytesPerTable = 16;
  const Sketch* filter = read_filter(c);
  if (filter == nullptr) return;
  const auto shape = filter->head().as<Shape>();
  sketches::reply_figures(c, {{"Size", kBytesPerFilter + kBytesPerTable * shape.tables + filter->size()},
                              {"Number of buckets", shape.buckets},
                              {"Number of filters", shape.tables},
                              {"Number of items inserted", shape.items},
                              {"Number of items deleted", shape.deletes},
                              {"Bucket size", shape.bucket_size},
                              {"Expansion rate", shape.expansion},
                              {"Max iterations", shape.iterations}});
}

void debug(Context& c) {
  const Sketch* filter = read_filter(c);
  if (filter == nullptr) return;
  const auto shape = filter->head().as<Shape>();
  c.reply.bulk(fmt::format("bktsize:{} buckets:{} items:{} deletes:{} filters:{} max_iterations:{} expansion:{}",
                           shape.bucket_size, shape.buckets, shape.items, shape.deletes, shape.tables, shape.iterations,
                           shape.expansion));
}

// A chunk lies within one table. Redis answers up to 16 MiB, but a smaller chunk keeps the worker for less than a
// millisecond.
void scandump(Context& c) {
  constexpr uint64_t kMaxChunk = uint64_t{512} << 10;
  const int64_t cursor = commands::parse_integer(c.arg(2)).value_or(-1);
  if (cursor < 0) return c.reply.error("Invalid position");
  const Sketch* filter = read_filter(c);
  if (filter == nullptr) return;
  if (filter->head().as<Shape>().items == 0 || std::cmp_greater(cursor, filter->size())) return reply_chunk(c, 0, "");
  if (cursor == 0) return reply_chunk(c, sketches::kHeaderCursor, format().encode_header(filter->head()));
  const auto begin = static_cast<uint64_t>(cursor - 1);
  const std::vector<uint64_t> table_ends = format().table_ends(filter->head());
  const uint64_t end = std::min(begin + kMaxChunk, *std::ranges::upper_bound(table_ends, begin));
  reply_chunk(c, sketches::cursor_after(end), filter->read(begin, end - begin));
}

}  // namespace guccho::cuckoo::handlers
