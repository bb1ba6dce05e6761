// Strings: the records of the command table. Facts as COMMAND and COMMAND DOCS of Redis print them.
#include "node/commands/key_specs.h"
#include "node/commands/records.h"
#include "node/commands/text.h"
#include "node/types/string/commands/handlers.h"
#include "node/types/string/commands/string_condition.h"

namespace guccho::commands::records {
namespace {

constexpr KeySpec kGetexKeys[] = {
    {.flags = kKeyRW | kKeyAccess | kKeyUpdate, .index = 1, .notes = "RW and UPDATE because it changes the TTL"}};
constexpr KeySpec kLcsKeys[] = {{.flags = kKeyRO | kKeyAccess, .index = 1, .last = 1}};
constexpr KeySpec kMsetKeys[] = {{.flags = kKeyOW | kKeyUpdate, .index = 1, .last = -1, .step = 2}};
constexpr KeySpec kMsetexKeys[] = {
    {.flags = kKeyOW | kKeyUpdate, .index = 1, .find = KeySpec::Find::kKeynum, .step = 2, .first_key = 1}};
constexpr KeySpec kMsetnxKeys[] = {{.flags = kKeyOW | kKeyInsert, .index = 1, .last = -1, .step = 2}};

// SET reads the old value only with GET or with a condition on that value.
uint16_t key_flags_of_set(std::span<const std::string_view> args) {
  for (size_t i = 3; i < args.size(); ++i) {
    if (equals_ignore_case("get", args[i]) || StringCondition::named(args[i], {})) {
      return kKeyRW | kKeyAccess | kKeyUpdate;
    }
  }
  return kKeyOW | kKeyUpdate;
}

constexpr KeySpec kSetKeys[] = {{.flags = kKeyRW | kKeyAccess | kKeyUpdate | kKeyVariableFlags,
                                 .index = 1,
                                 .notes = "RW and ACCESS due to the optional `GET` argument",
                                 .flags_for = key_flags_of_set}};

constexpr CommandSpec kStringRecords[] = {
    {
        .name = "append",
        .handler = handlers::append,
        .arity = 3,
        .flags = kWrite | kDenyOom | kFast,
        .categories = kCatString,
        .keys = kInsertKey,
        .since = "2.0.0",
        .group = "string",
        .summary = "Append a value to a key",
        .complexity = "O(1). The amortized time complexity is O(1) assuming the appended value is small and the "
                      "already present value is of any size, since the dynamic string library used by Redis will "
                      "double the free space available on every reallocation.",
        .arguments = "key/key#0 value/string",
    },
    {
        .name = "decr",
        .handler = handlers::decr,
        .arity = 2,
        .flags = kWrite | kDenyOom | kFast,
        .categories = kCatString,
        .keys = kModifyKey,
        .since = "1.0.0",
        .group = "string",
        .summary = "Decrement the integer value of a key by one",
        .complexity = "O(1)",
        .arguments = "key/key#0",
    },
    {
        .name = "decrby",
        .handler = handlers::decrby,
        .arity = 3,
        .flags = kWrite | kDenyOom | kFast,
        .categories = kCatString,
        .keys = kModifyKey,
        .since = "1.0.0",
        .group = "string",
        .summary = "Decrement the integer value of a key by the given number",
        .complexity = "O(1)",
        .arguments = "key/key#0 decrement/integer",
    },
    {
        .name = "delex",
        .handler = handlers::delex,
        .arity = -2,
        .flags = kWrite | kFast,
        .categories = kCatString,
        .keys = kTakeKey,
        .since = "8.4.0",
        .group = "string",
        .summary = "Delete a key, if its value or digest is as given",
        .complexity = "O(N) for a value of N bytes",
        .arguments = "key/key#0 condition/oneof?{ifeq-value/string=IFEQ ifne-value/string=IFNE "
                     "ifdeq-digest/string=IFDEQ ifdne-digest/string=IFDNE}",
    },
    {
        .name = "delifeq",
        .handler = handlers::delifeq,
        .arity = 3,
        .flags = kWrite | kFast,
        .categories = kCatString,
        .keys = kTakeKey,
        .since = "9.0.0",
        .group = "string",
        .summary = "Delete a key if its string value is the given one",
        .complexity = "O(1)",
        .arguments = "key/key#0 value/string",
    },
    {
        .name = "digest",
        .handler = handlers::digest,
        .arity = 2,
        .flags = kReadonly | kFast,
        .categories = kCatString,
        .keys = kReadKey,
        .since = "8.4.0",
        .group = "string",
        .summary = "Get the XXH3 hash of a string",
        .complexity = "O(N) for a value of N bytes",
        .arguments = "key/key#0",
    },
    {
        .name = "get",
        .handler = handlers::get,
        .arity = 2,
        .flags = kReadonly | kFast,
        .categories = kCatString,
        .keys = kReadKey,
        .since = "1.0.0",
        .group = "string",
        .summary = "Get the value of a key",
        .complexity = "O(1)",
        .arguments = "key/key#0",
    },
    {
        .name = "getdel",
        .handler = handlers::getdel,
        .arity = 2,
        .flags = kWrite | kFast,
        .categories = kCatString,
        .keys = kTakeKey,
        .since = "6.2.0",
        .group = "string",
        .summary = "Get the value of a key and delete the key",
        .complexity = "O(1)",
        .arguments = "key/key#0",
    },
    {
        .name = "getex",
        .handler = handlers::getex,
        .arity = -2,
        .flags = kWrite | kFast,
        .categories = kCatString,
        .keys = kGetexKeys,
        .since = "6.2.0",
        .group = "string",
        .summary = "Get the value of a key and optionally set its expiration",
        .complexity = "O(1)",
        .arguments =
            "key/key#0 expiration/oneof?{seconds/integer=EX milliseconds/integer=PX unix-time-seconds/unix-time=EXAT "
            "unix-time-milliseconds/unix-time=PXAT persist/pure-token=PERSIST}",
    },
    {
        .name = "getrange",
        .handler = handlers::getrange,
        .arity = 4,
        .flags = kReadonly,
        .categories = kCatString,
        .keys = kReadKey,
        .since = "2.4.0",
        .group = "string",
        .summary = "Get a substring of the string stored at a key",
        .complexity = "O(N) where N is the length of the returned string. The complexity is ultimately determined by "
                      "the returned length, but because creating a substring from an existing string is very cheap, it "
                      "can be considered O(1) for small strings.",
        .arguments = "key/key#0 start/integer end/integer",
    },
    {
        .name = "getset",
        .handler = handlers::getset,
        .arity = 3,
        .flags = kWrite | kDenyOom | kFast,
        .categories = kCatString,
        .keys = kModifyKey,
        .since = "1.0.0",
        .group = "string",
        .doc_flags = kDocDeprecated,
        .deprecated_since = "6.2.0",
        .replaced_by = "`SET` with the `!GET` argument",
        .summary = "Set the string value of a key and return its old value",
        .complexity = "O(1)",
        .arguments = "key/key#0 value/string",
    },
    {
        .name = "incr",
        .handler = handlers::incr,
        .arity = 2,
        .flags = kWrite | kDenyOom | kFast,
        .categories = kCatString,
        .keys = kModifyKey,
        .since = "1.0.0",
        .group = "string",
        .summary = "Increment the integer value of a key by one",
        .complexity = "O(1)",
        .arguments = "key/key#0",
    },
    {
        .name = "incrby",
        .handler = handlers::incrby,
        .arity = 3,
        .flags = kWrite | kDenyOom | kFast,
        .categories = kCatString,
        .keys = kModifyKey,
        .since = "1.0.0",
        .group = "string",
        .summary = "Increment the integer value of a key by the given amount",
        .complexity = "O(1)",
        .arguments = "key/key#0 increment/integer",
    },
    {
        .name = "incrbyfloat",
        .handler = handlers::incrbyfloat,
        .arity = 3,
        .flags = kWrite | kDenyOom | kFast,
        .categories = kCatString,
        .keys = kModifyKey,
        .since = "2.6.0",
        .group = "string",
        .summary = "Increment the float value of a key by the given amount",
        .complexity = "O(1)",
        .arguments = "key/key#0 increment/double",
    },
    {
        .name = "lcs",
        .handler = handlers::lcs,
        .arity = -3,
        .flags = kReadonly,
        .categories = kCatString,
        .keys = kLcsKeys,
        .spanning = Spanning::kCombine,
        .since = "7.0.0",
        .group = "string",
        .summary = "Find longest common substring",
        .complexity = "O(N*M) where N and M are the lengths of s1 and s2, respectively",
        .arguments = "key1/key#0 key2/key#0 len/pure-token=LEN? idx/pure-token=IDX? len/integer=MINMATCHLEN? "
                     "withmatchlen/pure-token=WITHMATCHLEN?",
    },
    {
        .name = "mget",
        .handler = handlers::mget,
        .arity = -2,
        .flags = kReadonly | kFast,
        .categories = kCatString,
        .keys = kReadKeys,
        .scope = Scope::kEachKey,
        .spanning = Spanning::kByKey,
        .fanout = Fanout::kValues,
        .tips = "request_policy:multi_shard",
        .since = "1.0.0",
        .group = "string",
        .summary = "Get the values of all the given keys",
        .complexity = "O(N) where N is the number of keys to retrieve.",
        .arguments = "key/key#0*",
    },
    {
        .name = "mset",
        .handler = handlers::mset,
        .arity = -3,
        .flags = kWrite | kDenyOom,
        .categories = kCatString,
        .keys = kMsetKeys,
        .scope = Scope::kEachKey,
        .spanning = Spanning::kByKey,
        .fanout = Fanout::kOk,
        .for_one_key = "SET",
        .tips = "request_policy:multi_shard response_policy:all_succeeded",
        .since = "1.0.1",
        .group = "string",
        .summary = "Set multiple keys to multiple values",
        .complexity = "O(N) where N is the number of keys to set.",
        .arguments = "key_value/block*{key/key#0 value/string}",
    },
    {
        .name = "msetex",
        .handler = handlers::msetex,
        .arity = -4,
        .flags = kWrite | kDenyOom,
        .categories = kCatString,
        .keys = kMsetexKeys,
        .spanning = Spanning::kSetTogether,
        .tips = "request_policy:multi_shard response_policy:all_succeeded",
        .since = "8.4.0",
        .group = "string",
        .summary = "Set several keys with one expiry",
        .complexity = "O(N) for N keys",
        .arguments =
            "numkeys/integer data/block*{key/key#0 value/string} condition/oneof?{nx/pure-token=NX xx/pure-token=XX} "
            "expiration/oneof?{seconds/integer=EX milliseconds/integer=PX unix-time-seconds/unix-time=EXAT "
            "unix-time-milliseconds/unix-time=PXAT keepttl/pure-token=KEEPTTL}",
    },
    {
        .name = "msetnx",
        .handler = handlers::msetnx,
        .arity = -3,
        .flags = kWrite | kDenyOom,
        .categories = kCatString,
        .keys = kMsetnxKeys,
        .spanning = Spanning::kSetTogether,
        .for_one_key = "SET",
        .tips = "request_policy:multi_shard response_policy:agg_min",
        .since = "1.0.1",
        .group = "string",
        .summary = "Set multiple keys to multiple values, only if none of the keys exist",
        .complexity = "O(N) where N is the number of keys to set.",
        .arguments = "key_value/block*{key/key#0 value/string}",
    },
    {
        .name = "psetex",
        .handler = handlers::psetex,
        .arity = 4,
        .flags = kWrite | kDenyOom,
        .categories = kCatString,
        .keys = kOverwriteKey,
        .since = "2.6.0",
        .group = "string",
        .summary = "Set the value and expiration in milliseconds of a key",
        .complexity = "O(1)",
        .arguments = "key/key#0 milliseconds/integer value/string",
    },
    {
        .name = "set",
        .handler = handlers::set,
        .arity = -3,
        .flags = kWrite | kDenyOom,
        .categories = kCatString,
        .keys = kSetKeys,
        .traits = kShort,
        .since = "1.0.0",
        .group = "string",
        .summary = "Set the string value of a key",
        .complexity = "O(1)",
        .history = "2.6.12 Added the `EX`, `PX`, `NX` and `XX` options.\n"
                   "6.0.0 Added the `KEEPTTL` option.\n"
                   "6.2.0 Added the `GET`, `EXAT` and `PXAT` option.\n"
                   "7.0.0 Allowed the `NX` and `GET` options to be used together.\n"
                   "8.1.0 Added the `IFEQ` option.",
        .arguments =
            "key/key#0 value/string condition/oneof@2.6.12?{nx/pure-token=NX xx/pure-token=XX "
            "comparison-value/string=IFEQ@8.1.0 ifne-value/string=IFNE@8.4.0 ifdeq-digest/string=IFDEQ@8.4.0 "
            "ifdne-digest/string=IFDNE@8.4.0} get/pure-token=GET@6.2.0? expiration/oneof?{seconds/integer=EX@2.6.12 "
            "milliseconds/integer=PX@2.6.12 unix-time-seconds/unix-time=EXAT@6.2.0 "
            "unix-time-milliseconds/unix-time=PXAT@6.2.0 keepttl/pure-token=KEEPTTL@6.0.0}",
    },
    {
        .name = "setex",
        .handler = handlers::setex,
        .arity = 4,
        .flags = kWrite | kDenyOom,
        .categories = kCatString,
        .keys = kOverwriteKey,
        .since = "2.0.0",
        .group = "string",
        .summary = "Set the value and expiration of a key",
        .complexity = "O(1)",
        .arguments = "key/key#0 seconds/integer value/string",
    },
    {
        .name = "setnx",
        .handler = handlers::setnx,
        .arity = 3,
        .flags = kWrite | kDenyOom | kFast,
        .categories = kCatString,
        .keys = kCreateKey,
        .since = "1.0.0",
        .group = "string",
        .summary = "Set the value of a key, only if the key does not exist",
        .complexity = "O(1)",
        .arguments = "key/key#0 value/string",
    },
    {
        .name = "setrange",
        .handler = handlers::setrange,
        .arity = 4,
        .flags = kWrite | kDenyOom,
        .categories = kCatString,
        .keys = kUpdateKey,
        .since = "2.2.0",
        .group = "string",
        .summary = "Overwrite part of a string at key starting at the specified offset",
        .complexity = "O(1), not counting the time taken to copy the new string in place. Usually, this string is very "
                      "small so the amortized complexity is O(1). Otherwise, complexity is O(M) with M being the "
                      "length of the value argument.",
        .arguments = "key/key#0 offset/integer value/string",
    },
    {
        .name = "strlen",
        .handler = handlers::strlen,
        .arity = 2,
        .flags = kReadonly | kFast,
        .categories = kCatString,
        .keys = kProbeKey,
        .since = "2.2.0",
        .group = "string",
        .summary = "Get the length of the value stored in a key",
        .complexity = "O(1)",
        .arguments = "key/key#0",
    },
    {
        .name = "substr",
        .handler = handlers::substr,
        .arity = 4,
        .flags = kReadonly,
        .categories = kCatString,
        .keys = kReadKey,
        .since = "1.0.0",
        .group = "string",
        .doc_flags = kDocDeprecated,
        .deprecated_since = "2.0.0",
        .replaced_by = "`GETRANGE`",
        .summary = "Get a substring of the string stored at a key",
        .complexity = "O(N) where N is the length of the returned string. The complexity is ultimately determined by "
                      "the returned length, but because creating a substring from an existing string is very cheap, it "
                      "can be considered O(1) for small strings.",
        .arguments = "key/key#0 start/integer end/integer",
    },
};
static_assert(well_formed(kStringRecords));

}  // namespace

std::span<const CommandSpec> string() {
  return kStringRecords;
}

}  // namespace guccho::commands::records
