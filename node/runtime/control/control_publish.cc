// Sends the messages of PUBLISH in batches between the heartbeats, and no faster than the peers read them.
#include "node/runtime/control/control_publish.h"

#include <algorithm>
#include <unordered_set>

#include "node/base/clock.h"
#include "node/runtime/control/control_guard.h"
#include "node/runtime/control/control_link.h"
#include "node/runtime/worker/notify/gaps.h"
#include "node/runtime/worker/worker.h"

namespace guccho::runtime {
namespace {

// Of all links together.
constexpr size_t kPublishBatchBytes = size_t{1} << 20;
// Of one link, beyond the socket's own buffer.
constexpr size_t kCongestedLinkBytes = size_t{64} << 10;
// Peers become overdue by time alone.
constexpr Millis kTellPeriod{100};

// The first links of a cluster that grows get no more than an eighth of the room each. A backlog that is sent again
// must not break the new link.
pubsub::Limits limits_for(size_t nodes, const config::Config& config) {
  const size_t share = room_for_pubsub() / std::max<size_t>(nodes, 8);
  const uint64_t link_limit = config.cluster_link_sendbuf_limit;
  return {.subscriptions = share, .backlog = (link_limit != 0 ? std::min(share, link_limit) : share) / 2};
}

bool is_unreachable(const cluster::NodeView& node) {
  return node.has(bus::kFlagPfail | bus::kFlagFail);
}

// A node that reaches no majority of the members is still on the winning side if it reaches a primary that may serve.
bool is_on_losing_side(const cluster::View& view) {
  const auto serves = [](const cluster::NodeView& node) { return node.slot_count != 0 && !is_unreachable(node); };
  if (2 * std::ranges::count_if(view.nodes, is_unreachable) < std::ssize(view.nodes)) return false;
  const bool is_down =
      view.down_reason == cluster::DownReason::kMinority || view.down_reason == cluster::DownReason::kUncovered;
  return view.slots->assigned != 0 && (is_down || std::ranges::none_of(view.nodes, serves));
}

}  // namespace

Control::Publisher::Publisher(Control& control, NodeState& state) : control_(control), state_(state) {
  outbox_.set_listeners(true);
}

// ---- links ----

void Control::Publisher::hear(const Link& link, const bus::Header& header) {
  const pubsub::Process process{.node = header.sender,
                                .incarnation = header.own ? header.own->incarnation : 0,
                                .is_numbered = has_numbered_messages(cluster::sender_version(header))};
  if (!link.id().inbound()) return void(answering_[link.id().value] = process);
  has_news_ |= !exchange_.inbound.has(link.id().value);
  exchange_.inbound.hear(link.id().value, process, !header.primary && header.slots && !header.slots->empty());
}

void Control::Publisher::open(cluster::LinkId link) {
  const auto found = control_.links_.find(link.value);
  if (found == control_.links_.end()) return;
  found->second->use_light_frames();
  has_news_ = true;
  follow_view();
  exchange_.outbound.open(link.value, answering_.at(link.value));
}

void Control::Publisher::close(cluster::LinkId link) {
  exchange_.close(link.value);
  answering_.erase(link.value);
  has_news_ = has_lost_link_ = true;
}

bool Control::Publisher::receive(cluster::LinkId link, const bus::LightFrame& frame) {
  has_news_ = has_input_ = true;
  // A SUBSCRIBE that was answered without a wait must be in the first list.
  if (frame.type == bus::LightFrame::Type::kListen) {
    outbox_.set_listeners(true);
    take_changes();
  }
  return exchange_.receive(link.value, frame);
}

// The peer answers its SUBSCRIBE at the receipt. If this node could not list it, the workers must already skip nothing.
void Control::Publisher::end_input(cluster::LinkId link) {
  if (!std::exchange(has_input_, false)) return;
  if (exchange_.outbound.has_unlisted_peer()) share_knowledge();
  exchange_.send_receipt(link.value);
}

bool Control::Publisher::is_suspected(const Link& link) const {
  const cluster::NodeView* peer = control_.member_.view()->find(link.peer());
  return peer == nullptr || is_unreachable(*peer);
}

// A link that has just opened has no peer yet, so it gets more room.
bool Control::Publisher::has_room(const Link& link) const {
  return link.unsent() < (link.peer().is_null() ? kPublishBatchBytes : kCongestedLinkBytes) || !is_suspected(link);
}

// Publishers wait for a peer that reads slowly, until this node suspects the peer, replaces its link, or leaves its
// messages in the backlog.
bool Control::Publisher::holds_up(const Link& link) const {
  return !link.id().inbound() && link.unsent() >= kCongestedLinkBytes && !is_suspected(link) &&
         !exchange_.outbound.is_set_aside(link.id().value);
}

bool Control::Publisher::has_whole_links() const {
  return std::ranges::any_of(control_.links_, [](const auto& entry) { return entry.second->publishes_whole(); });
}

// An outbound link has a peer once a message has come on it.
bool Control::Publisher::lacks_links() const {
  std::unordered_set<NodeId> inbound;
  std::unordered_set<NodeId> outbound;
  for (const auto& [id, link] : control_.links_) {
    if (!link->id().inbound()) outbound.insert(link->peer());
    if (exchange_.inbound.is_ready(id)) inbound.insert(link->peer());
  }
  return std::ranges::any_of(control_.member_.view()->nodes, [&](const cluster::NodeView& node) {
    return !node.has(bus::kFlagMyself | bus::kFlagPfail | bus::kFlagFail) &&
           !(inbound.contains(node.id) && outbound.contains(node.id));
  });
}

bool Control::Publisher::is_member(const NodeId& peer) const {
  const auto has_peer = [&peer](const auto& view) {
    return view && view->find(peer) != nullptr && view->self().id != peer;
  };
  return control_.member_.knows(peer) || std::ranges::any_of(recent_views_, has_peer);
}

void Control::Publisher::follow_view() {
  const auto view = control_.member_.view();
  if (std::exchange(view_, view) == view && !has_lost_link_) return;
  std::vector<pubsub::Member> members;
  for (const cluster::NodeView& node : view->nodes) {
    if (node.has(bus::kFlagMyself | bus::kFlagHandshake)) continue;
    members.push_back({.id = node.id,
                       .is_numbered = has_numbered_messages(node.version),
                       .is_suspected = is_unreachable(node),
                       .has_failed = node.has(bus::kFlagFail),
                       .owns_slots = node.slot_count != 0,
                       .is_in_shard = shard_of(node) == shard_of(view->self())});
  }
  const bool is_cut_off = is_on_losing_side(*view);
  const pubsub::Limits limits = limits_for(view->nodes.size(), *state_.config());
  if (!std::exchange(has_lost_link_, false) && members == members_ && is_cut_off == is_cut_off_ && limits == limits_)
    return;
  members_ = std::move(members);
  is_cut_off_ = is_cut_off;
  limits_ = limits;
  exchange_.set_members(members_, is_cut_off_, limits_);
  has_news_ = true;
}

void Control::Publisher::review_members() {
  follow_view();
  const Instant now = exchange_.now();
  const auto view = view_;
  if (now - view_noted_at_ >= pubsub::kPatience) {
    view_noted_at_ = now;
    recent_views_[1] = std::exchange(recent_views_[0], view);
  }
  if (!joined_at_ || view->nodes.size() == 1) joined_at_ = now;
  const bool is_joining = now - *joined_at_ < pubsub::kPatience && lacks_links();
  has_news_ |= std::exchange(is_joining_, is_joining) != is_joining;
}

void Control::Publisher::queue(Link& link, std::string_view bytes) {
  if (link.note_filled()) filled_.push_back(link.id().value);
  link.queue(bytes);
  batch_bytes_ += bytes.size();
}

// The backlog has the message of a peer whose link gets light frames in a moment.
void Control::Publisher::queue_whole(Link& link, const bus::Message& message) {
  const cluster::NodeView* peer = view_->find(control_.member_.target_of(link.id()));
  if (peer == nullptr || has_numbered_messages(peer->version)) return;
  if (has_room(link) && control_.guard_->may_tell(link)) queue(link, bus::encode(message));
}

// ---- for the exchange ----

void Control::Publisher::transmit(pubsub::Link link, std::string_view bytes) {
  queue(*control_.links_.at(link), bytes);
}

bool Control::Publisher::is_congested(pubsub::Link link) const {
  return control_.links_.at(link)->unsent() >= kCongestedLinkBytes;
}

bool Control::Publisher::leads_into_shard(pubsub::Link link) const {
  return control_.member_.leads_into_shard(cluster::LinkId(link));
}

void Control::Publisher::deliver(const pubsub::Process& from, const pubsub::Message& message) {
  counts_.received += message.kind == pubsub::Message::Kind::kPlain ? 1 : 0;
  counts_.shard_received += message.kind == pubsub::Message::Kind::kShard ? 1 : 0;
  if (is_member(from.node)) state_.channels.deliver_from_cluster(message, from.is_numbered);
}

// While this node joins, it has answered no SUBSCRIBE as a member.
void Control::Publisher::close_subscribers(const pubsub::Gap& gap) {
  if (!is_joining_ && (gap.source.is_null() || is_member(gap.source))) state_.channels.close_subscribers(gap);
}

void Control::Publisher::count(const pubsub::Topic& topic, int64_t by) {
  using Kind = pubsub::Topic::Kind;
  SubscriptionDirectory& directory = topic.is_of_events() ? state_.remote_event_directory : state_.remote_directory;
  if (topic.kind == Kind::kPattern || topic.kind == Kind::kEventPattern)
    return directory.change_pattern(0, topic.name, by);
  directory.change(topic.kind == Kind::kShardChannel, 0, topic.name, by);
}

// ---- the loop ----

bool Control::Publisher::has_work() const {
  if (!filled_.empty() || (view_ && view_ != control_.member_.view())) return true;
  return !outbox_.is_empty() && !is_joining_ &&
         std::ranges::none_of(control_.links_, [this](const auto& entry) { return holds_up(*entry.second); });
}

void Control::Publisher::take_changes() {
  for (const BusOutbox::Change& change : outbox_.take_changes()) {
    exchange_.inbound.change(change.topic, change.by, change.ticket, change.is_for_shard);
    has_news_ = true;
  }
}

void Control::Publisher::publish(BusOutbox::Message message, bool needs_core) {
  using enum pubsub::Message::Kind;
  const pubsub::Message content{message.kind, message.channel, message.text};
  const size_t sent = exchange_.outbound.publish(content, message.ticket);
  // The subscribers of this node have had its own events.
  if (content.is_loss() && message.kind != kLossOfEvents)
    state_.channels.close_subscribers(pubsub::gap_of(content, view_->self().id));
  if (message.kind != kPlain && message.kind != kShard) return;
  (message.kind == kShard ? counts_.shard_sent : counts_.sent) += sent;
  if (needs_core)
    control_.step(
        cluster::PublishToCluster{message.kind == kShard, std::move(message.channel), std::move(message.text)});
}

void Control::Publisher::publish_batch() {
  if (outbox_.is_empty() || is_joining_) return;
  has_news_ = true;
  if (std::ranges::any_of(control_.links_, [this](const auto& entry) { return holds_up(*entry.second); })) return;
  const bool needs_core = has_whole_links();
  constexpr size_t kLeastCost = 256;  // of a message that no link takes
  for (batch_bytes_ = 0; batch_bytes_ < kPublishBatchBytes; batch_bytes_ += kLeastCost) {
    std::optional<BusOutbox::Message> next = outbox_.pop();
    if (!next) break;
    publish(std::move(*next), needs_core);
  }
  if (outbox_.take_news_of_room()) state_.workers.wake_all();
}

// Sending may close links.
void Control::Publisher::flush() {
  for (const uint64_t id : std::exchange(filled_, {})) {
    if (const auto link = control_.links_.find(id); link != control_.links_.end()) link->second->send_filled();
  }
}

void Control::Publisher::share_knowledge() {
  const pubsub::Outbound& outbound = exchange_.outbound;
  const auto until = [this](bool knows) {
    return knows && !is_joining_ ? exchange_.now() + pubsub::Outbound::kLongestTurn : Instant();
  };
  knowledge_ = {.of_subscribers = until(outbound.is_informed() && !is_cut_off_ && !has_whole_links()),
                .of_events = until(outbound.may_skip_events()),
                .lacks_links = outbound.lacks_links(),
                .lacks_counts = outbound.has_unlisted_peer() || exchange_.inbound.is_unlisted(),
                .is_cut_off = is_cut_off_};
  outbox_.set_knowledge(knowledge_);
}

void Control::Publisher::tell_workers() {
  share_knowledge();
  outbox_.set_listeners(is_joining_ || exchange_.inbound.has_listeners());
  if (is_joining_ || !outbox_.confirm({exchange_.outbound.confirmed(), exchange_.inbound.confirmed()})) return;
  for (const auto& worker : state_.workers.all()) worker->output().bus_advanced();
}

// The turn may have waited for the disk.
void Control::Publisher::end_turn() {
  exchange_.set_time(monotonic_now());
  review_members();
  take_changes();
  publish_batch();
  // A review looks at each peer, and most turns only pass heartbeats.
  const bool has_news = std::exchange(has_news_, false);
  if (!has_news && exchange_.now() - told_at_ < kTellPeriod) return flush();
  told_at_ = exchange_.now();
  if (is_at_rest_ && !has_news && !exchange_.outbound.is_in_doubt()) {
    knowledge_.of_subscribers = knowledge_.of_events = told_at_ + pubsub::Outbound::kLongestTurn;
    outbox_.set_knowledge(knowledge_);
    return flush();
  }
  exchange_.review();
  flush();
  tell_workers();
  is_at_rest_ = outbox_.is_informed(told_at_) && !has_news && exchange_.is_at_rest();
}

cluster::LightMessages Control::Publisher::take_report() {
  if (!is_at_rest_) {
    for (const pubsub::Link link : exchange_.overdue_links())
      counts_.silent.push_back(control_.links_.at(link)->peer());
  }
  return std::exchange(counts_, {});
}

}  // namespace guccho::runtime
