// Repair: nodes that lost sight of each other are introduced again, lone nodes follow their shard's primary, nodes that
// are certainly no more are forgotten.
#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "operator/model/releases.h"
#include "operator/plan/behaviours.h"
#include "operator/plan/death.h"
#include "operator/plan/voters.h"

namespace guccho::ops {
namespace {

// One plan introduces at most this many pairs; the rest follows by gossip or in the next round.
constexpr size_t kMaxMeets = 200;
// In a large cluster, gossip soon introduces the many pairs that new nodes make. A plan helps only a few of them.
constexpr size_t kMostMembersOfSmallCluster = 16;
constexpr size_t kMostMeetsBesideGossip = 16;
// Forgetting a node takes a step for each member. A plan with this many steps leaves further nodes to the next one.
constexpr size_t kMostStepsBeforeForget = 5000;

bool acquainted(const Picture& picture, const Member& one, const Member& other) {
  return picture.knows(one, other) && picture.knows(other, one);
}

// An owner that is going can still hand its data to a new replica.
bool may_meet(const Picture& picture, const Member& member) {
  return member.usable() || (member.has_loaded() && picture.owns_slots(member.id));
}

// The wanted node with the most acquaintances, who know it too: where newcomers are introduced, so that one cluster
// grows rather than two. Before the formation it is the first place.
const Member* hub_of(const Picture& picture) {
  const Member* best = nullptr;
  long most = -1;
  for (const Member& member : picture.members) {
    if (!member.wanted || !may_meet(picture, member)) continue;
    const long count = std::ranges::count_if(
        picture.members, [&](const Member& other) { return other.answers() && acquainted(picture, member, other); });
    if (count > most) best = &member;
    most = std::max(most, count);
  }
  return best;
}

// Gossip spreads the rest of a new cluster from the hub. But a node that was forgotten and is wanted again is banned
// from gossip for a minute, so that in a cluster that stands the pairs that are missing are introduced as well: once.
bool cut_off(const Picture& picture, const Member& hub, const Member& viewer, const Member& other) {
  if (!(picture.formed_before || picture.any_slot_owned) || picture.knows(viewer, other)) return false;
  if (!acquainted(picture, hub, viewer) || !acquainted(picture, hub, other)) return false;
  return viewer.place < other.place || picture.knows(other, viewer);
}

// A leaving node can set keys aside after the others have forgotten it. `guccho recover` asks only members, so the
// scale-in would then wait for ever.
bool awaits_recovery(const Picture& picture, const Member& member) {
  return member.answers() && !keys_set_aside_at(picture, member).empty();
}

// The viewer has lost the other and looks for it where it no longer is.
bool looks_elsewhere(const Picture& picture, const Member& viewer, const Member& other) {
  const PeerView* peer = picture.seen_by(viewer, other);
  if (!peer || peer->linked || !other.instance) return false;
  const Endpoints& real = other.instance->endpoints;
  return peer->host != real.host || peer->port != real.port || peer->bus_port != real.bus_port;
}

// A node of 0.5.0 cannot prove the secret of the bus. Later nodes admit it only after a Meet at one of them.
bool must_admit(const Member& member, const Member& other) {
  const auto lacks_proof = [](const Member& each) {
    const auto numbers = version_numbers(each.status->version);
    return numbers && *numbers < VersionNumbers{0, 6, 0};
  };
  return lacks_proof(other) && !lacks_proof(member);
}

// The other may have been rolled back, so that the viewer refuses its messages. A certificate would admit it.
bool may_refuse(const Picture& picture, const Member& viewer, const Member& other) {
  const PeerView* peer = picture.seen_by(viewer, other);
  const bool has_certificates = picture.memory.live && picture.memory.live->node_tls != NodeTls::kNone;
  return peer && (peer->suspected || peer->failed) && !has_certificates && must_admit(viewer, other);
}

// A replica that serves another shard may come home only while it is not needed there.
bool spare(const Picture& picture, const Member& member) {
  return std::ranges::any_of(picture.followers(member.status->primary), [&](const Member* follower) {
    return follower->place != member.place && follower->status->in_sync;
  });
}

// Whether a replica shall follow `primary` instead of whom it follows now.
bool shall_move(const Picture& picture, const Member& member, const Member& primary) {
  const NodeId& followed = member.status->primary;
  if (followed == primary.id) return false;
  if (!member.wanted) {
    // It is about to leave, and matters only where it keeps another one that leaves from being forgotten.
    const Member* followed_member = picture.by_id(followed);
    return followed_member && !followed_member->wanted && !picture.owns_slots(followed);
  }
  // Whom it follows owns nothing any more: a failover that passed it by, or a node that was replaced.
  return !picture.owns_slots(followed) || spare(picture, member);
}

// Its place went on without it: another node answers there, or the place was removed. (If a removed place is wanted
// again, with the storage that is left of it, its node is introduced again.)
bool replaced_or_removed(const Picture& picture, const NodeSummary& old) {
  const Member* place = picture.at(old.instance);
  // A shard that is made again gets no process until its former nodes are forgotten.
  return !place || (place->instance ? place->usable() : picture.to_be_remade(old.instance.shard));
}

// Members that someone sees as failed, that are not ours as far as we remember: nodes that came and went while no
// operator looked, or such as somebody added by hand.
std::vector<const PeerView*> failed_strangers(const Picture& picture) {
  std::map<NodeId, const PeerView*> found;
  for (const PeerView* peer : picture.unheard_peers()) {
    if (peer->failed) found.try_emplace(peer->id, peer);
  }
  std::vector<const PeerView*> out;
  for (const auto& [id, peer] : found) {
    if (!picture.remembered(id)) out.push_back(peer);
  }
  return out;
}

// Positive evidence that a node is not where it was: one of ours answers from its very address.
bool another_answers_at(const Picture& picture, const PeerView& peer) {
  return std::ranges::any_of(picture.members, [&](const Member& member) {
    if (!member.usable() || !member.instance || picture.owns_slots(peer.id)) return false;
    const Endpoints& here = member.instance->endpoints;
    return here.host == peer.host && here.port == peer.port && here.bus_port == peer.bus_port;
  });
}

// A volume that has returned from a snapshot has made the node known again.
bool was_forgotten_before(const Picture& picture, const NodeId& id) {
  return !picture.owns_slots(id) && std::ranges::count(picture.memory.forgotten_nodes, id) != 0;
}

// Someone who follows this node, or did when last heard, in words; empty when no view has one. Also one that is silent
// or not of ours: it may be the last that has the node's data.
std::string follower_in_any_view(const Picture& picture, const NodeId& id) {
  if (const auto followers = picture.followers(id); !followers.empty()) return followers[0]->str();
  const PeerView* follower = picture.seen_following(id);
  return follower != nullptr ? picture.words.node(follower->id) : "";
}

// Whoever still reaches it has reason to keep it: its proof must be wrong.
const Member* who_sees_it_well(const Picture& picture, const std::vector<const Member*>& knowing, const NodeId& id) {
  const auto well = [&](const Member* member) {
    const PeerView* peer = picture.seen_by(*member, id);
    return !peer->failed && !peer->suspected;
  };
  const auto found = std::ranges::find_if(knowing, well);
  return found == knowing.end() ? nullptr : *found;
}

std::string forget_by_hand(const Picture& picture, const NodeId& id) {
  return picture.words.command_for_all(picture.knowing(id).front()->place, fmt::format("CLUSTER FORGET {}", id.view()));
}

// At every node that knows it, once all answer and nobody follows it. For one that owns slots it takes the proof that
// what it held is gone.
void forget_everywhere(const Picture& picture, const NodeId& id, const std::optional<Death>& death,
                       const std::string& silence, Draft& draft) {
  if (draft.majority_order_due || draft.steps.size() >= kMostStepsBeforeForget) return;
  const std::vector<const Member*> knowing = picture.knowing(id);
  if (knowing.empty()) return;
  const std::string name = picture.words.node(id);
  if (!silence.empty()) {
    return draft.hold("NodeSilent", fmt::format("{} is not forgotten: {}", name, silence));
  }
  if (const std::string follower = follower_in_any_view(picture, id); !follower.empty()) {
    return draft.hold("StillFollowed", fmt::format("{} is not forgotten: {} follows it", name, follower));
  }
  std::optional<ProofOfDeath> proof;
  if (picture.owns_slots(id)) {
    if (!death || !death->data_gone) {
      return draft.hold("DataMayExist", fmt::format("{} ended and owns slots {}: nothing proves that its data is gone",
                                                    name, picture.slots_of(id).str()));
    }
    if (const Member* viewer = who_sees_it_well(picture, knowing, id)) {
      return draft.hold("NotFailedYet",
                        fmt::format("{} is not forgotten: {} does not see it fail", name, viewer->str()));
    }
    proof = death->proof;
    draft.data_lost = Hold{"StorageLost", fmt::format("{} is gone with its storage, and no replica held its slots {}",
                                                      name, picture.slots_of(id).str())};
    // Only a remembered node has a proof.
    const InstanceId place = picture.remembered(id)->instance;
    // A node that has lost only its nodes.conf has a new ID, and gets the slots with the keys that it has loaded.
    const Member* successor = picture.at(place);
    const uint64_t keys_left = successor != nullptr && successor->answers() ? successor->status->keys : 0;
    if (keys_left != 0) {
      draft.data_lost->message = fmt::format("{} has lost its state files, and no replica held its slots {}. Its data "
                                             "files may lack the last writes",
                                             name, picture.slots_of(id).str());
    }
    draft.losses.push_back({place.shard, *draft.data_lost, keys_left});
  }
  for (const Member* member : knowing) draft.add(Forget{member->at(), id, proof});
}

}  // namespace

std::optional<std::string> foreign(const Picture& picture, const Member& member) {
  if (picture.remembered(member.id)) return std::nullopt;
  for (const Member& other : picture.members) {
    if (other.place != member.place && picture.knows(other, member)) return std::nullopt;
  }
  const NodeStatus& status = *member.status;
  if (!status.slots.empty()) return fmt::format("{} owns slots of a cluster that is not this one", member.str());
  if (status.keys != 0) return fmt::format("{} holds {} keys and is not known here", member.str(), status.keys);
  for (const PeerView* peer : status.peers.entries()) {
    if (peer->handshake || picture.by_id(peer->id) || picture.remembered(peer->id)) continue;
    return fmt::format("{} belongs to a cluster with {}, which is not known here", member.str(), peer->id.view());
  }
  return std::nullopt;
}

void introduce(const Picture& picture, Draft& draft) {
  const Member* hub = hub_of(picture);
  if (!hub) return;
  size_t meets = 0;
  size_t beside_gossip = 0;
  const bool is_large = picture.members.size() > kMostMembersOfSmallCluster;
  for (const Member& viewer : picture.members) {
    // One that is about to leave has to find the others too, until they forgot it.
    if (!may_meet(picture, viewer) || (!viewer.wanted && !acquainted(picture, *hub, viewer))) continue;
    for (const Member& other : picture.members) {
      // One that is about to leave but owns slots has to be heard, or it could not hand them over.
      const bool needed = other.wanted || picture.owns_slots(other.id) || is_vote_missed(picture, other) ||
                          awaits_recovery(picture, other) || has_known_follower(picture, other);
      if (!needed || !may_meet(picture, other) || other.place == viewer.place || !other.instance) continue;
      const bool stranger = &viewer == hub ? !acquainted(picture, viewer, other) : cut_off(picture, *hub, viewer, other);
      if (!stranger && !looks_elsewhere(picture, viewer, other) && !may_refuse(picture, viewer, other)) continue;
      if (is_large && stranger && &viewer != hub && ++beside_gossip > kMostMeetsBesideGossip) continue;
      if (const auto reason = foreign(picture, other)) {
        draft.hold("ForeignNode", *reason);
      } else if (meets++ < kMaxMeets) {
        const Step meet = must_admit(other, viewer) ? Meet{other.at(), viewer.at()} : Meet{viewer.at(), other.at()};
        if (std::ranges::count(draft.steps, meet) == 0) draft.add(meet);
      }
    }
  }
}

void attach_replicas(const Picture& picture, Draft& draft) {
  for (const Member& member : picture.members) {
    if (!member.usable() || picture.owns_slots(member.id)) continue;
    const Member* primary = picture.primary_of(member.place.shard);
    if (!primary || !primary->has_loaded() || primary->status->role != Role::kPrimary) continue;
    if (!picture.knows(member, *primary)) continue;  // to be introduced first
    const NodeStatus& status = *member.status;
    if (status.role == Role::kReplica) {
      if (shall_move(picture, member, *primary)) draft.add(Replicate{member.at(), primary->at()});
    } else if (!member.wanted) {
      continue;  // it is leaving, and nobody's replica: nothing to attach
    } else if (status.keys != 0) {
      // A returning primary with data turns into a replica by itself, once it hears who owns its slots now.
      draft.hold("LonePrimaryWithKeys", fmt::format("{} owns no slots but holds {} keys: not made a replica by force",
                                                    member.str(), status.keys));
    } else {
      draft.add(Replicate{member.at(), primary->at()});
    }
  }
}

void forget_gone(const Picture& picture, Draft& draft) {
  if (!picture.observed.world.complete) return;
  const std::string silence = first_unheard(picture);
  for (const NodeSummary& old : picture.memory.nodes) {
    if (picture.by_id(old.id) || !replaced_or_removed(picture, old)) continue;
    if (const auto death = death_of(picture, old.id)) {
      forget_everywhere(picture, old.id, death, silence, draft);
    } else if (picture.is_in_any_view(old.id)) {
      draft.hold("MayStillRun", picture.words.node(old.id) + " is not forgotten: nothing proves that it ended");
    }
  }
  for (const PeerView* stranger : failed_strangers(picture)) {
    if (another_answers_at(picture, *stranger) || was_forgotten_before(picture, stranger->id)) {
      forget_everywhere(picture, stranger->id, /*death=*/std::nullopt, silence, draft);
    } else if (!picture.owns_slots(stranger->id)) {
      draft.hold("UnknownMember",
                 fmt::format("{} at {}:{} has failed and is none of this resource's nodes. If it will not come back: {}",
                             stranger->id.view(), stranger->host, stranger->port, forget_by_hand(picture, stranger->id)));
    }
  }
  // While a place is silent or missing, the owner may be the node there.
  if (!picture.all_wanted_answer) return;
  for (const auto& [owner, slots] : picture.owned()) {
    if (picture.by_id(owner) || picture.remembered(owner) || !picture.followers(owner).empty()) continue;
    const auto viewers = picture.knowing(owner);
    if (viewers.empty() || who_sees_it_well(picture, viewers, owner)) continue;
    draft.hold("UnknownOwner",
               fmt::format("node {} owns slots {}, and no storage of this resource has it. Bring its storage back. To "
                           "give up the keys of these slots for ever instead: {}",
                           owner.view(), slots.str(), forget_by_hand(picture, owner)));
  }
}

}  // namespace guccho::ops
