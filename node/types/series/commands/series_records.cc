// The records of the TS commands. `since` is the version of Redis' module.
#include "node/commands/key_specs.h"
#include "node/commands/records.h"
#include "node/types/series/commands/handlers.h"

namespace guccho::commands::records {
namespace {

constexpr KeySpec kRuleKeys[] = {{.flags = kKeyRW | kKeyAccess | kKeyUpdate, .index = 1, .last = 1}};
constexpr KeySpec kSampleKeys[] = {{.flags = kKeyRW | kKeyAccess | kKeyUpdate, .index = 1, .last = -1, .step = 3}};

constexpr CommandSpec kSeriesRecords[] = {
    {
        .name = "ts.add",
        .handler = series::handlers::add,
        .arity = -4,
        .flags = kWrite | kDenyOom,
        .categories = kCatTimeSeries,
        .keys = kModifyKey,
        .element = 2,
        .traits = kShort | kUsesLinkedKeys,
        .since = "1.0.0",
        .group = "timeseries",
        .summary = "Stores a sample in a time series, and makes the series if it is missing.",
        .complexity = "O(1) for the newest sample and each rule; for any other, a rule reads its bucket again",
        .arguments = "key/key#0 timestamp/string value/double retention/integer=RETENTION? "
                     "encoding/string=ENCODING? size/integer=CHUNK_SIZE? policy/string=DUPLICATE_POLICY? "
                     "duplicate/string=ON_DUPLICATE? ignore/block=IGNORE?{time/integer difference/double} "
                     "labels/block=LABELS?*{label/string value/string}",
    },
    {
        .name = "ts.alter",
        .handler = series::handlers::alter,
        .arity = -2,
        .flags = kWrite | kDenyOom,
        .categories = kCatTimeSeries,
        .keys = kUpdateKey,
        .since = "1.0.0",
        .group = "timeseries",
        .summary = "Changes the settings of a time series, or replaces its labels.",
        .complexity = "O(L log N) for L labels among N in the index",
        .arguments = "key/key#0 retention/integer=RETENTION? size/integer=CHUNK_SIZE? "
                     "policy/string=DUPLICATE_POLICY? ignore/block=IGNORE?{time/integer difference/double} "
                     "labels/block=LABELS?*{label/string value/string}",
    },
    {
        .name = "ts.create",
        .handler = series::handlers::create,
        .arity = -2,
        .flags = kWrite | kDenyOom,
        .categories = kCatTimeSeries,
        .keys = kInsertKey,
        .since = "1.0.0",
        .group = "timeseries",
        .summary = "Makes a time series without samples.",
        .complexity = "O(L log N) for L labels among N in the index",
        .arguments = "key/key#0 retention/integer=RETENTION? encoding/string=ENCODING? size/integer=CHUNK_SIZE? "
                     "policy/string=DUPLICATE_POLICY? ignore/block=IGNORE?{time/integer difference/double} "
                     "labels/block=LABELS?*{label/string value/string}",
    },
    {
        .name = "ts.createrule",
        .handler = series::handlers::createrule,
        .arity = -6,
        .flags = kWrite | kDenyOom,
        .categories = kCatTimeSeries,
        .keys = kRuleKeys,
        .spanning = Spanning::kOneSlot,
        .traits = kUsesLinkedKeys,
        .since = "1.0.0",
        .group = "timeseries",
        .summary = "Lets one time series receive an aggregate for each bucket of another.",
        .complexity = "O(R) for R rules of the source",
        .arguments = "source/key#0 destination/key#0 aggregator/string=AGGREGATION duration/integer "
                     "alignment/integer?",
    },
    {
        .name = "ts.decrby",
        .handler = series::handlers::decrby,
        .arity = -3,
        .flags = kWrite | kDenyOom,
        .categories = kCatTimeSeries,
        .keys = kModifyKey,
        .element = 2,
        .traits = kShort | kUsesLinkedKeys,
        .since = "1.0.0",
        .group = "timeseries",
        .summary = "Stores a sample that is so much less than the newest one.",
        .complexity = "O(1) for the newest sample and each rule; for any other, a rule reads its bucket again",
        .arguments = "key/key#0 amount/double timestamp/string=TIMESTAMP? retention/integer=RETENTION? "
                     "encoding/string=ENCODING? size/integer=CHUNK_SIZE? policy/string=DUPLICATE_POLICY? "
                     "ignore/block=IGNORE?{time/integer difference/double} labels/block=LABELS?*{label/string "
                     "value/string}",
    },
    {
        .name = "ts.del",
        .handler = series::handlers::del,
        .arity = 4,
        .flags = kWrite,
        .categories = kCatTimeSeries,
        .keys = kShortenKey,
        .traits = kUsesLinkedKeys,
        .since = "1.6.0",
        .group = "timeseries",
        .summary = "Deletes the samples between two times, and corrects the aggregates of the rules.",
        .complexity = "O(C) for C chunks of 256 samples, and each rule reads up to three buckets",
        .arguments = "key/key#0 from/string to/string",
    },
    {
        .name = "ts.deleterule",
        .handler = series::handlers::deleterule,
        .arity = 3,
        .flags = kWrite,
        .categories = kCatTimeSeries,
        .keys = kUpdateKey,
        .traits = kUsesLinkedKeys,
        .since = "1.0.0",
        .group = "timeseries",
        .summary = "Ends a compaction rule. The destination keeps its samples.",
        .complexity = "O(R) for R rules of the source",
        .arguments = "source/key#0 destination/string",
    },
    {
        .name = "ts.get",
        .handler = series::handlers::get,
        .arity = -2,
        .flags = kReadonly,
        .categories = kCatTimeSeries,
        .keys = kReadKey,
        .traits = kShort | kUsesLinkedKeys,
        .since = "1.0.0",
        .group = "timeseries",
        .summary = "Reads the newest sample of a time series.",
        .complexity = "O(1)",
        .arguments = "key/key#0 latest/pure-token=LATEST?",
    },
    {
        .name = "ts.incrby",
        .handler = series::handlers::incrby,
        .arity = -3,
        .flags = kWrite | kDenyOom,
        .categories = kCatTimeSeries,
        .keys = kModifyKey,
        .element = 2,
        .traits = kShort | kUsesLinkedKeys,
        .since = "1.0.0",
        .group = "timeseries",
        .summary = "Stores a sample that is so much more than the newest one.",
        .complexity = "O(1) for the newest sample and each rule; for any other, a rule reads its bucket again",
        .arguments = "key/key#0 amount/double timestamp/string=TIMESTAMP? retention/integer=RETENTION? "
                     "encoding/string=ENCODING? size/integer=CHUNK_SIZE? policy/string=DUPLICATE_POLICY? "
                     "ignore/block=IGNORE?{time/integer difference/double} labels/block=LABELS?*{label/string "
                     "value/string}",
    },
    {
        .name = "ts.info",
        .handler = series::handlers::info,
        .arity = -2,
        .flags = kReadonly,
        .categories = kCatTimeSeries,
        .keys = kReadKey,
        .traits = kUsesLinkedKeys,
        .since = "1.0.0",
        .group = "timeseries",
        .summary = "Describes the settings, labels, rules and size of a time series.",
        .complexity = "O(C) for C chunks of 256 samples",
        .arguments = "key/key#0 debug/pure-token=DEBUG?",
    },
    {
        .name = "ts.loadchunk",
        .handler = series::handlers::loadchunk,
        .arity = 3,
        .flags = kWrite | kDenyOom,
        .categories = kCatTimeSeries,
        .keys = kInsertKey,
        .since = "8.8.0",
        .group = "timeseries",
        .summary = "Appends a chunk of samples for a slot move or a restore, and runs no rule.",
        .complexity = "O(N) for N samples, which are at most 4096",
        .arguments = "key/key#0 chunk/string",
    },
    {
        .name = "ts.madd",
        .handler = series::handlers::madd,
        .arity = -4,
        .flags = kWrite | kDenyOom,
        .categories = kCatTimeSeries,
        .keys = kSampleKeys,
        .scope = Scope::kEachKey,
        .spanning = Spanning::kByKey,
        .fanout = Fanout::kValues,
        .traits = kUsesLinkedKeys,
        .for_one_key = "TS.ADD",
        .since = "1.0.0",
        .group = "timeseries",
        .summary = "Stores samples in time series that exist, and answers for each one.",
        .complexity = "That of TS.ADD for each sample",
        .arguments = "sample/block*{key/key#0 timestamp/string value/double}",
    },
    {
        .name = "ts.mget",
        .handler = series::handlers::mget,
        .arity = -3,
        .flags = kReadonly,
        .categories = kCatTimeSeries,
        .where = Where::kExclusive,
        .scope = Scope::kAllShards,
        .fanout = Fanout::kGather,
        .join = series::handlers::join_series,
        .tips = "dont_cache",
        .since = "1.0.0",
        .group = "timeseries",
        .summary = "Reads the newest sample of each time series in the cluster whose labels match.",
        .complexity = "O(N log N) for N series with the rarest wanted label",
        .arguments = "latest/pure-token=LATEST? labels/oneof?{withlabels/pure-token=WITHLABELS "
                     "label/string=SELECTED_LABELS*} expression/string=FILTER*",
    },
    {
        .name = "ts.mrange",
        .handler = series::handlers::mrange,
        .arity = -4,
        .flags = kReadonly,
        .categories = kCatTimeSeries,
        .where = Where::kExclusive,
        .scope = Scope::kAllShards,
        .fanout = Fanout::kGather,
        .join = series::handlers::join_ranges,
        .tips = "dont_cache",
        .since = "1.0.0",
        .group = "timeseries",
        .summary = "Reads a range of each time series in the cluster whose labels match, oldest first.",
        .complexity = "That of TS.QUERYINDEX, and that of TS.RANGE for each series",
        .arguments = "from/string to/string latest/pure-token=LATEST? time/integer=FILTER_BY_TS?* "
                     "values/block=FILTER_BY_VALUE?{min/double max/double} count/integer=COUNT? "
                     "align/string=ALIGN? aggregation/block=AGGREGATION?{aggregators/string duration/integer "
                     "stamp/string=BUCKETTIMESTAMP? empty/pure-token=EMPTY?} "
                     "labels/oneof?{withlabels/pure-token=WITHLABELS label/string=SELECTED_LABELS*} "
                     "expression/string=FILTER* group/block=GROUPBY?{label/string reducer/string=REDUCE}",
    },
    {
        .name = "ts.mrevrange",
        .handler = series::handlers::mrange,
        .arity = -4,
        .flags = kReadonly,
        .categories = kCatTimeSeries,
        .where = Where::kExclusive,
        .scope = Scope::kAllShards,
        .fanout = Fanout::kGather,
        .join = series::handlers::join_ranges,
        .tips = "dont_cache",
        .since = "1.4.0",
        .group = "timeseries",
        .summary = "Reads a range of each time series in the cluster whose labels match, newest first.",
        .complexity = "That of TS.QUERYINDEX, and that of TS.RANGE for each series",
        .arguments = "from/string to/string latest/pure-token=LATEST? time/integer=FILTER_BY_TS?* "
                     "values/block=FILTER_BY_VALUE?{min/double max/double} count/integer=COUNT? "
                     "align/string=ALIGN? aggregation/block=AGGREGATION?{aggregators/string duration/integer "
                     "stamp/string=BUCKETTIMESTAMP? empty/pure-token=EMPTY?} "
                     "labels/oneof?{withlabels/pure-token=WITHLABELS label/string=SELECTED_LABELS*} "
                     "expression/string=FILTER* group/block=GROUPBY?{label/string reducer/string=REDUCE}",
    },
    {
        .name = "ts.queryindex",
        .handler = series::handlers::queryindex,
        .arity = -2,
        .flags = kReadonly,
        .categories = kCatTimeSeries,
        .where = Where::kExclusive,
        .scope = Scope::kAllShards,
        .fanout = Fanout::kGather,
        .join = series::handlers::join_keys,
        .tips = "dont_cache",
        .since = "1.0.0",
        .group = "timeseries",
        .summary = "Names the time series in the cluster whose labels match.",
        .complexity = "O(N log N) for N series with the rarest wanted label",
        .arguments = "expression/string*",
    },
    {
        .name = "ts.range",
        .handler = series::handlers::range,
        .arity = -4,
        .flags = kReadonly,
        .categories = kCatTimeSeries,
        .keys = kReadKey,
        .traits = kUsesLinkedKeys,
        .since = "1.0.0",
        .group = "timeseries",
        .summary = "Reads the samples between two times, or their aggregates, oldest first.",
        .complexity = "O(N) for N samples that it reads",
        .arguments = "key/key#0 from/string to/string latest/pure-token=LATEST? time/integer=FILTER_BY_TS?* "
                     "values/block=FILTER_BY_VALUE?{min/double max/double} count/integer=COUNT? "
                     "align/string=ALIGN? aggregation/block=AGGREGATION?{aggregators/string duration/integer "
                     "stamp/string=BUCKETTIMESTAMP? empty/pure-token=EMPTY?}",
    },
    {
        .name = "ts.revrange",
        .handler = series::handlers::revrange,
        .arity = -4,
        .flags = kReadonly,
        .categories = kCatTimeSeries,
        .keys = kReadKey,
        .traits = kUsesLinkedKeys,
        .since = "1.4.0",
        .group = "timeseries",
        .summary = "Reads the samples between two times, or their aggregates, newest first.",
        .complexity = "O(N) for N samples that it reads",
        .arguments = "key/key#0 from/string to/string latest/pure-token=LATEST? time/integer=FILTER_BY_TS?* "
                     "values/block=FILTER_BY_VALUE?{min/double max/double} count/integer=COUNT? "
                     "align/string=ALIGN? aggregation/block=AGGREGATION?{aggregators/string duration/integer "
                     "stamp/string=BUCKETTIMESTAMP? empty/pure-token=EMPTY?}",
    },
};
static_assert(well_formed(kSeriesRecords));

}  // namespace

std::span<const CommandSpec> time_series() {
  return kSeriesRecords;
}

}  // namespace guccho::commands::records
