// The commands that read one series.
#include "node/commands/text.h"
#include "node/types/series/commands/creation.h"
#include "node/types/series/commands/handlers.h"
#include "node/types/series/commands/links.h"
#include "node/types/series/commands/replies.h"

namespace guccho::series::handlers {
namespace {

void reply_range(Context& c, bool is_reverse) {
  const store::KeyRef key = c.key(1);
  const Series* series = expect_series(c, c.find_for_read(key));
  if (series == nullptr) return;
  const Result<RangeQuery> query = parse_range_query(c.args.subspan(2), is_reverse);
  if (!query) return c.reply.error(query.error().text);
  const size_t mark = c.reply.begin_deferred();
  size_t rows = 0;
  EmptyRows empty_rows;
  read_range(*series, query->wants_latest ? find_latest(c, key, *series) : std::nullopt, *query,
             [&](Time time, std::span<const double> values, bool is_empty) {
               reply_row(c.reply, time, values);
               ++rows;
               return empty_rows.admit(is_empty);
             });
  const Status status = empty_rows.status();
  if (status) return c.reply.end_array(mark, rows);
  c.reply.buffer().truncate(mark);
  c.reply.error(status.error().text);
}

void reply_number(resp::ReplyWriter& reply, std::string_view name, int64_t number) {
  reply.simple(name);
  reply.integer(number);
}

void reply_rules(resp::ReplyWriter& reply, std::span<const NamedRule> rules) {
  reply.resp3() ? reply.map(rules.size()) : reply.array(rules.size());
  for (const auto& [destination, rule] : rules) {
    if (!reply.resp3()) reply.array(4);
    reply.bulk(destination);
    if (reply.resp3()) reply.array(3);
    reply.integer(rule.grid.duration);
    reply.simple(upper_name_of(rule.state.kind));
    reply.integer(rule.grid.alignment);
  }
}

void reply_block(resp::ReplyWriter& reply, Time first, Time last, size_t count, size_t size) {
  reply.map(5);
  reply_number(reply, "startTimestamp", first);
  reply_number(reply, "endTimestamp", last);
  reply_number(reply, "samples", static_cast<int64_t>(count));
  reply_number(reply, "size", static_cast<int64_t>(size));
  reply.simple("bytesPerSample");
  reply.real(count == 0 ? 0 : static_cast<double>(size) / static_cast<double>(count));
}

// A block that is not packed for good shows the size that the client has asked for.
void reply_blocks(resp::ReplyWriter& reply, const Series& series) {
  const Settings& settings = series.settings();
  reply.array(series.samples().chunks().size() + 1);
  for (const Chunk& chunk : series.samples().chunks())
    reply_block(reply, chunk.first, chunk.last, chunk.count, settings.is_compressed ? chunk.size : settings.chunk_size);
  const Run tail = series.samples().tail();
  reply_block(reply, tail.empty() ? -1 : tail.front().time, tail.empty() ? -1 : tail.back().time, tail.size(),
              settings.chunk_size);
}

}  // namespace

void range(Context& c) {
  reply_range(c, false);
}

void revrange(Context& c) {
  reply_range(c, true);
}

void get(Context& c) {
  if (c.argc() > 3) return c.wrong_arity();
  const store::KeyRef key = c.key(1);
  const Series* series = expect_series(c, c.find_for_read(key));
  if (series == nullptr) return;
  if (c.argc() == 3 && !commands::equals_ignore_case("latest", c.arg(2)))
    return c.reply.error("ERR TSDB: wrong 3rd argument");
  reply_newest(c.reply, *series, c.argc() == 3 ? find_latest(c, key, *series) : std::nullopt);
}

void info(Context& c) {
  if (c.argc() > 3) return c.wrong_arity();
  const store::KeyRef key = c.key(1);
  const store::Entry* entry = c.find_for_read(key);
  const Series* series = expect_series(c, entry);
  if (series == nullptr) return;
  const bool shows_blocks = !find_keyword(c.args.subspan(2), "debug").empty();
  const Settings& settings = series->settings();
  const Samples& samples = series->samples();
  resp::ReplyWriter& reply = c.reply;
  reply.map(shows_blocks ? 16 : 14);
  reply_number(reply, "totalSamples", static_cast<int64_t>(series->count_visible()));
  reply_number(reply, "memoryUsage", static_cast<int64_t>(c.data().memory_usage(*entry)));
  reply_number(reply, "firstTimestamp", samples.empty() ? 0 : View(*series, {}).run_from(0).front().time);
  reply_number(reply, "lastTimestamp", samples.empty() ? 0 : samples.last().time);
  reply_number(reply, "retentionTime", settings.retention);
  reply_number(reply, "chunkCount", std::ssize(samples.chunks()) + 1);
  reply_number(reply, "chunkSize", settings.chunk_size);
  reply.simple("chunkType");
  reply.simple(settings.is_compressed ? "compressed" : "uncompressed");
  reply.simple("duplicatePolicy");
  const std::string_view policy = kDuplicatePolicyNames[std::to_underlying(settings.policy)];
  policy.empty() ? reply.null() : reply.simple(policy);
  reply.simple("labels");
  reply_all_labels(reply, *series);
  reply.simple("sourceKey");
  find_source(c, key, *series) != nullptr ? reply.bulk(*series->source()) : reply.null();
  reply.simple("rules");
  reply_rules(reply, shown_rules(c, key, *series));
  reply_number(reply, "ignoreMaxTimeDiff", settings.ignored_time);
  reply.simple("ignoreMaxValDiff");
  reply.real(settings.ignored_difference);
  if (!shows_blocks) return;
  reply.simple("keySelfName");
  reply.bulk(key.bytes);
  reply.simple("Chunks");
  reply_blocks(reply, *series);
}

}  // namespace guccho::series::handlers
