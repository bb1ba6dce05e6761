// The manifest as JSON.
#include "operator/transfer/backups/manifest.h"

#include <fmt/chrono.h>
#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "node/base/version.h"
#include "operator/transfer/client/topology.h"

namespace guccho::transfer {
namespace {

constexpr int kManifestVersion = 1;
// Earlier programs must refuse packed files, and must not prune a base without its segments.
constexpr int kExtendedManifestVersion = 2;

constexpr int64_t kYear10000 = 253'402'300'800'000;

Status read_lineage(const nlohmann::json& json, Manifest& out) {
  const int64_t millis = out.time.time_since_epoch().count();
  out.cluster = json.value("cluster", "");
  out.is_cluster_named = json.value("clusterIsNamed", false);
  out.nodes = json.value("nodes", NodeIds());
  for (const BackupFile& file : out.files) out.nodes.insert(file.node);
  out.sequence = json.value("sequence", millis);
  out.previous = json.value("previous", "");
  out.losses = json.value("losses", std::vector<std::string>());
  const bool is_in_range = millis >= 0 && millis < kYear10000 && out.sequence >= 0 && out.sequence < 2 * kYear10000;
  return is_in_range ? Status() : fail("its time or its sequence number is out of range");
}

// The library would cast a fraction or a huge number to any integer type without a check.
bool is_integer_if_number(int /*depth*/, nlohmann::json::parse_event_t /*event*/, const nlohmann::json& value) {
  return !value.is_number_float();
}

Result<Manifest> manifest_of(const nlohmann::json& json) {
  if (const int64_t version = json.at("version"); version != kManifestVersion && version != kExtendedManifestVersion) {
    return fail(
        fmt::format("it has version {}, and this program reads up to version {}", version, kExtendedManifestVersion));
  }
  Manifest out{.id = json.at("id"),
               .series = json.at("series"),
               .time = UnixMillis(Millis(json.at("unixMillis").get<int64_t>()))};
  out.packing = {json.value("zstd", false), json.value("ageRecipients", std::vector<std::string>())};
  out.is_base = json.value("base", false);
  static const SlotSet kAll = all_slots();
  SlotSet unowned = kAll;
  size_t owned = 0;
  for (const nlohmann::json& file : json.at("files")) {
    const Result<SlotSet> slots = parse_slots(file.at("slots").get<std::string>());
    if (!slots) return std::unexpected(slots.error());
    out.files.push_back({file.at("name"), file.at("bytes"), file.at("sha256"), *slots, file.at("keys"), file.at("node"),
                         file.value("replicationId", ""), file.value("offset", int64_t{0}), file.value("root", ""),
                         file.value("timelines", std::vector<std::string>())});
    if (out.files.back().offset < 0) return fail("it has a negative offset");
    if (!is_plain_name(out.files.back().name)) return fail("it names a file outside of its folder");
    unowned -= *slots;
    owned += slots->size();
  }
  if (!unowned.empty() || owned != kSlotCount) return fail("its files do not have each slot once");
  if (const Status read = read_lineage(json, out); !read) return std::unexpected(read.error());
  return out;
}

}  // namespace

uint64_t Manifest::keys() const {
  uint64_t sum = 0;
  for (const BackupFile& file : files) sum += file.keys;
  return sum;
}

uint64_t Manifest::bytes() const {
  uint64_t sum = 0;
  for (const BackupFile& file : files) sum += file.bytes;
  return sum;
}

ClusterIdentity Manifest::identity() const {
  ClusterIdentity out{nodes};
  for (const BackupFile& file : files) {
    if (!file.root.empty()) out.roots.insert(file.root);
    if (!file.history.empty()) out.timelines.insert(timeline_of(file.history));
  }
  return out;
}

std::string timeline_of(const std::string& history) {
  constexpr size_t kDigits = 16;
  return history.substr(0, kDigits);
}

std::string print_manifest(const Manifest& manifest) {
  nlohmann::ordered_json files = nlohmann::ordered_json::array();
  for (const BackupFile& file : manifest.files) {
    files.push_back({{"name", file.name},
                     {"bytes", file.bytes},
                     {"sha256", file.sha256},
                     {"slots", file.slots.str()},
                     {"keys", file.keys},
                     {"node", file.node},
                     {"replicationId", file.history},
                     {"offset", file.offset},
                     {"root", file.root},
                     {"timelines", file.timelines}});
  }
  nlohmann::ordered_json json = {{"version", kManifestVersion},
                                 {"id", manifest.id},
                                 {"series", manifest.series},
                                 {"time", time_text(manifest.time)},
                                 {"unixMillis", manifest.time.time_since_epoch().count()},
                                 {"release", release_version()},
                                 {"cluster", manifest.cluster},
                                 {"clusterIsNamed", manifest.is_cluster_named},
                                 {"sequence", manifest.sequence},
                                 {"previous", manifest.previous},
                                 {"losses", manifest.losses},
                                 {"nodes", manifest.nodes},
                                 {"files", files}};
  if (manifest.is_base || !manifest.packing.is_plain()) {
    json.update({{"version", kExtendedManifestVersion},
                 {"base", manifest.is_base},
                 {"zstd", manifest.packing.compresses},
                 {"ageRecipients", manifest.packing.recipients}});
  }
  return json.dump(2, ' ', false, nlohmann::json::error_handler_t::replace) + "\n";
}

Result<Manifest> parse_manifest(std::string_view text) {
  try {
    return manifest_of(nlohmann::json::parse(text, is_integer_if_number));
  } catch (const nlohmann::json::exception& wrong) {
    const std::string_view why = wrong.what();
    return fail(std::string(why.substr(why.find("] ") + 2, 200)));
  }
}

bool is_plain_name(std::string_view name) {
  constexpr size_t kLongest = 200;
  const auto is_plain = [](unsigned char c) { return std::isalnum(c) != 0 || c == '-' || c == '_' || c == '.'; };
  return !name.empty() && name.size() <= kLongest && std::isalnum(static_cast<unsigned char>(name[0])) != 0 &&
         std::ranges::all_of(name, is_plain);
}

std::string shard_file_name(size_t index, uint32_t run) {
  return fmt::format("shard-{}.{:08x}.rdb", index, run);
}

bool is_shard_file(std::string_view name) {
  const size_t dot = name.find('.');
  return name.starts_with("shard-") && dot != name.npos && name.find(".rdb") == dot + 9 &&
         name.find_first_not_of("0123456789abcdef", dot + 1) == dot + 9;
}

std::string time_text(UnixMillis time) {
  const int64_t millis = time.time_since_epoch().count();
  return fmt::format("{:%Y-%m-%dT%H:%M:%S}.{:03}Z", fmt::gmtime(static_cast<std::time_t>(millis / 1000)),
                     millis % 1000);
}

}  // namespace guccho::transfer
