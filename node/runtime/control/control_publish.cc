// Sends the messages of PUBLISH in batches between the heartbeats, and no faster than the peers read them.
#include "node/runtime/control/control_publish.h"

#include <algorithm>
#include <unordered_set>

#include "node/base/clock.h"
#include "node/runtime/control/control_guard.h"
#include "node/runtime/control/control_link.h"
#include "node/runtime/worker/worker.h"

namespace guccho::runtime {
namespace {

// Of all links together.
constexpr size_t kPublishBatchBytes = size_t{1} << 20;
// Of one link, beyond the socket's own buffer.
constexpr size_t kCongestedLinkBytes = size_t{64} << 10;
// Peers become overdue by time alone.
constexpr Millis kTellPeriod{100};

// The memory for one peer's subscriptions. The first links of a cluster that grows get no more than an eighth each.
size_t room_for_subscriptions(size_t nodes) {
  constexpr uint64_t kMostBytes = uint64_t{128} << 20;
  const uint64_t bytes = memory_limit() != 0 ? std::min(kMostBytes, memory_limit() / 32) : kMostBytes;
  return bytes / std::max<size_t>(nodes, 8);
}

}  // namespace

Control::Publisher::Publisher(Control& control, NodeState& state) : control_(control), state_(state) {
  outbox_.set_listeners(true);
}

// ---- links ----

void Control::Publisher::open(cluster::LinkId link) {
  const auto found = control_.links_.find(link.value);
  if (found == control_.links_.end()) return;
  found->second->use_light_frames();
  has_news_ = true;
  exchange_.open(link.value, room_for_subscriptions(control_.member_.view()->nodes.size()));
}

void Control::Publisher::close(cluster::LinkId link) {
  exchange_.close(link.value);
  has_news_ = true;
}

bool Control::Publisher::receive(cluster::LinkId link, const bus::LightFrame& frame) {
  has_news_ = has_input_ = true;
  if (!link.inbound() && !exchange_.is_open(link.value)) return false;
  // A SUBSCRIBE that was answered without a wait must be in the first list.
  if (frame.type == bus::LightFrame::Type::kListen) {
    outbox_.set_listeners(true);
    take_changes();
  }
  return exchange_.receive(link.value, frame);
}

void Control::Publisher::end_input(cluster::LinkId link) {
  if (std::exchange(has_input_, false)) exchange_.send_receipt(link.value);
}

bool Control::Publisher::is_suspected(const Link& link) const {
  const cluster::NodeView* peer = control_.member_.view()->find(link.peer());
  return peer == nullptr || peer->has(bus::kFlagPfail | bus::kFlagFail);
}

// A link that has just opened has no peer yet, so it gets more room.
bool Control::Publisher::has_room(const Link& link) const {
  return link.unsent() < (link.peer().is_null() ? kPublishBatchBytes : kCongestedLinkBytes) || !is_suspected(link);
}

// Publishers wait for a peer that reads slowly, until this node suspects the peer or replaces its link.
bool Control::Publisher::holds_up(const Link& link) const {
  return !link.id().inbound() && link.unsent() >= kCongestedLinkBytes && !is_suspected(link);
}

bool Control::Publisher::has_whole_links() const {
  return std::ranges::any_of(control_.links_, [](const auto& entry) { return entry.second->publishes_whole(); });
}

// A link has a peer once a message has come on it.
bool Control::Publisher::lacks_links() const {
  std::unordered_set<NodeId> inbound;
  std::unordered_set<NodeId> outbound;
  for (const auto& [id, link] : control_.links_) (link->id().inbound() ? inbound : outbound).insert(link->peer());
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

void Control::Publisher::review_members() {
  const Instant now = exchange_.now();
  const auto view = control_.member_.view();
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

void Control::Publisher::queue_whole(Link& link, const bus::Message& message) {
  if (has_room(link) && control_.guard_->may_tell(link)) queue(link, bus::encode(message));
}

// ---- for the exchange ----

void Control::Publisher::transmit(pubsub::Link link, std::string_view bytes) {
  queue(*control_.links_.at(link), bytes);
}

void Control::Publisher::deliver(pubsub::Link link, const pubsub::Message& message) {
  ++(message.sharded ? counts_.shard_received : counts_.received);
  if (is_member(control_.links_.at(link)->peer()))
    state_.channels.deliver_from_cluster(message.sharded, message.channel, message.text);
}

void Control::Publisher::count(const pubsub::Topic& topic, int64_t by) {
  using Kind = pubsub::Topic::Kind;
  if (topic.kind == Kind::kPattern) return state_.remote_directory.change_pattern(0, topic.name, by);
  state_.remote_directory.change(topic.kind == Kind::kShardChannel, 0, topic.name, by);
}

// ---- the loop ----

bool Control::Publisher::has_work() const {
  if (!filled_.empty()) return true;
  return !outbox_.is_empty() && !is_joining_ &&
         std::ranges::none_of(control_.links_, [this](const auto& entry) { return holds_up(*entry.second); });
}

void Control::Publisher::take_changes() {
  for (const BusOutbox::Change& change : outbox_.take_changes()) {
    exchange_.change(change.topic, change.by, change.ticket);
    has_news_ = true;
  }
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
    const cluster::PublishToCluster& message = next->content;
    const auto takes = [this, &message](pubsub::Link link) {
      return has_room(*control_.links_.at(link)) &&
             (!message.sharded || control_.member_.leads_into_shard(cluster::LinkId(link)));
    };
    (message.sharded ? counts_.shard_sent : counts_.sent) +=
        exchange_.publish({message.sharded, message.channel, message.message}, next->ticket, takes);
    if (needs_core) control_.step(std::move(next->content));
  }
  if (outbox_.take_news_of_room()) state_.workers.wake_all();
}

// Sending may close links.
void Control::Publisher::flush() {
  for (const uint64_t id : std::exchange(filled_, {})) {
    if (const auto link = control_.links_.find(id); link != control_.links_.end()) link->second->send_filled();
  }
}

// Messages that a silent peer holds up have no order anyway, so their replies need not wait.
void Control::Publisher::tell_workers() {
  const auto is_stuck = [this](const auto& entry) {
    return holds_up(*entry.second) && (!exchange_.is_open(entry.first) || exchange_.is_overdue(entry.first));
  };
  const bool is_informed = !is_joining_ && exchange_.is_informed() && !has_whole_links();
  outbox_.set_informed_until(is_informed ? exchange_.now() + pubsub::Exchange::kLongestTurn : Instant());
  outbox_.set_listeners(is_joining_ || exchange_.has_listeners());
  if (is_joining_) return;
  const bool gives_up = !outbox_.is_empty() && std::ranges::any_of(control_.links_, is_stuck);
  if (!outbox_.confirm(
          {gives_up ? outbox_.last_message() : exchange_.confirmed_message(), exchange_.confirmed_change()}))
    return;
  for (const auto& worker : state_.workers.all()) worker->output().bus_advanced();
}

// The turn may have waited for the disk.
void Control::Publisher::end_turn() {
  exchange_.set_time(monotonic_now());
  review_members();
  take_changes();
  publish_batch();
  flush();
  // tell_workers() looks at each link, and most turns only pass heartbeats.
  const bool has_news = std::exchange(has_news_, false);
  if (!has_news && exchange_.now() - told_at_ < kTellPeriod) return;
  told_at_ = exchange_.now();
  if (is_at_rest_ && !has_news && !exchange_.is_in_doubt())
    return outbox_.set_informed_until(told_at_ + pubsub::Exchange::kLongestTurn);
  tell_workers();
  is_at_rest_ = !has_news && outbox_.is_informed(told_at_) && !exchange_.awaits_receipts();
}

cluster::LightMessages Control::Publisher::take_report() {
  if (!is_at_rest_) {
    for (const pubsub::Link link : exchange_.overdue_links())
      counts_.silent.push_back(control_.links_.at(link)->peer());
  }
  return std::exchange(counts_, {});
}

void Control::Publisher::stop() {
  outbox_.confirm({UINT64_MAX, UINT64_MAX});
  for (const auto& worker : state_.workers.all()) worker->output().bus_advanced();
}

}  // namespace guccho::runtime
