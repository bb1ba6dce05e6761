// Strings as arrays of bits: the records of the command table.
#include "node/commands/key_specs.h"
#include "node/commands/records.h"
#include "node/commands/text.h"
#include "node/types/string/commands/handlers.h"

namespace guccho::commands::records {
namespace {

// BITFIELD changes its key only with SET or INCRBY.
uint16_t key_flags_of_bitfield(std::span<const std::string_view> args) {
  for (size_t i = 2; i + 2 < args.size(); ++i) {
    if (equals_ignore_case("get", args[i])) {
      i += 2;
    } else if (equals_ignore_case("overflow", args[i])) {
      i += 1;
    } else {
      return kKeyRW | kKeyAccess | kKeyUpdate;
    }
  }
  return kKeyRO | kKeyAccess;
}

constexpr KeySpec kBitfieldKeys[] = {{.flags = kKeyRW | kKeyAccess | kKeyUpdate | kKeyVariableFlags,
                                      .index = 1,
                                      .notes = "With only GET operations, the key is just read. SET and INCRBY also "
                                               "write it.",
                                      .flags_for = key_flags_of_bitfield}};
constexpr KeySpec kBitopKeys[] = {{.flags = kKeyOW | kKeyUpdate, .index = 2},
                                  {.flags = kKeyRO | kKeyAccess, .index = 3, .last = -1}};

constexpr CommandSpec kBitmapRecords[] = {
    {
        .name = "bitcount",
        .handler = handlers::bitcount,
        .arity = -2,
        .flags = kReadonly,
        .categories = kCatBitmap,
        .keys = kReadKey,
        .since = "2.6.0",
        .group = "bitmap",
        .summary = "Counts the 1 bits in a string, or in a range of it.",
        .complexity = "O(N) for a range of N bytes",
        .history = "7.0.0 Takes `BYTE` or `BIT` as the range's unit.",
        .arguments = "key/key#0 index/block?{start/integer end/integer? index_unit/oneof@7.0.0?{byte/pure-token=BYTE "
                     "bit/pure-token=BIT}}",
    },
    {
        .name = "bitfield",
        .handler = handlers::bitfield,
        .arity = -2,
        .flags = kWrite | kDenyOom,
        .categories = kCatBitmap,
        .keys = kBitfieldKeys,
        .since = "3.2.0",
        .group = "bitmap",
        .summary = "Reads, sets and increments integers of up to 64 bits at any bit offset in a string.",
        .complexity = "O(N) for N operations, plus the bytes by which the string grows",
        .arguments =
            "key/key#0 operation/oneof?*{encoding_offset/block=GET{encoding/string offset/integer} "
            "write/block{wrap_sat_fail/oneof=OVERFLOW?{wrap/pure-token=WRAP sat/pure-token=SAT fail/pure-token=FAIL} "
            "write_operation/oneof{encoding_offset_value/block=SET{encoding/string offset/integer value/integer} "
            "encoding_offset_increment/block=INCRBY{encoding/string offset/integer increment/integer}}}}",
    },
    {
        .name = "bitfield_ro",
        .handler = handlers::bitfield_ro,
        .arity = -2,
        .flags = kReadonly | kFast,
        .categories = kCatBitmap,
        .keys = kReadKey,
        .since = "6.0.0",
        .group = "bitmap",
        .summary = "Reads integers at bit offsets as BITFIELD GET does, so that a replica can serve it.",
        .complexity = "O(N) for N operations",
        .arguments = "key/key#0 encoding_offset/block=GET?*+{encoding/string offset/integer}",
    },
    {
        .name = "bitop",
        .handler = handlers::bitop,
        .arity = -4,
        .flags = kWrite | kDenyOom,
        .categories = kCatBitmap,
        .keys = kBitopKeys,
        .spanning = Spanning::kCombine,
        .since = "2.6.0",
        .group = "bitmap",
        .summary = "Combines strings bit by bit, and replaces a key with the result.",
        .complexity = "O(K*N) for K sources, the longest of N bytes",
        .arguments = "operation/oneof{and/pure-token=AND or/pure-token=OR xor/pure-token=XOR not/pure-token=NOT "
                     "diff/pure-token=DIFF@8.2.0 diff1/pure-token=DIFF1@8.2.0 andor/pure-token=ANDOR@8.2.0 "
                     "one/pure-token=ONE@8.2.0} destkey/key#0 key/key#1*",
    },
    {
        .name = "bitpos",
        .handler = handlers::bitpos,
        .arity = -3,
        .flags = kReadonly,
        .categories = kCatBitmap,
        .keys = kReadKey,
        .since = "2.8.7",
        .group = "bitmap",
        .summary = "Finds the position of the first 0 or 1 bit in a string, or in a range of it.",
        .complexity = "O(N) for N bytes searched",
        .history = "7.0.0 Takes `BYTE` or `BIT` as the range's unit.",
        .arguments = "key/key#0 bit/integer index/block?{start/integer end_index/block?{end/integer "
                     "index_unit/oneof@7.0.0?{byte/pure-token=BYTE bit/pure-token=BIT}}}",
    },
    {
        .name = "getbit",
        .handler = handlers::getbit,
        .arity = 3,
        .flags = kReadonly | kFast,
        .categories = kCatBitmap,
        .keys = kReadKey,
        .since = "2.2.0",
        .group = "bitmap",
        .summary = "Reads one bit of a string. Bits past its end are 0.",
        .complexity = "O(1)",
        .arguments = "key/key#0 offset/integer",
    },
    {
        .name = "setbit",
        .handler = handlers::setbit,
        .arity = 4,
        .flags = kWrite | kDenyOom,
        .categories = kCatBitmap,
        .keys = kModifyKey,
        .since = "2.2.0",
        .group = "bitmap",
        .summary = "Writes one bit of a string, and returns the bit that was there. The string grows as needed.",
        .complexity = "O(1), plus the bytes by which the string grows",
        .arguments = "key/key#0 offset/integer value/integer",
    },
};
static_assert(well_formed(kBitmapRecords));

}  // namespace

std::span<const CommandSpec> bitmap() {
  return kBitmapRecords;
}

}  // namespace guccho::commands::records
