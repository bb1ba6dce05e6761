// A source that cannot be read is unknown, so the settings keep what they have.
#include "operator/backend/kubernetes/settings_sources.h"

#include <fmt/format.h>

#include <algorithm>

#include "operator/backend/kubernetes/access_objects.h"
#include "operator/backend/kubernetes/encoding.h"
#include "operator/backend/kubernetes/json_path.h"
#include "operator/backend/kubernetes/naming.h"
#include "operator/backend/kubernetes/rendering.h"
#include "operator/model/fields.h"

namespace guccho::ops::kubernetes {
namespace {

// The whole record must fit into one Secret and one message.
constexpr size_t kLongestPem = 64 << 10;
constexpr size_t kLongestPassword = 4096;

// The reason, and the end of a sentence about the Secret.
using Flaw = std::pair<const char*, std::string>;

std::expected<std::string, Flaw> password_in(const json& secret, const std::string& key) {
  std::optional<std::string> password = value_in(secret, key.c_str());
  if (!password) return std::unexpected(Flaw{"NoPassword", "has no value under the key " + key});
  // `echo secret | base64` and editors add an end of line, which no client sends.
  while (password->ends_with('\n') || password->ends_with('\r')) password->pop_back();
  if (password->empty()) return std::unexpected(Flaw{"EmptyPassword", "has an empty password"});
  if (password->find_first_of(std::string_view("\r\n\0", 3)) != std::string::npos) {
    return std::unexpected(Flaw{"SeveralLines", "has a password of several lines"});
  }
  return *password;
}

bool shows(const kube::Object& secret, const json& wanted) {
  return secret && has_all_of(member_at(*secret, {"data"}), as_stored(wanted).at("data"));
}

// Any text may stand in a Service's status, and it goes into certificates and replies.
bool is_host(std::string_view text) {
  return !text.empty() && text.find_first_not_of("abcdefghijklmnopqrstuvwxyzABCDEF0123456789-.:") == text.npos;
}

class SourceReader {
 public:
  SourceReader(const RedisCluster& cluster, const ClusterObjects& objects, const SettingsRecord* stored,
               UserSecrets& secrets, const CallContext& call)
      : cluster_(cluster), objects_(objects), stored_(stored), secrets_(secrets), call_(call) {}

  SettingsSources read() {
    out_.node_tls = NodeTls::kAll;
    out_.port_directives = port_directives(cluster_);
    const std::string host = service_host(cluster_.key);
    out_.names = {host, pod_host(cluster_.key, "*")};
    // Only an issued certificate must have the other forms of these names.
    if (cluster_.spec.tls && cluster_.spec.tls->is_issued()) {
      const std::string& name = cluster_.key.name;
      out_.names.insert(out_.names.end(),
                        {name, name + "." + cluster_.key.namespace_name, host + ".cluster.local", "localhost"});
      if (cluster_.spec.ports.reader) {
        const std::string reader = reader_service_name(name);
        out_.names.push_back(reader);
        for (const char* domain : {"", ".svc", ".svc.cluster.local"})
          out_.names.push_back(fmt::format("{}.{}{}", reader, cluster_.key.namespace_name, domain));
      }
      // Clients accept no wildcard before a single label, so the shortest form has the namespace.
      const std::string nodes = nodes_service_name(name) + "." + cluster_.key.namespace_name;
      out_.names.insert(out_.names.end(), {"*." + nodes, "*." + nodes + ".svc.cluster.local"});
      for (const char* domain : {"", ".svc", ".svc.cluster.local"}) out_.names.push_back(nodes + domain);
    }
    read_password();
    if (cluster_.spec.tls) out_.tls = read_tls(*cluster_.spec.tls);
    if (objects_.users) {
      out_.users.emplace();
      for (const kube::Object& user : *objects_.users) out_.users->push_back(read_user(user_of(*user)));
    }
    out_.listeners.emplace();
    if (!cluster_.spec.listeners.empty()) {
      for (const InstanceId place : objects_.places(cluster_.spec)) {
        out_.host_names[place] = pod_host(cluster_.key, pod_name(cluster_.key.name, place));
      }
    }
    for (const ListenerSpec& listener : cluster_.spec.listeners) {
      for (const PortRole role : kPortRoles) {
        if (listener.to_nodes ? role == PortRole::kPrimary : cluster_.spec.ports.has(role))
          (*out_.listeners)[listener_name(listener.name, role)] = read_listener(listener, role);
      }
    }
    return std::move(out_);
  }

 private:
  // Null: there is none. Nothing: the API server did not say, and is not asked again in this look.
  std::optional<kube::Object> secret_named(const std::string& name) {
    if (out_.poll) return std::nullopt;
    auto secret = secrets_.get({cluster_.key.namespace_name, name}, call_);
    if (secret) return *secret;
    out_.troubles.push_back({"SecretMissing", "NotRead", fmt::format("Secret {}: {}", name, secret.error().text)});
    out_.poll = Millis(1000);
    return std::nullopt;
  }

