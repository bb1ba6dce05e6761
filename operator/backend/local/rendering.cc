// Rendering for one place.
#include "operator/backend/local/rendering.h"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <optional>

#include "node/base/words.h"
#include "node/supervise/files.h"
#include "operator/backend/local/admission.h"
#include "operator/backend/local/live_settings.h"
#include "operator/backend/local/node_config.h"
#include "operator/model/refused_field.h"
#include "operator/model/releases.h"
#include "operator/model/render.h"

namespace guccho::ops::local {
namespace {

constexpr std::string_view kFormerPassword = "+former-password";

// What those have that may run.
struct InForce {
  std::string password;
  std::string host;
};

// The password that a text of node_config() sets.
std::string password_in(std::string_view config) {
  constexpr std::string_view kName = "\nrequirepass ";
  const size_t at = config.rfind(kName);
  if (at == config.npos) return {};
  const std::string_view line = config.substr(at + 1);
  const auto words = split_line(line.substr(0, line.find('\n')));
  return words && words->size() == 2 ? words->back() : std::string();
}

bool takes_live_settings(std::string_view config) {
  return config.contains("\nlive-settings-file ");
}

Result<Rendering> render_live(const StateDir& state, const RedisCluster& cluster, InstanceId id, const std::string& revision) {
  const std::string path = live_settings_path(state);
  if (::access(path.c_str(), R_OK) != 0) return fail("the first live settings are not stored yet");
  std::string config = node_config(started_spec(cluster), state.data_path(id), "");
  config += fmt::format("live-settings-file {}\n", quote_word(path));
  const bool takes_seed = runs_at_least(cluster, kFirstSeededRelease) && !cluster.spec.config.contains("hash-seed");
  if (const std::string seed = takes_seed ? stored_hash_seed(state) : ""; !seed.empty()) {
    config += fmt::format("hash-seed {}\n", quote_word(seed));
  }
  return Rendering{.config = std::move(config), .revision = revision, .local = cluster.spec.local};
}

// Of the first place that is not certainly down, and has no live settings: all such places have the same.
Result<std::optional<InForce>> in_force(const StateDir& state, const std::vector<PlaceFacts>& all) {
  for (const PlaceFacts& facts : all) {
    if (is_down(facts)) continue;
    const auto text = supervise::read_file_if_there(state.node_config_path(facts.id));
    if (!text) return std::unexpected(text.error());
    if (!*text || takes_live_settings(**text)) continue;
    return std::optional(InForce{password_in(**text), facts.place.host});
  }
  return std::nullopt;
}

// The configuration of one place, with the data directory of another.
Result<std::string> config_like(const StateDir& state, InstanceId sibling, InstanceId id) {
  const auto text = supervise::read_file(state.node_config_path(sibling));
  if (!text) return std::unexpected(text.error());
  const std::string theirs = fmt::format("\ndir {}\n", quote_word(state.data_path(sibling)));
  const size_t at = text->rfind(theirs);
  if (at == text->npos) return fail(fmt::format("{}: names no data directory", state.node_config_path(sibling)));
  std::string own = *text;
  own.replace(at, theirs.size(), fmt::format("\ndir {}\n", quote_word(state.data_path(id))));
  return own;
}

}  // namespace

std::string_view name_of_revision(std::string_view revision) {
  return revision.substr(0, revision.find('+'));
}

Result<Rendering> render(const StateDir& state, const std::vector<PlaceFacts>& all, const RedisCluster& cluster,
                         InstanceId id, const std::string& revision) {
  const RedisClusterSpec& spec = cluster.spec;
  if (auto ok = admissible(spec); !ok) return std::unexpected(ok.error());
  if (const std::string refused = refused_field(cluster); !refused.empty()) return fail(refused);
  if (has_live_settings(cluster)) return render_live(state, cluster, id, revision);
  auto password = password_of(spec.auth);
  if (!password) return std::unexpected(password.error());
  const auto running = in_force(state, all);
  if (!running) return std::unexpected(running.error());

  Rendering out{.config = {}, .revision = revision, .local = spec.local};
  if (*running && (*running)->password != *password) {
    password = (*running)->password;
    out.revision += kFormerPassword;
    out.local.host = (*running)->host;  // another one may be admissible only with the new password
  }
  out.config = node_config(spec, state.data_path(id), *password);
  return out;
}

std::optional<std::string> password_of_running_nodes(const StateDir& state) {
  std::vector<PlaceFacts> all;
  for (const InstanceId id : state.places().value_or(std::vector<InstanceId>())) {
    if (auto facts = state.facts(id)) all.push_back(std::move(*facts));
  }
  const auto running = in_force(state, all);
  return running && *running ? std::optional((*running)->password) : std::nullopt;
}

bool password_waits(const StateDir& state, const std::vector<PlaceFacts>& all, const RedisClusterSpec& spec) {
  const auto password = password_of(spec.auth);
  const auto running = in_force(state, all);
  return password && running && *running && (*running)->password != *password;
}

bool lacks_only_password(const StateDir& state, InstanceId id, const Rendering& next) {
  if (!next.revision.ends_with(kFormerPassword)) return false;
  const auto present = supervise::read_file(state.node_config_path(id));
  return present && *present == next.config;
}

std::optional<InstanceId> who_was_given(const std::vector<PlaceFacts>& all, int shard, const std::string& revision) {
  const auto found = std::ranges::find_if(all, [&](const PlaceFacts& place) {
    return place.id.shard == shard && !place.place.removed && place.desired && !is_down(place) &&
           name_of_revision(place.desired->revision) == revision;
  });
  return found == all.end() ? std::nullopt : std::optional(found->id);
}

Result<Rendering> render_given(const StateDir& state, const std::vector<PlaceFacts>& all, const RedisCluster& cluster,
                               const PlaceFacts& place, const std::string& revision,
                               std::optional<InstanceId> sibling) {
  auto next = render(state, all, cluster, place.id, revision);
  if (!next || !sibling || revision == revision_of(cluster)) return next;
  if (place.desired && !place.place.removed) {
    next->revision = place.desired->revision;
    return next;
  }
  auto config = config_like(state, *sibling, place.id);
  if (!config) return std::unexpected(config.error());
  next->config = std::move(*config);
  next->revision = std::ranges::find(all, *sibling, &PlaceFacts::id)->desired->revision;
  return next;
}

void name_revisions(const StateDir& state, const std::vector<PlaceFacts>& all, const RedisCluster& cluster,
                    World& world) {
  const std::string wanted = revision_of(cluster);
  for (const PlaceFacts& place : all) {
    if (place.place.removed || !place.desired || !place.record) continue;
    const std::string& given = place.desired->revision;
    const bool newest = name_of_revision(given) == wanted;
    if (newest) world.revisions[place.id.shard] = wanted;
    const auto instance = std::ranges::find(world.instances, place.id, &Instance::id);
    if (newest || instance == world.instances.end() || instance->revision != given) continue;
    const auto next = render(state, all, cluster, place.id, wanted);
    if (!next || !lacks_only_password(state, place.id, *next)) continue;
    instance->revision = next->revision;
    world.revisions[place.id.shard] = wanted;
  }
}

Status check_as_it_was(const StateDir& state, const std::vector<PlaceFacts>& all, InstanceId id) {
  const auto running = in_force(state, all);
  if (!running) return std::unexpected(running.error());
  if (!*running) return {};
  const auto own = supervise::read_file(state.node_config_path(id));
  if (!own) return std::unexpected(own.error());
  if (takes_live_settings(*own) || password_in(*own) == (*running)->password) return {};
  return fail("its former configuration has another password than the nodes that run");
}

}  // namespace guccho::ops::local
