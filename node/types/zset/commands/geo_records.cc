// Geographic indexes: the records of the command table.
#include "node/commands/key_specs.h"
#include "node/commands/records.h"
#include "node/types/zset/commands/handlers.h"

namespace guccho::commands::records {
namespace {

constexpr KeySpec kGeoradiusKeys[] = {
    {.flags = kKeyRO | kKeyAccess, .index = 1},
    {.flags = kKeyOW | kKeyUpdate, .begin = KeySpec::Begin::kKeyword, .index = 6, .keyword = "STORE"},
    {.flags = kKeyOW | kKeyUpdate, .begin = KeySpec::Begin::kKeyword, .index = 6, .keyword = "STOREDIST"}};
constexpr KeySpec kGeoradiusbymemberKeys[] = {
    {.flags = kKeyRO | kKeyAccess, .index = 1},
    {.flags = kKeyOW | kKeyUpdate, .begin = KeySpec::Begin::kKeyword, .index = 5, .keyword = "STORE"},
    {.flags = kKeyOW | kKeyUpdate, .begin = KeySpec::Begin::kKeyword, .index = 5, .keyword = "STOREDIST"}};
constexpr KeySpec kGeosearchstoreKeys[] = {{.flags = kKeyOW | kKeyUpdate, .index = 1},
                                           {.flags = kKeyRO | kKeyAccess, .index = 2}};

constexpr CommandSpec kGeoRecords[] = {
    {
        .name = "geoadd",
        .handler = handlers::geoadd,
        .arity = -5,
        .flags = kWrite | kDenyOom,
        .categories = kCatGeo,
        .keys = kUpdateKey,
        .since = "3.2.0",
        .group = "geo",
        .summary = "Puts members into a sorted set, with a longitude and a latitude encoded as each one's score.",
        .complexity = "O(log N) for each named member, in a sorted set of N; O(N) while it is packed",
        .history = "6.2.0 Takes `NX`, `XX` and `CH`.",
        .arguments = "key/key#0 condition/oneof@6.2.0?{nx/pure-token=NX xx/pure-token=XX} change/pure-token=CH@6.2.0? "
                     "longitude_latitude_member/block*{longitude/double latitude/double member/string}",
    },
    {
        .name = "geodist",
        .handler = handlers::geodist,
        .arity = -4,
        .flags = kReadonly,
        .categories = kCatGeo,
        .keys = kReadKey,
        .since = "3.2.0",
        .group = "geo",
        .summary = "Measures how far apart two members' positions are on the globe.",
        .complexity = "O(1); a linear search while the sorted set is packed",
        .arguments = "key/key#0 member1/string member2/string unit/oneof?{m/pure-token=M km/pure-token=KM "
                     "ft/pure-token=FT mi/pure-token=MI}",
    },
    {
        .name = "geohash",
        .handler = handlers::geohash,
        .arity = -2,
        .flags = kReadonly,
        .categories = kCatGeo,
        .keys = kReadKey,
        .since = "3.2.0",
        .group = "geo",
        .summary = "Gives each named member's position as a geohash of 11 characters.",
        .complexity = "O(M) for M named members; each is a linear search while the sorted set is packed",
        .arguments = "key/key#0 member/string*",
    },
    {
        .name = "geopos",
        .handler = handlers::geopos,
        .arity = -2,
        .flags = kReadonly,
        .categories = kCatGeo,
        .keys = kReadKey,
        .since = "3.2.0",
        .group = "geo",
        .summary = "Gives each named member's longitude and latitude.",
        .complexity = "O(M) for M named members; each is a linear search while the sorted set is packed",
        .arguments = "key/key#0 member/string*",
    },
    {
        .name = "georadius",
        .handler = handlers::georadius,
        .arity = -6,
        .flags = kWrite | kDenyOom | kMovableKeys,
        .categories = kCatGeo,
        .keys = kGeoradiusKeys,
        .spanning = Spanning::kCombine,
        .since = "3.2.0",
        .group = "geo",
        .doc_flags = kDocDeprecated,
        .deprecated_since = "6.2.0",
        .replaced_by = "`GEOSEARCH ... BYRADIUS`, or `GEOSEARCHSTORE` to store",
        .summary = "Finds the members within a radius of a point, and returns or stores them.",
        .complexity = "O(log N + C + M log M) for N members, C of them in the grid cells that cover the area, and M "
                      "matches to sort",
        .history = "6.2.0 `COUNT` takes `ANY`.\n"
                   "7.0.0 The unit can be in upper case.",
        .arguments =
            "key/key#0 longitude/double latitude/double radius/double unit/oneof{m/pure-token=M km/pure-token=KM "
            "ft/pure-token=FT mi/pure-token=MI} withcoord/pure-token=WITHCOORD? withdist/pure-token=WITHDIST? "
            "withhash/pure-token=WITHHASH? count/block?{count/integer=COUNT any/pure-token=ANY@6.2.0?} "
            "order/oneof?{asc/pure-token=ASC desc/pure-token=DESC} key/key#1=STORE? key/key#2=STOREDIST?",
    },
    {
        .name = "georadius_ro",
        .handler = handlers::georadius_ro,
        .arity = -6,
        .flags = kReadonly,
        .categories = kCatGeo,
        .keys = kReadKey,
        .since = "3.2.10",
        .group = "geo",
        .doc_flags = kDocDeprecated,
        .deprecated_since = "6.2.0",
        .replaced_by = "`GEOSEARCH ... BYRADIUS`",
        .summary = "Acts as GEORADIUS without storing, so that a replica can serve it.",
        .complexity = "O(log N + C + M log M) for N members, C of them in the grid cells that cover the area, and M "
                      "matches to sort",
        .history = "6.2.0 `COUNT` takes `ANY`.",
        .arguments = "key/key#0 longitude/double latitude/double radius/double unit/oneof{m/pure-token=M "
                     "km/pure-token=KM ft/pure-token=FT mi/pure-token=MI} withcoord/pure-token=WITHCOORD? "
                     "withdist/pure-token=WITHDIST? withhash/pure-token=WITHHASH? count/block?{count/integer=COUNT "
                     "any/pure-token=ANY@6.2.0?} order/oneof?{asc/pure-token=ASC desc/pure-token=DESC}",
    },
    {
        .name = "georadiusbymember",
        .handler = handlers::georadiusbymember,
        .arity = -5,
        .flags = kWrite | kDenyOom | kMovableKeys,
        .categories = kCatGeo,
        .keys = kGeoradiusbymemberKeys,
        .spanning = Spanning::kCombine,
        .since = "3.2.0",
        .group = "geo",
        .doc_flags = kDocDeprecated,
        .deprecated_since = "6.2.0",
        .replaced_by = "`GEOSEARCH ... FROMMEMBER ... BYRADIUS`, or `GEOSEARCHSTORE` to store",
        .summary = "Finds the members within a radius of another member, and returns or stores them.",
        .complexity = "O(log N + C + M log M) for N members, C of them in the grid cells that cover the area, and M "
                      "matches to sort",
        .history = "7.0.0 The unit can be in upper case.",
        .arguments = "key/key#0 member/string radius/double unit/oneof{m/pure-token=M km/pure-token=KM "
                     "ft/pure-token=FT mi/pure-token=MI} withcoord/pure-token=WITHCOORD? withdist/pure-token=WITHDIST? "
                     "withhash/pure-token=WITHHASH? count/block?{count/integer=COUNT any/pure-token=ANY?} "
                     "order/oneof?{asc/pure-token=ASC desc/pure-token=DESC} key/key#1=STORE? key/key#2=STOREDIST?",
    },
    {
        .name = "georadiusbymember_ro",
        .handler = handlers::georadiusbymember_ro,
        .arity = -5,
        .flags = kReadonly,
        .categories = kCatGeo,
        .keys = kReadKey,
        .since = "3.2.10",
        .group = "geo",
        .doc_flags = kDocDeprecated,
        .deprecated_since = "6.2.0",
        .replaced_by = "`GEOSEARCH ... FROMMEMBER ... BYRADIUS`",
        .summary = "Acts as GEORADIUSBYMEMBER without storing, so that a replica can serve it.",
        .complexity = "O(log N + C + M log M) for N members, C of them in the grid cells that cover the area, and M "
                      "matches to sort",
        .arguments = "key/key#0 member/string radius/double unit/oneof{m/pure-token=M km/pure-token=KM "
                     "ft/pure-token=FT mi/pure-token=MI} withcoord/pure-token=WITHCOORD? withdist/pure-token=WITHDIST? "
                     "withhash/pure-token=WITHHASH? count/block?{count/integer=COUNT any/pure-token=ANY?} "
                     "order/oneof?{asc/pure-token=ASC desc/pure-token=DESC}",
    },
    {
        .name = "geosearch",
        .handler = handlers::geosearch,
        .arity = -7,
        .flags = kReadonly,
        .categories = kCatGeo,
        .keys = kReadKey,
        .since = "6.2.0",
        .group = "geo",
        .summary = "Finds the members whose positions lie in a circle, a box or a polygon.",
        .complexity = "O(log N + C + M log M) for N members, C of them in the grid cells that cover the area, and M "
                      "matches to sort",
        .history = "7.0.0 The unit can be in upper case.",
        .arguments =
            "key/key#0 from/oneof?{member/string=FROMMEMBER longitude_latitude/block=FROMLONLAT{longitude/double "
            "latitude/double}} by/oneof{circle/block{radius/double=BYRADIUS unit/oneof{m/pure-token=M km/pure-token=KM "
            "ft/pure-token=FT mi/pure-token=MI}} box/block{width/double=BYBOX height/double unit/oneof{m/pure-token=M "
            "km/pure-token=KM ft/pure-token=FT mi/pure-token=MI}} polygon/block=BYPOLYGON@9.0.0{count/integer "
            "corner/block*{longitude/double latitude/double}}} order/oneof?{asc/pure-token=ASC desc/pure-token=DESC} "
            "count/block?{count/integer=COUNT any/pure-token=ANY?} withcoord/pure-token=WITHCOORD? "
            "withdist/pure-token=WITHDIST? withhash/pure-token=WITHHASH?",
    },
    {
        .name = "geosearchstore",
        .handler = handlers::geosearchstore,
        .arity = -8,
        .flags = kWrite | kDenyOom,
        .categories = kCatGeo,
        .keys = kGeosearchstoreKeys,
        .spanning = Spanning::kCombine,
        .since = "6.2.0",
        .group = "geo",
        .summary = "Replaces a key with the members that GEOSEARCH finds, scored by position or by distance.",
        .complexity = "O(log N + C + M log M) for N members, C of them in the grid cells that cover the area, and M "
                      "matches to sort",
        .history = "7.0.0 The unit can be in upper case.",
        .arguments =
            "destination/key#0 source/key#1 from/oneof?{member/string=FROMMEMBER "
            "longitude_latitude/block=FROMLONLAT{longitude/double latitude/double}} "
            "by/oneof{circle/block{radius/double=BYRADIUS unit/oneof{m/pure-token=M km/pure-token=KM ft/pure-token=FT "
            "mi/pure-token=MI}} box/block{width/double=BYBOX height/double unit/oneof{m/pure-token=M km/pure-token=KM "
            "ft/pure-token=FT mi/pure-token=MI}} polygon/block=BYPOLYGON@9.0.0{count/integer "
            "corner/block*{longitude/double latitude/double}}} order/oneof?{asc/pure-token=ASC desc/pure-token=DESC} "
            "count/block?{count/integer=COUNT any/pure-token=ANY?} storedist/pure-token=STOREDIST?",
    },
};
static_assert(well_formed(kGeoRecords));

}  // namespace

std::span<const CommandSpec> geo() {
  return kGeoRecords;
}

}  // namespace guccho::commands::records
