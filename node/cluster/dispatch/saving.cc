// When a member writes its two files, and what it does while it cannot.
//
// Without a disk a member goes on serving, gossiping and giving up what others took over: after a crash it would be as
// if that news had not reached it. It promises nothing: it does not vote, stand for election, take part in a change of
// the voter list, take an epoch or a slot.
#include "node/cluster/dispatch/saving.h"

#include <fmt/core.h>

#include <algorithm>
#include <optional>
#include <set>
#include <utility>
#include <vector>

namespace guccho::cluster {
namespace {

// Changes that promise nothing (suspicions, addresses) reach the disk within this time.
constexpr Millis kSaveLater{1000};
// News of others are written no more often than this: each time the disk is waited for, and so is who moves slots.
constexpr Micros kSaveNews{100'000};
constexpr Millis kSaveAgain{250};  // after a failure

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

void Saving::note_what_is_due() {
  if (!saves_.can_save()) {
    saves_.nodes_conf = saves_.own_file = saves_.is_claim || step_.now >= *saved_at_ + kSaveAgain;
    return;
  }
  if (saves_.later && !save_later_since_) save_later_since_ = step_.now;
  if (save_later_since_ && step_.now - *save_later_since_ >= kSaveLater) saves_.nodes_conf = true;
  if (!saves_.soon) return;
  const Micros pause = std::clamp<Micros>(10 * nodes_.pace(), kSaveNews, kSaveLater);
  if (!saved_at_ || step_.now >= *saved_at_ + pause) {
    saves_.nodes_conf = true;
  } else {
    step_.wake_at(*saved_at_ + pause);
  }
}

std::vector<NodeId> Saving::shard_members() const {
  std::vector<NodeId> ids;
  for (const Node* n : nodes_) {
    if (n != self_ && n->primary == nullptr && n->shard_id == own_.shard_id) ids.push_back(n->id);
  }
  return ids;
}

std::vector<std::pair<NodeId, NodeId>> Saving::shards_to_remember() const {
  std::set<NodeId> shards;
  for (const Node* n : nodes_) {
    if (n->is_primary() && !n->owns_slots() && !n->shard_id.is_null()) shards.insert(n->shard_id);
  }
  // Without its shard, an open vote about a dead primary would count against every primary after a restart.
  for (const bus::OpenVote& vote : acceptor_.votes()) {
    if (const Node* n = nodes_.find(vote.primary); n != nullptr && !n->shard_id.is_null()) shards.insert(n->shard_id);
  }
  std::vector<std::pair<NodeId, NodeId>> out;
  for (const Node* n : nodes_) {
    if (n != self_ && shards.contains(n->shard_id)) out.emplace_back(n->id, n->shard_id);
  }
  return out;
}

void Saving::save_if_due() {
  note_what_is_due();
  if (saves_.nodes_conf && !saves_.own_file) saves_.own_file = own_.shards != shards_to_remember();
  if (saves_.own_outdated && (saves_.nodes_conf || saves_.own_file)) {
    saves_.nodes_conf = saves_.own_file = true;
    saves_.own_outdated = false;
  }
  // We may end between the two files. A new role is not on disk before the generation that began with it; a new voter
  // list not before the epoch that we learnt with it (electorate.cc).
  const bool promoted = std::any_of(step_.promises.begin(), step_.promises.end(),
                                    [](const Effect& e) { return std::holds_alternative<PromoteSelf>(e); });
  const auto save_own = [&] {
    if (!saves_.own_file) return;
    own_.shard_members = shard_members();
    own_.shards = shards_to_remember();
    own_.roots = roots_.roots_to_store();
    const OwnState state{own_,
                         electorate_.state(),
                         acceptor_.claims(),
                         acceptor_.refused_up_to(),
                         acceptor_.votes(),
                         acceptor_.rosters().all()};
    step_.fx.persist.add({.kind = PersistFile::Kind::kOwn, .text = print_own_file(state)});
  };
  if (promoted) save_own();
  if (saves_.nodes_conf) {
    step_.fx.persist.add({.kind = PersistFile::Kind::kNodesConf, .text = snapshots_.nodes_conf_text()});
    saves_.later = saves_.soon = false;
    nodes_.note_saved();
    save_later_since_.reset();
    saved_at_ = step_.now;
  }
  if (!promoted) save_own();
  if (!step_.fx.persist.empty()) saves_.delay.note_save(step_.now);
  if (saves_.is_claim) step_.fx.after_persist.mark_claim();
  saves_.nodes_conf = saves_.own_file = saves_.is_claim = false;
}

void Saving::on_event(const DiskStatus& e) {
  if (e.error == saves_.error) return;
  saves_.error = e.error;
  saved_at_ = step_.now;
  step_.changed(Urgency::kNow);
  if (saves_.can_save()) return step_.notice("The cluster state is saved again.");
  step_.log(
      LogLevel::kWarning,
      fmt::format("StateNotSaved: {}. This node serves on. It neither votes nor stands for election until it can save.",
                  e.error));
  election_.cancel();
  lists_.proposal.active = false;
}

}  // namespace guccho::cluster
