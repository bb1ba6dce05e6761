// SORT: the records of the command table.
#include "node/commands/key_specs.h"
#include "node/commands/records.h"
#include "node/types/list/commands/handlers.h"

namespace guccho::commands::records {
namespace {

constexpr KeySpec kSortedKey = {.flags = kKeyRO | kKeyAccess, .index = 1};
constexpr KeySpec kPatternKeys = {
    .flags = kKeyRO | kKeyAccess,
    .begin = KeySpec::Begin::kUnknown,
    .find = KeySpec::Find::kUnknown,
    .notes = "BY and GET make key names from the sorted elements, so these keys are known only while the command "
             "runs.",
    .reaches_beyond_slot = sort_reaches_beyond_slot};
constexpr KeySpec kStoredKey = {
    .flags = kKeyOW | kKeyUpdate,
    .begin = KeySpec::Begin::kUnknown,
    .find = KeySpec::Find::kUnknown,
    .notes = "The key that follows STORE, if there is one. STORE has no fixed place among the options."};
constexpr KeySpec kSortKeys[] = {kSortedKey, kPatternKeys, kStoredKey};
constexpr KeySpec kSortRoKeys[] = {kSortedKey, kPatternKeys};

constexpr CommandSpec kSortRecords[] = {
    {
        .name = "sort",
        .handler = handlers::sort,
        .arity = -2,
        .flags = kWrite | kDenyOom | kMovableKeys,
        .categories = kCatSet | kCatSortedSet | kCatList | kCatDangerous,
        .keys = kSortKeys,
        .spanning = Spanning::kSort,
        .since = "1.0.0",
        .group = "generic",
        .summary = "Orders the elements of a sorted set, set or list by their own values or by other keys. STORE "
                   "saves the result as a list.",
        .complexity = "O(N log N) for N elements, also with LIMIT; O(N) at most if BY turns sorting off",
        .arguments = "key/key#0 pattern/pattern#1=BY? offset_count/block=LIMIT?{offset/integer count/integer} "
                     "pattern/pattern#1=GET?*+ order/oneof?{asc/pure-token=ASC desc/pure-token=DESC} "
                     "sorting/pure-token=ALPHA? destination/key#2=STORE?",
    },
    {
        .name = "sort_ro",
        .handler = handlers::sort_ro,
        .arity = -2,
        .flags = kReadonly | kMovableKeys,
        .categories = kCatSet | kCatSortedSet | kCatList | kCatDangerous,
        .keys = kSortRoKeys,
        .spanning = Spanning::kSort,
        .since = "7.0.0",
        .group = "generic",
        .summary = "Acts as SORT without STORE, so that a replica can serve it.",
        .complexity = "O(N log N) for N elements, also with LIMIT; O(N) at most if BY turns sorting off",
        .arguments = "key/key#0 pattern/pattern#1=BY? offset_count/block=LIMIT?{offset/integer count/integer} "
                     "pattern/pattern#1=GET?*+ order/oneof?{asc/pure-token=ASC desc/pure-token=DESC} "
                     "sorting/pure-token=ALPHA?",
    },
};
static_assert(well_formed(kSortRecords));

}  // namespace

std::span<const CommandSpec> sort() {
  return kSortRecords;
}

}  // namespace guccho::commands::records
