// One node ID belongs to one process. Each message names the sender's incarnation, which is a random number for one
// start. A peer takes another incarnation only when the old one has closed its link or has stopped answering.
#include "node/cluster/peers/incarnation.h"

#include <fmt/core.h>

#include "node/cluster/links/links.h"
#include "node/cluster/membership/membership.h"
#include "node/cluster/messages/heartbeat.h"
#include "node/cluster/queries/bus_timing.h"
#include "node/cluster/state/service_state.h"

namespace guccho::cluster {
namespace {

void take_incarnation(NodeTable& nodes, const Node& node, uint32_t incarnation) {
  if (std::exchange(node.incarnation, incarnation) == incarnation) return;
  node.answered_on_link.reset();
  if (node.told.root.name != TimelineName()) {
    node.former_copy = std::move(node.told.copy);
    node.former_told_at = node.told_at;
  }
  nodes.forget_history(node);
}

}  // namespace

// In a large cluster the last answer may be old because nobody has asked. So a PING must have waited too.
bool Incarnations::still_answers(const Node& node) const {
  if (!links_->is_open(node) || !node.answered_on_link) return false;
  const bool is_overdue = node.ping_sent && now() - *node.ping_sent > config_.node_timeout / 4;
  return !is_overdue || now() - *node.answered_on_link <= config_.node_timeout;
}

void Incarnations::send_rejection(LinkId link) {
  bus::Message m{.header = links_->make_header(bus::MessageType::kPong, nullptr), .body = bus::PingBody()};
  m.header.own->rejects_incarnation = true;
  links_->send(link, std::move(m));
}

// A peer repeats its rejection with each PING, which is twice in a node timeout.
bool Incarnations::rejects_this_process(const Node& peer) const {
  return peer.rejected_us_at && now() - *peer.rejected_us_at <= 2 * timing_.peer_timeout();
}

// A restart can be faster than the peers' notice of the old process's end. Such a rejection ends within a timeout.
bool Incarnations::has_lasted() const {
  return service_.twin.is_duplicate && now() - service_.twin.since > 2 * config_.node_timeout;
}

bool Incarnations::admits_process(const Node& sender, const MessageReceived& e) {
  const bus::Header& h = e.message->header;
  if (h.type == bus::MessageType::kAlive) return true;  // it has no incarnation
  if (h.own && h.own->rejects_incarnation) {
    sender.heard = now();
    membership_->note_spoken(sender);
    sender.rejected_us_at = now();
    service_.twin.has_rejections = true;
    return false;
  }
  const uint32_t incarnation = h.own ? h.own->incarnation : 0;
  if (e.link == links_->link_of(sender)) {
    take_incarnation(*nodes_, sender, incarnation);
    sender.answered_on_link = now();
    sender.rejected_us_at.reset();
  } else if (incarnation == sender.incarnation || !still_answers(sender)) {
    take_incarnation(*nodes_, sender, incarnation);
  } else {
    if (!sender.ping_sent) heartbeats_.send_ping(sender);
    const bool asks = h.type == bus::MessageType::kPing || h.type == bus::MessageType::kMeet;
    if (asks && sender_version(h).knows_histories()) send_rejection(e.link);
    return false;
  }
  // A peer that has taken a duplicate for the node returns to the first process once the duplicate is silent.
  return !service_.twin.is_duplicate || h.type == bus::MessageType::kPong ||
         (h.type == bus::MessageType::kPing && !has_lasted());
}

// A peer that has just restarted may take either process. So the answers of all peers decide.
void Incarnations::review_rejections() {
  if (!service_.twin.has_rejections) return;
  size_t rejecting = 0;
  size_t accepting = 0;
  for (const Node* n : *nodes_) {
    rejecting += rejects_this_process(*n) ? 1U : 0U;
    accepting += !rejects_this_process(*n) && still_answers(*n) ? 1U : 0U;
  }
  const bool is_duplicate = rejecting != 0 && rejecting >= accepting;
  if (is_duplicate != service_.twin.is_duplicate) {
    if (service_.twin.was_logged) step_->notice("The peers accept this process now.");
    step_->mark(Mark::kDuplicate);
    service_.twin = {.is_duplicate = is_duplicate, .since = now()};
    step_->changed(Urgency::kNow);
  }
  service_.twin.has_rejections = rejecting != 0;
  if (!has_lasted() || std::exchange(service_.twin.was_logged, true)) return;
  step_->log(LogLevel::kWarning,
             fmt::format("DuplicateNodeId: another process runs as node {}, so this process serves nothing. If its "
                         "directory is a copy, stop it, or start it without nodes.conf to read the copy alone.",
                         self_->id.view()));
}

}  // namespace guccho::cluster
