// Which framework a key is of, and its setting for a hash tag.
#include "node/routing/cross_slot.h"

#include <fmt/format.h>

namespace guccho::routing {

namespace {

constexpr std::string_view kOfCelery = "For Celery, set the transport option global_keyprefix to '{celery}'";

constexpr std::pair<std::string_view, std::string_view> kAdviceByPrefix[] = {
    {"bull:", "For BullMQ and Bull, set prefix to '{bull}'"},
    {"celery", kOfCelery},
    {"_kombu", kOfCelery},
    {"unacked", kOfCelery},
    {"dramatiq", "For dramatiq, set namespace to '{dramatiq}'"},
    {"asgi", "For channels_redis, set prefix to '{asgi}'"},
    {":1:", "For Django's cache, set KEY_PREFIX to '{cache}'"},
    {"rq:", "RQ has no setting for that"},
    {"arq:", "arq has no setting for that"},
    {"queue:", "Sidekiq has no setting for that"},
};

}  // namespace

std::string cross_slot_advice(std::string_view key, std::string_view other, Apart how) {
  constexpr size_t kShown = 64;
  key = key.substr(0, kShown);
  other = other.substr(0, kShown);
  const bool is_mixed = how == Apart::kSlotsOfMixedShard;
  std::string text = fmt::format(
      "CROSSSLOT Keys in request don't hash to the same slot: {:?} and {:?} are {}. {}, or give them one hash tag, as "
      "in "
      "{:?} and {:?}",
      key, other, is_mixed ? "in a shard with a node that is not Guccho" : "on different primaries",
      is_mixed ? "Replace that node" : "Use a cluster of one primary", fmt::format("{{tag}}{}", key),
      fmt::format("{{tag}}{}", other));
  for (const auto& [prefix, advice] : kAdviceByPrefix) {
    if (key.starts_with(prefix) || other.starts_with(prefix)) return fmt::format("{}. {}", text, advice);
  }
  return text;
}

bool is_about_primaries(std::string_view error) {
  return error.starts_with("CROSSSLOT Keys in request") && error.contains("\" are on different primaries. ");
}

}  // namespace guccho::routing
