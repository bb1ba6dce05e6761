// Lists: the records of the command table. Facts as COMMAND and COMMAND DOCS of Redis print them.
#include "node/commands/element_move.h"
#include "node/commands/key_specs.h"
#include "node/commands/records.h"
#include "node/commands/text.h"
#include "node/types/list/commands/handlers.h"
#include "node/types/list/list_value.h"

namespace guccho::commands::records {
namespace {

template <bool kHead>
std::string_view element_at_end(const store::Entry& entry, store::IntText& scratch) {
  const store::ListView list(entry);
  return list.at(kHead ? 0 : list.size() - 1).element().text(scratch);
}

ElementMove split_list_move(std::span<const std::string_view> args, bool from_head, bool to_head) {
  return {.peek = {"LINDEX", args[1], from_head ? "0" : "-1"},
          .take = {from_head ? "LPOP" : "RPOP", args[1]},
          .put_command = to_head ? "LPUSH" : "RPUSH",
          .destination = args[2],
          .find_moved = to_head ? element_at_end<true> : element_at_end<false>};
}

ElementMove split_lmove(std::span<const std::string_view> args) {
  return split_list_move(args, equals_ignore_case("left", args[3]), equals_ignore_case("left", args[4]));
}

ElementMove split_rpoplpush(std::span<const std::string_view> args) {
  return split_list_move(args, false, true);
}

constexpr KeySpec kPopKeys[] = {{.flags = kKeyRW | kKeyAccess | kKeyDelete, .index = 1, .last = -2}};
constexpr KeySpec kPopCounted[] = {
    {.flags = kKeyRW | kKeyAccess | kKeyDelete, .index = 1, .find = KeySpec::Find::kKeynum, .first_key = 1}};
constexpr KeySpec kPopCountedSecond[] = {
    {.flags = kKeyRW | kKeyAccess | kKeyDelete, .index = 2, .find = KeySpec::Find::kKeynum, .first_key = 1}};

constexpr CommandSpec kListRecords[] = {
    {
        .name = "blmove",
        .handler = handlers::blmove,
        .arity = 6,
        .flags = kWrite | kDenyOom | kBlocking,
        .categories = kCatList,
        .keys = kMoveKeys,
        .spanning = Spanning::kElement,
        .split_move = split_lmove,
        .since = "6.2.0",
        .group = "list",
        .summary = "Pop an element from a list, push it to another list and return it; or block until one is available",
        .complexity = "O(1)",
        .arguments = "source/key#0 destination/key#1 wherefrom/oneof{left/pure-token=LEFT right/pure-token=RIGHT} "
                     "whereto/oneof{left/pure-token=LEFT right/pure-token=RIGHT} timeout/double",
    },
    {
        .name = "blmpop",
        .handler = handlers::blmpop,
        .arity = -5,
        .flags = kWrite | kBlocking | kMovableKeys,
        .categories = kCatList,
        .keys = kPopCountedSecond,
        .spanning = Spanning::kPop,
        .since = "7.0.0",
        .group = "list",
        .summary = "Pop elements from a list, or block until one is available",
        .complexity = "O(N+M) where N is the number of provided keys and M is the number of elements returned.",
        .arguments = "timeout/double numkeys/integer key/key#0* where/oneof{left/pure-token=LEFT "
                     "right/pure-token=RIGHT} count/integer=COUNT?",
    },
    {
        .name = "blpop",
        .handler = handlers::blpop,
        .arity = -3,
        .flags = kWrite | kBlocking,
        .categories = kCatList,
        .keys = kPopKeys,
        .spanning = Spanning::kPop,
        .since = "2.0.0",
        .group = "list",
        .summary = "Remove and get the first element in a list, or block until one is available",
        .complexity = "O(N) where N is the number of provided keys.",
        .history = "6.0.0 `timeout` is interpreted as a double instead of an integer.",
        .arguments = "key/key#0* timeout/double",
    },
    {
        .name = "brpop",
        .handler = handlers::brpop,
        .arity = -3,
        .flags = kWrite | kBlocking,
        .categories = kCatList,
        .keys = kPopKeys,
        .spanning = Spanning::kPop,
        .since = "2.0.0",
        .group = "list",
        .summary = "Remove and get the last element in a list, or block until one is available",
        .complexity = "O(N) where N is the number of provided keys.",
        .history = "6.0.0 `timeout` is interpreted as a double instead of an integer.",
        .arguments = "key/key#0* timeout/double",
    },
    {
        .name = "brpoplpush",
        .handler = handlers::brpoplpush,
        .arity = 4,
        .flags = kWrite | kDenyOom | kBlocking,
        .categories = kCatList,
        .keys = kMoveKeys,
        .spanning = Spanning::kElement,
        .split_move = split_rpoplpush,
        .since = "2.2.0",
        .group = "list",
        .doc_flags = kDocDeprecated,
        .deprecated_since = "6.2.0",
        .replaced_by = "`BLMOVE` with the `RIGHT` and `LEFT` arguments",
        .summary = "Pop an element from a list, push it to another list and return it; or block until one is available",
        .complexity = "O(1)",
        .history = "6.0.0 `timeout` is interpreted as a double instead of an integer.",
        .arguments = "source/key#0 destination/key#1 timeout/double",
    },
    {
        .name = "lindex",
        .handler = handlers::lindex,
        .arity = 3,
        .flags = kReadonly,
        .categories = kCatList,
        .keys = kReadKey,
        .since = "1.0.0",
        .group = "list",
        .summary = "Get an element from a list by its index",
        .complexity = "O(N) where N is the number of elements to traverse to get to the element at index. This makes "
                      "asking for the first or the last element of the list O(1).",
        .arguments = "key/key#0 index/integer",
    },
    {
        .name = "linsert",
        .handler = handlers::linsert,
        .arity = 5,
        .flags = kWrite | kDenyOom,
        .categories = kCatList,
        .keys = kInsertKey,
        .since = "2.2.0",
        .group = "list",
        .summary = "Insert an element before or after another element in a list",
        .complexity = "O(N) where N is the number of elements to traverse before seeing the value pivot. This means "
                      "that inserting somewhere on the left end on the list (head) can be considered O(1) and "
                      "inserting somewhere on the right end (tail) is O(N).",
        .arguments = "key/key#0 where/oneof{before/pure-token=BEFORE after/pure-token=AFTER} pivot/string "
                     "element/string",
    },
    {
        .name = "llen",
        .handler = handlers::llen,
        .arity = 2,
        .flags = kReadonly | kFast,
        .categories = kCatList,
        .keys = kProbeKey,
        .since = "1.0.0",
        .group = "list",
        .summary = "Get the length of a list",
        .complexity = "O(1)",
        .arguments = "key/key#0",
    },
    {
        .name = "lmove",
        .handler = handlers::lmove,
        .arity = 5,
        .flags = kWrite | kDenyOom,
        .categories = kCatList,
        .keys = kMoveKeys,
        .spanning = Spanning::kElement,
        .split_move = split_lmove,
        .since = "6.2.0",
        .group = "list",
        .summary = "Pop an element from a list, push it to another list and return it",
        .complexity = "O(1)",
        .arguments = "source/key#0 destination/key#1 wherefrom/oneof{left/pure-token=LEFT right/pure-token=RIGHT} "
                     "whereto/oneof{left/pure-token=LEFT right/pure-token=RIGHT}",
    },
    {
        .name = "lmpop",
        .handler = handlers::lmpop,
        .arity = -4,
        .flags = kWrite | kMovableKeys,
        .categories = kCatList,
        .keys = kPopCounted,
        .spanning = Spanning::kPop,
        .since = "7.0.0",
        .group = "list",
        .summary = "Pop elements from a list",
        .complexity = "O(N+M) where N is the number of provided keys and M is the number of elements returned.",
        .arguments = "numkeys/integer key/key#0* where/oneof{left/pure-token=LEFT right/pure-token=RIGHT} "
                     "count/integer=COUNT?",
    },
    {
        .name = "lpop",
        .handler = handlers::lpop,
        .arity = -2,
        .flags = kWrite | kFast,
        .categories = kCatList,
        .keys = kTakeKey,
        .since = "1.0.0",
        .group = "list",
        .summary = "Remove and get the first elements in a list",
        .complexity = "O(N) where N is the number of elements returned",
        .history = "6.2.0 Added the `count` argument.",
        .arguments = "key/key#0 count/integer@6.2.0?",
    },
    {
        .name = "lpos",
        .handler = handlers::lpos,
        .arity = -3,
        .flags = kReadonly,
        .categories = kCatList,
        .keys = kReadKey,
        .since = "6.0.6",
        .group = "list",
        .summary = "Return the index of matching elements on a list",
        .complexity = "O(N) where N is the number of elements in the list, for the average case. When searching for "
                      "elements near the head or the tail of the list, or when the MAXLEN option is provided, the "
                      "command may run in constant time.",
        .arguments = "key/key#0 element/string rank/integer=RANK? num-matches/integer=COUNT? len/integer=MAXLEN?",
    },
    {
        .name = "lpush",
        .handler = handlers::lpush,
        .arity = -3,
        .flags = kWrite | kDenyOom | kFast,
        .categories = kCatList,
        .keys = kInsertKey,
        .since = "1.0.0",
        .group = "list",
        .summary = "Prepend one or multiple elements to a list",
        .complexity = "O(1) for each element added, so O(N) to add N elements when the command is called with "
                      "multiple arguments.",
        .history = "2.4.0 Accepts multiple `element` arguments.",
        .arguments = "key/key#0 element/string*",
    },
    {
        .name = "lpushx",
        .handler = handlers::lpushx,
        .arity = -3,
        .flags = kWrite | kDenyOom | kFast,
        .categories = kCatList,
        .keys = kInsertKey,
        .since = "2.2.0",
        .group = "list",
        .summary = "Prepend an element to a list, only if the list exists",
        .complexity = "O(1) for each element added, so O(N) to add N elements when the command is called with "
                      "multiple arguments.",
        .history = "4.0.0 Accepts multiple `element` arguments.",
        .arguments = "key/key#0 element/string*",
    },
    {
        .name = "lrange",
        .handler = handlers::lrange,
        .arity = 4,
        .flags = kReadonly,
        .categories = kCatList,
        .keys = kReadKey,
        .since = "1.0.0",
        .group = "list",
        .summary = "Get a range of elements from a list",
        .complexity = "O(S+N) where S is the distance of start offset from HEAD for small lists, from nearest end "
                      "(HEAD or TAIL) for large lists; and N is the number of elements in the specified range.",
        .arguments = "key/key#0 start/integer stop/integer",
    },
    {
        .name = "lrem",
        .handler = handlers::lrem,
        .arity = 4,
        .flags = kWrite,
        .categories = kCatList,
        .keys = kShortenKey,
        .since = "1.0.0",
        .group = "list",
        .summary = "Remove elements from a list",
        .complexity = "O(N+M) where N is the length of the list and M is the number of elements removed.",
        .arguments = "key/key#0 count/integer element/string",
    },
    {
        .name = "lset",
        .handler = handlers::lset,
        .arity = 4,
        .flags = kWrite | kDenyOom,
        .categories = kCatList,
        .keys = kUpdateKey,
        .since = "1.0.0",
        .group = "list",
        .summary = "Set the value of an element in a list by its index",
        .complexity = "O(N) where N is the length of the list. Setting either the first or the last element of the "
                      "list is O(1).",
        .arguments = "key/key#0 index/integer element/string",
    },
    {
        .name = "ltrim",
        .handler = handlers::ltrim,
        .arity = 4,
        .flags = kWrite,
        .categories = kCatList,
        .keys = kShortenKey,
        .since = "1.0.0",
        .group = "list",
        .summary = "Trim a list to the specified range",
        .complexity = "O(N) where N is the number of elements to be removed by the operation.",
        .arguments = "key/key#0 start/integer stop/integer",
    },
    {
        .name = "rpop",
        .handler = handlers::rpop,
        .arity = -2,
        .flags = kWrite | kFast,
        .categories = kCatList,
        .keys = kTakeKey,
        .since = "1.0.0",
        .group = "list",
        .summary = "Remove and get the last elements in a list",
        .complexity = "O(N) where N is the number of elements returned",
        .history = "6.2.0 Added the `count` argument.",
        .arguments = "key/key#0 count/integer@6.2.0?",
    },
    {
        .name = "rpoplpush",
        .handler = handlers::rpoplpush,
        .arity = 3,
        .flags = kWrite | kDenyOom,
        .categories = kCatList,
        .keys = kMoveKeys,
        .spanning = Spanning::kElement,
        .split_move = split_rpoplpush,
        .since = "1.2.0",
        .group = "list",
        .doc_flags = kDocDeprecated,
        .deprecated_since = "6.2.0",
        .replaced_by = "`LMOVE` with the `RIGHT` and `LEFT` arguments",
        .summary = "Remove the last element in a list, prepend it to another list and return it",
        .complexity = "O(1)",
        .arguments = "source/key#0 destination/key#1",
    },
    {
        .name = "rpush",
        .handler = handlers::rpush,
        .arity = -3,
        .flags = kWrite | kDenyOom | kFast,
        .categories = kCatList,
        .keys = kInsertKey,
        .since = "1.0.0",
        .group = "list",
        .summary = "Append one or multiple elements to a list",
        .complexity = "O(1) for each element added, so O(N) to add N elements when the command is called with "
                      "multiple arguments.",
        .history = "2.4.0 Accepts multiple `element` arguments.",
        .arguments = "key/key#0 element/string*",
    },
    {
        .name = "rpushx",
        .handler = handlers::rpushx,
        .arity = -3,
        .flags = kWrite | kDenyOom | kFast,
        .categories = kCatList,
        .keys = kInsertKey,
        .since = "2.2.0",
        .group = "list",
        .summary = "Append an element to a list, only if the list exists",
        .complexity = "O(1) for each element added, so O(N) to add N elements when the command is called with "
                      "multiple arguments.",
        .history = "4.0.0 Accepts multiple `element` arguments.",
        .arguments = "key/key#0 element/string*",
    },
};
static_assert(well_formed(kListRecords));

}  // namespace

std::span<const CommandSpec> list() {
  return kListRecords;
}

}  // namespace guccho::commands::records
