// Reads the reply of TS.INFO, and edits a series in a keyspace of its own.
#include "operator/transfer/keys/series_links.h"

#include <fmt/format.h>

#include "node/rdb/dump.h"
#include "node/rdb/load.h"
#include "node/rdb/module_fields.h"
#include "node/types/series/codec.h"
#include "node/types/series/compaction.h"
#include "node/types/series/editor.h"
#include "operator/transfer/attempt.h"
#include "operator/transfer/keys/key_sink.h"

namespace guccho::transfer {
namespace {

// Older modules give no alignment, which then reads as 0.
std::optional<series::NamedRule> parse_rule(std::string_view reply) {
  resp::Elements parts(reply);
  const std::string_view destination = resp::text_of(parts.next());
  const int64_t duration = resp::integer_of(parts.next());
  const std::optional<Aggregation> kind = find_aggregation(resp::text_of(parts.next()));
  const int64_t alignment = resp::integer_of(parts.next());
  if (!kind || duration <= 0 || alignment < 0) return std::nullopt;
  return series::NamedRule{std::string(destination), {.grid = {duration, alignment}, .state = {.kind = *kind}}};
}

std::optional<SeriesLinks> parse_links(std::string_view reply) {
  SeriesLinks links;
  for (resp::Elements fields(reply); fields.left() > 0;) {
    const std::string_view name = resp::text_of(fields.next());
    const std::string_view value = fields.next();
    if (name == "sourceKey" && !value.starts_with("$-1")) links.source = resp::text_of(value);
    if (name != "rules") continue;
    for (resp::Elements rules(value); rules.left() > 0;) {
      std::optional<series::NamedRule> rule = parse_rule(rules.next());
      if (!rule) return std::nullopt;
      links.rules.push_back(std::move(*rule));
    }
  }
  return links;
}

Result<SeriesLinks> read_links(Connection& server, std::string_view key) {
  const Result<std::string_view> reply = server.reply();
  if (!reply) {
    const Error& error = reply.error();
    if (is_reply(error, "WRONGTYPE") || is_reply(error, "ERR TSDB: the key does not exist")) return SeriesLinks();
    if (!is_reply(error, "NOPERM")) return error_of(reply);
    return fail(error.text + ". The compaction rules of a time series are read with the right +ts.info");
  }
  std::optional<SeriesLinks> links = parse_links(*reply);
  if (!links) return fail(fmt::format("{}: {} has an unknown kind of compaction rule", server.name(), quoted_key(key)));
  return std::move(*links);
}

}  // namespace

bool is_series_payload(std::string_view payload) {
  if (!payload.starts_with(static_cast<char>(rdb::ValueType::kModule))) return false;
  const uint64_t id = rdb::Input(payload.substr(1)).length();
  return id == rdb::module_id(series::kModuleType, rdb::version_in_module_id(id));
}

Result<std::vector<SeriesLinks>> ask_links(Connection& server, std::span<const std::string_view> keys) {
  for (const std::string_view key : keys) {
    if (const Status sent = server.send({"TS.INFO", key}); !sent) return error_of(sent);
  }
  std::vector<SeriesLinks> all;
  for (const std::string_view key : keys) {
    Result<SeriesLinks> links = read_links(server, key);
    if (!links) return error_of(links);
    all.push_back(std::move(*links));
  }
  return all;
}

Result<std::string> add_links(std::string_view key, std::string payload, const SeriesLinks& links) {
  Result<rdb::Record> record = rdb::is_dump(payload) ? rdb::restore(payload) : fail("its payload has a wrong checksum");
  if (!record) return error_of(record);
  record->key = key;
  store::Keyspace scratch(0, kSlotCount);  // it has slot 0 only
  const store::KeyRef place(Slot(0), key);
  if (const Status loaded = rdb::load(scratch, place.slot, std::move(*record)); !loaded) return error_of(loaded);
  const store::Entry& entry = *scratch.find(place);
  const series::Series& value = series::series_of(entry);
  series::Head head = value.head();
  if (head.source || !head.rules.empty()) return payload;
  head.source = links.source;
  head.rules = links.rules;
  if (!value.samples().empty()) {
    const series::Time last = value.samples().last().time;
    for (series::NamedRule& each : head.rules) series::correct_rule(each.rule, value, last, last);
  }
  series::Editor(scratch, place, entry).set_head(head);
  return rdb::dump(entry);
}

}  // namespace guccho::transfer
