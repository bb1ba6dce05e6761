// The commands that make a series, and that change its settings or its samples.
#include <cmath>

#include "node/commands/numbers.h"
#include "node/commands/room.h"
#include "node/commands/text.h"
#include "node/types/series/commands/creation.h"
#include "node/types/series/commands/handlers.h"
#include "node/types/series/commands/links.h"
#include "node/types/series/editor.h"
#include "node/types/series/rdb_chunks.h"

namespace guccho::series::handlers {
namespace {

using store::Entry;
using store::KeyRef;

constexpr std::string_view kNotASeries = "ERR TSDB: the key is not a TSDB key";

// Returns nullopt if the policy refuses the new value.
std::optional<double> resolve_duplicate(DuplicatePolicy policy, double old, double value) {
  if (policy == DuplicatePolicy::kFirst) return std::isnan(old) ? value : old;
  if (policy == DuplicatePolicy::kLast) return std::isnan(value) ? old : value;
  if (policy == DuplicatePolicy::kBlock || std::isnan(old) || std::isnan(value)) return std::nullopt;
  if (policy == DuplicatePolicy::kSum) return old + value;
  return policy == DuplicatePolicy::kMin ? std::min(old, value) : std::max(old, value);
}

bool is_ignored(const Series& series, Sample sample) {
  const Sample last = series.samples().last();
  return sample.time >= last.time && sample.time - last.time <= series.settings().ignored_time &&
         std::abs(sample.value - last.value) <= series.settings().ignored_difference;
}

// A replica may have another directive, so the series keeps the policy that its first write has met.
void fix_policy(Context& c, const KeyRef& key, const Entry& entry) {
  Head head = series_of(entry).head();
  head.settings.policy = default_settings(c.config).policy;
  Editor(c.data(key), key, entry).set_head(head);
  const std::string_view request[] = {"TS.ALTER", key.bytes, "DUPLICATE_POLICY",
                                      kDuplicatePolicyNames[std::to_underlying(head.settings.policy)]};
  c.effects.replicate(request);
}

struct Written {
  Time time;  // for the reply
  bool is_stored;
};

// `policy` is that of the command. kUnset: it names none.
Result<Written> write_sample(Context& c, const KeyRef& key, const Entry& entry, Sample sample, DuplicatePolicy policy) {
  const Series& series = series_of(entry);
  const Samples& samples = series.samples();
  const bool has_rules = !series.rules().empty();
  if (Status reached = has_rules ? check_reach(c, key, series) : Status(); !reached)
    return std::unexpected(reached.error());
  if (policy == DuplicatePolicy::kUnset) policy = series.settings().policy;
  const bool uses_directive = policy == DuplicatePolicy::kUnset;
  if (uses_directive) policy = default_settings(c.config).policy;
  if (policy == DuplicatePolicy::kLast && !samples.empty() && is_ignored(series, sample))
    return Written{samples.last().time, false};
  const bool is_newest = samples.empty() || sample.time > samples.last().time;
  if (!is_newest) {
    if (sample.time < series.horizon()) return fail("ERR TSDB: Timestamp is older than retention");
    std::optional<double> value = sample.value;
    samples.for_each_run(sample.time, sample.time,
                         [&](Run old) { value = resolve_duplicate(policy, old.front().value, sample.value); });
    if (!value) {
      return fail(
          "ERR TSDB: Error at upsert, update is not supported when DUPLICATE_POLICY is set to BLOCK mode, or either "
          "current or new value is NaN and DUPLICATE_POLICY is MAX/MIN/SUM");
    }
    sample.value = *value;
  }
  if (uses_directive) fix_policy(c, key, entry);
  Editor(c.data(key), key, entry).put(sample);
  if (has_rules) is_newest ? feed_rules(c, key, entry, sample) : correct_rules(c, key, entry, sample.time, sample.time);
  return Written{sample.time, true};
}

// `words` are the time and the value.
Result<Sample> parse_sample(Args words, UnixMillis now) {
  const Result<double> value = parse_sample_value(words[1]);
  if (!value) return std::unexpected(value.error());
  const Result<Time> time = parse_sample_time(words[0], now);
  if (!time) return std::unexpected(time.error());
  return Sample{*time, *value};
}

Result<Written> add_to_existing(Context& c, Args words) {
  const Result<Sample> sample = parse_sample(words.subspan(1), c.now);
  if (!sample) return std::unexpected(sample.error());
  const KeyRef key = c.key_named(words[0]);
  const Entry* entry = c.find_for_write(key);
  if (entry == nullptr || entry->type() != store::Type::kSeries) return fail(std::string(kNotASeries));
  return write_sample(c, key, *entry, *sample, DuplicatePolicy::kUnset);
}

// Returns false after an error reply.
bool check_encoding_has_value(Context& c) {
  const bool has_value = find_keyword(c.args.subspan(2), "encoding").size() != 1;
  if (!has_value) c.wrong_arity();
  return has_value;
}

void change_by(Context& c, double sign, std::string_view event) {
  const KeyRef key = c.key(1);
  const Entry* entry = c.find_for_write(key);
  if (entry != nullptr && expect_series(c, entry) == nullptr) return;
  const std::optional<double> amount = commands::parse_double(c.arg(2));
  if (!amount) return c.reply.error("ERR TSDB: invalid increase/decrease value");
  Args options = c.args.subspan(3);
  const Args stamp = find_keyword(options, "timestamp");
  const std::string_view time_text = stamp.empty() ? "*" : stamp.size() > 1 ? stamp[1] : "";
  const Result<Time> time = parse_sample_time(time_text, c.now);
  if (!time) return c.reply.error("ERR TSDB: invalid timestamp");
  // Redis logs the time behind the labels.
  if (stamp.size() == 2) options = options.first(options.size() - 2);
  if (entry == nullptr) entry = create_series(c, key, options, Compactions::kOfPolicy);
  if (entry == nullptr) return;

  const Samples& samples = series_of(*entry).samples();
  const Sample last = samples.empty() ? Sample{0, 0} : samples.last();
  if (*time < last.time)
    return c.reply.error("TSDB: timestamp must be equal to or higher than the maximum existing timestamp");
  if (std::isnan(last.value)) return c.reply.error("ERR TSDB: cannot increment/decrement NaN value");
  const double value = last.value + sign * *amount;
  const Result<Written> written =
      write_sample(c, key, *entry, {*time, std::isnan(value) ? kNan : value}, DuplicatePolicy::kLast);
  if (!written) return c.reply.error(written.error().text);
  if (written->is_stored) {
    c.changed(key.bytes, config::kNotifyGeneric, event);
    if (time_text == "*" || c.rewritten())
      c.replicate_as({c.arg(0), key.bytes, c.arg(2), "TIMESTAMP", std::to_string(*time)});
  }
  c.reply.integer(written->time);
}

// A rule would compute such a bucket again from only a part of its samples.
bool begins_beyond_retention(Context& c, const KeyRef& key, const Series& series, Time from) {
  return !c.caller.from_primary && std::ranges::any_of(shown_rules(c, key, series), [&](const NamedRule& each) {
    return each.rule.grid.bucket_of(from).start < series.horizon();
  });
}

}  // namespace

void create(Context& c) {
  if (!check_encoding_has_value(c)) return;
  const KeyRef key = c.key(1);
  if (c.find_for_write(key) != nullptr) return c.reply.error("ERR TSDB: key already exists");
  if (create_series(c, key, c.args.subspan(2), Compactions::kNone) == nullptr) return;
  c.changed(key.bytes, config::kNotifyModule, "ts.create");
  c.reply.ok();
}

void alter(Context& c) {
  if (!check_encoding_has_value(c)) return;
  const KeyRef key = c.key(1);
  const Entry* entry = c.find_for_write(key);
  const Series* series = expect_series(c, entry);
  if (series == nullptr) return;
  Head head = series->head();
  if (const Status parsed = parse_head(c.args.subspan(2), head); !parsed) return c.reply.error(parsed.error().text);
  head.settings.is_compressed = series->settings().is_compressed;
  if (!commands::check_room(c, 2 * head.bytes())) return;
  Editor(c.data(), key, *entry).set_head(head);
  c.changed(key.bytes, config::kNotifyModule, "ts.alter");
  c.reply.ok();
}

void add(Context& c) {
  const Result<Sample> sample = parse_sample(c.args.subspan(2), c.now);
  if (!sample) return c.reply.error(sample.error().text);
  const Args options = c.args.subspan(4);
  const Args on_duplicate = find_keyword(options, "on_duplicate");
  DuplicatePolicy policy = DuplicatePolicy::kUnset;
  if (!on_duplicate.empty()) {
    const Result<DuplicatePolicy> named = parse_duplicate_policy(on_duplicate);
    if (!named) return c.reply.error(named.error().text);
    policy = *named;
  }
  const KeyRef key = c.key(1);
  const Entry* entry = c.find_for_write(key);
  if (entry == nullptr) entry = create_series(c, key, options, Compactions::kOfPolicy);
  if (entry == nullptr) return;
  if (entry->type() != store::Type::kSeries) return c.reply.error(kNotASeries);
  const Result<Written> written = write_sample(c, key, *entry, *sample, policy);
  if (!written) return c.reply.error(written.error().text);
  c.reply.integer(written->time);
  if (!written->is_stored) return;
  c.changed(key.bytes, config::kNotifyModule, "ts.add");
  if (c.arg(2) != "*" && !c.rewritten()) return;
  const std::string time = std::to_string(sample->time);
  const std::string_view request[] = {c.arg(0), key.bytes,      time,
                                      c.arg(3), "ON_DUPLICATE", kDuplicatePolicyNames[std::to_underlying(policy)]};
  c.replicate_as(std::span(request).first(on_duplicate.empty() ? 4 : 6));
}

void madd(Context& c) {
  if (c.argc() % 3 != 1) return c.wrong_arity();
  if (!commands::check_room(c, c.argc() * (sizeof(Sample) + sizeof(std::string_view)))) return;
  const std::string now = std::to_string(c.now.time_since_epoch().count());
  std::vector<std::string_view> logged;
  logged.reserve(c.argc());
  logged.push_back(c.arg(0));
  const size_t mark = c.reply.begin_deferred();
  c.reply.array(c.argc() / 3);
  for (Args words = c.args.subspan(1); !words.empty(); words = words.subspan(3)) {
    const Result<Written> written = add_to_existing(c, words);
    // A restore or an import must not miss that it has lost a sample.
    if (!written && c.caller.from_primary && written.error().text.starts_with("CROSSSLOT")) {
      c.reply.buffer().truncate(mark);
      c.reply.error(written.error().text);
      break;
    }
    written ? c.reply.integer(written->time) : c.reply.error(written.error().text);
    if (!written || !written->is_stored) continue;
    logged.insert(logged.end(), {words[0], words[1] == "*" ? now : words[1], words[2]});
  }
  for (size_t i = 1; i < logged.size(); i += 3) c.changed(logged[i], config::kNotifyModule, "ts.add");
  if (logged.size() > 1) c.replicate_as(logged);
}

void incrby(Context& c) {
  change_by(c, 1, "ts.incrby");
}

void decrby(Context& c) {
  change_by(c, -1, "ts.decrby");
}

void del(Context& c) {
  const Result<std::pair<Time, Time>> interval = parse_interval(c.arg(2), c.arg(3));
  if (!interval) return c.reply.error(interval.error().text);
  const KeyRef key = c.key(1);
  const Entry* entry = c.find_for_write(key);
  const Series* series = expect_series(c, entry);
  if (series == nullptr) return;
  if (const Status reached = check_reach(c, key, *series); !reached) return c.reply.error(reached.error().text);
  if (begins_beyond_retention(c, key, *series, interval->first)) {
    return c.reply.error(
        "ERR TSDB: When a series has compactions, deleting samples or compaction buckets beyond the series retention "
        "period is not possible");
  }
  size_t count = 0;
  if (View view(*series, {.from = interval->first, .to = interval->second}); !view.run_from(0).empty()) {
    const Time from = view.run_from(0).front().time;
    const Time to = view.run_until(kLatestTime).back().time;
    count = series->samples().count_between(from, to);
    Editor(c.data(), key, *entry).erase(from, to);
    correct_rules(c, key, *entry, from, to);
  }
  c.changed(key.bytes, config::kNotifyModule, "ts.del");
  c.reply.integer(static_cast<int64_t>(count));
}

void loadchunk(Context& c) {
  const KeyRef key = c.key(1);
  const Entry* entry = c.find_for_write(key);
  const Series* series = expect_series(c, entry);
  if (series == nullptr) return;
  std::vector<Sample> run;
  Time last = series->samples().empty() ? -1 : series->samples().last().time;
  rdb::Input in(c.arg(2));
  const Status read = read_rdb_chunk(in, true, [&](Sample sample) {
    run.push_back(sample);
    return sample.time > std::exchange(last, sample.time) && run.size() <= kMostLoadedSamples;
  });
  if (!read || !in.whole() || in.position() != c.arg(2).size())
    return c.reply.error("ERR TSDB: the chunk is damaged, or does not follow the last sample");
  Editor(c.data(), key, *entry).append(run);
  c.changed(key.bytes, config::kNotifyModule, "ts.add");
  c.reply.ok();
}

}  // namespace guccho::series::handlers
