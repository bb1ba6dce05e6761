// The refusal for scripts, and the count for routers.
#include "node/commands/keys/all_keys.h"

#include <fmt/core.h>

#include "node/cluster/view.h"
#include "node/commands/host.h"

namespace guccho::commands {

bool refuse_script_on_a_part(Context& c, std::optional<Slot> only) {
  // A client of the cluster port knows that it talks to one shard.
  if (!c.caller.in_script || !c.caller.any_keys || c.caller.from_primary) return false;
  const auto view = c.host.cluster.view();
  if (view->size <= 1 || (only && view->owns(*only))) return false;
  c.reply.error(fmt::format(
      "CROSSSLOT '{}' in a script would see the keys of one primary, and the cluster has several. Send it outside of "
      "the script, or begin the pattern with the hash tag of the script's keys",
      c.spec.name));
  return true;
}

// Copies of a slot that arrives as a whole are still their source's, and so are those that a move left behind.
void reply_shard_size(Context& c) {
  const auto view = c.host.cluster.view();
  uint64_t keys = 0;
  for (Slot slot; slot.value < kSlotCount; ++slot.value) {
    if (view->owns(slot)) keys += c.host.data.keys_in_slot(slot, c.caller.db);
  }
  for (const cluster::SlotTable::Moving& arriving : view->slots->importing) {
    if (!arriving.whole && !view->owns(arriving.slot)) keys += c.host.data.keys_in_slot(arriving.slot, c.caller.db);
  }
  if (!view->cluster_ok || c.host.cluster.view()->slots != view->slots)
    return c.reply.error("TRYAGAIN The slots are changing");
  c.reply.array(c.caller.wants_ages ? 3 : 2);
  c.reply.integer(view->self().slot_count);
  c.reply.integer(static_cast<int64_t>(keys));
  if (!c.caller.wants_ages) return;
  const std::optional<Micros> age = c.host.replicas.age_of_last_commit();
  age ? c.reply.integer(age->count()) : c.reply.null();
}

}  // namespace guccho::commands
