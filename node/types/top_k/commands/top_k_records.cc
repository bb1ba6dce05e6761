// The records of the TOPK commands. `since` is the version of Redis' module.
#include "node/commands/key_specs.h"
#include "node/commands/records.h"
#include "node/types/top_k/commands/handlers.h"

namespace guccho::commands::records {
namespace {

constexpr CommandSpec kTopKRecords[] = {
    {
        .name = "topk.add",
        .handler = top_k::handlers::add,
        .arity = -3,
        .flags = kWrite | kDenyOom,
        .categories = kCatTopK,
        .keys = kModifyKey,
        .since = "2.0.0",
        .group = "topk",
        .summary = "Counts items once in a Top-K list, and tells which items they pushed out.",
        .complexity = "O(N*(D+K)) for N items, D rows and a list of K",
        .arguments = "key/key#0 items/string*",
    },
    {
        .name = "topk.count",
        .handler = top_k::handlers::count,
        .arity = -3,
        .flags = kReadonly,
        .categories = kCatTopK,
        .keys = kReadKey,
        .since = "2.0.0",
        .group = "topk",
        .summary = "Estimates the counts of items from the buckets of a Top-K list.",
        .complexity = "O(N*(D+K)) for N items, D rows and a list of K",
        .arguments = "key/key#0 item/string*",
    },
    {
        .name = "topk.incrby",
        .handler = top_k::handlers::incrby,
        .arity = -4,
        .flags = kWrite | kDenyOom,
        .categories = kCatTopK,
        .keys = kModifyKey,
        .since = "2.0.0",
        .group = "topk",
        .summary = "Adds to the counts of items in a Top-K list, and tells which items they pushed out.",
        .complexity = "O(N*(D+K)) for N items, D rows and a list of K, and a step for each unit that a bucket loses",
        .arguments = "key/key#0 items/block*{item/string increment/integer}",
    },
    {
        .name = "topk.info",
        .handler = top_k::handlers::info,
        .arity = 2,
        .flags = kReadonly | kFast,
        .categories = kCatTopK,
        .keys = kReadKey,
        .since = "2.0.0",
        .group = "topk",
        .summary = "Tells the settings of a Top-K list.",
        .complexity = "O(1)",
        .arguments = "key/key#0",
    },
    {
        .name = "topk.list",
        .handler = top_k::handlers::list,
        .arity = -2,
        .flags = kReadonly,
        .categories = kCatTopK,
        .keys = kReadKey,
        .since = "2.0.0",
        .group = "topk",
        .summary = "Lists the items of a Top-K list, the most frequent one first.",
        .complexity = "O(K log K) for a list of K",
        .arguments = "key/key#0 withcount/pure-token=WITHCOUNT?",
    },
    {
        .name = "topk.loadchunk",
        .handler = top_k::handlers::loadchunk,
        .arity = 4,
        .flags = kWrite | kDenyOom,
        .categories = kCatTopK,
        .keys = kUpdateKey,
        .since = "8.8.0",
        .group = "topk",
        .summary = "Writes one chunk of a Top-K list for a slot move or a restore. Only Guccho has it.",
        .complexity = "O(N) for a chunk of N bytes",
        .arguments = "key/key#0 iterator/integer data/string",
    },
    {
        .name = "topk.query",
        .handler = top_k::handlers::query,
        .arity = -3,
        .flags = kReadonly,
        .categories = kCatTopK,
        .keys = kReadKey,
        .since = "2.0.0",
        .group = "topk",
        .summary = "Tells of each item whether a Top-K list has it.",
        .complexity = "O(N*K) for N items and a list of K",
        .arguments = "key/key#0 item/string*",
    },
    {
        .name = "topk.reserve",
        .handler = top_k::handlers::reserve,
        .arity = -3,
        .flags = kWrite | kDenyOom | kFast,
        .categories = kCatTopK,
        .keys = kInsertKey,
        .since = "2.0.0",
        .group = "topk",
        .summary = "Makes an empty list of the k most frequent items.",
        .complexity = "O(P) for a list of P pages of 4 KiB",
        .arguments = "key/key#0 topk/integer params/block?{width/integer depth/integer decay/double}",
    },
};
static_assert(well_formed(kTopKRecords));

}  // namespace

std::span<const CommandSpec> top_k_lists() {
  return kTopKRecords;
}

}  // namespace guccho::commands::records
