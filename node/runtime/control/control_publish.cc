// Sends the messages of PUBLISH in batches between the heartbeats, and no faster than the peers read them.
#include <algorithm>

#include "node/runtime/control/control_link.h"
#include "node/runtime/node.h"

namespace guccho::runtime {
namespace {

// Of all links together.
constexpr size_t kPublishBatchBytes = size_t{1} << 20;
// Of one link, beyond the socket's own buffer.
constexpr size_t kCongestedLinkBytes = size_t{64} << 10;

}  // namespace

bool Control::is_suspected(const Link& link) const {
  const cluster::NodeView* peer = member_.view()->find(link.peer());
  return peer == nullptr || peer->has(bus::kFlagPfail | bus::kFlagFail);
}

// Publishers wait for a peer that reads slowly, until this node suspects the peer or replaces its link.
bool Control::may_publish() const {
  if (node_.state().bus_outbox.is_empty()) return false;
  return std::ranges::none_of(links_, [this](const auto& entry) {
    const Link& link = *entry.second;
    return !cluster::LinkId(entry.first).inbound() && link.unsent() >= kCongestedLinkBytes && !is_suspected(link);
  });
}

void Control::queue_published(Link& link, const bus::Message& message) {
  // A link that has just opened has no peer yet, so it gets more room.
  const size_t room = link.peer().is_null() ? kPublishBatchBytes : kCongestedLinkBytes;
  if (link.unsent() >= room && is_suspected(link)) return;
  const std::string bytes = bus::encode(message);
  published_bytes_ += bytes.size();
  link.queue(bytes);
}

void Control::publish_batch() {
  if (!may_publish()) return;
  BusOutbox& outbox = node_.state().bus_outbox;
  constexpr size_t kLeastCost = 1024;  // of a message that no link takes
  for (published_bytes_ = 0; published_bytes_ < kPublishBatchBytes; published_bytes_ += kLeastCost) {
    std::optional<cluster::PublishToCluster> message = outbox.pop();
    if (!message) break;
    step(std::move(*message));
  }
  // Sending may close links.
  std::vector<Link*> filled;
  for (const auto& [id, link] : links_) {
    if (link->unsent() != 0) filled.push_back(link.get());
  }
  for (Link* link : filled) link->send_queued();
  if (outbox.take_news_of_room()) node_.state().workers.wake_all();
}

}  // namespace guccho::runtime
