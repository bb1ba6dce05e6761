// Each call goes to the workers that it concerns, or to the node's directory of subscriptions.
#include "node/runtime/worker/channels.h"

#include <algorithm>
#include <numeric>

#include "node/runtime/worker/worker.h"

namespace guccho::runtime {

using commands::Session;
using commands::SubscriptionKind;

Channels::Channels(NodeState& node) : node_(node), subscribers_(node.directory) {}

// ---- subscriptions ----

void Channels::subscribed(Session& session, SubscriptionKind kind, std::string_view name) {
  auto& c = static_cast<Connection&>(session);
  home_of(c).pubsub().subscribed(c, kind, name);
}

void Channels::unsubscribed(Session& session, SubscriptionKind kind, std::string_view name) {
  auto& c = static_cast<Connection&>(session);
  home_of(c).pubsub().unsubscribed(c, kind, name);
}

std::vector<std::string> Channels::channels(bool sharded) {
  return node_.directory.channels(sharded);
}

uint64_t Channels::subscribers(bool sharded, std::string_view channel) {
  return node_.directory.subscribers(sharded, channel);
}

uint64_t Channels::patterns() {
  return node_.directory.patterns().first->size();
}

std::vector<std::string> Channels::pattern_names() {
  const auto patterns = node_.directory.patterns().first;
  std::vector<std::string> names;
  for (const auto& pattern : *patterns) names.push_back(pattern->text);
  return names;
}

uint64_t Channels::receivers(std::string_view channel) {
  std::vector<uint16_t> workers;
  return DirectoryReader(node_.directory).receivers(false, channel, workers);
}

void Channels::deliver_from_cluster(const pubsub::Message& message, bool is_numbered) {
  const bool sharded = message.kind == pubsub::Message::Kind::kShard;
  std::vector<uint16_t> receivers;
  subscribers_.receivers(sharded, message.channel, receivers);
  if (receivers.empty()) return;
  std::ranges::sort(receivers);
  const auto repeated = std::ranges::unique(receivers);
  receivers.erase(repeated.begin(), repeated.end());
  using Origin = PublishedMessage::Origin;
  Origin origin = sharded && !is_numbered ? Origin::kCopy : Origin::kBroadcast;
  if (message.kind == pubsub::Message::Kind::kEvent) origin = Origin::kFarEvent;
  const auto shared = std::make_shared<const PublishedMessage>(
      PublishedMessage{origin, sharded, std::string(message.channel), std::string(message.text)});
  node_.workers.at(0).mailbox().post_to(receivers, shared);
}

void Channels::close_subscribers(const pubsub::Gap& gap) {
  const auto shared =
      std::make_shared<const PublishedMessage>(PublishedMessage{.gap = std::make_unique<pubsub::Gap>(gap)});
  std::vector<uint16_t> all(node_.workers.size());
  std::ranges::iota(all, uint16_t{0});
  node_.workers.at(0).mailbox().post_to(all, shared);
}

// ---- client-side caching ----

void Channels::start_tracking(commands::Session& session) {
  auto& c = static_cast<Connection&>(session);
  c.home().tracking().clients.insert(&c);
  for (auto& w : node_.workers.all()) {
    for (const std::string& prefix : c.tracking->prefixes) {
      std::vector<uint32_t>& counts = w->tracking().prefixes[prefix];
      counts.resize(node_.workers.size());
      ++counts[c.home().index()];
    }
    w->tracking().count();
  }
}

void Channels::stop_tracking(commands::Session& session) {
  auto& c = static_cast<Connection&>(session);
  home_of(c).tracker().leave(c);
}

// An ID does not tell its worker, so each one looks, and the last one answers.
void Channels::pass_invalidation(uint64_t client_id, std::optional<std::vector<std::string>> keys,
                                 commands::Deferred reply_to) {
  struct Search {
    std::optional<std::vector<std::string>> keys;
    std::atomic<size_t> workers_left;
    std::atomic<bool> is_found;
  };
  const auto search = std::make_shared<Search>(std::move(keys), node_.workers.size(), false);
  for (auto& w : node_.workers.all()) {
    w->post([&worker = *w, search, client_id, reply_to] {
      if (Connection* c = worker.find_connection(client_id); c != nullptr && !c->closing()) {
        search->is_found = true;
        if (search->keys) Tracker::send_redirected(*c, *search->keys);
      }
      if (--search->workers_left == 0) worker.node().workers.complete(reply_to, search->is_found ? ":1\r\n" : ":0\r\n");
    });
  }
}

// ---- monitors ----

void Channels::start_monitor(Session& session) {
  session.kind = commands::SessionKind::kMonitor;
  monitors_.fetch_add(1);
}

void Channels::stop_monitor(Session& session) {
  session.kind = commands::SessionKind::kNormal;
  monitors_.fetch_sub(1);
}

void Channels::feed_monitors(const std::string& line) {
  auto shared = std::make_shared<const std::string>(line);
  for (auto& w : node_.workers.all()) {
    Worker* worker = w.get();
    worker->post([worker, shared] {
      for (auto& [id, c] : worker->connections().all()) {
        if (c->kind == commands::SessionKind::kMonitor) c->push_output(*shared);
      }
    });
  }
}

}  // namespace guccho::runtime
