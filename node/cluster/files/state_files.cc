// Decides when, and in which order, nodes.conf and the state file are written.
#include "node/cluster/files/state_files.h"

#include <fmt/core.h>

#include <set>

#include "node/cluster/acceptor/acceptor.h"
#include "node/cluster/copy/local_copy.h"
#include "node/cluster/election/election.h"
#include "node/cluster/in_sync/in_sync_replicas.h"
#include "node/cluster/invariant.h"
#include "node/cluster/leftovers/leftovers.h"
#include "node/cluster/moves/slot_moves.h"
#include "node/cluster/ownership/slot_ownership.h"
#include "node/cluster/voters/voters.h"

namespace guccho::cluster {
namespace {

constexpr Millis kSaveLater{1000};
// News about other nodes is saved at most this often, since each write blocks the control thread and delays slot moves.
constexpr Millis kSaveNews{100};
constexpr Millis kSaveAgain{250};

bool is_vote_or_ballot(const Effect& effect) {
  const auto* send = std::get_if<SendMessage>(&effect);
  if (send == nullptr) return false;
  const bus::MessageType type = send->message->header.type;
  return type == bus::MessageType::kFailoverAuthRequest || type == bus::MessageType::kFailoverAuthAck ||
         type == bus::MessageType::kElectorate || type == bus::MessageType::kClaim;
}

}  // namespace

std::optional<std::vector<Effect>> Promises::without_disk() const {
  if (claim_) return std::nullopt;
  std::vector<Effect> harmless = effects_;
  std::erase_if(harmless, is_vote_or_ballot);
  return harmless;
}

void StateFiles::note_news() {
  save_soon();
  step_->changed(Urgency::kSoon);
}

void StateFiles::note_ended_move() {
  prune_state_file_later();
  step_->changes.note_topology();
  step_->changed(Urgency::kNow);
}

void StateFiles::save_now() {
  save_nodes_conf();
  step_->changed(Urgency::kNow);
}

void StateFiles::save_state_file_with_nodes() {
  save_state_file();
  if (due_.soon || nodes_->has_unsaved()) save_nodes_conf();
}

void StateFiles::must_save() {
  due_.blocks = true;
  save_now();
}

Answer StateFiles::handle(const request::SaveConfig&) {
  must_save();
  return "OK";
}

void StateFiles::restore(const PersistedData& stored) {
  due_.nodes_conf = stored.fresh;
  saved_ = stored.own;
}

void StateFiles::on_event(const DiskStatus& e) {
  const std::optional<Error> failure = e.error.empty() ? std::nullopt : std::optional(Error{e.error});
  if (std::exchange(failure_, failure) == failure) return;
  saved_at_ = now();
  step_->changed(Urgency::kNow);
  if (can_save()) return step_->notice("The cluster state is saved again.");
  step_->log(
      LogLevel::kWarning,
      fmt::format("StateNotSaved: {}. This node serves on. It neither votes nor stands for election until it can save.",
                  e.error));
  election_->cancel();
  voters_->abandon_proposal();
}

void StateFiles::schedule_delayed_writes() {
  if (!can_save()) {
    due_.nodes_conf = due_.state_file = due_.blocks || now() >= *saved_at_ + kSaveAgain;
    return;
  }
  if (due_.later && !later_since_) later_since_ = now();
  if (later_since_ && now() - *later_since_ >= kSaveLater) save_nodes_conf();
  if (!due_.soon) return;
  const Micros pause = std::clamp<Micros>(10 * nodes_->pace(), kSaveNews, kSaveLater);
  if (saved_at_ && now() < *saved_at_ + pause) return step_->wake_at(*saved_at_ + pause);
  save_nodes_conf();
}

// Returns the peers in this node's shard that are primaries, or replicas of an unknown primary. nodes.conf stores no
// shard IDs, so after a restart it shows a peer's shard only by naming the peer's primary. It names no primary for
// these peers, so the state file lists their IDs.
std::vector<NodeId> StateFiles::shard_members() const {
  std::vector<NodeId> ids;
  for (const Node* n : *nodes_) {
    if (n != self_ && n->primary == nullptr && n->shard_id == self_->shard_id) ids.push_back(n->id);
  }
  return ids;
}

std::vector<std::pair<NodeId, NodeId>> StateFiles::shards_to_remember() const {
  std::set<NodeId> shards;
  for (const Node* n : *nodes_) {
    if (n->is_primary() && !n->owns_slots() && !n->shard_id.is_null()) shards.insert(n->shard_id);
  }
  // Suppose that this node votes to replace a dead primary, and restarts before it hears the outcome. The saved vote
  // names the dead primary, which sends no heartbeat that would tell its shard ID. This node could then have to assume
  // that the vote threatens the primary of every shard (see Acceptor::is_against()). So the shard is saved for as long
  // as the vote is open.
  for (const bus::OpenVote& vote : acceptor_->votes()) {
    if (const Node* n = nodes_->find(vote.primary); n != nullptr && !n->shard_id.is_null()) shards.insert(n->shard_id);
  }
  std::vector<std::pair<NodeId, NodeId>> out;
  for (const Node* n : *nodes_) {
    if (n != self_ && shards.contains(n->shard_id)) out.emplace_back(n->id, n->shard_id);
  }
  return out;
}

void StateFiles::write_state_file() {
  OwnState state;
  state.shard_id = self_->shard_id;
  state.shard_members = shard_members();
  state.shards = shards_to_remember();
  copy_->store(state);
  moves_->store(state);
  leftovers_->store(state);
  voters_->store(state);
  acceptor_->store(state);
  in_sync_->store(state);
  step_->fx.persist.add({.kind = PersistFile::Kind::kOwn, .text = print_own_file(state)});
  saved_ = std::move(state);
}

// A node that restarts with its new primary but without the release would set its copy aside, and that stops a
// scale-in. So the release goes to the disk before nodes.conf, and without the step's other changes to the state file.
void StateFiles::write_new_release() {
  const TimelineName root = copy_->released_root();
  if (root == TimelineName() || root == saved_.released_root || !can_save()) return;
  saved_.released_root = root;
  step_->fx.persist.add({.kind = PersistFile::Kind::kOwn, .text = print_own_file(saved_)});
}

void StateFiles::write_nodes_conf() {
  std::string text;
  text.reserve(160 * nodes_->size() + 64);
  for (const Node* n : *nodes_) {
    if (n->in_handshake()) continue;
    print_nodes_conf_line(text, {.id = n->id,
                                 .ip = n->address.ip,
                                 .port = n->address.port,
                                 .bus_port = n->address.bus_port,
                                 .hostname = n->hostname,
                                 .flags = n->flags,
                                 .primary = n->primary != nullptr ? n->primary->id : NodeId(),
                                 .config_epoch = n->config_epoch,
                                 .slots = slots_->text_of(*n)});
    if (n == self_) moves_->print_open_slots(text);
    text += '\n';
  }
  print_nodes_conf_vars(text, acceptor_->current_epoch(), acceptor_->last_vote());
  step_->fx.persist.add({.kind = PersistFile::Kind::kNodesConf, .text = std::move(text)});
  due_.later = due_.soon = false;
  nodes_->note_saved();
  later_since_.reset();
  saved_at_ = now();
}

void StateFiles::begin_step() {
  delay_.note_step(now());
  before_step_ = {acceptor_->last_vote(), self_->config_epoch, self_->is_primary()};
}

void StateFiles::end_step() {
  schedule_delayed_writes();
  if (due_.nodes_conf && !due_.state_file) due_.state_file = saved_.shards != shards_to_remember();
  if (due_.pruning && (due_.nodes_conf || due_.state_file)) {
    due_.nodes_conf = due_.state_file = true;
    due_.pruning = false;
  }
  const bool commits = acceptor_->last_vote() > before_step_.last_vote ||
                       self_->config_epoch > before_step_.config_epoch ||
                       (self_->is_primary() && !before_step_.is_primary);
  require(!commits || due_.nodes_conf, "a vote, an epoch and a promotion are saved in their own step");
  // The process may crash between the two writes, so their order matters.
  const bool is_promoted =
      std::ranges::any_of(step_->promises, [](const Effect& e) { return std::holds_alternative<PromoteSelf>(e); });
  // A promotion puts the new role in nodes.conf, and the *data generation* (the ID of this node's data) in the state
  // file. The role must never be on disk without the generation, so the state file goes first.
  if (due_.state_file && is_promoted) write_state_file();
  if (due_.nodes_conf && due_.state_file) write_new_release();
  if (due_.nodes_conf) write_nodes_conf();
  // In all remaining steps the state file goes last. It may hold a new voter list, which must never be on disk without
  // the epoch that came with the list. That epoch is in nodes.conf.
  if (due_.state_file && !is_promoted) write_state_file();
  if (!step_->fx.persist.empty()) delay_.note_save(now());
  if (due_.blocks) step_->fx.after_persist.mark_claim();
  due_.nodes_conf = due_.state_file = due_.blocks = false;
}

}  // namespace guccho::cluster
