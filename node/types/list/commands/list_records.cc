// Lists: the records of the command table.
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
        .summary = "Acts as LMOVE, but waits up to a timeout while the source list is missing.",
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
        .summary = "Acts as LMPOP, but waits up to a timeout while all of the lists are missing.",
        .complexity = "O(K+N) for K named keys and N elements taken",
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
        .summary = "Takes the head of the first named list that exists, or waits up to a timeout for one.",
        .complexity = "O(K) for K named keys",
        .history = "6.0.0 The `timeout` can have a fraction.",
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
        .summary = "Takes the tail of the first named list that exists, or waits up to a timeout for one.",
        .complexity = "O(K) for K named keys",
        .history = "6.0.0 The `timeout` can have a fraction.",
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
        .replaced_by = "`BLMOVE ... RIGHT LEFT`",
        .summary = "Acts as RPOPLPUSH, but waits up to a timeout while the source list is missing.",
        .complexity = "O(1)",
        .history = "6.0.0 The `timeout` can have a fraction.",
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
        .summary = "Reads the list element at an index. A negative index counts from the tail.",
        .complexity = "O(B+E) for B blocks between the nearer end and the index, and E elements in a block",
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
        .summary = "Puts an element into a list, before or after the first one that equals a pivot.",
        .complexity = "O(N) for N elements up to the pivot",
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
        .summary = "Counts a list's elements.",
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
        .summary = "Takes an element from one end of a list, pushes it onto one end of another list or the same, and "
                   "returns it.",
        .complexity = "O(1)",
        .arguments = "source/key#0 destination/key#1 wherefrom/oneof{left/pure-token=LEFT right/pure-token=RIGHT} "
                     "whereto/oneof{left/pure-token=LEFT right/pure-token=RIGHT}",
    },
    {
        .name = "lmovem",
        .handler = handlers::lmovem,
        .arity = -5,
        .flags = kWrite | kDenyOom,
        .categories = kCatList,
        .keys = kMoveKeys,
        .spanning = Spanning::kElements,
        .since = "8.10.0",
        .group = "list",
        .summary = "Takes several elements from one end of a list, pushes them onto one end of another list or the same, and "
                   "returns them.",
        .complexity = "O(N) for N elements",
        .arguments = "source/key#0 destination/key#1 wherefrom/oneof{left/pure-token=LEFT right/pure-token=RIGHT} "
                     "whereto/oneof{left/pure-token=LEFT right/pure-token=RIGHT} how-many/block?{selector/oneof{"
                     "count/integer=COUNT exactly/integer=EXACTLY} ordering/oneof{obo/pure-token=OBO bulk/pure-token=BULK}}",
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
        .summary = "Takes up to `count` elements from one end of the first named list that exists.",
        .complexity = "O(K+N) for K named keys and N elements taken",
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
        .summary = "Takes one element, or up to `count`, from a list's head.",
        .complexity = "O(N) for N elements taken",
        .history = "6.2.0 Takes `count`.",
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
        .summary = "Finds the indexes at which a list has a given element.",
        .complexity = "O(N) for N elements compared, which MAXLEN limits",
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
        .summary = "Pushes elements onto a list's head, one after the other. A missing list is created.",
        .complexity = "O(N) amortised for N new elements",
        .history = "2.4.0 Takes several elements.",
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
        .summary = "Pushes elements onto a list's head, but creates no list.",
        .complexity = "O(N) amortised for N new elements",
        .history = "4.0.0 Takes several elements.",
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
        .summary = "Reads a list's elements between two indexes, both included.",
        .complexity = "O(B+N) for B blocks between the nearer end and the start, and N elements in the reply",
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
        .summary = "Deletes elements that equal a value from a list: all, or up to `count` from one end.",
        .complexity = "O(N) for a list of N elements",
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
        .summary = "Replaces the list element at an index.",
        .complexity = "O(B+E) for B blocks between the nearer end and the index, and E elements in a block",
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
        .summary = "Cuts a list down to the elements between two indexes, both included.",
        .complexity = "O(N) at most, for N elements removed",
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
        .summary = "Takes one element, or up to `count`, from a list's tail.",
        .complexity = "O(N) for N elements taken",
        .history = "6.2.0 Takes `count`.",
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
        .replaced_by = "`LMOVE ... RIGHT LEFT`",
        .summary = "Takes a list's tail element, pushes it onto the head of another list or the same, and returns it.",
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
        .summary = "Pushes elements onto a list's tail, one after the other. A missing list is created.",
        .complexity = "O(N) amortised for N new elements",
        .history = "2.4.0 Takes several elements.",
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
        .summary = "Pushes elements onto a list's tail, but creates no list.",
        .complexity = "O(N) amortised for N new elements",
        .history = "4.0.0 Takes several elements.",
        .arguments = "key/key#0 element/string*",
    },
};
static_assert(well_formed(kListRecords));

}  // namespace

std::span<const CommandSpec> list() {
  return kListRecords;
}

}  // namespace guccho::commands::records
