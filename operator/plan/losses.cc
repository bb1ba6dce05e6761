// Losses of data: which shard went on with less than it had held, when, and with how many keys. A node tells of its own
// restarts and promotions, so a loss is found also when the operator was away.
#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <ranges>

#include "node/timelines/comparison.h"
#include "node/timelines/history_text.h"
#include "operator/model/print.h"
#include "operator/plan/behaviours.h"

namespace guccho::ops {
namespace {

// One loss shows in several ways: in the step that accepts it, maybe for some rounds, and then in the node's answer.
constexpr Millis kSameLoss = std::chrono::minutes(1);
// A condition's message has a limit. status.losses has them all.
constexpr size_t kMostDescribed = 10;

uint64_t keys_last_seen(const Picture& picture, int shard) {
  uint64_t keys = 0;
  for (const NodeSummary& node : picture.memory.nodes) {
    if (node.instance.shard == shard) keys = std::max(keys, node.keys);
  }
  return keys;
}

Hold words_of(const Picture& picture, const Member& member, const NodeLoss& loss) {
  const std::string& node = member.str();
  switch (loss.kind) {
    case NodeLoss::Kind::kRestartedEmpty:
      return {"RestartedEmpty",
              fmt::format("{} was restarted without its data, and no replica had a copy; persistence is {}", node,
                          to_string(picture.desired.spec.persistence.mode))};
    case NodeLoss::Kind::kRestartedFromFiles:
      return {"RestartedFromFiles", node + " serves the data of its files, which may lack its last writes"};
    case NodeLoss::Kind::kPromotedEmpty:
      return {"PromotedEmpty", node + " took over without a copy of its primary's data"};
    case NodeLoss::Kind::kPromotedOutOfSync:
      break;
  }
  const std::string lacks = loss.missed_bytes == 0
                                ? "may lack the last writes"
                                : fmt::format("lacks at least {} bytes of writes", loss.missed_bytes);
  return {"PromotedOutOfSync", fmt::format("{} was not in sync when it took over, and {}", node, lacks)};
}

// The loss that the node tells of, unless an earlier round has seen it.
std::optional<NodeLoss> told_loss(const Picture& picture, const Member& member, UnixMillis now) {
  const std::optional<NodeLoss>& loss = member.status->last_loss;
  if (!loss) return std::nullopt;
  if (const NodeSummary* before = picture.remembered(member.id)) {
    return before->last_loss == loss->at ? std::nullopt : loss;
  }
  // Retained storage may bring a loss of an earlier resource along.
  return picture.formed_before && now - loss->at < kDataLostShown ? loss : std::nullopt;
}

// Whether another node was elected since the operator's last look, and this node after it. Each began a timeline. This
// node then has the other one's data instead of its own last writes, and a loss in that failover is the other's to
// tell.
bool has_followed_another(const timelines::TimelineHistory& seen, const timelines::TimelineHistory& served) {
  const timelines::Comparison found = timelines::compare(seen, served);
  const auto is_after_fork = [&](const timelines::Timeline& timeline) { return timeline.start >= found.fork; };
  return found.has_common_past() && served.epoch > seen.epoch &&
         std::ranges::count_if(served.timelines | std::views::drop(1), is_after_fork) >= 2;
}

// If a volume has returned from a snapshot, only the operator may know of the later writes. The node may have got them
// as a replica.
std::optional<NodeLoss> loss_by_rollback(const Picture& picture, const Member& member, UnixMillis now) {
  const NodeSummary* before = picture.remembered(member.id);
  if (before == nullptr || !member.status->cluster_ok || !picture.owns_slots(member.id)) return std::nullopt;
  const timelines::TimelineHistory& served = member.status->history;
  const timelines::TimelineHistory seen = timelines::parse_history(before->last_write);
  if (!seen.is_known() || !served.is_known() || seen.root != served.root) return std::nullopt;
  // A history that begins after that write has dropped its older timelines, and proves nothing.
  const bool lacks_write = timelines::compare(seen, served).has_common_past()
                               ? timelines::bytes_only_in(seen, served) > 0
                               : served.timelines.front().start < seen.last_write;
  if (!lacks_write || has_followed_another(seen, served)) return std::nullopt;
  return NodeLoss{.kind = NodeLoss::Kind::kRestartedFromFiles, .at = now};
}

// The node that went on without the shard's data may have ended before it could tell of that.
std::optional<NodeLoss> loss_by_new_root(const Picture& picture, const Member& member, UnixMillis now) {
  if (!member.status->cluster_ok || !picture.owns_slots(member.id)) return std::nullopt;
  const auto former = std::ranges::find(picture.memory.nodes, picture.slots_of(member.id).str(), &NodeSummary::slots);
  if (former == picture.memory.nodes.end() || former->id == member.id || former->keys == 0) return std::nullopt;
  const auto seen = timelines::parse_history(former->last_write);
  if (timelines::compare(seen, member.status->history).relation != timelines::Relation::kUnrelated) return std::nullopt;
  // A move gives slots to a node with another root too, but that node was a primary before.
  const NodeSummary* before = picture.remembered(member.id);
  if (former->instance.shard != member.place.shard || (before != nullptr && !before->slots.empty()))
    return std::nullopt;
  return NodeLoss{.kind = NodeLoss::Kind::kPromotedEmpty, .at = now};
}

// A node of an emptied shard follows another shard until it is removed, and may be promoted there. The shard that lost
// the writes is then the one whose primary had these slots.
int shard_served_by(const Picture& picture, const Member& teller) {
  const std::string slots = SlotSet::of(teller.status->slots).str();
  const auto former = std::ranges::find(picture.memory.nodes, slots, &NodeSummary::slots);
  return slots.empty() || former == picture.memory.nodes.end() ? teller.place.shard : former->instance.shard;
}

uint64_t keys_now(const Picture& picture, const Member& teller) {
  const Member* primary = teller.status->slots.empty() ? picture.primary_of(teller.place.shard) : nullptr;
  return (primary && primary->answers() ? *primary : teller).status->keys;
}

// A shard that waits for its restore has taken no write yet.
bool had_nothing_to_lose(const Picture& picture, int shard) {
  return picture.memory.transfers.is_restoring() && keys_last_seen(picture, shard) == 0;
}

}  // namespace

std::vector<ShardLoss> losses_of(const Picture& picture, const Draft& draft, UnixMillis now) {
  std::vector<ShardLoss> losses = picture.memory.losses;
  std::erase_if(losses, [&](const ShardLoss& loss) { return now - loss.noticed >= kDataLostShown; });
  const auto add = [&](int shard, UnixMillis time, const Hold& what, uint64_t keys_after) {
    const ShardLoss loss{shard, time, now, what.name, what.message, keys_last_seen(picture, shard), keys_after};
    const auto known = std::ranges::find(losses, shard, &ShardLoss::shard);
    if (known == losses.end()) {
      losses.push_back(loss);
    } else if (time - known->time > kSameLoss || loss.keys_before > std::max(known->keys_before, keys_after)) {
      *known = loss;
    }
  };
  for (const AcceptedLoss& loss : draft.losses) add(loss.shard, now, loss.what, loss.keys_left);
  for (const Member& member : picture.members) {
    if (!member.answers() || had_nothing_to_lose(picture, member.place.shard)) continue;
    std::optional<NodeLoss> loss = told_loss(picture, member, now);
    if (!loss) loss = loss_by_rollback(picture, member, now);
    if (!loss) loss = loss_by_new_root(picture, member, now);
    if (loss)
      add(shard_served_by(picture, member), loss->at, words_of(picture, member, *loss), keys_now(picture, member));
  }
  std::ranges::stable_sort(losses, std::greater(), &ShardLoss::time);
  return losses;
}

std::string describe(const ShardLoss& loss) {
  return fmt::format("Shard {} at {}: {}. It had {} keys at the last look, and went on with {}.", loss.shard,
                     time_text(loss.time), loss.message, loss.keys_before, loss.keys_after);
}

std::string describe_losses(const std::vector<ShardLoss>& losses) {
  std::string text;
  for (size_t i = 0; i < std::min(losses.size(), kMostDescribed); ++i)
    text += (i == 0 ? "" : " ") + describe(losses[i]);
  if (losses.size() > kMostDescribed) {
    text += fmt::format(" status.losses has {} more.", losses.size() - kMostDescribed);
  }
  return text;
}

}  // namespace guccho::ops
