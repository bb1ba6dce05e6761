// The records of the FT.SUG commands. `since` is the version of Redis' module.
#include "node/commands/key_specs.h"
#include "node/commands/records.h"
#include "node/types/suggestions/commands/handlers.h"

namespace guccho::commands::records {
namespace {

constexpr CommandSpec kSuggestionRecords[] = {
    {
        .name = "ft.sugadd",
        .handler = suggestions::handlers::sugadd,
        .arity = -4,
        .flags = kWrite | kDenyOom,
        .categories = kCatSearch,
        .keys = kUpdateKey,
        .since = "1.0.0",
        .group = "suggestion",
        .summary = "Stores a text with its score in a dictionary of suggestions, and counts the dictionary.",
        .complexity = "O(log N) for N suggestions",
        .arguments = "key/key#0 string/string score/double incr/pure-token=INCR? payload/string=PAYLOAD?",
    },
    {
        .name = "ft.sugdel",
        .handler = suggestions::handlers::sugdel,
        .arity = 3,
        .flags = kWrite,
        .categories = kCatSearch,
        .keys = kShortenKey,
        .since = "1.0.0",
        .group = "suggestion",
        .summary = "Takes one text out of a dictionary of suggestions.",
        .complexity = "O(log N) for N suggestions",
        .arguments = "key/key#0 string/string",
    },
    {
        .name = "ft.sugget",
        .handler = suggestions::handlers::sugget,
        .arity = -3,
        .flags = kReadonly,
        .categories = kCatSearch,
        .keys = kReadKey,
        .since = "1.0.0",
        .group = "suggestion",
        .summary = "Finds the best texts of a dictionary that begin with a prefix.",
        .complexity = "About O(M log N) for the best M of N suggestions; FUZZY adds a search for each edit",
        .arguments = "key/key#0 prefix/string fuzzy/pure-token=FUZZY? withscores/pure-token=WITHSCORES? "
                     "withpayloads/pure-token=WITHPAYLOADS? max/integer=MAX? trim/pure-token=TRIM?",
    },
    {
        .name = "ft.suglen",
        .handler = suggestions::handlers::suglen,
        .arity = 2,
        .flags = kReadonly | kFast,
        .categories = kCatSearch,
        .keys = kProbeKey,
        .since = "1.0.0",
        .group = "suggestion",
        .summary = "Counts the texts in a dictionary of suggestions.",
        .complexity = "O(1)",
        .arguments = "key/key#0",
    },
};
static_assert(well_formed(kSuggestionRecords));

}  // namespace

std::span<const CommandSpec> suggestion_dictionaries() {
  return kSuggestionRecords;
}

}  // namespace guccho::commands::records
