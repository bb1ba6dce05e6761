// The order of the parts, timers, directives and listeners, and the first record.
#include "operator/settings/advance.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "node/base/crc.h"
#include "node/base/encoding.h"
#include "node/base/words.h"
#include "operator/model/refused_field.h"
#include "operator/model/render.h"
#include "operator/settings/step.h"

namespace guccho::ops {
namespace {

// Beyond this number the oldest replaced value ends early.
constexpr size_t kMostAccepted = 16;
constexpr uint16_t kFirstListenerPort = 6381;
// More than the steps of the longest change.
constexpr int kStepsOfNewCluster = 8;
constexpr const char* kFullCoverage = "cluster-require-full-coverage";

std::string value_of(const config::LiveDirectives& directives, const std::string& name) {
  const auto found = directives.find(name);
  return found == directives.end() ? std::string() : found->second;
}

config::LiveDirectives directives_where(const RedisClusterSpec& spec, bool restart) {
  config::LiveDirectives out = spec.config;
  std::erase_if(out, [&](const auto& entry) { return needs_restart(entry.first) != restart; });
  return out;
}

bool is_shared_directive(const config::LiveDirectives::value_type& directive) {
  constexpr std::array<std::string_view, 6> kShared = {"requirepass", "masterauth",  "protected-mode",
                                                       "await-data",  "acknowledge", "linearizable-reads"};
  return directive.first.starts_with("cluster-") || std::ranges::count(kShared, directive.first) != 0;
}

// A node knows best. Where none answers, the operator's own table of directives decides.
std::optional<Trouble> obstacle_to(const SettingsStep& step, const config::LiveDirectives& wanted) {
  if (step.situation.lacks_room &&
      value_of(wanted, "maxmemory") != value_of(step.stored.live.directives, "maxmemory")) {
    return step.situation.lacks_room;
  }
  config::LiveSettings trial = step.stored.live;
  trial.directives = wanted;
  Judgement judgement = step.situation.judge(trial);
  if (judgement.kind == Judgement::Kind::kNobodyAnswers) {
    config::Config base;
    base.router_port = 1;  // each node has one, and other ports need it
    const auto loaded = config::with_live_settings(base, trial);
    judgement = loaded ? Judgement{Judgement::Kind::kTaken} : Judgement{Judgement::Kind::kRefused, loaded.error().text};
  }
  if (judgement.kind == Judgement::Kind::kTaken) return std::nullopt;
  const bool is_named = wanted.contains(judgement.reason.substr(0, judgement.reason.find(':')));
  return Trouble{"ConfigInvalid", "NotTaken",
                 printable(fmt::format("spec.config{}{}. The nodes keep their present directives",
                                       is_named ? "." : ": ", judgement.reason))};
}

void advance_directives(SettingsStep& step) {
  config::LiveDirectives& directives = step.next.live.directives;
  config::LiveDirectives wanted = directives_where(step.spec, false);
  for (const char* own : {"requirepass", "masterauth"}) {
    if (directives.contains(own)) wanted[own] = directives.at(own);
  }
  // Protected mode would refuse the clients that may still come without a password.
  if (step.next.live.open && value_of(directives, "protected-mode") == "no") wanted["protected-mode"] = "no";
  if (step.situation.cluster.status.transfers.awaits_data()) wanted["await-data"] = "yes";
  if (step.situation.cluster.status.hibernation) wanted["cluster-replica-no-failover"] = "yes";
  if (step.spec.acknowledge != Acknowledge::kAuto)
    wanted["acknowledge"] = step.spec.acknowledge == Acknowledge::kReplica ? "replica" : "primary";
  if (step.spec.linearizable_reads) wanted["linearizable-reads"] = "yes";
  // A node that is silent for a while takes nothing back.
  const Knowledge of_auto = step.situation.of_auto;
  const bool syncs_by_machines = of_auto == Knowledge::kAllKnow ||
                                 (of_auto == Knowledge::kUnknown && value_of(directives, "appendfsync") == "auto");
  if (step.spec.persistence.mode == PersistenceMode::kLog && syncs_by_machines)
    wanted.try_emplace("appendfsync", "auto");
  wanted.insert(step.sources.port_directives.begin(), step.sources.port_directives.end());
  if (step.stored.isolates_shards) wanted.try_emplace(kFullCoverage, "no");
  if (wanted == directives) return;
  if (auto obstacle = obstacle_to(step, wanted)) return step.trouble(std::move(*obstacle));
  const config::LiveDirectives present = tried_directives(directives);
  const config::LiveDirectives next = tried_directives(wanted);
  const bool is_proven = next == present || !step.situation.has_served || step.situation.has_served(next);
  directives = is_proven ? std::move(wanted) : with_tried(std::move(wanted), present);
}

// For CONFIG GET, and for nodes that do not log in as their own user.
void show_password_in_directives(SettingsRecord& record) {
  const std::string word = quote_word(*record.logins.at(kDefaultLogin).published);
  record.live.directives["requirepass"] = record.live.directives["masterauth"] = word;
}

uint16_t free_listener_port(const SettingsStep& step) {
  const auto has = [](const config::LiveSettings& live, uint16_t port) {
    return std::ranges::any_of(live.listeners, [&](const auto& entry) { return entry.second.port == port; });
  };
  uint16_t port = kFirstListenerPort;
  while (has(step.stored.live, port) || has(step.next.live, port)) ++port;
  return port;
}

// A client that is sent to an address must find it in the certificate there.
bool may_name(const SettingsStep& step, const std::string& host) {
  const std::string& certificate = step.stored.live.clients.certificate;
  if (!step.spec.tls || !step.spec.tls->is_issued() || step.stored.client_authority.key.empty()) return true;
  return step.situation.agreed && missing_names(certificate, {host}).empty();
}

// A node keeps its last address while its pod is made again.
void advance_addresses(SettingsStep& step, uint16_t port, const ListenerSource& source) {
  auto& addresses = step.next.live.addresses[port];
  std::erase_if(addresses, [&](const auto& entry) {
    return !source.nodes.contains(entry.first) && !source.nodes_to_come.contains(entry.first);
  });
  for (const auto& [node, address] : source.nodes) {
    const auto known = addresses.find(node);
    if ((known == addresses.end() || known->second != address) && may_name(step, address.host))
      addresses[node] = address;
  }
  if (addresses.empty()) step.next.live.addresses.erase(port);
}

void advance_listener(SettingsStep& step, const std::string& name, config::ListenerPort wanted) {
  auto& listeners = step.next.live.listeners;
  if (!listeners.contains(name)) {
    if (!step.situation.agreed) return;
    wanted.port = free_listener_port(step);
    listeners.emplace(name, wanted);
  }
  const auto source = step.sources.listeners->find(name);
  if (source != step.sources.listeners->end()) advance_addresses(step, listeners.at(name).port, source->second);
}

void advance_listeners(SettingsStep& step) {
  config::LiveSettings& live = step.next.live;
  const bool allowed = step.sources.listeners && !live.open && !step.stored.live.open;
  std::erase_if(live.listeners, [&](const auto& entry) {
    const auto wanted = std::ranges::find(step.spec.listeners, router_listener_of(entry.first), &ListenerSpec::name);
    const bool stays = allowed && wanted != step.spec.listeners.end() && wanted->to_nodes != entry.second.router &&
                       step.spec.ports.has(entry.second.role);
    if (!stays) live.addresses.erase(entry.second.port);
    return !stays;
  });
  if (!allowed) return;
  for (const ListenerSpec& wanted : step.spec.listeners) {
    for (const PortRole role : kPortRoles) {
      const bool is_open = live.directives.contains(fmt::format("router-{}-port", port_name(role)));
      if (role == PortRole::kPrimary || (!wanted.to_nodes && is_open && step.spec.ports.has(role)))
        advance_listener(step, listener_name(wanted.name, role), {.router = !wanted.to_nodes, .role = role});
    }
  }
}

SettingsRecord record_with_password(const std::string& password, const Situation& situation) {
  SettingsRecord record{.rotated_authority = situation.cluster.rotate_authority,
                        .started_with = directives_where(situation.cluster.spec, true)};
  record.logins[kDefaultLogin] = {.rotated = situation.cluster.rotate_password, .published = password};
  return record;
}

}  // namespace

bool SettingsStep::has_waited(const std::string& timer, Millis time) {
  if (situation.now - next.timers.try_emplace(timer, situation.now).first->second < time) return false;
  next.timers.erase(timer);
  return true;
}

void SettingsStep::overlap(const std::string& list, std::vector<std::string>& accepted,
                           const std::vector<std::string>& wanted, bool superseded, Millis time) {
  const auto timer_of = [&](const std::string& value) { return fmt::format("{}/{:016x}", list, crc64(0, value)); };
  for (const std::string& value : wanted) {
    next.timers.erase(timer_of(value));
    if (std::ranges::count(accepted, value) == 0) accepted.push_back(value);
  }
  size_t count = accepted.size();
  std::erase_if(accepted, [&](const std::string& value) {
    const std::string timer = timer_of(value);
    if (std::ranges::count(wanted, value) != 0 || (!superseded && !next.timers.contains(timer))) return false;
    const bool ends = has_waited(timer, count > kMostAccepted ? Millis(0) : time);
    count -= ends ? 1 : 0;
    return ends;
  });
}

void SettingsStep::drop_timers(const std::string& list) {
  std::erase_if(next.timers, [&](const auto& timer) { return timer.first.starts_with(list + "/"); });
}

Millis grace_of(const RedisClusterSpec& spec) {
  return std::chrono::seconds(spec.rotation_grace_seconds.value_or(3600));
}

config::LiveDirectives tried_directives(config::LiveDirectives all) {
  std::erase_if(all, is_shared_directive);
  return all;
}

config::LiveDirectives with_tried(config::LiveDirectives all, const config::LiveDirectives& tried) {
  std::erase_if(all, std::not_fn(is_shared_directive));
  all.insert(tried.begin(), tried.end());
  return all;
}

Result<Advanced> advance(const SettingsRecord& stored, const Situation& situation) {
  SettingsStep step(stored, situation);
  const RedisCluster& cluster = situation.cluster;
  // A refused spec must not open the cluster.
  if (cluster.spec.paused || !refused_field(cluster).empty()) {
    if (const Status renewed = renew_issued_certificate(step); !renewed) return std::unexpected(renewed.error());
    return std::move(step.out);
  }
  for (const auto part : {advance_default_login, advance_users, advance_node_trust, advance_client_tls}) {
    if (const Status done = part(step); !done) return std::unexpected(done.error());
  }
  advance_directives(step);
  show_password_in_directives(step.next);
  advance_listeners(step);
  step.next.rotated_authority = cluster.rotate_authority;
  if (situation.rolled_out) step.next.started_with = directives_where(cluster.spec, true);
  return std::move(step.out);
}

Result<FirstRecord> first_record(const Situation& situation, bool is_new) {
  if (!situation.sources.first_password) return FirstRecord();
  const std::string& password = *situation.sources.first_password;
  SettingsRecord record = record_with_password(password, situation);
  if (is_new) record.default_node_tls = situation.sources.node_tls;
  record.isolates_shards = is_new;
  if (is_new) {
    Result<std::string> seed = make_password();
    if (!seed) return std::unexpected(seed.error());
    record.hash_seed = std::move(*seed);
  }
  record.live.open = password.empty();
  record.live.users[kDefaultLogin] = {};
  if (!password.empty()) record.live.users[kDefaultLogin].hashes = {accepted_form(password)};

  SettingsSources sources = situation.sources;
  sources.password.shown = true;
  const Situation at_once{.cluster = situation.cluster,
                          .sources = sources,
                          .now = situation.now,
                          .agreed = is_new,
                          .judge = situation.judge};
  for (int i = 0; i < (is_new ? kStepsOfNewCluster : 1); ++i) {
    Result<Advanced> advanced = advance(record, at_once);
    if (!advanced) return std::unexpected(advanced.error());
    // No node may start without its directives, and none of a new cluster without its TLS.
    const bool lacks_tls = is_new && situation.cluster.spec.tls && advanced->record.live.clients.certificate.empty();
    const bool refused = std::ranges::any_of(advanced->troubles, [&](const Trouble& trouble) {
      return trouble.type == "ConfigInvalid" || (is_new && trouble.type == "CertificateInvalid");
    });
    if (lacks_tls || refused) return FirstRecord{.troubles = std::move(advanced->troubles)};
    record = std::move(advanced->record);
  }
  return FirstRecord{.record = std::move(record)};
}

SettingsRecord recovered_record(config::LiveSettings live, const Situation& situation) {
  const auto words = split_line(value_of(live.directives, "requirepass"));
  SettingsRecord record = record_with_password(words && !words->empty() ? words->front() : "", situation);
  if (live.bus != config::BusTls::kAccepted) record.default_node_tls = live.links_tls ? NodeTls::kAll : NodeTls::kBus;
  record.isolates_shards =
      value_of(live.directives, kFullCoverage) == "no" && !situation.cluster.spec.config.contains(kFullCoverage);
  record.publishes_tls = !live.clients.certificate.empty();
  const std::string& trusted = situation.sources.shown_authorities;
  if (!trusted.empty()) record.published_authorities = {trusted};
  record.live = std::move(live);
  return record;
}

}  // namespace guccho::ops
