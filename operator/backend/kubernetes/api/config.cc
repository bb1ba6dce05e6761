// The configuration of a pod's service account and of kubeconfig files.
#include "operator/backend/kubernetes/api/config.h"

#include <absl/strings/escaping.h>
#include <fmt/format.h>

#include <array>
#include <cstdlib>
#include <filesystem>
#include <nlohmann/json.hpp>
#include <string_view>

#include "operator/backend/kubernetes/api/files.h"
#include "operator/model/yaml.h"

namespace guccho::ops::kube {
namespace {

using nlohmann::json;

// Fields of one section of the file, for errors that say where.
struct Section {
  std::string where;  // "clusters[prod].cluster"
  json fields;

  Result<std::string> text(const char* field) const {
    const auto it = fields.find(field);
    if (it == fields.end() || it->is_null()) return std::string();
    if (!it->is_string()) return fail(fmt::format("{}.{}: must be a string", where, field));
    return it->get<std::string>();
  }
  // Given as FIELD-data, or as FIELD, the path of a file beside this one.
  Result<std::string> data_or_file(const char* field, const std::filesystem::path& directory) const {
    const std::string data_field = fmt::format("{}-data", field);
    auto data = text(data_field.c_str());
    if (!data) return data;
    if (!data->empty()) {
      std::string decoded;
      if (!absl::Base64Unescape(*data, &decoded)) return fail(fmt::format("{}.{}: not base64", where, data_field));
      return decoded;
    }
    auto path = text(field);
    if (!path || path->empty()) return path;
    return read_file(directory / *path);
  }
  Status refuse(std::initializer_list<const char*> unsupported) const {
    for (const char* field : unsupported) {
      const auto it = fields.find(field);
      // NOLINTNEXTLINE(readability-container-size-empty): no JSON string is empty()
      if (it == fields.end() || it->is_null() || *it == false || *it == "") continue;
      return fail(fmt::format("{}.{}: is not supported", where, field));
    }
    return {};
  }
};

// clusters, users and contexts are lists of {name, CONTENT}.
Result<Section> section(const json& file, const char* list, const char* content, const std::string& name) {
  const auto entries = file.find(list);
  if (entries != file.end() && entries->is_array()) {
    for (const json& entry : *entries) {
      if (!entry.is_object() || entry.value("name", json()) != name) continue;
      Section out{.where = fmt::format("{}[{}].{}", list, name, content), .fields = entry.value(content, json())};
      if (out.fields.is_null()) out.fields = json::object();
      if (!out.fields.is_object()) return fail(out.where + ": must be a mapping");
      return out;
    }
  }
  return fail(fmt::format("{}: there is none with the name '{}'", list, name));
}

Status read_cluster(const Section& cluster, const std::filesystem::path& directory, Config& config) {
  if (auto ok = cluster.refuse({"insecure-skip-tls-verify", "proxy-url", "tls-server-name"}); !ok) return ok;
  auto server = cluster.text("server");
  if (!server) return std::unexpected(server.error());
  if (server->empty()) return fail(cluster.where + ".server: is required");
  auto authorities = cluster.data_or_file("certificate-authority", directory);
  if (!authorities) return std::unexpected(authorities.error());
  config.server = std::move(*server);
  config.authorities = std::move(*authorities);
  return {};
}

Status read_user(const Section& user, const std::filesystem::path& directory, Config& config) {
  if (auto ok = user.refuse({"exec", "auth-provider", "username", "as"}); !ok) return ok;
  auto certificate = user.data_or_file("client-certificate", directory);
  if (!certificate) return std::unexpected(certificate.error());
  auto key = user.data_or_file("client-key", directory);
  if (!key) return std::unexpected(key.error());
  if (certificate->empty() != key->empty()) {
    return fail(user.where + ": client-certificate and client-key must be given together");
  }
  auto token = user.text("token");
  if (!token) return std::unexpected(token.error());
  const auto token_file = user.text("tokenFile");
  if (!token_file) return std::unexpected(token_file.error());
  config.certificate = std::move(*certificate);
  config.key = std::move(*key);
  config.token = std::move(*token);
  if (!token_file->empty()) config.token_file = directory / *token_file;
  return {};
}

Result<Config> read_config(const json& file, const std::filesystem::path& directory, std::string context) {
  const Section root{.where = "kubeconfig", .fields = file};
  if (context.empty()) {
    auto current = root.text("current-context");
    if (!current) return std::unexpected(current.error());
    if (current->empty()) return fail("current-context: is not set, and no context was named");
    context = std::move(*current);
  }
  const auto chosen = section(file, "contexts", "context", context);
  if (!chosen) return std::unexpected(chosen.error());
  const auto names = std::array{chosen->text("cluster"), chosen->text("user"), chosen->text("namespace")};
  for (const auto& name : names) {
    if (!name) return std::unexpected(name.error());
  }
  const auto cluster = section(file, "clusters", "cluster", *names[0]);
  if (!cluster) return std::unexpected(cluster.error());
  const auto user = section(file, "users", "user", *names[1]);
  if (!user) return std::unexpected(user.error());
  Config config;
  if (!names[2]->empty()) config.namespace_name = *names[2];
  if (auto ok = read_cluster(*cluster, directory, config); !ok) return std::unexpected(ok.error());
  if (auto ok = read_user(*user, directory, config); !ok) return std::unexpected(ok.error());
  return config;
}

std::string environment(const char* name) {
  const char* value = std::getenv(name);
  return value ? value : "";
}

}  // namespace

Result<Config> config_in_pod(const std::string& host, const std::string& port, const std::string& directory) {
  if (host.empty() || port.empty()) {
    return fail("KUBERNETES_SERVICE_HOST and KUBERNETES_SERVICE_PORT are not set: this is no pod");
  }
  // cpprestsdk connects to no IPv6 address; the Service's name is in the certificate, too.
  const bool is_ipv6 = host.find(':') != std::string::npos;
  Config config{.server = fmt::format("https://{}:{}", is_ipv6 ? "kubernetes.default.svc" : host, port)};
  auto authorities = read_file(directory + "/ca.crt");
  if (!authorities) return std::unexpected(authorities.error());
  config.authorities = std::move(*authorities);
  config.token_file = directory + "/token";
  if (const auto token = read_line(config.token_file); !token) return std::unexpected(token.error());
  auto space = read_line(directory + "/namespace");
  if (!space) return std::unexpected(space.error());
  config.namespace_name = std::move(*space);
  return config;
}

Result<Config> config_from_file(const std::string& path, const std::string& context) {
  const auto text = read_file(path);
  if (!text) return std::unexpected(text.error());
  const auto file = json_of_yaml(*text);
  if (!file) return fail(fmt::format("{}: {}", path, file.error().text));
  if (!file->is_object()) return fail(fmt::format("{}: not a kubeconfig file", path));
  auto config = read_config(*file, std::filesystem::absolute(path).parent_path(), context);
  if (!config) return fail(fmt::format("{}: {}", path, config.error().text));
  return config;
}

Result<Config> find_config(const std::string& path, const std::string& context) {
  if (!path.empty()) return config_from_file(path, context);
  const std::string host = environment("KUBERNETES_SERVICE_HOST");
  if (!host.empty()) return config_in_pod(host, environment("KUBERNETES_SERVICE_PORT"));
  const std::string named = environment("KUBECONFIG");
  if (!named.empty()) return config_from_file(named, context);
  return config_from_file(environment("HOME") + "/.kube/config", context);
}

}  // namespace guccho::ops::kube
