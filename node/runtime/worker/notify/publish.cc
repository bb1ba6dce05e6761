// Subscribing, publishing and delivering.
#include "node/runtime/worker/notify/publish.h"

#include <algorithm>
#include <ranges>

#include "node/base/clock.h"
#include "node/base/glob.h"
#include "node/base/log.h"
#include "node/runtime/worker/notify/gaps.h"

namespace guccho::runtime {

using commands::SessionKind;
using commands::SubscriptionKind;

namespace {

// One message in the form of each protocol, written when first needed.
class Frames {
 public:
  explicit Frames(std::initializer_list<std::string_view> parts) : count_(parts.size()) {
    std::ranges::copy(parts, parts_.begin());
  }
  std::string_view as(resp::Version version) {
    resp::Buffer& b = version == resp::Version::kResp3 ? resp3_ : resp2_;
    if (b.empty()) {
      resp::ReplyWriter writer(b, version);
      writer.push(count_);
      for (const std::string_view p : std::span(parts_).first(count_)) writer.bulk(p);
    }
    return b.view();
  }

 private:
  std::array<std::string_view, 4> parts_;
  const size_t count_;
  resp::Buffer resp2_;
  resp::Buffer resp3_;
};

using Origin = PublishedMessage::Origin;

bool takes(const Connection& c, Origin origin) {
  if (c.close_after_reply) return false;
  return c.of_router ? origin == Origin::kHere : origin != (c.router ? Origin::kCopy : Origin::kFarEvent);
}

void send(const LocalSubscriptions::Receivers& receivers, Origin origin, Frames frames) {
  for (Connection* c : receivers) {
    if (takes(*c, origin)) c->push_message(frames.as(c->resp));
  }
}

// Many subscribers share a relay's link, and none would notice its end. So the relay closes those of this channel.
void send_sharded(const LocalSubscriptions::Receivers& receivers, const PublishedMessage& m, Frames frames,
                  uint64_t output_limit) {
  for (Connection* c : receivers) {
    if (!takes(*c, m.origin)) continue;
    if (c->of_router && output_limit != 0 && c->replies.bytes() + frames.as(c->resp).size() >= output_limit) {
      c->push_message(Frames({"soverflow", m.channel}).as(c->resp));
    } else {
      c->push_message(frames.as(c->resp));
    }
  }
}

StringMap<LocalSubscriptions::Receivers>& of_kind(LocalSubscriptions& s, SubscriptionKind kind) {
  switch (kind) {
    case SubscriptionKind::kChannel:
      return s.channels;
    case SubscriptionKind::kPattern:
      return s.patterns;
    case SubscriptionKind::kShard:
      break;
  }
  return s.shard_channels;
}

bool remove_from(StringMap<LocalSubscriptions::Receivers>& map, std::string_view name, Connection& c) {
  LocalSubscriptions::Receivers* receivers = map.find(name);
  if (receivers == nullptr || receivers->erase(&c) == 0) return false;
  if (receivers->empty()) map.erase(name);
  return true;
}

// An estimate. A name's only subscriber also bears its entries at the worker, in the directory and for the bus.
uint64_t bytes_of_subscription(std::string_view name, bool is_only_one) {
  constexpr uint64_t kOfSubscriber = 136;
  constexpr uint64_t kOfName = 400;
  return name.size() + kOfSubscriber + (is_only_one ? 2 * name.size() + kOfName : 0);
}

}  // namespace

// ---- subscribing ----

void PubSub::subscribed(Connection& c, SubscriptionKind kind, std::string_view name) {
  if (c.kind == SessionKind::kNormal) c.kind = SessionKind::kPubsub;
  // A guest of Sentinel and a client of the Sentinel port must get no published message, and take little memory.
  if (!c.authenticated || c.port_role == PortRole::kSentinel) {
    constexpr size_t kMostOfGuest = 32;
    if (c.subscriptions->channels.size() + c.subscriptions->patterns.size() > kMostOfGuest) c.close_soon();
    return;
  }
  LocalSubscriptions::Receivers& receivers = of_kind(subscriptions_, kind)[name];
  if (receivers.insert(&c).second) bytes_.set(bytes_.get() + bytes_of_subscription(name, receivers.size() == 1));
  change(c, kind, name, 1);
}

void PubSub::unsubscribed(Connection& c, SubscriptionKind kind, std::string_view name) {
  if (c.kind == SessionKind::kPubsub && c.subscriptions->empty()) c.kind = SessionKind::kNormal;
  auto& by_name = of_kind(subscriptions_, kind);
  if (!remove_from(by_name, name, c)) return;
  bytes_.set(bytes_.get() - bytes_of_subscription(name, !by_name.contains(name)));
  change(c, kind, name, -1);
}

void PubSub::change(Connection& c, SubscriptionKind kind, std::string_view name, int64_t by) {
  using Kind = pubsub::Topic::Kind;
  const bool sharded = kind == SubscriptionKind::kShard;
  if (c.router) uses_.router->subscription_changed(kind, name, by > 0);
  SubscriptionDirectory& directory = c.of_router ? node_.relay_directory : node_.directory;
  kind == SubscriptionKind::kPattern ? directory.change_pattern(worker_.index(), name, by)
                                     : directory.change(sharded, worker_.index(), name, by);
  if (c.of_router) return;
  const bool is_pattern = kind == SubscriptionKind::kPattern;
  std::string key = is_pattern ? std::string(name) : pubsub::digest_of(name);
  if (c.router && may_get_events(kind, name))
    (void)node_.bus_outbox.push_change({{is_pattern ? Kind::kEventPattern : Kind::kEventChannel, key}, by});
  const Kind of_channel = sharded ? Kind::kShardChannel : Kind::kChannel;
  // On the cluster port, shard channels exist so that their cost stays within one shard.
  const auto [ticket, is_awaited] = node_.bus_outbox.push_change(
      {.topic = {is_pattern ? Kind::kPattern : of_channel, std::move(key)}, .by = by, .is_for_shard = sharded && !c.router});
  c.bus_tickets.change = is_awaited ? ticket : 0;
  if (by > 0) c.last_subscription = ticket;
}

bool PubSub::leave_channels(Connection& c) {
  constexpr size_t kMostInTurn = 256;
  size_t left = 0;
  const auto leave = [&](auto& names, SubscriptionKind kind) {
    for (; !names.empty() && left < kMostInTurn; ++left) unsubscribed(c, kind, names.extract(names.begin()).value());
  };
  leave(c.subscriptions->channels, SubscriptionKind::kChannel);
  leave(c.subscriptions->patterns, SubscriptionKind::kPattern);
  leave(c.subscriptions->shard_channels, SubscriptionKind::kShard);
  return c.subscriptions->empty();
}

// Shard channels whose slot has left this shard: their subscribers are told, and subscribe where the slot is now.
void PubSub::drop_foreign_shard_channels() {
  if (subscriptions_.shard_channels.empty()) return;
  const cluster::View& view = *worker_.routes().view;
  std::vector<std::string> lost;
  subscriptions_.shard_channels.for_each([&](const std::string& channel, const auto&) {
    const cluster::NodeView* owner = view.owner_of(key_slot(channel));
    if (owner == nullptr || shard_of(*owner) != shard_of(view.self())) lost.push_back(channel);
  });
  for (const std::string& channel : lost) {
    const LocalSubscriptions::Receivers receivers = subscriptions_.shard_channels[channel];
    for (Connection* c : receivers) {
      if (c->router || c->of_router) continue;  // these get the messages of any shard
      c->subscriptions->shard_channels.erase(channel);
      unsubscribed(*c, SubscriptionKind::kShard, channel);
      resp::Buffer out;
      resp::ReplyWriter reply(out, c->resp);
      reply.push(3);
      reply.bulk("sunsubscribe");
      reply.bulk(channel);
      reply.integer(static_cast<int64_t>(c->subscriptions->shard_channels.size()));
      c->push_message(out.view());
    }
  }
  if (!lost.empty()) worker_.wake();
}

// It still gets the messages in its output, and no later one.
void PubSub::close(Connection& subscriber) {
  subscriber.close_after_reply = true;
  if (!subscriber.requests.processing()) subscriber.stop_waiting();
  uses_.connections.schedule(subscriber);
  worker_.wake();
}

// The cluster has forgotten this node. A closed connection tells a subscriber to subscribe again, at another node.
void PubSub::close_subscribers() {
  for (const auto& [id, c] : uses_.connections.all()) {
    if (c->subscriptions && !c->subscriptions->empty() && !c->of_router) close(*c);
  }
}

void PubSub::close_subscribers(const pubsub::Gap& gap) {
  size_t closed = 0;
  for (const auto& [id, c] : uses_.connections.all()) {
    if (c->closing() || c->close_after_reply || !is_concerned(*c, gap, worker_.view(), worker_.config())) continue;
    close(*c);
    ++closed;
  }
  if (closed != 0) log::warning("Closing {} subscribers, which may have missed {}.", closed, print_gap(gap));
}

// ---- publishing ----

uint64_t PubSub::publish(Scope scope, bool sharded, std::string_view channel, std::string_view message) {
  using Kind = pubsub::Message::Kind;
  const uint64_t here = publish_here(sharded ? Origin::kHere : Origin::kBroadcast, sharded, channel, message);
  if (worker_.view().nodes.size() == 1) return here;
  const Instant now = monotonic_now();
  // In this order, since the control thread counts a peer's subscribers before it says that it knows them.
  const bool may_skip = node_.bus_outbox.may_skip_message(now);
  const uint64_t elsewhere = count_elsewhere(sharded, channel);
  if (elsewhere != 0 || !may_skip || (sharded && has_older_shard_peers())) {
    worker_.note_bus_ticket(
        node_.bus_outbox.push({sharded ? Kind::kShard : Kind::kPlain, std::string(channel), std::string(message)}));
  } else {
    node_.bus_outbox.note_skip(now);
  }
  if (scope == Scope::kNode) return here;
  return here + (sharded ? elsewhere : uses_.router->receivers_asked(worker_.running().client, channel).value_or(elsewhere));
}

uint64_t PubSub::count_receivers(Scope scope, bool sharded, std::string_view channel) {
  receivers_.clear();
  const uint64_t here = subscribers_.receivers(sharded, channel, receivers_);
  return scope == Scope::kNode ? here : here + count_elsewhere(sharded, channel);
}

uint64_t PubSub::count_elsewhere(bool sharded, std::string_view channel) {
  const uint64_t by_name = node_.remote_directory.receivers(sharded, pubsub::digest_of(channel), receivers_);
  return sharded ? by_name : by_name + remote_.by_pattern(channel, receivers_);
}

uint64_t PubSub::publish_here(Origin origin, bool sharded, std::string_view channel, std::string_view message) {
  receivers_.clear();
  const uint64_t count = subscribers_.receivers(sharded, channel, receivers_);
  if (origin == Origin::kHere) relays_.receivers(sharded, channel, receivers_);
  if (receivers_.empty()) return count;
  std::ranges::sort(receivers_);
  const auto repeated = std::ranges::unique(receivers_);
  receivers_.erase(repeated.begin(), repeated.end());
  const auto shared = std::make_shared<const PublishedMessage>(
      PublishedMessage{origin, sharded, std::string(channel), std::string(message)});
  for (const uint16_t w : receivers_)
    (w == worker_.index() ? own_messages_ : worker_.mailbox().to(w).published).push_back(shared);
  shares_own_messages_ |= receivers_.size() > 1 && std::ranges::binary_search(receivers_, worker_.index());
  return count;
}

// They do not tell the subscribers of their cluster ports.
bool PubSub::has_older_shard_peers() const {
  const cluster::View& view = worker_.view();
  return std::ranges::any_of(view.nodes, [&](const cluster::NodeView& n) {
    return !has_numbered_messages(n.version) && shard_of(n) == shard_of(view.self());
  });
}

void PubSub::publish_event(std::string_view channel, std::string_view message) {
  const bool is_primary = worker_.routes().is_primary;
  publish_here(is_primary ? Origin::kHere : Origin::kCopy, false, channel, message);
  if (!is_primary || worker_.view().nodes.size() == 1) return;
  const Instant now = monotonic_now();
  const bool may_skip = node_.bus_outbox.may_skip_event(now);
  const bool is_wanted = node_.remote_event_directory.receivers(false, pubsub::digest_of(channel), receivers_) != 0 ||
                         remote_events_.by_pattern(channel, receivers_) != 0;
  if (!is_wanted && may_skip) return node_.bus_outbox.note_skip(now);
  const pubsub::Ticket ticket =
      node_.bus_outbox.push({pubsub::Message::Kind::kEvent, std::string(channel), std::string(message)});
  if (is_wanted) worker_.note_bus_ticket(ticket);
}

void PubSub::notify_key_event(uint32_t event_class, std::string_view event, std::string_view key) {
  const uint32_t wanted = worker_.config().notify_keyspace_events;
  if ((wanted & event_class) == 0) return;
  std::string channel;
  if ((wanted & config::kNotifyKeyspace) != 0) {
    channel.assign("__keyspace@").append(std::to_string(worker_.running().db.value)).append("__:").append(key);
    publish_event(channel, event);
  }
  if ((wanted & config::kNotifyKeyevent) != 0) {
    channel.assign("__keyevent@").append(std::to_string(worker_.running().db.value)).append("__:").append(event);
    publish_event(channel, key);
  }
}

// ---- delivering ----

// A message for several workers enters all their mailboxes in one step, so their subscribers see one order.
void PubSub::deliver_own_messages() {
  if (std::exchange(shares_own_messages_, false)) {
    worker_.mailbox().to(worker_.index()).published.append_range(own_messages_ | std::views::as_rvalue);
    own_messages_.clear();
    worker_.publish_units();
  }
  worker_.mailbox().receive_published(collected_);  // those may have been answered before this unit began
  deliver_collected();
  deliver_all(own_messages_);
}

void PubSub::deliver_all(PublishedMessages& messages) {
  for (const auto& message : std::exchange(messages, {})) deliver(*message);
}

void PubSub::deliver(const PublishedMessage& m) {
  if (m.gap) return close_subscribers(*m.gap);
  const auto& channels = m.sharded ? subscriptions_.shard_channels : subscriptions_.channels;
  if (const LocalSubscriptions::Receivers* receivers = channels.find(m.channel)) {
    Frames frames({m.sharded ? "smessage" : "message", m.channel, m.message});
    if (m.sharded && worker_.config().cluster_slot_stats_enabled) [[unlikely]] {
      const size_t bytes = frames.as(resp::Version::kResp2).size() * receivers->size();
      worker_.stats().slots.add(key_slot(m.channel).value, {.nanos = 0, .bytes_in = 0, .bytes_out = bytes});
    }
    if (m.sharded) return send_sharded(*receivers, m, std::move(frames), worker_.config().client_output_pubsub.hard);
    send(*receivers, m.origin, std::move(frames));
  }
  if (m.sharded) return;
  subscriptions_.patterns.for_each([&m](const std::string& pattern, const LocalSubscriptions::Receivers& receivers) {
    if (glob_match(pattern, m.channel)) send(receivers, m.origin, Frames({"pmessage", pattern, m.channel, m.message}));
  });
}

void PubSub::deliver_relayed(SubscriptionKind kind, std::string_view name, std::string_view channel,
                             std::string_view message) {
  const LocalSubscriptions::Receivers* receivers = of_kind(subscriptions_, kind).find(name);
  if (receivers == nullptr) return;
  Frames frames = kind == SubscriptionKind::kPattern
                      ? Frames({"pmessage", name, channel, message})
                      : Frames({kind == SubscriptionKind::kShard ? "smessage" : "message", channel, message});
  for (Connection* c : *receivers) {
    if (c->router && !c->close_after_reply) c->push_message(frames.as(c->resp));
  }
}

}  // namespace guccho::runtime
