// MIGRATE: the record of the command table.
#include "node/commands/keys/handlers.h"
#include "node/commands/records.h"

namespace guccho::commands::records {
namespace {

// find_keys() does not go by the second one, whose word may also be a password (keys.cc).
constexpr KeySpec kMigrateKeys[] = {{.flags = kKeyRW | kKeyAccess | kKeyDelete, .index = 3},
                                    {.flags = kKeyRW | kKeyAccess | kKeyDelete | kKeyIncomplete,
                                     .begin = KeySpec::Begin::kKeyword,
                                     .index = -2,
                                     .keyword = "KEYS",
                                     .last = -1}};

constexpr CommandSpec kMigrateRecords[] = {
    {
        .name = "migrate",
        .handler = handlers::migrate,
        .arity = -6,
        .flags = kWrite | kMovableKeys,
        .categories = kCatKeyspace | kCatDangerous,
        .where = Where::kHome,
        .keys = kMigrateKeys,
        .scope = Scope::kRefused,
        .traits = kSendsKeysAway,
        .tips = "nondeterministic_output",
        .since = "2.6.0",
        .group = "generic",
        .summary = "Sends keys to another server, and deletes them here unless COPY is given. Refused in MULTI, in "
                   "scripts and on the router port.",
        .complexity = "O(N) for values of N bytes in all, plus the wait for the other server",
        .history = "3.0.0 Takes `COPY` and `REPLACE`.\n"
                   "3.0.6 Takes `KEYS`.\n"
                   "4.0.7 Takes `AUTH`.\n"
                   "6.0.0 Takes `AUTH2`.",
        .arguments = "host/string port/integer key_or_empty_string/oneof{key/key#0 empty_string/pure-token=\"\"} "
                     "destination-db/integer timeout/integer copy/pure-token=COPY@3.0.0? "
                     "replace/pure-token=REPLACE@3.0.0? authentication/oneof?{password/string=AUTH@4.0.7 "
                     "username_password/block=AUTH2@6.0.0{username/string password/string}} "
                     "key/key#1=KEYS@3.0.6?*",
    },
};
static_assert(well_formed(kMigrateRecords));

}  // namespace

std::span<const CommandSpec> migrate() {
  return kMigrateRecords;
}

}  // namespace guccho::commands::records
