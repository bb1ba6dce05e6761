// Subscribing at the members, and passing on what they send.
#include "node/runtime/router/pubsub/relay.h"

#include <algorithm>

#include "node/base/log.h"
#include "node/commands/numbers.h"
#include "node/commands/text.h"
#include "node/resp/reply_reader.h"
#include "node/runtime/router/links/route.h"
#include "node/runtime/worker/notify/gaps.h"

namespace guccho::runtime {

namespace {

using commands::SubscriptionKind;

// A PING so often shows a connection that has died in silence.
constexpr Millis kCheckPeriod{2000};
constexpr Millis kPauseAfterRefusal{500};

bool needs_relay(SubscriptionKind kind, std::string_view name) {
  return kind == SubscriptionKind::kShard || may_get_events(kind, name);
}

std::string request_for(const Relay::Topic& topic, bool on) {
  if (!topic.kind) return on ? encode({"CLIENT", "TRACKING", "ON", "BCAST"}) : encode({"CLIENT", "TRACKING", "OFF"});
  std::string command = on ? "SUBSCRIBE" : "UNSUBSCRIBE";
  if (topic.kind != SubscriptionKind::kChannel)
    command.insert(0, 1, topic.kind == SubscriptionKind::kShard ? 'S' : 'P');
  return encode({command, topic.name});
}

}  // namespace

Relay::Interest::Interest(Relay& relay, std::vector<Topic> topics) : relay_(relay), topics_(std::move(topics)) {
  for (const Topic& topic : topics_) relay_.count(topic, true);
}

Relay::Interest::~Interest() {
  for (const Topic& topic : topics_) relay_.count(topic, false);
}

std::vector<Relay::Topic> Relay::topics_of(const commands::CommandSpec& spec, std::span<const std::string_view> args) {
  std::vector<Topic> topics;
  if (!spec.subscribes) {  // CLIENT TRACKING
    if (commands::equals_ignore_case("on", args[2])) topics.emplace_back();
    return topics;
  }
  const SubscriptionKind kind = *spec.subscribes;
  for (const std::string_view name : args.subspan(1)) {
    if (needs_relay(kind, name)) topics.push_back({kind, std::string(name)});
  }
  return topics;
}

void Relay::subscription_changed(SubscriptionKind kind, std::string_view name, bool added) {
  if (needs_relay(kind, name)) count({kind, std::string(name)}, added);
}

void Relay::count(const Topic& topic, bool added) {
  size_t& users = wanted_[topic];
  added ? ++users : --users;
  if (users == 0) wanted_.erase(topic);
  changed_.insert(topic);
}

// Another server does not leave out what it has from others, so only the primary in question is asked.
bool Relay::takes_from(const cluster::NodeView& node, const Topic& topic) const {
  // This node too: what the router read here on its own connection is not remembered for the client.
  if (!topic.kind) return tracks_ && node.slot_count != 0;
  if (!wanted_.contains(topic) || has_numbered_messages(node.version)) return false;
  if (!node.is_other_server()) return true;
  return topic.kind == SubscriptionKind::kShard ? worker_.view().owner_of(key_slot(topic.name)) == &node
                                                : node.slot_count != 0;
}

void Relay::update(const cluster::NodeView& node, Source& source, bool everything) {
  if (!source.lease) {
    source.lease = upstreams_.lease(node.id, {.purpose = Purpose::kQuestions, .version = resp::Version::kResp3});
    source.lease->spoil();
    source.lease->upstream().listen([this, id = node.id](std::string_view frame) { receive(id, frame); });
  }
  Upstream& upstream = source.lease->upstream();
  const bool is_read = !has_numbered_messages(node.version);
  everything |= std::exchange(source.is_read, is_read) != is_read;
  source.was_primary |= node.slot_count != 0 && !node.has(bus::kFlagFail);
  if (upstream.is_closed()) {
    if (source.topics.contains({})) uses_.tracking.all_changed();
    const bool has_broken = !std::exchange(source.topics, {}).empty();
    const bool is_opened = is_reachable(node) && upstream.ready(node);
    if (has_broken || !is_opened) note_gap(node.id, source);
    if (!is_opened) return;
    everything = true;
  }
  const bool repeats = upstreams_.now() >= source.repeat_at;
  if (repeats) source.repeat_at = Instant::max();
  everything |= repeats;
  std::set<Topic> all;
  if (everything) {
    all = source.topics;
    all.emplace();
    for (const auto& [topic, users] : wanted_) all.insert(topic);
  }
  for (const Topic& topic : everything ? all : changed_) {
    const bool on = takes_from(node, topic);
    if (on ? !source.topics.insert(topic).second && !repeats : source.topics.erase(topic) == 0) continue;
    upstream.tell(request_for(topic, on));
    if (on && !topic.kind) source.tracks_from_round = round_;
  }
  upstream.tell(encode({"PING", std::to_string(round_)}));
}

uint64_t Relay::begin_round() {
  ++round_;
  const cluster::View& view = worker_.view();
  const bool new_owners = slots_ != view.slots;
  slots_ = view.slots;
  // CLIENT TRACKING ON runs a moment after its interest has ended.
  if (wanted_.contains({}) || uses_.tracking.has_clients()) tracks_until_ = upstreams_.now() + kCheckPeriod;
  const bool tracks = upstreams_.now() < tracks_until_;
  if (std::exchange(tracks_, tracks) != tracks) changed_.emplace();
  if (!tracks) uses_.tracking.all_changed();
  std::erase_if(sources_, [&](const auto& s) { return (wanted_.empty() && !tracks) || view.find(s.first) == nullptr; });
  for (const cluster::NodeView& node : view.nodes) {
    const bool needed =
        tracks || (!wanted_.empty() && !has_numbered_messages(node.version)) || sources_.contains(node.id);
    if (needed && !node.has(bus::kFlagHandshake)) update(node, sources_[node.id], new_owners);
  }
  changed_.clear();
  next_check_ = upstreams_.now() + kCheckPeriod;
  return round_;
}

bool Relay::has_ended(uint64_t round) const {
  return std::ranges::all_of(sources_, [&](const auto& entry) { return has_answered(entry.first, round); });
}

void Relay::give_up(uint64_t round) {
  for (auto& [id, source] : sources_) {
    if (!has_answered(id, round)) note_gap(id, source);
  }
}

// A link that is down answers a later round, when it has been opened again.
uint64_t Relay::ping(std::span<const NodeId> nodes) {
  ++round_;
  for (const NodeId& node : nodes) {
    const auto source = sources_.find(node);
    if (source == sources_.end() || source->second.lease->upstream().is_closed()) continue;
    source->second.lease->upstream().tell(encode({"PING", std::to_string(round_)}));
  }
  return round_;
}

bool Relay::has_answered(const NodeId& id, uint64_t round) const {
  const auto source = sources_.find(id);
  const cluster::NodeView* node = worker_.view().find(id);
  return source == sources_.end() || source->second.answered_round >= round || node == nullptr || !is_reachable(*node);
}

void Relay::step() {
  const bool begins_tracking = !tracks_ && uses_.tracking.has_clients();
  if (begins_tracking || !changed_.empty() || slots_ != worker_.view().slots || upstreams_.now() >= next_check_) {
    begin_round();
    return;
  }
  // A link may stay down for long, and that must cost the other nodes nothing.
  for (auto& [id, source] : sources_) {
    const bool is_due = source.lease->upstream().is_closed() || upstreams_.now() >= source.repeat_at;
    const cluster::NodeView* node = is_due ? worker_.view().find(id) : nullptr;
    if (node == nullptr) continue;
    ++round_;
    update(*node, source, true);
  }
}

// Clients that subscribe again miss the node's messages too. They are closed when it answers, or after a while.
void Relay::note_gap(const NodeId& id, Source& source) {
  if (!source.is_read) return;
  const bool is_new = !std::exchange(source.missed_through, round_);
  if (is_new || upstreams_.now() >= source.closes_at) close_subscribers(id, source);
}

void Relay::close_subscribers(const NodeId& id, Source& source) {
  source.closes_at = upstreams_.now() + pubsub::kLongestBreak;
  if (std::exchange(source.was_primary, false))
    uses_.pubsub.close_subscribers({.scope = pubsub::Gap::Scope::kShard, .source = id});
}

void Relay::take_answer(const NodeId& id, uint64_t round) {
  Source& source = sources_.at(id);
  source.answered_round = round;
  // What clients read there until now may have changed unseen.
  if (round == source.tracks_from_round) uses_.tracking.all_changed();
  if (source.missed_through && round > *source.missed_through && source.repeat_at == Instant::max()) {
    source.missed_through.reset();
    if (source.is_read) close_subscribers(id, source);
  }
  const cluster::NodeView* node = worker_.view().find(id);
  source.was_primary = node != nullptr && node->slot_count != 0;
  on_round_();
}

void Relay::close_shard_subscribers(const std::string& channel) {
  for (const auto& [id, c] : uses_.connections.all()) {
    if (!c->router || c->closing() || !c->subscriptions || !c->subscriptions->shard_channels.contains(channel))
      continue;
    log::warning("Client id={} addr={} closed: it exceeded client-output-buffer-limit.", id, c->address);
    worker_.stats().output_limit_disconnections.add();
    c->close_soon();
  }
}

void Relay::receive(const NodeId& node, std::string_view frame) {
  // An error such as OOM or BUSY does not name its request, so all topics are asked for again.
  if (frame.starts_with('-')) {
    Source& source = sources_.at(node);
    source.repeat_at = std::min<Instant>(source.repeat_at, upstreams_.now() + kPauseAfterRefusal);
    return note_gap(node, source);
  }
  if (frame.starts_with('$')) return take_answer(node, commands::parse_cursor(resp::text_of(frame)).value_or(0));
  resp::Elements parts(frame);
  const std::string_view what = resp::text_of(parts.next());
  if (what == "invalidate") {
    return uses_.tracking.changed({.keys = parts.next(),
                                   .origin = static_cast<uint64_t>(resp::integer_of(parts.next())),
                                   .reader = static_cast<uint64_t>(resp::integer_of(parts.next())),
                                   .here = node == worker_.view().self().id});
  }
  if (what == "soverflow") return close_shard_subscribers(std::string(resp::text_of(parts.next())));
  if (!what.ends_with("message")) return;
  const std::string_view name = resp::text_of(parts.next());
  const std::string_view channel = what == "pmessage" ? resp::text_of(parts.next()) : name;
  const std::string_view message = resp::text_of(parts.next());
  if (what == "smessage") return uses_.pubsub.deliver_relayed(SubscriptionKind::kShard, name, channel, message);
  if (!is_event_channel(channel)) return;
  uses_.pubsub.deliver_relayed(what == "message" ? SubscriptionKind::kChannel : SubscriptionKind::kPattern, name,
                               channel, message);
}

}  // namespace guccho::runtime