  void read_password() {
    PasswordSource& source = out_.password;
    const kube::Object app = find_named(objects_.secrets, applications_secret(cluster_));
    if (app) out_.shown_authorities = value_in(*app, "ca.crt").value_or("");
    if (stored_ != nullptr && has_published_secret(cluster_, objects_, *stored_)) {
      source.shown = shows(app, published_secret(cluster_, *stored_, app.get()));
    }
    if (cluster_.spec.auth.secret_name.empty()) {
      source.kind = wants_no_password(cluster_.spec) ? PasswordSource::Kind::kGiven : PasswordSource::Kind::kGenerated;
      if (source.kind == PasswordSource::Kind::kGiven) source.given = {""};
      return;
    }
    const auto secret = secret_named(cluster_.spec.auth.secret_name);
    if (!secret) return;
    const auto password = given_password(cluster_, *secret);
    if (!password) return out_.troubles.push_back(password.error());
    source.kind = PasswordSource::Kind::kGiven;
    source.given = {*password};
  }

  // Nothing: a trouble says why.
  std::optional<std::string> pem_in(const char* field, const std::string& name, const char* key, bool needed) {
    const auto secret = secret_named(name);
    if (!secret) return std::nullopt;
    const auto none = [&](const char* type, const char* reason, const std::string& why) {
      out_.troubles.push_back({type, reason, fmt::format("spec.tls.{}: Secret {} {}", field, name, why)});
      return std::nullopt;
    };
    if (!*secret) return none("SecretMissing", "NotFound", "does not exist");
    std::string text = value_in(**secret, key).value_or("");
    if (text.empty() && needed)
      return none("SecretMalformed", "NoValue", fmt::format("has no value under the key {}", key));
    if (text.size() > kLongestPem)
      return none("SecretMalformed", "TooLong", fmt::format("has more than 64 KiB in {}", key));
    return text;
  }

  std::optional<TlsSource> read_tls(const TlsSpec& tls) {
    if (!tls.cert_file.empty() || !tls.ca_file.empty()) {
      out_.troubles.push_back(
          {"CertificateInvalid", "NoFiles", "spec.tls: there are no files here, use secretName and caSecretName"});
      return std::nullopt;
    }
    TlsSource out{.origin = "Secret " + tls.secret_name};
    std::optional<std::string> authorities = "";
    if (!tls.secret_name.empty()) {
      const auto certificate = pem_in("secretName", tls.secret_name, "tls.crt", true);
      const auto key = certificate ? pem_in("secretName", tls.secret_name, "tls.key", true) : std::nullopt;
      if (!key) return std::nullopt;
      out.pair = {*certificate, *key};
      authorities = pem_in("secretName", tls.secret_name, "ca.crt", false);
      out.issuers = authorities.value_or("");
    }
    if (!tls.ca_secret_name.empty()) authorities = pem_in("caSecretName", tls.ca_secret_name, "ca.crt", true);
    if (!authorities) return std::nullopt;
    out.authorities = std::move(*authorities);
    return out;
  }

  // The author of a RedisUser may not read Secrets. So a missing Secret and one that is not meant for it look alike.
  void read_own_password(UserSource& source) {
    const RedisUser& user = source.user;
    const auto secret = secret_named(user.secret_name);
    if (!secret) return;
    const auto label = [&](const char* name) { return *secret ? kube::label_of(**secret, name) : std::string(); };
    const auto refuse = [&](const char* reason, const std::string& why) {
      source.problem = {.reason = reason,
                        .message = fmt::format("spec.passwordSecret: Secret {} {}", user.secret_name, why)};
      source.password.given.clear();
    };
    if (label(kPasswordForLabel) != cluster_.key.name || label(kManagedByLabel) == kManager) {
      return refuse("SecretMissing",
                    fmt::format("does not exist, or lacks the label {}={}", kPasswordForLabel, cluster_.key.name));
    }
    for (const std::string& key : user.secret_keys) {
      const auto password = password_in(**secret, key);
      if (!password) return refuse("SecretMalformed", password.error().second);
      if (password->size() > kLongestPassword) return refuse("SecretMalformed", "has a password of more than 4 KiB");
      source.password.given.push_back(*password);
    }
    if (!source.password.given.empty()) source.password.kind = PasswordSource::Kind::kGiven;
  }

  UserSource read_user(RedisUser user) {
    UserSource out{.user = std::move(user)};
    if (!out.user.password_file.empty()) {
      out.problem = {.reason = "NoFiles", .message = "spec.passwordFile: there are no files here, use passwordSecret"};
    } else if (out.user.has_own_password()) {
      read_own_password(out);
    } else {
      kube::Object secret = find_named(objects_.secrets, user_secret_name(cluster_.key.name, out.user.name));
      if (secret && !is_secret_of(*secret, cluster_, out.user)) secret = nullptr;
      out.password.kind = PasswordSource::Kind::kGenerated;
      if (secret) out.password.former = value_in(*secret, "password").value_or("");
      out.password.shown = stored_ != nullptr && stored_->has_login_of(out.user) &&
                           shows(secret, user_secret(cluster_, *stored_, out.user, secret.get()));
    }
    return out;
  }

