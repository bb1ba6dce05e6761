// The commands that find series by their labels (commands/gather.h). A row's data is the series' part of the reply.
#include "node/commands/host.h"
#include "node/commands/room.h"
#include "node/types/series/commands/groups.h"
#include "node/types/series/commands/handlers.h"
#include "node/types/series/commands/links.h"
#include "node/types/series/commands/replies.h"

namespace guccho::series::handlers {
namespace {

// Makes the rows of one command or page.
class Collector {
 public:
  Collector(Context& c, const commands::Gathering& gathering) : c_(c), gathering_(gathering) {}

  // write(key, series) writes a row's data, and returns false to leave the series out.
  template <class Write>
  void collect(const Selector& selector, const Write& write) {
    const std::vector<store::Keyspace*> keyspaces = c_.host.data.keyspaces(c_.caller.db);
    uint64_t next = gathering_.from;
    while (next < gathering_.end && !is_page_full()) {
      const Selector::Candidates found = selector.find_candidates(keyspaces, next, gathering_.end);
      next = found.end;
      for (size_t i = 0; i < found.postings.size(); ++i) {
        const Posting& posting = *found.postings[i];
        if (i != 0 && posting.place != found.postings[i - 1]->place && is_page_full()) {
          next = posting.place;
          break;
        }
        add_row(selector, posting, write);
        if (room_.refused()) return;
        if (const Status status = empty_rows_.status(); !status) return c_.reply.error(status.error().text);
      }
    }
    commands::end_gathering(c_, gathering_, rows_, next);
  }

  resp::ReplyWriter& out() { return out_; }

  // Calls take(time, values) for each row of the range.
  template <class Take>
  void read(const store::KeyRef& key, const Series& series, const RangeQuery& query, const Take& take) {
    const Samples& samples = series.samples();
    work_ +=
        kMostChunkSamples * (1 + samples.block_from(std::max(query.from, query.to)) - samples.block_from(query.from));
    read_range(series, query.wants_latest ? find_latest(c_, key, series) : std::nullopt, query,
               [&](Time time, std::span<const double> values, bool is_empty) {
                 take(time, values);
                 return empty_rows_.admit(is_empty) && has_room();
               });
  }

 private:
  // A unit of work takes a few nanoseconds, so a page takes about a millisecond, or as long as its last series.
  static constexpr uint64_t kWorkOfPage = 400'000;
  static constexpr uint64_t kWorkOfCandidate = 150;

  bool is_page_full() const { return gathering_.may_end_early && work_ >= kWorkOfPage; }

  // The bytes exist in the buffer, in their row and in the reply, and those of a group also as samples.
  bool has_room() {
    constexpr uint64_t kCopies = 4;
    return room_.add(kCopies * (data_.size() - std::exchange(metered_, data_.size())));
  }

  template <class Write>
  void add_row(const Selector& selector, const Posting& posting, const Write& write) {
    work_ += kWorkOfCandidate;
    if (!selector.selects(*posting.series)) return;
    const Slot slot = store::KeyPlace::slot_of(posting.place);
    const store::Entry* entry = posting.series->find_entry(c_.host.data.keyspace_of(slot, c_.caller.db));
    if (entry == nullptr || entry->expired(c_.now)) return;
    data_.clear();
    metered_ = 0;
    if (!write(store::KeyRef(slot, entry->key()), *posting.series) || !has_room()) return;
    if (!room_.add(2 * (sizeof(commands::GatheredRow) + entry->key().size()))) return;
    work_ += data_.size();
    rows_.push_back({std::string(entry->key()), std::string(data_.view())});
  }

