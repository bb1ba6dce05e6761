// Reading and writing those files.
#include "operator/backend/local/live_settings.h"

#include <fmt/format.h>
#include <unistd.h>

#include <filesystem>
#include <map>

#include "node/base/encoding.h"
#include "node/supervise/files.h"
#include "operator/backend/local/admission.h"
#include "operator/backend/local/ports.h"
#include "operator/model/fields.h"
#include "operator/model/parse.h"

namespace guccho::ops::local {
namespace {

using LoginFiles = std::map<std::string, std::string>;

// No notice tells of a changed password or certificate.
constexpr Millis kFilePoll{1000};
constexpr unsigned kOwnerOnly = 0600;

bool holds_text(const std::string& path, std::string_view text) {
  const auto present = supervise::read_file(path);
  return present && *present == text;
}

Status keep_file(const std::string& path, std::string_view text) {
  return holds_text(path, text) ? Status() : supervise::write_atomically(path, text, kOwnerOnly);
}

// The URI names the first node's router port. Without a node there is none.
LoginFiles login_files(const StateDir& state, const SettingsRecord& record, const std::string& user) {
  const auto login = record.logins.find(user);
  if (login == record.logins.end() || !login->second.published) return {};
  LoginFiles out = {{"password", *login->second.published + '\n'}};
  if (const auto first = state.facts({0, 0}); first && first->place.router_port != 0) {
    out["uri"] = uri_of(record, user, first->place.host, first->place.router_port) + '\n';
  }
  if (!record.published_authorities.empty()) out["ca.crt"] = bundle_of(record.published_authorities);
  return out;
}

std::string login_folder(const StateDir& state, const std::string& user) {
  return fmt::format("{}/logins/{}", state.path(), user);
}

bool is_shown(const StateDir& state, const SettingsRecord* stored, const std::string& user) {
  if (stored == nullptr) return true;
  return std::ranges::all_of(login_files(state, *stored, user), [&](const auto& file) {
    return holds_text(login_folder(state, user) + "/" + file.first, file.second);
  });
}

UserSource read_user(const StateDir& state, const SettingsRecord* stored, const RedisUser& user) {
  UserSource out{.user = user, .password = {.shown = is_shown(state, stored, user.login())}};
  if (user.password_file.empty()) {
    out.password.kind = PasswordSource::Kind::kGenerated;
    out.password.former = password_in_file(login_folder(state, user.login()) + "/password").value_or("");
  } else if (const auto password = password_in_file(user.password_file)) {
    out.password.kind = PasswordSource::Kind::kGiven;
    out.password.given = {*password};
  } else {
    out.problem = {.reason = "FileUnreadable", .message = printable("spec.passwordFile: " + password.error().text)};
  }
  return out;
}

std::optional<std::vector<UserSource>> read_users(const StateDir& state, const SettingsRecord* stored) {
  const auto text = supervise::read_file_if_there(state.path() + "/users.json");
  if (!text) return std::nullopt;
  std::vector<UserSource> out;
  if (!*text) return out;
  const auto users = parse_users(**text);
  if (!users) return std::nullopt;
  for (const RedisUser& user : *users) out.push_back(read_user(state, stored, user));
  return out;
}

}  // namespace

std::string live_settings_path(const StateDir& state) {
  return state.path() + "/live-settings";
}

bool has_live_settings_file(const StateDir& state) {
  return ::access(live_settings_path(state).c_str(), R_OK) == 0;
}

Result<std::optional<SettingsRecord>> read_settings(const StateDir& state) {
  const auto text = supervise::read_file_if_there(state.path() + "/settings.json");
  if (!text) return std::unexpected(text.error());
  const auto parts = nlohmann::json::parse(text->value_or(""), nullptr, /*allow_exceptions=*/false);
  if (!parts.is_object() || !parts.value("live", nlohmann::json()).is_string()) return std::nullopt;
  const std::string live = parts.at("live");
  auto record = parse_record(live, parts.value("operator", nlohmann::json()).dump());
  if (!record) return std::nullopt;
  if (const Status kept = keep_file(live_settings_path(state), live); !kept) return std::unexpected(kept.error());
  return std::move(*record);
}

std::string stored_hash_seed(const StateDir& state) {
  const std::string text = supervise::read_file(state.path() + "/settings.json").value_or("");
  const auto parts = nlohmann::json::parse(text, nullptr, /*allow_exceptions=*/false);
  const nlohmann::json::json_pointer seed("/operator/hashSeed");
  return parts.contains(seed) && parts.at(seed).is_string() ? parts.at(seed).get<std::string>() : "";
}

Status write_settings(const StateDir& state, const SettingsRecord& record) {
  const std::string live = config::print_live_settings(record.live);
  const nlohmann::json parts = {{"live", live}, {"operator", nlohmann::json::parse(print_memory(record))}};
  if (Status written = keep_file(state.path() + "/settings.json", parts.dump()); !written) return written;
  return keep_file(live_settings_path(state), live);
}

Status write_users(const StateDir& state, const std::vector<RedisUser>& users) {
  const std::string path = state.path() + "/users.json";
  std::error_code error;
  if (users.empty() && !std::filesystem::exists(path, error)) return {};
  nlohmann::json list = {{"kind", "List"}, {"items", nlohmann::json::array()}};
  for (const RedisUser& user : users) list["items"].push_back(user_json(user));
  return keep_file(path, list.dump(2));
}

std::string certified_name(const StateDir& state, const std::string& host) {
  const auto live = config::parse_live_settings(supervise::read_file(live_settings_path(state)).value_or(""));
  if (!live || missing_names(live->clients.certificate, {host}).empty()) return {};
  return host_name_in(live->clients.certificate);
}

Result<TlsSource> read_tls_files(const TlsSpec& tls) {
  if (!tls.secret_name.empty() || !tls.ca_secret_name.empty()) {
    return fail("spec.tls: there are no Secrets here, use certFile, keyFile and caFile");
  }
  TlsSource out{.origin = printable(tls.cert_file)};
  const std::array files = {std::tuple{"certFile", &tls.cert_file, &out.pair.certificate},
                            std::tuple{"keyFile", &tls.key_file, &out.pair.key},
                            std::tuple{"caFile", &tls.ca_file, &out.authorities}};
  for (const auto& [field, path, into] : files) {
    if (path->empty()) continue;
    Result<std::string> text = supervise::read_file(*path);
    if (text) {
      text = text_of_file(*text);
      if (!text) text = fail(*path + ": " + text.error().text);
    }
    if (text && text->empty()) text = fail(*path + " is empty");
    if (!text) return fail(fmt::format("spec.tls.{}: {}", field, text.error().text));
    *into = std::move(*text);
  }
  out.issuers = out.authorities;
  return out;
}

SettingsSources read_sources(const StateDir& state, const RedisCluster& cluster, const SettingsRecord* stored) {
  const RedisClusterSpec& spec = cluster.spec;
  SettingsSources out;
  out.password.shown = is_shown(state, stored, kDefaultLogin);
  if (const auto password = password_of(spec.auth)) {
    out.password.kind = PasswordSource::Kind::kGiven;
    out.password.given = {*password};
    if (stored == nullptr) out.first_password = *password;
  } else {
    out.troubles.push_back({"SecretMissing", "FileUnreadable", printable(password.error().text)});
  }
  out.names = {spec.local.host};
  out.has_more_names = true;
  if (spec.tls) {
    if (spec.tls->is_issued() && is_loopback(spec.local.host)) out.names.emplace_back("localhost");
    const auto tls = read_tls_files(*spec.tls);
    tls ? void(out.tls = *tls)
        : out.troubles.push_back({"SecretMissing", "FileUnreadable", printable(tls.error().text)});
  }
  out.shown_authorities = supervise::read_file(login_folder(state, kDefaultLogin) + "/ca.crt").value_or("");
  out.users = read_users(state, stored);
  if (spec.tls || !spec.auth.password_file.empty() || (out.users && !out.users->empty())) out.poll = kFilePoll;
  return out;
}

Status publish_logins(const StateDir& state, const SettingsRecord& record) {
  namespace fs = std::filesystem;
  std::error_code error;
  std::vector<fs::path> left;
  for (fs::directory_iterator it(state.path() + "/logins", error), end; !error && it != end; it.increment(error)) {
    if (!record.live.users.contains(it->path().filename())) left.push_back(it->path());
  }
  for (const fs::path& folder : left) fs::remove_all(folder, error);
  for (const auto& [user, login] : record.logins) {
    const std::string folder = login_folder(state, user);
    const LoginFiles files = login_files(state, record, user);
    if (files.empty()) continue;
    if (Status made = supervise::make_directories(folder); !made) return made;
    if (!files.contains("ca.crt")) fs::remove(folder + "/ca.crt", error);
    for (const auto& [name, text] : files) {
      if (Status kept = keep_file(folder + "/" + name, text); !kept) return kept;
    }
  }
  return {};
}

}  // namespace guccho::ops::local
