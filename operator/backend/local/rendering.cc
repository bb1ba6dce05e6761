// Rendering for one place.
#include "operator/backend/local/rendering.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>

#include "node/base/words.h"
#include "node/supervise/files.h"
#include "operator/backend/local/admission.h"
#include "operator/backend/local/live_settings.h"
#include "operator/backend/local/node_config.h"
#include "operator/model/refused_field.h"
#include "operator/model/render.h"

namespace guccho::ops::local {
namespace {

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

Result<Rendering> render(const StateDir& state, const RedisCluster& cluster, InstanceId id, const std::string& revision) {
  if (auto ok = admissible(cluster.spec); !ok) return std::unexpected(ok.error());
  if (const std::string refused = refused_field(cluster); !refused.empty()) return fail(refused);
  if (!has_live_settings_file(state)) return fail("the first live settings are not stored yet");
  std::string config = node_config(started_spec(cluster), state.data_path(id), "");
  config += fmt::format("live-settings-file {}\n", quote_word(live_settings_path(state)));
  if (const std::string seed = cluster.spec.config.contains("hash-seed") ? "" : stored_hash_seed(state); !seed.empty()) {
    config += fmt::format("hash-seed {}\n", quote_word(seed));
  }
  return Rendering{.config = std::move(config), .revision = revision, .local = cluster.spec.local};
}

std::optional<InstanceId> who_was_given(const std::vector<PlaceFacts>& all, int shard, const std::string& revision) {
  const auto found = std::ranges::find_if(all, [&](const PlaceFacts& place) {
    return place.id.shard == shard && !place.place.removed && place.desired && !is_down(place) &&
           place.desired->revision == revision;
  });
  return found == all.end() ? std::nullopt : std::optional(found->id);
}

Result<Rendering> render_given(const StateDir& state, const std::vector<PlaceFacts>& all, const RedisCluster& cluster,
                               const PlaceFacts& place, const std::string& revision,
                               std::optional<InstanceId> sibling) {
  auto next = render(state, cluster, place.id, revision);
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

}  // namespace guccho::ops::local