  Context& c_;
  const commands::Gathering& gathering_;
  commands::RoomMeter room_{c_};
  EmptyRows empty_rows_;
  std::vector<commands::GatheredRow> rows_;
  resp::Buffer data_;
  resp::ReplyWriter out_{data_, c_.reply.version()};
  size_t metered_ = 0;  // of data_
  uint64_t work_ = 0;
};

// `further` elements follow the labels in RESP3, and one does in RESP2.
void begin_series(resp::ReplyWriter& out, const ManyQuery& query, std::string_view key, const Series& series,
                  size_t further) {
  if (!out.resp3()) out.array(3);
  out.bulk(key);
  if (out.resp3()) out.array(1 + further);
  if (query.shows_all_labels) return reply_all_labels(out, series);
  begin_labels(out, query.selected_labels.size());
  for (const std::string_view name : query.selected_labels) reply_label(out, name, series.find_label(name));
}

void write_range(Collector& collector, const ManyQuery& query, const store::KeyRef& key, const Series& series) {
  resp::ReplyWriter& out = collector.out();
  begin_series(out, query, key.bytes, series, 2);
  if (out.resp3()) {
    out.map(1);
    out.bulk("aggregators");
    out.array(query.range.aggregations.size());
    for (const Aggregation kind : query.range.aggregations) out.bulk(aggregation_name(kind));
  }
  const size_t mark = out.begin_deferred();
  size_t rows = 0;
  collector.read(key, series, query.range, [&](Time time, std::span<const double> values) {
    reply_row(out, time, values);
    ++rows;
  });
  out.end_array(mark, rows);
}

bool write_member_of_group(Collector& collector, const ManyQuery& query, const store::KeyRef& key,
                           const Series& series) {
  const std::optional<std::string_view> value = series.find_label(query.grouping->label);
  if (!value) return false;
  std::string head;
  Texts::append(head, *value);
  collector.out().raw(head);
  collector.read(key, series, query.range, [&collector](Time time, std::span<const double> values) {
    const Sample sample{time, values.front()};
    collector.out().raw({reinterpret_cast<const char*>(&sample), sizeof sample});
  });
  return true;
}

}  // namespace

void queryindex(Context& c) {
  const std::optional<commands::Gathering> gathering = commands::begin_gathering(c);
  if (!gathering) return;
  const Result<Selector> selector = Selector::parse(Args(gathering->args).subspan(1));
  if (!selector) return c.reply.error(selector.error().text);
  Collector(c, *gathering).collect(*selector, [](const store::KeyRef&, const Series&) { return true; });
}

void mget(Context& c) {
  const std::optional<commands::Gathering> gathering = commands::begin_gathering(c);
  if (!gathering) return;
  const Result<ManyQuery> query = parse_mget(gathering->args);
  if (!query) return c.reply.error(query.error().text);
  Collector collector(c, *gathering);
  collector.collect(query->selector, [&](const store::KeyRef& key, const Series& series) {
    begin_series(collector.out(), *query, key.bytes, series, 1);
    reply_newest(collector.out(), series, query->range.wants_latest ? find_latest(c, key, series) : std::nullopt);
    return true;
  });
}

void mrange(Context& c) {
  const std::optional<commands::Gathering> gathering = commands::begin_gathering(c);
  if (!gathering) return;
  const Result<ManyQuery> query = parse_mrange(gathering->args);
  if (!query) return c.reply.error(query.error().text);
  Collector collector(c, *gathering);
  collector.collect(query->selector, [&](const store::KeyRef& key, const Series& series) {
    if (query->grouping) return write_member_of_group(collector, *query, key, series);
    write_range(collector, *query, key, series);
    return true;
  });
}

void join_keys(Args /*args*/, Rows rows, resp::ReplyWriter& reply) {
  reply.set(rows.size());
  for (const commands::GatheredRow& row : rows) reply.bulk(row.key);
}

void join_series(Args /*args*/, Rows rows, resp::ReplyWriter& reply) {
  reply.resp3() ? reply.map(rows.size()) : reply.array(rows.size());
  for (const commands::GatheredRow& row : rows) reply.raw(row.data);
}

void join_ranges(Args args, Rows rows, resp::ReplyWriter& reply) {
  const Result<ManyQuery> query = parse_mrange(args);
  if (!query) return reply.error(query.error().text);
  query->grouping ? reply_groups(reply, *query, rows) : join_series(args, rows, reply);
}

}  // namespace guccho::series::handlers
