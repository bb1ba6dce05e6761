// One node ID belongs to one process. Each message names the sender's incarnation, which is a random number for one
// start. A peer takes another incarnation only when the old one has closed its link or has stopped answering.
#include <fmt/core.h>

#include <algorithm>
#include <utility>

#include "node/cluster/rules.h"

namespace guccho::cluster {
namespace {

// In a large cluster the last answer may be old because nobody has asked. So a PING must have waited too.
bool still_answers(const Core& c, const Node& node) {
  if (!node.link_open || !node.answered_on_link) return false;
  const bool is_overdue = node.ping_sent && c.now - *node.ping_sent > c.config.node_timeout / 4;
  return !is_overdue || c.now - *node.answered_on_link <= c.config.node_timeout;
}

void take_incarnation(Node& node, uint32_t incarnation) {
  if (std::exchange(node.incarnation, incarnation) == incarnation) return;
  node.answered_on_link.reset();
  node.told = {};
}

void send_rejection(Core& c, LinkId link) {
  bus::Message m{.header = make_header(c, bus::MessageType::kPong, nullptr), .body = bus::PingBody()};
  m.header.own->rejects_incarnation = true;
  send_message(c, link, std::move(m));
}

// A peer repeats its rejection with each PING, which is twice in a node timeout.
bool rejects_this_process(const Core& c, const Node& peer) {
  return peer.rejected_us_at && c.now - *peer.rejected_us_at <= 2 * peer_timeout(c);
}

// A restart can be faster than the peers' notice of the old process's end. Such a rejection ends within a timeout.
bool has_lasted(const Core& c) {
  return c.twin.is_duplicate && c.now - c.twin.since > 2 * c.config.node_timeout;
}

}  // namespace

bool admits_process(Core& c, Node& sender, const MessageReceived& e) {
  const bus::Header& h = e.message->header;
  if (h.type == bus::MessageType::kAlive) return true;  // it has no incarnation
  if (h.own && h.own->rejects_incarnation) {
    sender.heard = c.now;
    sender.rejected_us_at = c.now;
    c.twin.has_rejections = true;
    return false;
  }
  const uint32_t incarnation = h.own ? h.own->incarnation : 0;
  if (e.link == sender.link) {
    take_incarnation(sender, incarnation);
    sender.answered_on_link = c.now;
    sender.rejected_us_at.reset();
  } else if (incarnation == sender.incarnation || !still_answers(c, sender)) {
    take_incarnation(sender, incarnation);
  } else {
    if (!sender.ping_sent) send_ping(c, sender);
    const bool asks = h.type == bus::MessageType::kPing || h.type == bus::MessageType::kMeet;
    if (asks && sender_version(h).knows_histories()) send_rejection(c, e.link);
    return false;
  }
  // A peer that has taken a duplicate for the node returns to the first process once the duplicate is silent.
  return !c.twin.is_duplicate || h.type == bus::MessageType::kPong ||
         (h.type == bus::MessageType::kPing && !has_lasted(c));
}

// A peer that has just restarted may take either process. So the answers of all peers decide.
void review_rejections(Core& c) {
  if (!c.twin.has_rejections) return;
  size_t rejecting = 0;
  size_t accepting = 0;
  for (const Node* n : c.nodes) {
    rejecting += rejects_this_process(c, *n) ? 1U : 0U;
    accepting += !rejects_this_process(c, *n) && still_answers(c, *n) ? 1U : 0U;
  }
  const bool is_duplicate = rejecting != 0 && rejecting >= accepting;
  if (is_duplicate != c.twin.is_duplicate) {
    if (c.twin.was_logged) c.notice("The peers accept this process now.");
    c.mark(Mark::kDuplicate);
    c.twin = {.is_duplicate = is_duplicate, .since = c.now};
    c.changed(Urgency::kNow);
  }
  c.twin.has_rejections = rejecting != 0;
  if (!has_lasted(c) || std::exchange(c.twin.was_logged, true)) return;
  c.log(LogLevel::kWarning,
        fmt::format("DuplicateNodeId: another process runs as node {}, so this process serves nothing. If its "
                    "directory is a copy, stop it, or start it without nodes.conf to read the copy alone.",
                    c.self->id.view()));
}

}  // namespace guccho::cluster
