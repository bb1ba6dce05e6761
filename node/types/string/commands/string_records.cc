// Strings: the records of the command table.
#include "node/commands/key_specs.h"
#include "node/commands/records.h"
#include "node/commands/text.h"
#include "node/types/string/commands/handlers.h"
#include "node/types/string/commands/string_condition.h"

namespace guccho::commands::records {
namespace {

constexpr KeySpec kGetexKeys[] = {
    {.flags = kKeyRW | kKeyAccess | kKeyUpdate,
     .index = 1,
     .notes = "The key counts as written, because GETEX can change its expiry."}};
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
                                 .notes = "SET reads the old value only with GET, or with a condition on that value.",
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
        .summary = "Adds bytes at a string's end, and returns the new length. A missing key counts as empty.",
        .complexity = "O(N) amortised for N new bytes",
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
        .summary = "Subtracts 1 from the integer in a string. A missing key counts as 0.",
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
        .summary = "Subtracts an amount from the integer in a string. A missing key counts as 0.",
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
        .summary = "Deletes a key, on request only if its string or that string's digest equals, or differs from, a "
                   "given one.",
        .complexity = "O(1) without a condition; with one, O(N) for a string of N bytes",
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
        .summary = "Deletes a key only if its string equals a given one.",
        .complexity = "O(N) for a string of N bytes",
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
        .summary = "Computes a string's 64-bit XXH3 hash in hexadecimal, for the conditions of SET and DELEX.",
        .complexity = "O(N) for a string of N bytes",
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
        .summary = "Reads the string at a key, or null if the key is missing.",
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
        .summary = "Reads the string at a key, and then deletes the key.",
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
        .summary = "Reads the string at a key, and can set or clear the key's expiry.",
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
        .summary = "Reads a string's bytes between two offsets, both included.",
        .complexity = "O(N) for a reply of N bytes",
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
        .replaced_by = "`SET ... GET`",
        .summary = "Replaces the string at a key, and returns the one that was there.",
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
        .summary = "Adds 1 to the integer in a string. A missing key counts as 0.",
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
        .summary = "Adds an amount to the integer in a string. A missing key counts as 0.",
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
        .summary = "Adds a floating-point amount to the number in a string. A missing key counts as 0.",
        .complexity = "O(1)",
        .arguments = "key/key#0 increment/double",
    },
    {
        .name = "increx",
        .handler = handlers::increx,
        .arity = -2,
        .flags = kWrite | kDenyOom | kFast,
        .categories = kCatString,
        .keys = kModifyKey,
        .since = "8.8.0",
        .group = "string",
        .summary = "Adds to the number in a string within bounds, and can set its expiry. Returns the number and the change.",
        .complexity = "O(1)",
        .arguments = "key/key#0 increment/oneof?{float/double=BYFLOAT integer/integer=BYINT} saturate/pure-token=SATURATE? "
                     "lowerbound/string=LBOUND? upperbound/string=UBOUND? expiration/oneof?{seconds/integer=EX "
                     "milliseconds/integer=PX unix-time-seconds/unix-time=EXAT unix-time-milliseconds/unix-time=PXAT "
                     "persist/pure-token=PERSIST} enx/pure-token=ENX?",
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
        .summary = "Computes the longest subsequence that two strings share, or its length or positions.",
        .complexity = "O(N*M) in time and memory, for strings of N and M bytes",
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
        .summary = "Reads the strings at several keys, with null where a key is missing or of another type.",
        .complexity = "O(N) for N named keys",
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
        .summary = "Writes strings to several keys as one atomic step.",
        .complexity = "O(N) for N named keys",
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
        .summary = "Writes strings to several keys with one expiry, on request only if all or none of the keys exist.",
        .complexity = "O(N) for N named keys",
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
        .summary = "Writes strings to several keys as one atomic step, unless any of the keys exists.",
        .complexity = "O(N) for N named keys",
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
        .summary = "Writes a string to a key that expires after a number of milliseconds.",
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
        .summary = "Writes a string to a key, in place of a value of any type. Options add a condition or an expiry, "
                   "or return the old string.",
        .complexity = "O(1); a condition on the old string or its digest reads that string",
        .history = "2.6.12 Takes `EX`, `PX`, `NX` and `XX`.\n"
                   "6.0.0 Takes `KEEPTTL`.\n"
                   "6.2.0 Takes `GET`, `EXAT` and `PXAT`.\n"
                   "7.0.0 Takes `NX` together with `GET`.\n"
                   "8.1.0 Takes `IFEQ`.",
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
        .summary = "Writes a string to a key that expires after a number of seconds.",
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
        .summary = "Writes a string to a key, unless the key exists.",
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
        .summary = "Writes bytes into a string at an offset, and fills any gap with zero bytes.",
        .complexity = "O(N) amortised for N bytes written, including the gap",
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
        .summary = "Tells how many bytes a string has.",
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
        .summary = "Older name of GETRANGE.",
        .complexity = "O(N) for a reply of N bytes",
        .arguments = "key/key#0 start/integer end/integer",
    },
};
static_assert(well_formed(kStringRecords));

}  // namespace

std::span<const CommandSpec> string() {
  return kStringRecords;
}

}  // namespace guccho::commands::records
