// So many voters have ended that the others can elect nobody. With proof of each end, one order without a vote gives
// the cluster a majority again, and elections do the rest.
#include <fmt/format.h>

#include <algorithm>

#include "operator/plan/behaviours.h"
#include "operator/plan/voters.h"

namespace guccho::ops {
namespace {

// A container that has only crashed is back by then, perhaps with files that hold more than its replica.
constexpr Millis kComeback{10'000};

struct Voters {
  size_t total = 0;
  bool by_list = false;  // all members vote, not only the primaries
  std::vector<Death> ended;
  std::vector<NodeId> forgotten;  // by all other nodes, so they vote with none of them

  bool lack_majority_without(size_t gone) const { return (total - gone) * 2 <= total; }
};

// A list of one or two voters needs no order, since a primary on it goes on alone. This is a list that lost a voter
// before it had admitted such a primary.
bool is_orphaned(const Picture& picture, const Member& holder) {
  const ElectorateView& view = holder.status->electorate;
  if (view.version == 0 || !picture.owns_slots(holder.id)) return false;
  const auto is_missing = [&](const NodeId& id) { return picture.by_id(id) == nullptr; };
  const auto is_primary = [&](const NodeId& id) { return picture.owns_slots(id); };
  return std::ranges::all_of(view.voters, is_missing) ||
         (std::ranges::any_of(view.voters, is_missing) && std::ranges::none_of(view.voters, is_primary));
}

// By the newest list that a remembered node holds. A new node knows no voters yet.
Voters voters_of(const Picture& picture) {
  const ElectorateView* newest = nullptr;
  for (const Member& member : picture.members) {
    if (!member.has_loaded() || picture.remembered(member.id) == nullptr) continue;
    if (is_left_behind(picture, member)) continue;
    const ElectorateView& view = member.status->electorate;
    if (!view.can_decide && !is_orphaned(picture, member)) continue;
    if (newest == nullptr || view.version > newest->version) newest = &view;
  }
  if (newest == nullptr) return {};
  Voters out;
  out.by_list = newest->version != 0;
  std::vector<NodeId> ids = out.by_list ? newest->voters : std::vector<NodeId>();
  if (!out.by_list && picture.owned().size() >= 3) {
    for (const auto& [owner, slots] : picture.owned()) ids.push_back(owner);
  }
  out.total = ids.size();
  const auto answering = std::ranges::count_if(ids, [&](const NodeId& id) { return picture.by_id(id) != nullptr; });
  for (const NodeId& id : ids) {
    if (const Member* voter = picture.by_id(id)) {
      if (answering > 1 && is_left_behind(picture, *voter)) out.forgotten.push_back(id);
    } else if (!picture.is_in_any_view(id)) {
      out.forgotten.push_back(id);
    } else if (auto death = death_of(picture, id)) {
      out.ended.push_back(std::move(*death));
    }
  }
  return out;
}

// The node to send the order to, and the end that it is about.
struct Order {
  const Member* to = nullptr;
  Death death;
};

std::optional<Order> order_for(const Picture& picture, const Voters& voters) {
  for (const Death& death : voters.ended) {
    const Member* heir = picture.owns_slots(death.proof.node) ? heir_of(picture, death) : nullptr;
    if (heir != nullptr) return Order{heir, death};
  }
  if (!voters.by_list || voters.ended.empty()) return std::nullopt;
  for (const Member& member : picture.members) {
    // A node that has joined just before the loss may never have taken the list.
    if (member.usable() && picture.owns_slots(member.id) && member.status->electorate.version != 0)
      return Order{&member, voters.ended.front()};
  }
  return std::nullopt;
}

// Why the operator leaves the order to a person. A silent node may have been elected, and may serve with others.
std::string doubt_about(const Picture& picture, const Voters& voters) {
  for (const Death& death : voters.ended) {
    if (!death.presumed) continue;
    return fmt::format("the Node of {} was deleted, and its machine may still run",
                       picture.words.node(death.proof.node));
  }
  for (const NodeSummary& node : picture.memory.nodes) {
    if (picture.by_id(node.id) != nullptr || !picture.is_in_any_view(node.id)) continue;
    const auto death = death_of(picture, node.id);
    if (!death || death->presumed) return picture.words.node(node.id) + " does not answer, and may still run";
  }
  return "";
}

// The cluster may have been down for long before this voter ended, so each voter gets its own time.
bool may_come_back_soon(const Picture& picture, const Death& death, UnixMillis now) {
  if (death.data_gone) return false;
  const NodeSummary* before = picture.remembered(death.proof.node);
  return before == nullptr || !before->end_noticed || now - *before->end_noticed < kComeback;
}

// Primaries may go on serving without the majority of a list, but nobody could be elected or join the list.
bool has_waited(const Picture& picture, const Voters& voters, const Order& order, UnixMillis now) {
  if (std::ranges::any_of(voters.ended, [&](const Death& death) { return may_come_back_soon(picture, death, now); })) {
    return false;
  }
  const auto lasted = [&](std::string_view type, ConditionStatus value) {
    const Condition* condition = picture.memory.condition(type);
    return condition != nullptr && condition->status == value && now - condition->last_transition >= kComeback;
  };
  if (lasted("Ready", ConditionStatus::kFalse)) return true;
  return picture.owns_slots(order.to->id) &&
         (lasted("Degraded", ConditionStatus::kTrue) || std::ranges::all_of(voters.ended, &Death::data_gone));
}

void ask_a_person(const Picture& picture, const Voters& voters, const Member& to, const std::string& doubt,
                  Draft& draft) {
  std::string commands;
  if (picture.owns_slots(to.id)) {
    for (const Death& death : voters.ended) {
      commands += picture.words.command_for_all(to.place, "CLUSTER FORGET " + death.proof.node.str()) + "; ";
    }
  }
  // Without a majority, nobody can confirm that a replica is in sync.
  commands += picture.words.command(
      to.place, picture.owns_slots(to.id) ? "CLUSTER FAILOVER TAKEOVER" : "CLUSTER FAILOVER TAKEOVER ACCEPT-LOSS");
  draft.hold("VotersLost", fmt::format("too few of {} voters are left to elect anybody, and {}. Once you know that the "
                                       "others have stopped: {}",
                                       voters.total, doubt, commands));
}

void give_order(const Picture& picture, const Voters& voters, Order order, Draft& draft) {
  order.death.proof.ended_voters = voters.forgotten;
  for (const Death& death : voters.ended) order.death.proof.ended_voters.push_back(death.proof.node);
  if (picture.owns_slots(order.to->id)) {
    return draft.add(Failover{order.to->at(), FailoverMode::kTakeover, order.death.proof});
  }
  promote(picture, order.death, *order.to, FailoverMode::kTakeover, draft);
  if (!was_in_sync(picture, *order.to)) return;  // promote() has told that loss
  const Hold what{kMajorityLost,
                  fmt::format("a majority of the voters ended, and {} took over from {} without a vote. It "
                              "may lack the last writes",
                              order.to->str(), picture.words.node(order.death.proof.node))};
  draft.losses.push_back({order.to->place.shard, what, order.to->status->keys});
}

}  // namespace

bool replace_lost_majority(const Picture& picture, Draft& draft, UnixMillis now) {
  const Voters voters = voters_of(picture);
  if (voters.total == 0) return false;
  if (voters.lack_majority_without(voters.forgotten.size())) {
    const auto primary = std::ranges::find_if(
        picture.members, [&](const Member& member) { return member.usable() && picture.owns_slots(member.id); });
    if (primary != picture.members.end()) ask_a_person(picture, voters, *primary, "the others were forgotten", draft);
    return true;
  }
  // A scale-in forgets a voter a moment before the list drops it.
  if (!voters.lack_majority_without(voters.ended.size() + voters.forgotten.size())) return false;
  const auto order = order_for(picture, voters);
  if (!order) return true;
  const std::string doubt = doubt_about(picture, voters);
  draft.majority_order_due = doubt.empty();
  if (!has_waited(picture, voters, *order, now)) return true;
  if (doubt.empty()) {
    give_order(picture, voters, *order, draft);
  } else {
    ask_a_person(picture, voters, *order->to, doubt, draft);
  }
  return true;
}

}  // namespace guccho::ops
