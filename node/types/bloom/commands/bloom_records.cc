// The records of the BF commands. `since` is the version of Redis' module.
#include "node/commands/key_specs.h"
#include "node/commands/records.h"
#include "node/types/bloom/commands/handlers.h"

namespace guccho::commands::records {
namespace {

constexpr CommandSpec kBloomRecords[] = {
    {
        .name = "bf.add",
        .handler = bloom::handlers::add,
        .arity = 3,
        .flags = kWrite | kDenyOom,
        .categories = kCatBloom,
        .keys = kModifyKey,
        .since = "1.0.0",
        .group = "bf",
        .summary = "Puts an item into a Bloom filter, and tells whether the item was new.",
        .complexity = "O(H) for H hashes in all layers",
        .arguments = "key/key#0 item/string",
    },
    {
        .name = "bf.card",
        .handler = bloom::handlers::card,
        .arity = 2,
        .flags = kReadonly | kFast,
        .categories = kCatBloom,
        .keys = kReadKey,
        .since = "2.4.4",
        .group = "bf",
        .summary = "Counts the items that a Bloom filter has taken as new.",
        .complexity = "O(L) for L layers",
        .arguments = "key/key#0",
    },
    {
        .name = "bf.debug",
        .handler = bloom::handlers::debug,
        .arity = 2,
        .flags = kReadonly | kFast,
        .categories = kCatBloom,
        .keys = kReadKey,
        .since = "1.0.0",
        .group = "bf",
        .summary = "Describes each layer of a Bloom filter in one line.",
        .complexity = "O(L) for L layers",
        .arguments = "key/key#0",
    },
    {
        .name = "bf.exists",
        .handler = bloom::handlers::exists,
        .arity = 3,
        .flags = kReadonly | kFast,
        .categories = kCatBloom,
        .keys = kReadKey,
        .since = "1.0.0",
        .group = "bf",
        .summary = "Tells whether an item may be in a Bloom filter. A no is certain.",
        .complexity = "O(H) for H hashes in all layers",
        .arguments = "key/key#0 item/string",
    },
    {
        .name = "bf.info",
        .handler = bloom::handlers::info,
        .arity = -2,
        .flags = kReadonly | kFast,
        .categories = kCatBloom,
        .keys = kReadKey,
        .since = "1.0.0",
        .group = "bf",
        .summary = "Tells the capacity, size, layers, items and expansion of a Bloom filter.",
        .complexity = "O(L) for L layers",
        .arguments = "key/key#0 single-value/oneof?{capacity/pure-token=CAPACITY size/pure-token=SIZE "
                     "filters/pure-token=FILTERS items/pure-token=ITEMS expansion/pure-token=EXPANSION}",
    },
    {
        .name = "bf.insert",
        .handler = bloom::handlers::insert,
        .arity = -4,
        .flags = kWrite | kDenyOom,
        .categories = kCatBloom,
        .keys = kModifyKey,
        .since = "1.0.0",
        .group = "bf",
        .summary = "Puts items into a Bloom filter, which it first makes with the given settings if it is missing.",
        .complexity = "O(N*H) for N items, and H hashes in all layers",
        .arguments =
            "key/key#0 capacity/integer=CAPACITY? error/double=ERROR? expansion/integer=EXPANSION? "
            "nocreate/pure-token=NOCREATE? nonscaling/pure-token=NONSCALING? items/pure-token=ITEMS item/string*",
    },
    {
        .name = "bf.loadchunk",
        .handler = bloom::handlers::loadchunk,
        .arity = 4,
        .flags = kWrite | kDenyOom,
        .categories = kCatBloom,
        .keys = kUpdateKey,
        .since = "1.0.0",
        .group = "bf",
        .summary = "Writes one chunk from BF.SCANDUMP into a Bloom filter. The first chunk makes the filter.",
        .complexity = "O(N) for a chunk of N bytes",
        .arguments = "key/key#0 iterator/integer data/string",
    },
    {
        .name = "bf.madd",
        .handler = bloom::handlers::madd,
        .arity = -3,
        .flags = kWrite | kDenyOom,
        .categories = kCatBloom,
        .keys = kModifyKey,
        .since = "1.0.0",
        .group = "bf",
        .summary = "Puts items into a Bloom filter, and tells of each whether it was new.",
        .complexity = "O(N*H) for N items, and H hashes in all layers",
        .arguments = "key/key#0 item/string*",
    },
    {
        .name = "bf.mexists",
        .handler = bloom::handlers::mexists,
        .arity = -3,
        .flags = kReadonly | kFast,
        .categories = kCatBloom,
        .keys = kReadKey,
        .since = "1.0.0",
        .group = "bf",
        .summary = "Tells of each item whether it may be in a Bloom filter.",
        .complexity = "O(N*H) for N items, and H hashes in all layers",
        .arguments = "key/key#0 item/string*",
    },
    {
        .name = "bf.reserve",
        .handler = bloom::handlers::reserve,
        .arity = -4,
        .flags = kWrite | kDenyOom | kFast,
        .categories = kCatBloom,
        .keys = kInsertKey,
        .since = "1.0.0",
        .group = "bf",
        .summary = "Makes an empty Bloom filter for a rate of false positives and a number of items.",
        .complexity = "O(P) for a filter of P pages of 4 KiB",
        .arguments = "key/key#0 error-rate/double capacity/integer expansion/integer=EXPANSION? "
                     "nonscaling/pure-token=NONSCALING?",
    },
    {
        .name = "bf.scandump",
        .handler = bloom::handlers::scandump,
        .arity = 3,
        .flags = kReadonly,
        .categories = kCatBloom,
        .keys = kReadKey,
        .since = "1.0.0",
        .group = "bf",
        .summary = "Reads the next chunk of a Bloom filter, for BF.LOADCHUNK.",
        .complexity = "O(N) for a chunk of N bytes, at most 512 KiB",
        .arguments = "key/key#0 iterator/integer",
    },
};
static_assert(well_formed(kBloomRecords));

}  // namespace

std::span<const CommandSpec> bloom_filters() {
  return kBloomRecords;
}

}  // namespace guccho::commands::records
