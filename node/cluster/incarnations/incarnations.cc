// Decides which process this node accepts for each peer's ID, and finds out whether the peers accept this process.
#include "node/cluster/incarnations/incarnations.h"

#include <fmt/core.h>

#include "node/cluster/copy/local_copy.h"
#include "node/cluster/failures/failure_detector.h"
#include "node/cluster/gossip/gossip.h"
#include "node/cluster/invariant.h"
#include "node/cluster/links/links.h"
#include "node/timelines/comparison.h"

namespace guccho::cluster {

void Incarnations::on_handshake(const Node& peer, const bus::Header& h) {
  peers_[peer] = {.incarnation = h.own ? h.own->incarnation : 0, .answered_at = now()};
}

void Incarnations::accept_process(const Node& peer, uint32_t incarnation) {
  Peer& known = peers_[peer];
  if (std::exchange(known.incarnation, incarnation) == incarnation) return;
  known.answered_at.reset();
  if (peer.told.root.name != TimelineName()) {
    known.former_copy = peer.told.copy;
    known.former_told_at = peer.told_at;
  }
  nodes_->forget_history(peer);
}

// Rejects the process that sent `e`, because this node has accepted a different process under the same node ID.
void Incarnations::reject(const Node& sender, const MessageReceived& e) {
  const bus::Header& h = e.message->header;
  // The accepted process may have ended. Ping it, so that still_answers() can find out.
  if (!failures_->awaited_since(sender)) gossip_->send_ping(sender);
  const bool wants_answer = h.type == bus::MessageType::kPing || h.type == bus::MessageType::kMeet;
  if (!wants_answer || !sender_version(h).is_guccho()) return;
  bus::Message rejection{links_->make_header(bus::MessageType::kPong, nullptr), bus::PingBody()};
  rejection.header.own->rejects_incarnation = true;
  links_->send_message(e.link, std::move(rejection));
}

// True if the process that this node accepts as `peer` has answered on the open link, and has not fallen silent since.
bool Incarnations::still_answers(const Node& peer) const {
  const std::optional<Instant> answered_at = peers_[peer].answered_at;
  if (!links_->is_open(peer) || !answered_at) return false;
  // An old answer alone does not show silence: in a large cluster, this node may not have pinged the peer for a long
  // time. So the process counts as silent only if a PING to it is overdue as well.
  const bool is_overdue = now() - failures_->awaited_since(peer).value_or(now()) > config_.node_timeout / 4;
  return !is_overdue || now() - *answered_at <= config_.node_timeout;
}

bool Incarnations::rejects_this_process(const Node& peer) const {
  return peers_[peer].rejected_us_at >= now() - 2 * failures_->timeout();
}

// True if this process has been a duplicate for two node timeouts. A shorter time proves nothing: a quick restart also
// looks like a duplicate, until the peers notice that the old process has ended.
bool Incarnations::is_lasting_duplicate() const {
  return is_duplicate() && now() - std::get<Duplicate>(state_).since > 2 * config_.node_timeout;
}

bool Incarnations::admits_process(const Node& sender, const MessageReceived& e) {
  const bus::Header& h = e.message->header;
  if (h.type == bus::MessageType::kAlive) return true;  // This message type carries no incarnation.
  Peer& peer = peers_[sender];
  if (h.own && h.own->rejects_incarnation) {
    failures_->note_heard(sender);
    peer.rejected_us_at = now();
    has_rejections_ = true;
    return false;
  }
  const uint32_t incarnation = h.own ? h.own->incarnation : 0;
  const bool is_answer = e.link == links_->link_of(sender);
  if (!is_answer && incarnation != peer.incarnation && still_answers(sender)) {
    reject(sender, e);
    return false;
  }
  accept_process(sender, incarnation);
  if (is_answer) {
    peer.answered_at = now();
    peer.rejected_us_at.reset();
  }
  // A duplicate handles only PONGs and, for its first two node timeouts, PINGs. Suppose that most peers have accepted
  // the original process, but this sender has accepted the duplicate. The sender rejects the original for as long as
  // the duplicate answers its PINGs. So a lasting duplicate stops answering, which lets the sender accept the original.
  return !is_duplicate() || h.type == bus::MessageType::kPong ||
         (h.type == bus::MessageType::kPing && !is_lasting_duplicate());
}

// Marks this process as a duplicate while at least half of the answering peers reject it. One peer's verdict is not
// reliable: a peer that has just restarted accepts whichever process it hears first.
void Incarnations::review() {
  if (!has_rejections_) return;
  size_t rejecting = 0;
  size_t accepting = 0;
  for (const Node* n : *nodes_) {
    rejecting += rejects_this_process(*n) ? 1U : 0U;
    accepting += !rejects_this_process(*n) && still_answers(*n) ? 1U : 0U;
  }
  has_rejections_ = rejecting != 0;
  if (const bool is_rejected = has_rejections_ && rejecting >= accepting; is_rejected != is_duplicate()) {
    if (!is_rejected && std::get<Duplicate>(state_).is_logged) step_->notice("The peers accept this process now.");
    step_->mark(Mark::kDuplicate);
    state_ = Accepted{};
    if (is_rejected) state_ = Duplicate{now()};
    step_->changed(Urgency::kNow);
  }
  if (!is_lasting_duplicate() || std::exchange(std::get<Duplicate>(state_).is_logged, true)) return;
  step_->log(LogLevel::kWarning,
             fmt::format("DuplicateNodeId: another process runs as node {}, so this process serves nothing. If its "
                         "directory is a copy, stop it, or start it without nodes.conf to read the copy alone.",
                         self_->id.view()));
}

// Warns the sender when the former process under the same node ID had writes that the sender lacks.
//
// Suppose that a primary freezes, and this node accepts a duplicate in its place. The duplicate takes writes and exits.
// Then the primary resumes, and this node accepts the primary again. The primary cannot know of the lost writes. But
// this node has kept the history that the duplicate last reported, and can compare the two histories.
void Incarnations::compare_with_former_process(const Node& sender) {
  Peer& peer = peers_[sender];
  const bool has_settled_data = sender.told.root.name != TimelineName();
  if (!peer.former_copy.is_known() || (sender.is_primary() && !has_settled_data)) return;
  if (!links_->is_open(sender) || !peer.answered_at) return;
  const TimelineHistory former = std::exchange(peer.former_copy, {});
  const TimelineHistory& copy = sender.told.copy;
  if (!sender.owns_slots() || timelines::bytes_only_in(former, copy) == 0) return;
  // Send nothing if the sender loaded the previous process's data files. That is an ordinary restart, after which the
  // sender detects lost writes without our help.
  if (std::ranges::count(copy.timelines, former.timelines.back().name, &timelines::Timeline::name) != 0) return;
  links_->send_note(
      sender, {HealthNote::Kind::kDuplicateWrote, sender.id, std::chrono::ceil<Millis>(now() - peer.former_told_at)});
}

// Called when a peer reports that a duplicate took writes under this node's ID. Records those writes as lost.
void Incarnations::on_duplicate_wrote(const HealthNote& note) {
  // The peer last heard the duplicate's history `note.delay` ago. The report counts only if this process already ran at
  // that time. Several peers report the same duplicate, so a report is ignored if this node has recorded a loss since
  // that time.
  const bool ran_beside_it = now() - note.delay > step_->started;
  if (!ran_beside_it || !self_->owns_slots() || copy_->last_loss().at >= step_->wall - note.delay) return;
  step_->log(LogLevel::kWarning,
             "DataLost: another process has served with this node's ID. Its writes are in its own directory.");
  copy_->record_loss(DataLoss::Kind::kPromotedOutOfSync);
  step_->changed(Urgency::kNow);
}

void Incarnations::check() const {
  require(!step_->view->cluster_ok || !is_duplicate(), "a second process with a node's ID serves nothing");
}

}  // namespace guccho::cluster
