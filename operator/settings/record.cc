// A record as text.
#include "operator/settings/record.h"

#include <curl/curl.h>
#include <fmt/format.h>

#include <array>
#include <memory>
#include <new>
#include <nlohmann/json.hpp>

#include "node/base/words.h"

namespace guccho::ops {
namespace {

using nlohmann::json;

constexpr int kFormat = 1;
constexpr std::array<std::pair<const char*, KeyPair SettingsRecord::*>, 3> kKeyPairs = {{
    {"nodeAuthority", &SettingsRecord::node_authority},
    {"clientAuthority", &SettingsRecord::client_authority},
    {"nextClientAuthority", &SettingsRecord::next_client_authority},
}};

// JSON holds only UTF-8, and a user's Secret may hold any bytes.
std::string stored_text(const std::string& bytes) {
  return quote_word(bytes);
}
std::string bytes_of(const json& stored) {
  const auto words = split_line(stored.get<std::string>());
  return words && !words->empty() ? words->front() : std::string();
}

void read_memory(const json& in, SettingsRecord& out) {
  for (const auto& [name, login] : in.at("logins").items()) {
    out.logins[name] = {.generated = bytes_of(login.at("generated")), .rotated = login.at("rotated")};
    out.logins[name].owner = login.value("owner", "");
    if (login.contains("published")) out.logins[name].published = bytes_of(login.at("published"));
  }
  for (const auto& [name, time] : in.at("timers").items()) out.timers[name] = UnixMillis(Millis(time.get<int64_t>()));
  for (const auto& [name, field] : kKeyPairs) out.*field = {in.at(name).at("certificate"), in.at(name).at("key")};
  for (const json& authority : in.at("publishedAuthorities")) out.published_authorities.push_back(bytes_of(authority));
  if (in.at("closesBus")) out.default_node_tls = in.value("encryptsLinks", false) ? NodeTls::kAll : NodeTls::kBus;
  out.isolates_shards = in.value("isolatesShards", false);
  out.hash_seed = in.value("hashSeed", "");
  out.node_password = in.at("nodePassword");
  out.rotated_authority = in.at("rotatedAuthority");
  out.publishes_tls = in.at("publishesTLS");
  in.at("startedWith").get_to(out.started_with);
}

}  // namespace

bool SettingsRecord::has_login_of(const RedisUser& user) const {
  const auto found = logins.find(user.login());
  return found != logins.end() && (found->second.owner.empty() ? found->first : found->second.owner) == user.name;
}

std::string print_memory(const SettingsRecord& record) {
  json out = {{"format", kFormat},
              {"logins", json::object()},
              {"timers", json::object()},
              {"closesBus", record.default_node_tls != NodeTls::kNone},
              {"nodePassword", record.node_password},
              {"rotatedAuthority", record.rotated_authority},
              {"publishesTLS", record.publishes_tls},
              {"publishedAuthorities", json::array()},
              {"startedWith", record.started_with}};
  // The operator of 0.5.0 needs "closesBus", and ignores this key.
  if (record.default_node_tls == NodeTls::kAll) out["encryptsLinks"] = true;
  if (!record.hash_seed.empty()) out["hashSeed"] = record.hash_seed;
  if (record.isolates_shards) out["isolatesShards"] = true;
  for (const auto& [name, login] : record.logins) {
    out["logins"][name] = {{"generated", stored_text(login.generated)}, {"rotated", login.rotated}};
    if (!login.owner.empty()) out["logins"][name]["owner"] = login.owner;
    if (login.published) out["logins"][name]["published"] = stored_text(*login.published);
  }
  for (const auto& [name, time] : record.timers) out["timers"][name] = time.time_since_epoch().count();
  for (const auto& [name, field] : kKeyPairs) {
    out[name] = {{"certificate", (record.*field).certificate}, {"key", (record.*field).key}};
  }
  for (const std::string& authority : record.published_authorities) {
    out["publishedAuthorities"].push_back(stored_text(authority));
  }
  return out.dump();
}

Result<SettingsRecord> parse_record(std::string_view live, std::string_view memory) {
  Result<config::LiveSettings> settings = config::parse_live_settings(live);
  if (!settings) return fail(settings.error().text);
  SettingsRecord out{.live = std::move(*settings)};
  try {
    read_memory(json::parse(memory), out);
  } catch (const json::exception&) {
    return fail("the operator's part cannot be read");  // the library's text would quote keys
  }
  const auto login = out.logins.find(kDefaultLogin);
  if (login == out.logins.end() || !login->second.published) return fail("the default user has no password");
  return out;
}

std::string bundle_of(const std::vector<std::string>& authorities) {
  std::string out;
  for (const std::string& one : authorities) out += only_certificates(one);
  return out;
}

std::string escaped_for_uri(std::string_view text) {
  const std::string terminated(text);  // curl measures the text itself if its length is 0
  const std::unique_ptr<char, decltype(&curl_free)> escaped(
      curl_easy_escape(nullptr, terminated.c_str(), static_cast<int>(terminated.size())), curl_free);
  if (!escaped) throw std::bad_alloc();
  return escaped.get();
}

std::string address_text(std::string_view host, uint16_t port) {
  return host.contains(':') ? fmt::format("[{}]:{}", host, port) : fmt::format("{}:{}", host, port);
}

std::string uri_of(const SettingsRecord& record, const std::string& user, std::string_view host, uint16_t port) {
  const std::string password = record.logins.at(user).published.value_or("");
  const std::string login = password.empty() ? "" : fmt::format("{}:{}@", user, escaped_for_uri(password));
  return fmt::format("{}://{}{}", record.publishes_tls ? "rediss" : "redis", login, address_text(host, port));
}

}  // namespace guccho::ops
