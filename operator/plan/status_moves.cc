// What the status tells of slots that move: how many, since when, until when.
#include <algorithm>

#include "operator/plan/behaviours.h"

namespace guccho::ops {
namespace {

Moves progress_of(const std::optional<Moves>& before, int left, UnixMillis now) {
  if (!before) return {.slots_left = left, .slots_total = left, .began = now, .expected_end = std::nullopt};
  if (before->slots_left == left) return *before;  // nothing happened, so that nothing is written
  Moves moves = *before;
  const int moved = before->slots_total - std::min(before->slots_left, left);
  // Another number of primaries was asked for meanwhile.
  if (left > before->slots_left) moves.slots_total = moved + left;
  moves.slots_left = left;
  const Millis elapsed = now - moves.began;
  if (moved > 0) moves.expected_end = now + elapsed * left / moved;
  return moves;
}

}  // namespace

void put_moves(const Picture& picture, const Draft& draft, UnixMillis now, RedisClusterStatus& out) {
  const RedisClusterStatus& memory = picture.memory;
  out.rebalanced = memory.rebalanced;
  // After a loss the cluster is formed again, among the shards that there are.
  const bool formed_anew = draft.data_lost && !picture.unowned().empty();
  if (memory.shards > 0 && !formed_anew) out.shards = memory.shards;
  if (draft.divided) {
    out.shards = picture.desired.spec.primaries;
    if (!picture.desired.rebalance.empty()) out.rebalanced = picture.desired.rebalance;
  } else {
    out.moves = draft.slots_to_move ? progress_of(memory.moves, *draft.slots_to_move, now) : memory.moves;
  }
  if (!out.moves) return;
  out.moves->orders = draft.move_orders;
  out.moves->receivers = draft.receivers;
  const bool blocked = draft.scale_in_blocked || draft.scale_out_blocked || draft.rebalance_blocked;
  if (blocked || (out.moves->expected_end && *out.moves->expected_end < now)) out.moves->expected_end.reset();
}

}  // namespace guccho::ops