  // The hosts and the port of one Service; no hosts: it has no address yet.
  std::pair<std::vector<std::string>, uint16_t> addresses_of(const ListenerSpec& listener,
                                                             std::optional<InstanceId> place, PortRole role) {
    const kube::Object service =
        find_named(objects_.services, listener_service_name(cluster_.key.name, listener.name, place));
    if (!service || string_at(*service, {"spec", "type"}) != listener.type) return {};
    const bool balanced = listener.type == "LoadBalancer";
    uint16_t port = 0;
    for (const json& each : member_at(*service, {"spec", "ports"})) {
      if (place || string_at(each, {"name"}) == port_name(role))
        port = each.value(balanced ? "port" : "nodePort", uint16_t{0});
    }
    std::vector<std::string> hosts;
    if (balanced) {
      for (const json& ingress : member_at(*service, {"status", "loadBalancer", "ingress"})) {
        hosts.insert(hosts.end(), {string_at(ingress, {"hostname"}), string_at(ingress, {"ip"})});
      }
    } else {
      for (const auto& [at, pod] : objects_.pods) {
        if (!place || at == *place) hosts.push_back(string_at(*pod, {"status", "hostIP"}));
      }
    }
    std::erase_if(hosts, [](const std::string& host) { return !is_host(host); });
    if (port == 0 || (balanced && hosts.empty())) return {};
    if (!listener.host.empty()) hosts = {for_place(listener.host, cluster_, place)};
    return {hosts, port};
  }

  ListenerSource read_listener(const ListenerSpec& listener, PortRole role) {
    ListenerSource out;
    std::vector<std::optional<InstanceId>> places = {std::nullopt};
    if (listener.to_nodes) {
      places.clear();
      for (const auto& [place, host_name] : out_.host_names) places.emplace_back(place);
    }
    for (const std::optional<InstanceId> place : places) {
      const auto [hosts, port] = addresses_of(listener, place, role);
      if (!listener.host.empty()) out.names.push_back(for_place(listener.host, cluster_, place));
      out.names.insert(out.names.end(), hosts.begin(), hosts.end());
      const std::string node = place ? out_.host_names.at(*place) : config::kAllNodes;
      if (hosts.empty()) {
        out.nodes_to_come.insert(node);
        if (role == PortRole::kPrimary) note_pending(listener, place);
        continue;
      }
      if (!out.first) out.first = {hosts.front(), port};
      out.nodes[node] = {hosts.front(), port};
    }
    return out;
  }

  void note_pending(const ListenerSpec& listener, std::optional<InstanceId> place) {
    if (stored_ == nullptr || !stored_->live.listeners.contains(listener.name)) return;
    if (std::ranges::count(out_.troubles, "ListenerPending", &Trouble::type) != 0) return;
    const std::string name = listener_service_name(cluster_.key.name, listener.name, place);
    // A node port only waits for its pod, which other conditions tell of.
    if (listener.type == "NodePort" && objects_.services.contains(name)) return;
    out_.troubles.push_back(
        {"ListenerPending", "NoAddress",
         fmt::format("listener {}: Service {} has no address yet. Its events say why: kubectl -n {} "
                     "describe service {}",
                     listener.name, name, cluster_.key.namespace_name, name)});
  }

  const RedisCluster& cluster_;
  const ClusterObjects& objects_;
  const SettingsRecord* stored_;
  UserSecrets& secrets_;
  const CallContext& call_;
  SettingsSources out_;
};

}  // namespace

SettingsSources read_sources(const RedisCluster& cluster, const ClusterObjects& objects, const SettingsRecord* stored,
                             UserSecrets& secrets, const CallContext& call) {
  return SourceReader(cluster, objects, stored, secrets, call).read();
}

std::expected<std::string, Trouble> given_password(const RedisCluster& cluster, const kube::Object& secret) {
  const std::string& name = cluster.spec.auth.secret_name;
  const auto none = [&](const char* type, const char* reason, const std::string& why) {
    return std::unexpected(Trouble{type, reason, fmt::format("spec.auth.secretName: Secret {} {}", name, why)});
  };
  if (!secret) {
    return none("SecretMissing", "NotFound",
                fmt::format("does not exist: kubectl -n {} create secret generic {} --from-literal=password=PASSWORD",
                            cluster.key.namespace_name, name));
  }
  const auto password = password_in(*secret, "password");
  if (!password) return none("SecretMalformed", password.error().first, password.error().second);
  return *password;
}

bool wants_no_password(const RedisClusterSpec& spec) {
  const auto open = spec.config.find("protected-mode");
  return spec.auth.secret_name.empty() && open != spec.config.end() && open->second == "no";
}

bool has_published_secret(const RedisCluster& cluster, const ClusterObjects& objects, const SettingsRecord& record) {
  return !record.logins.at(kDefaultLogin).published->empty() || !record.live.clients.certificate.empty() ||
         objects.secrets.contains(applications_secret(cluster));
}

}  // namespace guccho::ops::kubernetes
