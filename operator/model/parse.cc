// From text to a RedisCluster: the one in a file is found, the schema judges it, then its fields are read.
#include "operator/model/parse.h"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <cstdio>
#include <cstdlib>
#include <nlohmann/json.hpp>
#include <set>
#include <string>
#include <vector>

#include "node/base/encoding.h"
#include "operator/model/crd.h"
#include "operator/model/fields.h"
#include "operator/model/schema.h"
#include "operator/model/yaml.h"

namespace guccho::ops {
namespace {

using nlohmann::json;

constexpr int kMaxDepth = 64;

Schema embedded_schema(std::string_view crd) {
  auto loaded = Schema::from_crd(crd);
  if (!loaded) {  // a fault of this very binary, found by every test that parses anything
    std::fprintf(stderr, "embedded %s\n", loaded.error().text.c_str());
    std::abort();
  }
  return std::move(*loaded);
}

const Schema& schema() {
  static const Schema instance = embedded_schema(kCrdYaml);
  return instance;
}

// JSON objects with a repeated key are refused as in YAML, instead of the last one winning.
Result<json> json_of_json(std::string_view text) {
  std::vector<std::set<std::string>> keys(kMaxDepth + 2);  // of the open object at each depth
  std::string repeated;
  bool deep = false;
  // This pass keeps no value. For each object that it kept, the library would search the whole list around it.
  const json::parser_callback_t watch = [&](int depth, json::parse_event_t event, json& parsed) {
    deep |= depth > kMaxDepth;
    if (deep) return false;
    const auto level = static_cast<size_t>(depth);
    if (event == json::parse_event_t::object_start) keys[level + 1].clear();
    if (event == json::parse_event_t::key && !keys[level].insert(parsed.get<std::string>()).second) {
      repeated = parsed.get<std::string>();
    }
    return false;
  };
  try {
    const json nothing = json::parse(text, watch);
    if (deep) return fail(fmt::format("nested deeper than {}", kMaxDepth));
    if (!repeated.empty()) return fail(repeated + ": given twice");
    return json::parse(text);
  } catch (const json::parse_error& e) {
    const auto before = text.substr(0, std::min(text.size(), e.byte));
    return fail(fmt::format("line {}: not valid JSON", 1 + std::ranges::count(before, '\n')));
  } catch (const json::out_of_range&) {
    return fail("a number is too large");
  }
}

bool is_json(std::string_view text) {
  const size_t first = text.find_first_not_of(" \t\r\n");
  return first != std::string_view::npos && text[first] == '{';
}

Status check_kind(const json& document, std::string_view kind = kKind) {
  const auto check = [&](const char* field, std::string_view want) -> Status {
    const auto it = document.find(field);
    if (it == document.end()) return fail(fmt::format("{}: is required", field));
    if (*it != want) return fail(fmt::format("{}: {} is not known, want {}", field, it->dump(), want));
    return {};
  };
  if (auto ok = check("apiVersion", kApiVersion); !ok) return ok;
  if (auto ok = check("kind", kind); !ok) return ok;
  const auto metadata = document.find("metadata");
  if (metadata == document.end() || !metadata->is_object() || metadata->value("name", json()).is_null()) {
    return fail("metadata.name: is required");
  }
  return {};
}

Result<RedisCluster> cluster_of_document(json document) {
  if (!document.is_object()) return fail("not a resource: want a mapping of fields");
  if (auto ok = check_kind(document); !ok) return std::unexpected(ok.error());
  auto admitted = schema().admit(std::move(document));
  if (!admitted) return std::unexpected(admitted.error());
  return cluster_of(*admitted);
}

Result<std::vector<YamlDocument>> documents_of(const std::string& text) {
  auto documents = documents_of_yaml(text);
  if (documents || !is_json(text)) return documents;
  // JSON may hold what the reader of YAML does not take: escapes of characters beyond 16 bits.
  auto value = json_of_json(text);
  if (!value) return documents;
  return std::vector<YamlDocument>{{.value = std::move(*value), .lines = {}}};
}

std::string kind_of(const json& object) {
  const auto kind = object.is_object() ? object.find("kind") : object.end();
  return kind != object.end() && kind->is_string() ? kind->get<std::string>() : std::string();
}

// With the entries of lists (what kubectl prints for several objects) in place of these.
std::vector<YamlDocument> without_lists(std::vector<YamlDocument> documents) {
  std::vector<YamlDocument> out;
  for (YamlDocument& document : documents) {
    if (!kind_of(document.value).ends_with("List") || !document.value.value("items", json()).is_array()) {
      out.push_back(std::move(document));
      continue;
    }
    const Lines* items = document.lines.part("items");
    for (size_t i = 0; i < document.value["items"].size(); ++i) {
      out.push_back({.value = document.value["items"][i], .lines = items ? items->parts.at(i) : Lines()});
    }
  }
  return out;
}

bool is_cluster(const YamlDocument& document) {
  return kind_of(document.value) == kKind;
}

std::string in_lower_case(std::string text) {
  for (char& letter : text) letter = static_cast<char>(std::tolower(static_cast<unsigned char>(letter)));
  return text;
}

// A user whose document is skipped gets deleted, so a document that may be a misspelt RedisUser is judged as one.
bool is_meant_as_user(const json& document) {
  if (!document.is_object()) return false;
  const std::string kind = kind_of(document);
  if (kind == kKind || kind == "RedisBackup" || kind == "RedisBackupStore") return false;
  const json version = document.value("apiVersion", json());
  return in_lower_case(kind) == "redisuser" ||
         (version.is_string() && in_lower_case(version.get<std::string>()).starts_with("guccho.io"));
}

Result<RedisUser> user_of_document(json document) {
  static const Schema user_schema = embedded_schema(kUserCrdYaml);
  if (auto ok = check_kind(document, kUserKind); !ok) return std::unexpected(ok.error());
  const auto admitted = user_schema.admit(std::move(document));
  if (!admitted) return std::unexpected(admitted.error());
  return user_of(*admitted);
}

// An error may quote a key or a value of any length. Its two ends have the place and the reason.
std::unexpected<Error> shortened(const std::string& text) {
  constexpr size_t kEnd = 400;
  if (text.size() <= 3 * kEnd) return fail(text);
  const auto start_of_character = [&](size_t at) {
    while (at > 0 && (static_cast<unsigned char>(text[at]) & 0xc0) == 0x80) --at;
    return at;
  };
  return fail(text.substr(0, start_of_character(kEnd)) + "..." + text.substr(start_of_character(text.size() - kEnd)));
}

std::unexpected<Error> with_line(const Error& error, const Lines& lines) {
  const int line = lines.line_of(error.text);
  return shortened(line == 0 ? error.text : fmt::format("line {}: {}", line, error.text));
}

// The one RedisCluster among other objects.
Result<YamlDocument> the_cluster(std::vector<YamlDocument> documents) {
  if (documents.empty()) return fail("empty: want one RedisCluster");
  const auto clusters = std::ranges::count_if(documents, is_cluster);
  if (clusters > 1) return fail(fmt::format("has {} RedisClusters: want one in a file", clusters));
  if (documents.size() == 1) return std::move(documents.front());
  if (clusters == 0) return fail(fmt::format("has {} objects, none of them a RedisCluster", documents.size()));
  return std::move(*std::ranges::find_if(documents, is_cluster));
}

}  // namespace

Result<RedisCluster> parse_resource(std::string_view text) {
  if (!is_json(text)) return parse_manifest(text);
  auto document = json_of_json(text);
  if (!document) return std::unexpected(document.error());
  return cluster_of_document(std::move(*document));
}

Result<RedisCluster> parse_manifest(std::string_view bytes) {
  const auto text = utf8_of(bytes);
  if (!text) return std::unexpected(text.error());
  auto documents = documents_of(*text);
  if (!documents) return shortened(documents.error().text);
  auto document = the_cluster(without_lists(std::move(*documents)));
  if (!document) return std::unexpected(document.error());
  auto cluster = cluster_of_document(std::move(document->value));
  if (cluster) return cluster;
  return with_line(cluster.error(), document->lines);
}

Result<std::vector<RedisUser>> parse_users(std::string_view bytes) {
  const auto text = utf8_of(bytes);
  if (!text) return std::unexpected(text.error());
  auto documents = documents_of(*text);
  if (!documents) return shortened(documents.error().text);
  std::vector<RedisUser> users;
  for (YamlDocument& document : without_lists(std::move(*documents))) {
    if (!is_meant_as_user(document.value)) continue;
    auto user = user_of_document(std::move(document.value));
    if (user && std::ranges::count(users, user->name, &RedisUser::name) != 0) {
      user = fail(fmt::format("metadata.name: RedisUser {} is given twice", user->name));
    }
    if (user && std::ranges::count(users, user->login(), &RedisUser::login) != 0) {
      user = fail(fmt::format("spec.username: two RedisUsers are the user {}", user->login()));
    }
    if (!user) return with_line(user.error(), document.lines);
    users.push_back(std::move(*user));
  }
  return users;
}

Result<std::string> parse_store(std::string_view bytes, const std::string& name) {
  static const Schema store_schema = embedded_schema(kStoreCrdYaml);
  const auto text = utf8_of(bytes);
  if (!text) return std::unexpected(text.error());
  auto documents = documents_of(*text);
  if (!documents) return shortened(documents.error().text);
  std::string spec;
  for (YamlDocument& document : without_lists(std::move(*documents))) {
    if (kind_of(document.value) != "RedisBackupStore") continue;
    if (auto ok = check_kind(document.value, "RedisBackupStore"); !ok) return with_line(ok.error(), document.lines);
    if (document.value["metadata"]["name"] != name) continue;
    if (!spec.empty()) return with_line({"metadata.name: RedisBackupStore " + name + " is given twice"}, document.lines);
    document.value.erase("metadata");  // its CRD leaves that to the API server
    const auto admitted = store_schema.admit(std::move(document.value));
    if (!admitted) return with_line(admitted.error(), document.lines);
    spec = admitted->at("spec").dump();
  }
  if (spec.empty()) return fail(fmt::format("spec.backup.storeName: the file has no RedisBackupStore {}", name));
  return spec;
}

Result<RedisClusterStatus> status_from_json(std::string_view text) {
  auto document = json_of_json(text);
  if (!document) return fail("status: " + document.error().text);
  // Judged inside the smallest resource, since the schema is one whole.
  json resource = {{"apiVersion", kApiVersion},
                   {"kind", kKind},
                   {"metadata", {{"name", "status"}}},
                   {"spec", {{"primaries", 1}}},
                   {"status", std::move(*document)}};
  auto admitted = schema().admit(std::move(resource));
  if (!admitted) return fail(admitted.error().text);
  return status_of(admitted->at("status"));
}

}  // namespace guccho::ops
