// Heads of segments and ends of chains as JSON.
#include "operator/transfer/backups/segment.h"

#include <fmt/format.h>

#include <nlohmann/json.hpp>

#include "operator/transfer/client/connection.h"
#include "operator/transfer/store/digest.h"

namespace guccho::transfer {
namespace {

using SegmentJson = nlohmann::json;

constexpr uint64_t kArchiveVersion = 1;
constexpr size_t kNumberDigits = 9;
constexpr size_t kHashDigits = 32;
constexpr std::string_view kSegmentSuffix = ".segment";

// The library would cast any number without a check. These bounds keep sums and dates in range.
uint64_t count_from(const SegmentJson& json, uint64_t most = uint64_t{1} << 60) {
  if (!json.is_number_unsigned() || json.get<uint64_t>() > most) throw std::out_of_range("a number is out of range");
  return json;
}

int64_t offset_from(const SegmentJson& json) {
  return static_cast<int64_t>(count_from(json));
}

UnixMillis time_from(const SegmentJson& json) {
  return UnixMillis(Millis(count_from(json, uint64_t{1} << 47)));
}

SegmentJson json_of(UnixMillis time) {
  return time.time_since_epoch().count();
}

SegmentJson json_of(const Coverage& coverage) {
  SegmentJson out = {{"windows", SegmentJson::array()},
                     {"flushes", SegmentJson::array()},
                     {"newest", json_of(coverage.newest)},
                     {"keys", coverage.keys},
                     {"lostKeys", coverage.lost_keys}};
  for (const auto& [first, last] : coverage.windows) out["windows"].push_back({json_of(first), json_of(last)});
  for (const auto& [all, before, after, database] : coverage.flushes) {
    out["flushes"].push_back({{"all", all}, {"before", json_of(before)}, {"after", json_of(after)}});
    if (database) out["flushes"].back()["database"] = *database;
  }
  for (const Coverage::Deletion& each : coverage.deletions) {
    out["deletions"].push_back({{"before", json_of(each.before)},
                                {"after", json_of(each.after)},
                                {"keysBefore", each.keys_before},
                                {"keysAfter", each.keys_after},
                                {"databases", each.databases}});
  }
  if (!coverage.left_timelines.empty()) out["leftTimelines"] = coverage.left_timelines;
  return out;
}

Coverage coverage_from(const SegmentJson& json) {
  Coverage out{.newest = time_from(json.at("newest")),
               .keys = count_from(json.at("keys")),
               .lost_keys = count_from(json.at("lostKeys"))};
  for (const SegmentJson& each : json.at("windows"))
    out.windows.push_back({time_from(each.at(0)), time_from(each.at(1))});
  for (const SegmentJson& each : json.at("flushes")) {
    out.flushes.push_back({each.at("all"), time_from(each.at("before")), time_from(each.at("after"))});
    if (each.contains("database")) out.flushes.back().database = count_from(each.at("database"));
  }
  for (const SegmentJson& each : json.value("deletions", SegmentJson::array())) {
    const uint64_t keys = count_from(each.at("keysBefore"));
    out.deletions.push_back(
        {time_from(each.at("before")), time_from(each.at("after")), keys, count_from(each.at("keysAfter"), keys)});
    for (const SegmentJson& database : each.at("databases"))
      out.deletions.back().databases.insert(count_from(database));
  }
  out.left_timelines = json.value("leftTimelines", std::vector<std::string>());
  return out;
}

SegmentJson json_of(const Moment& moment) {
  SegmentJson out;
  for (const UnixMillis time : moment.times) out["times"].push_back(json_of(time));
  for (const ShardPoint& shard : moment.shards) {
    out["shards"].push_back({{"stream", shard.stream},
                             {"replicationId", shard.history},
                             {"offset", shard.offset},
                             {"slots", shard.slots},
                             {"keys", shard.keys},
                             {"memory", shard.memory}});
  }
  return out;
}

Moment moment_from(const SegmentJson& json) {
  Moment out;
  for (const SegmentJson& each : json.at("times")) out.times.push_back(time_from(each));
  for (const SegmentJson& each : json.at("shards")) {
    out.shards.push_back({count_from(each.at("stream")), each.at("replicationId"), offset_from(each.at("offset")),
                          each.at("slots"), count_from(each.at("keys")), count_from(each.at("memory"))});
  }
  return out;
}

Result<SegmentHead> head_from(const SegmentJson& json) {
  SegmentHead out{.previous = json.at("previous"),
                  .sha256 = json.at("sha256"),
                  .coverage = coverage_from(json.at("coverage")),
                  .log_bytes = count_from(json.at("logBytes"))};
  for (const SegmentJson& each : json.at("pieces")) {
    out.pieces.push_back({count_from(each.at("stream")), each.at("snapshot"), offset_from(each.at("offset")),
                          count_from(each.at("bytes"))});
  }
  for (const SegmentJson& each : json.at("checkpoints")) out.moments.push_back(moment_from(each));
  const auto is_empty = [](const Moment& moment) { return moment.times.empty() || moment.shards.empty(); };
  if (out.moments.empty() || std::ranges::any_of(out.moments, is_empty)) return fail("it lacks a checkpoint");
  std::vector<UnixMillis> times;
  for (const Moment& moment : out.moments) times.insert(times.end(), moment.times.begin(), moment.times.end());
  if (!std::ranges::is_sorted(times)) return fail("its checkpoints are out of order");
  return out;
}

Result<ChainEnd> end_from(const SegmentJson& json) {
  return ChainEnd{json.at("lastSegment"), coverage_from(json.at("coverage"))};
}

std::string print_with_version(SegmentJson json) {
  json["version"] = kArchiveVersion;
  return json.dump(-1, ' ', false, SegmentJson::error_handler_t::replace) + "\n";
}

template <class T>
Result<T> parse_with_version(std::string_view text, Result<T> (*from)(const SegmentJson&)) {
  try {
    const SegmentJson json = SegmentJson::parse(text);
    const uint64_t version = count_from(json.at("version"));
    if (version == kArchiveVersion) return from(json);
    return fail(fmt::format("it has version {}, and this program reads version {}", version, kArchiveVersion));
  } catch (const std::exception& wrong) {
    return fail(fmt::format("{:.200}", wrong.what()));
  }
}

}  // namespace

uint64_t Moment::keys() const {
  uint64_t sum = 0;
  for (const ShardPoint& shard : shards) sum += shard.keys;
  return sum;
}

const ShardPoint* Moment::find(StreamId stream) const {
  const auto found = std::ranges::find(shards, stream, &ShardPoint::stream);
  return found != shards.end() ? &*found : nullptr;
}

SegmentHead head_of_base(const Manifest& base) {
  Moment moment{.times = {base.time}};
  for (const BackupFile& file : base.files)
    moment.shards.push_back({moment.shards.size(), file.history, file.offset, file.slots.str(), file.keys});
  SegmentHead out{.moments = {moment}};
  out.coverage.add_checkpoint(base.time, base.keys());
  return out;
}

std::string print_segment_head(const SegmentHead& head) {
  SegmentJson out = {{"previous", head.previous},
                     {"sha256", head.sha256},
                     {"pieces", SegmentJson::array()},
                     {"coverage", json_of(head.coverage)},
                     {"logBytes", head.log_bytes}};
  for (const auto& [stream, is_snapshot, offset, bytes] : head.pieces)
    out["pieces"].push_back({{"stream", stream}, {"snapshot", is_snapshot}, {"offset", offset}, {"bytes", bytes}});
  for (const Moment& moment : head.moments) out["checkpoints"].push_back(json_of(moment));
  return print_with_version(std::move(out));
}

Result<SegmentHead> parse_segment_head(std::string_view line) {
  return parse_with_version(line, head_from);
}

std::string print_chain_end(const ChainEnd& end) {
  return print_with_version({{"lastSegment", end.last_segment}, {"coverage", json_of(end.coverage)}});
}

Result<ChainEnd> parse_chain_end(std::string_view text) {
  return parse_with_version(text, end_from);
}

std::string segment_name(uint64_t number, std::string_view head_line) {
  return fmt::format("{:0{}}.{:.{}}{}", number, kNumberDigits, sha256_of(head_line), kHashDigits, kSegmentSuffix);
}

uint64_t segment_number(std::string_view name) {
  const bool fits = name.size() == kNumberDigits + 1 + kHashDigits + kSegmentSuffix.size() &&
                    name.find_first_not_of("0123456789") == kNumberDigits && name.ends_with(kSegmentSuffix);
  return fits ? static_cast<uint64_t>(number_in(name)) : 0;
}

}  // namespace guccho::transfer
