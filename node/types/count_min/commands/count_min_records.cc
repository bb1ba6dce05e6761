// The records of the CMS commands. `since` is the version of Redis' module.
#include "node/commands/key_specs.h"
#include "node/commands/records.h"
#include "node/types/count_min/commands/handlers.h"

namespace guccho::commands::records {
namespace {

constexpr CommandSpec kCountMinRecords[] = {
    {
        .name = "cms.incrby",
        .handler = count_min::handlers::incrby,
        .arity = -4,
        .flags = kWrite | kDenyOom,
        .categories = kCatCountMin,
        .keys = kModifyKey,
        .since = "2.0.0",
        .group = "cms",
        .summary = "Adds to the counts of items in a count-min sketch, and tells their new estimates.",
        .complexity = "O(N*D) for N items and D rows",
        .arguments = "key/key#0 items/block*{item/string increment/integer}",
    },
    {
        .name = "cms.info",
        .handler = count_min::handlers::info,
        .arity = 2,
        .flags = kReadonly | kFast,
        .categories = kCatCountMin,
        .keys = kReadKey,
        .since = "2.0.0",
        .group = "cms",
        .summary = "Tells the dimensions of a count-min sketch, and the sum of its increments.",
        .complexity = "O(1)",
        .arguments = "key/key#0",
    },
    {
        .name = "cms.initbydim",
        .handler = count_min::handlers::initbydim,
        .arity = 4,
        .flags = kWrite | kDenyOom | kFast,
        .categories = kCatCountMin,
        .keys = kInsertKey,
        .since = "2.0.0",
        .group = "cms",
        .summary = "Makes a count-min sketch with so many counters in each of so many rows.",
        .complexity = "O(P) for a sketch of P pages of 4 KiB",
        .arguments = "key/key#0 width/integer depth/integer",
    },
    {
        .name = "cms.initbyprob",
        .handler = count_min::handlers::initbyprob,
        .arity = 4,
        .flags = kWrite | kDenyOom | kFast,
        .categories = kCatCountMin,
        .keys = kInsertKey,
        .since = "2.0.0",
        .group = "cms",
        .summary = "Makes a count-min sketch whose estimates exceed an error only with the given probability.",
        .complexity = "O(P) for a sketch of P pages of 4 KiB",
        .arguments = "key/key#0 error/double probability/double",
    },
    {
        .name = "cms.loadchunk",
        .handler = count_min::handlers::loadchunk,
        .arity = 4,
        .flags = kWrite | kDenyOom,
        .categories = kCatCountMin,
        .keys = kUpdateKey,
        .since = "8.8.0",
        .group = "cms",
        .summary = "Writes one chunk of a count-min sketch for a slot move or a restore. Only Guccho has it.",
        .complexity = "O(N) for a chunk of N bytes",
        .arguments = "key/key#0 iterator/integer data/string",
    },
    {
        .name = "cms.merge",
        .handler = count_min::handlers::merge,
        .arity = -4,
        .flags = kWrite | kDenyOom | kMovableKeys,
        .categories = kCatCountMin,
        .keys = sketches::kMergedKeys,
        .spanning = Spanning::kCombine,
        .since = "2.0.0",
        .group = "cms",
        .summary = "Overwrites a count-min sketch with the weighted sum of sketches of its dimensions.",
        .complexity = "O(N*S) for N sources of S counters",
        .arguments = "destination/key#0 numkeys/integer source/key#1* weight/integer=WEIGHTS?*",
    },
    {
        .name = "cms.query",
        .handler = count_min::handlers::query,
        .arity = -3,
        .flags = kReadonly,
        .categories = kCatCountMin,
        .keys = kReadKey,
        .since = "2.0.0",
        .group = "cms",
        .summary = "Estimates the counts of items in a count-min sketch. No estimate is too low.",
        .complexity = "O(N*D) for N items and D rows",
        .arguments = "key/key#0 item/string*",
    },
};
static_assert(well_formed(kCountMinRecords));

}  // namespace

std::span<const CommandSpec> count_min_sketches() {
  return kCountMinRecords;
}

}  // namespace guccho::commands::records
