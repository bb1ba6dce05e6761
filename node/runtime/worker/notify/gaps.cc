// Compares a client's subscriptions with a gap.
#include "node/runtime/worker/notify/gaps.h"

#include <fmt/core.h>

#include <algorithm>

#include "node/base/glob.h"
#include "node/slots/slots.h"

namespace guccho::runtime {
namespace {

constexpr std::string_view kOfEvents = "__key";

// A successor has the shard ID of its former primary. Redis 7.0 tells none, and neither does a very new shard.
bool may_be_in_shard_of(const NodeId& source, std::string_view key, const cluster::View& view) {
  const cluster::NodeView* node = view.find(source);
  const cluster::NodeView* owner = view.owner_of(key_slot(key));
  return node == nullptr || owner == nullptr || owner->id == shard_of(*node) ||
         (node->slot_count == 0 && (node->shard_id.is_null() || owner->shard_id == node->shard_id));
}

bool gets_events_of(const NodeId& source, const commands::Subscriptions& subscriptions, const cluster::View& view,
                    const config::Config& config) {
  const auto fits_channel = [&](std::string_view channel) {
    if (!channel.starts_with("__keyspace@")) return is_event_channel(channel);
    const size_t colon = channel.find(':');
    return colon != std::string_view::npos && may_be_in_shard_of(source, channel.substr(colon + 1), view);
  };
  // The client of a pattern like `*` expects no events while they are switched off.
  const auto fits_pattern = [&](std::string_view pattern) {
    return may_get_events(commands::SubscriptionKind::kPattern, pattern) &&
           (config.notify_keyspace_events != 0 || pattern.starts_with(kOfEvents));
  };
  return std::ranges::any_of(subscriptions.channels, fits_channel) ||
         std::ranges::any_of(subscriptions.patterns, fits_pattern);
}

}  // namespace

bool is_event_channel(std::string_view channel) {
  return channel.starts_with("__keyspace@") || channel.starts_with("__keyevent@");
}

bool may_get_events(commands::SubscriptionKind kind, std::string_view name) {
  if (kind != commands::SubscriptionKind::kPattern)
    return kind == commands::SubscriptionKind::kChannel && is_event_channel(name);
  const std::string_view literal = name.substr(0, name.find_first_of("*?[\\"));
  return literal.starts_with(kOfEvents) || kOfEvents.starts_with(literal);
}

// A client that has no ticket gets no published messages: it is a relay, or a client of Sentinel.
bool is_concerned(const ClientState& client, const pubsub::Gap& gap, const cluster::View& view,
                  const config::Config& config) {
  using enum pubsub::Gap::Scope;
  if (client.last_subscription == 0 || client.last_subscription < gap.from_change || !client.subscriptions)
    return false;
  const commands::Subscriptions& subscriptions = *client.subscriptions;
  if (!client.router && gap.scope != kAll) return false;
  if (gap.scope == kAll || gap.scope == kRouterPorts) return !subscriptions.empty();
  if (gap.scope == kChannel) {
    const auto fits = [&gap](const std::string& pattern) { return glob_match(pattern, gap.channel); };
    return subscriptions.channels.contains(gap.channel) || subscriptions.shard_channels.contains(gap.channel) ||
           std::ranges::any_of(subscriptions.patterns, fits);
  }
  const auto is_of_source = [&](const std::string& channel) { return may_be_in_shard_of(gap.source, channel, view); };
  return gets_events_of(gap.source, subscriptions, view, config) ||
         (gap.scope == kShard && std::ranges::any_of(subscriptions.shard_channels, is_of_source));
}

std::string print_gap(const pubsub::Gap& gap) {
  if (gap.source.is_null()) return "messages while this node was cut off";
  return fmt::format("{} through node {}", gap.scope == pubsub::Gap::Scope::kEvents ? "events" : "messages",
                     gap.source.view());
}

}  // namespace guccho::runtime
