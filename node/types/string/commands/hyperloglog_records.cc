// HyperLogLog: the records of the command table.
#include "node/commands/key_specs.h"
#include "node/commands/records.h"
#include "node/types/string/commands/handlers.h"

namespace guccho::commands::records {
namespace {

constexpr KeySpec kCountKeys[] = {
    {.flags = kKeyRW | kKeyAccess,
     .index = 1,
     .last = -1,
     .notes = "With one key, a primary caches the estimate inside the value and replicates that, so the key counts "
              "as written."}};
constexpr KeySpec kDebugKey[] = {{.flags = kKeyRW | kKeyAccess, .index = 2}};
constexpr KeySpec kMergeKeys[] = {{.flags = kKeyRW | kKeyAccess | kKeyInsert, .index = 1},
                                  {.flags = kKeyRO | kKeyAccess, .index = 2, .last = -1}};

constexpr CommandSpec kHyperloglogRecords[] = {
    {
        .name = "pfadd",
        .handler = handlers::pfadd,
        .arity = -2,
        .flags = kWrite | kDenyOom | kFast,
        .categories = kCatHyperLogLog,
        .keys = kInsertKey,
        .since = "2.8.9",
        .group = "hyperloglog",
        .summary = "Records elements in a HyperLogLog, and tells whether that changed it.",
        .complexity = "O(N) for N elements; each costs a pass over the value while it is sparse",
        .arguments = "key/key#0 element/string?*",
    },
    {
        .name = "pfcount",
        .handler = handlers::pfcount,
        .arity = -2,
        .flags = kReadonly | kMayReplicate,
        .categories = kCatHyperLogLog,
        .keys = kCountKeys,
        .spanning = Spanning::kCombine,
        .since = "2.8.9",
        .group = "hyperloglog",
        .summary = "Estimates how many distinct elements one HyperLogLog has seen, or several together.",
        .complexity = "O(1) for one key with a cached estimate; otherwise a pass over 16,384 registers for each key",
        .arguments = "key/key#0*",
    },
    {
        .name = "pfdebug",
        .handler = handlers::pfdebug,
        .arity = 3,
        .flags = kWrite | kDenyOom | kAdmin,
        .categories = kCatHyperLogLog,
        .keys = kDebugKey,
        .since = "2.8.9",
        .group = "hyperloglog",
        .doc_flags = kDocSyscmd,
        .summary = "For tests: shows a HyperLogLog's registers or encoding, or makes it dense.",
        .complexity = "At most a pass over 16,384 registers",
        .arguments = "subcommand/string key/key#0",
    },
    {
        .name = "pfmerge",
        .handler = handlers::pfmerge,
        .arity = -2,
        .flags = kWrite | kDenyOom,
        .categories = kCatHyperLogLog,
        .keys = kMergeKeys,
        .spanning = Spanning::kCombine,
        .since = "2.8.9",
        .group = "hyperloglog",
        .summary = "Folds HyperLogLogs into a destination, which then estimates their union.",
        .complexity = "A pass over 16,384 registers for each key",
        .arguments = "destkey/key#0 sourcekey/key#1*",
    },
    {
        .name = "pfselftest",
        .handler = handlers::pfselftest,
        .arity = 1,
        .flags = kAdmin,
        .categories = kCatHyperLogLog,
        .where = Where::kHome,
        .scope = Scope::kNode,
        .since = "2.8.9",
        .group = "hyperloglog",
        .doc_flags = kDocSyscmd,
        .summary = "For tests: checks that sparse and dense HyperLogLogs agree and estimate well.",
        .complexity = "A fixed, large amount of work",
    },
};
static_assert(well_formed(kHyperloglogRecords));

}  // namespace

std::span<const CommandSpec> hyperloglog() {
  return kHyperloglogRecords;
}

}  // namespace guccho::commands::records
