// When a member writes its two files, and what it does while it cannot.
//
// Without a disk a member goes on serving, gossiping and giving up what others took over: after a crash it would be as
// if that news had not reached it. It promises nothing: it does not vote, stand for election, take part in a change of
// the voter list, take an epoch or a slot.
#include <fmt/core.h>

#include <algorithm>
#include <set>

#include "node/cluster/rules.h"

namespace guccho::cluster {
namespace {

// Changes that promise nothing (suspicions, addresses) reach the disk within this time.
constexpr Millis kSaveLater{1000};
// News of others are written no more often than this: each time the disk is waited for, and so is who moves slots.
constexpr Micros kSaveNews{100'000};
constexpr Millis kSaveAgain{250};  // after a failure

void note_what_is_due(Core& c) {
  if (!c.can_save()) {
    c.save_conf = c.save_own = c.save_claim || c.now >= *c.saved_at + kSaveAgain;
    return;
  }
  if (c.save_later && !c.save_later_since) c.save_later_since = c.now;
  if (c.save_later_since && c.now - *c.save_later_since >= kSaveLater) c.save_conf = true;
  if (!c.save_soon) return;
  const Micros pause = std::clamp<Micros>(10 * c.pace(), kSaveNews, kSaveLater);
  if (!c.saved_at || c.now >= *c.saved_at + pause) {
    c.save_conf = true;
  } else {
    c.wake_at(*c.saved_at + pause);
  }
}

std::vector<NodeId> shard_members(const Core& c) {
  std::vector<NodeId> ids;
  for (const Node* n : c.nodes) {
    if (n != c.self && n->primary == nullptr && n->shard_id == c.own.shard_id) ids.push_back(n->id);
  }
  return ids;
}

std::vector<std::pair<NodeId, NodeId>> shards_to_remember(const Core& c) {
  std::set<NodeId> shards;
  for (const Node* n : c.nodes) {
    if (n->is_primary() && !n->owns_slots() && !n->shard_id.is_null()) shards.insert(n->shard_id);
  }
  // Without its shard, an open vote about a dead primary would count against every primary after a restart.
  for (const bus::OpenVote& vote : c.own.votes) {
    if (const Node* n = c.find(vote.primary); n != nullptr && !n->shard_id.is_null()) shards.insert(n->shard_id);
  }
  std::vector<std::pair<NodeId, NodeId>> out;
  for (const Node* n : c.nodes) {
    if (n != c.self && shards.contains(n->shard_id)) out.emplace_back(n->id, n->shard_id);
  }
  return out;
}

bool is_vote_or_ballot(const Effect& effect) {
  const auto* send = std::get_if<SendMessage>(&effect);
  if (send == nullptr) return false;
  const bus::MessageType type = send->message->header.type;
  return type == bus::MessageType::kFailoverAuthRequest || type == bus::MessageType::kFailoverAuthAck ||
         type == bus::MessageType::kElectorate || type == bus::MessageType::kClaim;
}

template <class... Kinds>
bool is_any(const Request& r) {
  return (std::holds_alternative<Kinds>(r) || ...);
}

}  // namespace

void save_if_due(Core& c) {
  note_what_is_due(c);
  if (c.save_conf && !c.save_own) c.save_own = c.own.shards != shards_to_remember(c);
  if (c.own_outdated && (c.save_conf || c.save_own)) {
    c.save_conf = c.save_own = true;
    c.own_outdated = false;
  }
  // We may end between the two files. A new role is not on disk before the generation that began with it; a new voter
  // list not before the epoch that we learnt with it (electorate.cc).
  const bool promoted = std::any_of(c.promises.begin(), c.promises.end(),
                                    [](const Effect& e) { return std::holds_alternative<PromoteSelf>(e); });
  const auto save_own = [&c] {
    if (!c.save_own) return;
    c.own.shard_members = shard_members(c);
    c.own.shards = shards_to_remember(c);
    c.own.roots = roots_to_store(c);
    const OwnState state{c.own, c.voters.state(), c.rosters.all()};
    c.fx.persist.add({.kind = PersistFile::Kind::kOwn, .text = print_own_file(state)});
  };
  if (promoted) save_own();
  if (c.save_conf) {
    c.fx.persist.add({.kind = PersistFile::Kind::kNodesConf, .text = nodes_conf_text(c)});
    c.save_later = c.save_soon = false;
    c.nodes.note_saved();
    c.save_later_since.reset();
    c.saved_at = c.now;
  }
  if (!promoted) save_own();
  if (!c.fx.persist.empty()) c.disk_delay.note_save(c.now);
  if (c.save_claim) c.fx.after_persist.mark_claim();
  c.save_conf = c.save_own = c.save_claim = false;
}

std::optional<std::vector<Effect>> Promises::without_disk() const {
  if (claim_) return std::nullopt;
  std::vector<Effect> harmless = effects_;
  std::erase_if(harmless, is_vote_or_ballot);
  return harmless;
}

void on_event(Core& c, const DiskStatus& e) {
  if (e.error == c.disk_error) return;
  c.disk_error = e.error;
  c.saved_at = c.now;
  c.changed(Urgency::kNow);
  if (c.can_save()) return c.notice("The cluster state is saved again.");
  c.log(
      LogLevel::kWarning,
      fmt::format("StateNotSaved: {}. This node serves on. It neither votes nor stands for election until it can save.",
                  e.error));
  c.election.cancel();
  c.proposal.active = false;
}

// Slots may leave a node without a disk, and moves that are under way may end.
bool needs_disk(const Core& c, const Request& r) {
  using namespace request;
  if (const auto* assign = std::get_if<SetSlotNode>(&r)) return assign->node == c.self->id;
  if (const auto* receive = std::get_if<ReceiveSlots>(&r)) return !receive->slots.empty();
  // A refused KeepSlots would let the slots be served although the target may come back with a claim: it waits instead.
  return !is_any<Meet, CountFailureReports, SetSlotMigrating, SetSlotStable, LeaveSlots, EndArrival, GiveSlots,
                 KeepSlots>(r);
}

}  // namespace guccho::cluster
