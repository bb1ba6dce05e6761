// Streams: the records of the command table.
#include "node/commands/key_specs.h"
#include "node/commands/records.h"
#include "node/types/stream/commands/handlers.h"

namespace guccho::commands::records {
namespace {

constexpr KeySpec kAddKey[] = {
    {.flags = kKeyRW | kKeyUpdate,
     .index = 1,
     .notes = "XADD can also trim existing entries, so it counts as an update."},
};
constexpr KeySpec kDeleteKey[] = {{.flags = kKeyRW | kKeyDelete, .index = 1}};
constexpr KeySpec kReadSecond[] = {{.flags = kKeyRO | kKeyAccess, .index = 2}};
constexpr KeySpec kInsertSecond[] = {{.flags = kKeyRW | kKeyInsert, .index = 2}};
constexpr KeySpec kUpdateSecond[] = {{.flags = kKeyRW | kKeyUpdate, .index = 2}};
constexpr KeySpec kDeleteSecond[] = {{.flags = kKeyRW | kKeyDelete, .index = 2}};

// The first half of what follows STREAMS.
constexpr KeySpec after_streams(int16_t from) {
  return {.flags = kKeyRO | kKeyAccess,
          .begin = KeySpec::Begin::kKeyword,
          .index = from,
          .keyword = "STREAMS",
          .last = -1,
          .limit = 2};
}
constexpr KeySpec kReadKeysAfterStreams[] = {after_streams(1)};
constexpr KeySpec kGroupReadKeys[] = {after_streams(4)};

constexpr CommandSpec kGroup[] = {
    {
        .name = "create",
        .handler = handlers::xgroup_create,
        .arity = -5,
        .flags = kWrite | kDenyOom,
        .categories = kCatStream,
        .keys = kInsertSecond,
        .since = "5.0.0",
        .group = "stream",
        .summary = "Adds a consumer group to a stream, to read the entries after an ID.",
        .complexity = "O(G) for a stream with G groups",
        .history = "7.0.0 Takes `entries_read`.",
        .arguments = "key/key#0 groupname/string id/oneof{id/string new_id/pure-token=$} "
                     "mkstream/pure-token=MKSTREAM? entries_read/integer=ENTRIESREAD?",
    },
    {
        .name = "createconsumer",
        .handler = handlers::xgroup_createconsumer,
        .arity = 5,
        .flags = kWrite | kDenyOom,
        .categories = kCatStream,
        .keys = kInsertSecond,
        .since = "6.2.0",
        .group = "stream",
        .summary = "Adds a consumer to a group before it has read anything.",
        .complexity = "O(C) for a group with C consumers",
        .arguments = "key/key#0 groupname/string consumername/string",
    },
    {
        .name = "delconsumer",
        .handler = handlers::xgroup_delconsumer,
        .arity = 5,
        .flags = kWrite,
        .categories = kCatStream,
        .keys = kDeleteSecond,
        .since = "5.0.0",
        .group = "stream",
        .summary = "Deletes a consumer from a group, together with its pending entries.",
        .complexity = "O(C + N log P) for C consumers, N pending entries of this one and P of the group",
        .arguments = "key/key#0 groupname/string consumername/string",
    },
    {
        .name = "destroy",
        .handler = handlers::xgroup_destroy,
        .arity = 4,
        .flags = kWrite,
        .categories = kCatStream,
        .keys = kDeleteSecond,
        .since = "5.0.0",
        .group = "stream",
        .summary = "Deletes a consumer group, together with its consumers and pending entries.",
        .complexity = "O(G+C+P) for G groups, and this group's C consumers and P pending entries",
        .arguments = "key/key#0 groupname/string",
    },
    {
        .name = "help",
        .handler = handlers::xgroup_help,
        .arity = 2,
        .flags = kLoading | kStale,
        .categories = kCatStream,
        .where = Where::kHome,
        .since = "5.0.0",
        .group = "stream",
        .summary = "Explains how to call each subcommand of XGROUP.",
        .complexity = "O(1)",
    },
    {
        .name = "setid",
        .handler = handlers::xgroup_setid,
        .arity = -5,
        .flags = kWrite,
        .categories = kCatStream,
        .keys = kUpdateSecond,
        .since = "5.0.0",
        .group = "stream",
        .summary = "Moves a consumer group's position, so that it next reads the entries after an ID.",
        .complexity = "O(log G) for a stream with G groups",
        .history = "7.0.0 Takes `entries_read`.",
        .arguments = "key/key#0 groupname/string id/oneof{id/string new_id/pure-token=$} "
                     "entries_read/integer=ENTRIESREAD?",
    },
};

constexpr CommandSpec kInfo[] = {
    {
        .name = "consumers",
        .handler = handlers::xinfo_consumers,
        .arity = 4,
        .flags = kReadonly,
        .categories = kCatStream,
        .keys = kReadSecond,
        .tips = "nondeterministic_output",
        .since = "5.0.0",
        .group = "stream",
        .summary = "Describes each consumer of a group: its pending entries and idle times.",
        .complexity = "O(C) for a group with C consumers",
        .history = "7.2.0 Each consumer has `inactive`.",
        .arguments = "key/key#0 groupname/string",
    },
    {
        .name = "groups",
        .handler = handlers::xinfo_groups,
        .arity = 3,
        .flags = kReadonly,
        .categories = kCatStream,
        .keys = kReadSecond,
        .since = "5.0.0",
        .group = "stream",
        .summary = "Describes each consumer group of a stream: its position, pending entries and lag.",
        .complexity = "O(G) for a stream with G groups",
        .history = "7.0.0 Each group has `entries-read` and `lag`.",
        .arguments = "key/key#0",
    },
    {
        .name = "help",
        .handler = handlers::xinfo_help,
        .arity = 2,
        .flags = kLoading | kStale,
        .categories = kCatStream,
        .where = Where::kHome,
        .since = "5.0.0",
        .group = "stream",
        .summary = "Explains how to call each subcommand of XINFO.",
        .complexity = "O(1)",
    },
    {
        .name = "stream",
        .handler = handlers::xinfo_stream,
        .arity = -3,
        .flags = kReadonly,
        .categories = kCatStream,
        .keys = kReadSecond,
        .since = "5.0.0",
        .group = "stream",
        .summary = "Describes a stream's length, IDs and ends. FULL adds its entries, groups and consumers.",
        .complexity = "O(1); with FULL, O(N) for N items in the reply",
        .history = "6.0.0 Takes `FULL`.\n"
                   "7.0.0 The reply has `entries-added`, `max-deleted-entry-id` and `recorded-first-entry-id`, and "
                   "each group has `entries-read` and `lag`.\n"
                   "7.2.0 Each consumer has `active-time` for its last successful read, and `seen-time` is its last "
                   "attempt.",
        .arguments = "key/key#0 full/block=FULL?{count/integer=COUNT?}",
    },
};

constexpr CommandSpec kStreamRecords[] = {
    {
        .name = "xack",
        .handler = handlers::xack,
        .arity = -4,
        .flags = kWrite | kFast,
        .categories = kCatStream,
        .keys = kUpdateKey,
        .since = "5.0.0",
        .group = "stream",
        .summary = "Acknowledges entries, so that they are no longer pending in a consumer group.",
        .complexity = "O(log P) for each ID, in a group with P pending entries",
        .arguments = "key/key#0 group/string id/string*",
    },
    {
        .name = "xackdel",
        .handler = handlers::xackdel,
        .arity = -6,
        .flags = kWrite | kFast,
        .categories = kCatStream,
        .keys = kDeleteKey,
        .since = "8.2.0",
        .group = "stream",
        .summary = "Acknowledges entries in a consumer group, and deletes them from the stream.",
        .complexity = "O(log N) for each ID, in a stream of N entries; DELREF and ACKED also check each group",
        .arguments = "key/key#0 group/string references/oneof@8.2.0?{keepref/pure-token=KEEPREF "
                     "delref/pure-token=DELREF acked/pure-token=ACKED} ids/block=IDS{numids/integer id/string*}",
    },
    {
        .name = "xadd",
        .handler = handlers::xadd,
        .arity = -5,
        .flags = kWrite | kDenyOom | kFast,
        .categories = kCatStream,
        .keys = kAddKey,
        .tips = "nondeterministic_output",
        .since = "5.0.0",
        .group = "stream",
        .summary = "Adds an entry at a stream's end, and can trim the stream's start. A missing stream is created by "
                   "default.",
        .complexity = "O(log N) for a stream of N entries, plus the cost of XTRIM if it trims",
        .history = "6.2.0 Takes `NOMKSTREAM`, `MINID` and `LIMIT`.\n"
                   "7.0.0 The ID can be `<ms>-*`, which leaves the sequence number to the node.",
        .arguments =
            "key/key#0 nomkstream/pure-token=NOMKSTREAM@6.2.0? references/oneof@8.2.0?{keepref/pure-token=KEEPREF "
            "delref/pure-token=DELREF acked/pure-token=ACKED} trim/block?{strategy/oneof{maxlen/pure-token=MAXLEN "
            "minid/pure-token=MINID@6.2.0} operator/oneof?{equal/pure-token== approximately/pure-token=~} "
            "threshold/string count/integer=LIMIT@6.2.0?} id_or_auto/oneof{auto_id/pure-token=* id/string} "
            "field_value/block*{field/string value/string}",
    },
    {
        .name = "xautoclaim",
        .handler = handlers::xautoclaim,
        .arity = -6,
        .flags = kWrite | kFast,
        .categories = kCatStream,
        .keys = kDeleteKey,
        .tips = "nondeterministic_output",
        .since = "6.2.0",
        .group = "stream",
        .summary = "Walks a group's pending entries from a cursor, and gives those that were idle long enough to one "
                   "consumer.",
        .complexity = "O(C log N) for a COUNT of C and N entries in the stream or pending",
        .history = "7.0.0 The reply also lists the pending IDs that were dropped because the stream lacks their "
                   "entries.",
        .arguments = "key/key#0 group/string consumer/string min-idle-time/string start/string count/integer=COUNT? "
                     "justid/pure-token=JUSTID?",
    },
    {
        .name = "xclaim",
        .handler = handlers::xclaim,
        .arity = -6,
        .flags = kWrite | kFast,
        .categories = kCatStream,
        .keys = kUpdateKey,
        .tips = "nondeterministic_output",
        .since = "5.0.0",
        .group = "stream",
        .summary = "Gives the named pending entries of a group to one consumer, if they were idle long enough.",
        .complexity = "O(log N) for each ID, with N entries in the stream or pending",
        .arguments = "key/key#0 group/string consumer/string min-idle-time/string id/string* ms/integer=IDLE? "
                     "unix-time-milliseconds/unix-time=TIME? count/integer=RETRYCOUNT? force/pure-token=FORCE? "
                     "justid/pure-token=JUSTID? id/string=LASTID?",
    },
    {
        .name = "xdel",
        .handler = handlers::xdel,
        .arity = -3,
        .flags = kWrite | kFast,
        .categories = kCatStream,
        .keys = kDeleteKey,
        .since = "5.0.0",
        .group = "stream",
        .summary = "Deletes stream entries by ID. Groups keep them as pending.",
        .complexity = "O(log N) for each ID, in a stream of N entries",
        .arguments = "key/key#0 id/string*",
    },
    {
        .name = "xdelex",
        .handler = handlers::xdelex,
        .arity = -5,
        .flags = kWrite | kFast,
        .categories = kCatStream,
        .keys = kDeleteKey,
        .since = "8.2.0",
        .group = "stream",
        .summary = "Deletes stream entries by ID, with a choice of what happens where groups still refer to them.",
        .complexity = "O(log N) for each ID, in a stream of N entries; DELREF and ACKED also check each group",
        .arguments = "key/key#0 references/oneof@8.2.0?{keepref/pure-token=KEEPREF delref/pure-token=DELREF "
                     "acked/pure-token=ACKED} ids/block=IDS{numids/integer id/string*}",
    },
    {
        .name = "xgroup",
        .arity = -2,
        .where = Where::kHome,
        .subcommands = kGroup,
        .scope = Scope::kNode,
        .since = "5.0.0",
        .group = "stream",
        .summary = "Groups the subcommands that manage a stream's consumer groups.",
        .complexity = "Each subcommand has its own cost",
    },
    {
        .name = "xinfo",
        .arity = -2,
        .where = Where::kHome,
        .subcommands = kInfo,
        .scope = Scope::kNode,
        .since = "5.0.0",
        .group = "stream",
        .summary = "Groups the subcommands that describe a stream and its consumers.",
        .complexity = "Each subcommand has its own cost",
    },
    {
        .name = "xlen",
        .handler = handlers::xlen,
        .arity = 2,
        .flags = kReadonly | kFast,
        .categories = kCatStream,
        .keys = kProbeKey,
        .since = "5.0.0",
        .group = "stream",
        .summary = "Counts a stream's entries.",
        .complexity = "O(1)",
        .arguments = "key/key#0",
    },
    {
        .name = "xpending",
        .handler = handlers::xpending,
        .arity = -3,
        .flags = kReadonly,
        .categories = kCatStream,
        .keys = kReadKey,
        .tips = "nondeterministic_output",
        .since = "5.0.0",
        .group = "stream",
        .summary = "Sums up or lists the entries that a group has delivered and that are not acknowledged yet.",
        .complexity = "O(C) for the summary of C consumers; for a range, O(log P + N) with P pending entries, of "
                      "which N are examined",
        .history = "6.2.0 Takes `IDLE`, and `(` before an ID to exclude it.",
        .arguments = "key/key#0 group/string filters/block?{min-idle-time/integer=IDLE@6.2.0? start/string end/string "
                     "count/integer consumer/string?}",
    },
    {
        .name = "xrange",
        .handler = handlers::xrange,
        .arity = -4,
        .flags = kReadonly,
        .categories = kCatStream,
        .keys = kReadKey,
        .since = "5.0.0",
        .group = "stream",
        .summary = "Reads a stream's entries between two IDs, oldest first.",
        .complexity = "O(log N + M) for a stream of N entries, of which M are read",
        .history = "6.2.0 Takes `(` before an ID to exclude it.",
        .arguments = "key/key#0 start/string end/string count/integer=COUNT?",
    },
    {
        .name = "xread",
        .handler = handlers::xread,
        .arity = -4,
        .flags = kReadonly | kBlocking | kMovableKeys,
        .categories = kCatStream,
        .keys = kReadKeysAfterStreams,
        .spanning = Spanning::kStreams,
        .since = "5.0.0",
        .group = "stream",
        .summary = "Reads the entries after a given ID from each named stream. With BLOCK, it waits for new ones.",
        .complexity = "O(log N + M) for each stream, with N entries of which M are read",
        .arguments = "count/integer=COUNT? milliseconds/integer=BLOCK? streams/block=STREAMS{key/key#0* id/string*}",
    },
    {
        .name = "xreadgroup",
        .handler = handlers::xreadgroup,
        .arity = -7,
        .flags = kWrite | kBlocking | kMovableKeys,
        .categories = kCatStream,
        .keys = kGroupReadKeys,
        .spanning = Spanning::kStreams,
        .since = "5.0.0",
        .group = "stream",
        .summary = "Delivers a group's new entries to one consumer, or repeats that consumer's pending ones. With "
                   "BLOCK, it waits for new ones.",
        .complexity = "O(M log N) for M delivered entries, with N in the stream or pending; CLAIM also walks the "
                      "group's pending entries",
        .arguments = "group_consumer/block=GROUP{group/string consumer/string} count/integer=COUNT? "
                     "milliseconds/integer=BLOCK? min-idle-time/integer=CLAIM? noack/pure-token=NOACK? "
                     "streams/block=STREAMS{key/key#0* id/string*}",
    },
    {
        .name = "xrevrange",
        .handler = handlers::xrevrange,
        .arity = -4,
        .flags = kReadonly,
        .categories = kCatStream,
        .keys = kReadKey,
        .since = "5.0.0",
        .group = "stream",
        .summary = "Reads a stream's entries between two IDs, newest first.",
        .complexity = "O(log N + M) for a stream of N entries, of which M are read",
        .history = "6.2.0 Takes `(` before an ID to exclude it.",
        .arguments = "key/key#0 end/string start/string count/integer=COUNT?",
    },
    {
        .name = "xsetid",
        .handler = handlers::xsetid,
        .arity = -3,
        .flags = kWrite | kDenyOom | kFast,
        .categories = kCatStream,
        .keys = kUpdateKey,
        .since = "5.0.0",
        .group = "stream",
        .summary = "Sets a stream's last ID and its counters, as when the stream is rebuilt on another server.",
        .complexity = "O(1); a lower ID also rewrites the blocks that hold deleted entries after it",
        .history = "7.0.0 Takes `entries_added` and `max_deleted_entry_id`.",
        .arguments = "key/key#0 last-id/string entries_added/integer=ENTRIESADDED@7.0.0? "
                     "max_deleted_entry_id/string=MAXDELETEDID@7.0.0?",
    },
    {
        .name = "xtrim",
        .handler = handlers::xtrim,
        .arity = -4,
        .flags = kWrite,
        .categories = kCatStream,
        .keys = kDeleteKey,
        .tips = "nondeterministic_output",
        .since = "5.0.0",
        .group = "stream",
        .summary = "Deletes a stream's oldest entries, down to a length or up to an ID.",
        .complexity = "O(B log N) for B blocks removed from a stream of N entries; DELREF and ACKED check each entry "
                      "in each group",
        .history = "6.2.0 Takes `MINID` and `LIMIT`.",
        .arguments = "key/key#0 trim/block{strategy/oneof{maxlen/pure-token=MAXLEN minid/pure-token=MINID@6.2.0} "
                     "operator/oneof?{equal/pure-token== approximately/pure-token=~} threshold/string "
                     "count/integer=LIMIT@6.2.0?} references/oneof@8.2.0?{keepref/pure-token=KEEPREF "
                     "delref/pure-token=DELREF acked/pure-token=ACKED}",
    },
};
static_assert(well_formed(kStreamRecords));

}  // namespace

std::span<const CommandSpec> stream() {
  return kStreamRecords;
}

}  // namespace guccho::commands::records
