// Refuses a script's command about all keys where the cluster has several primaries.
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

}  // namespace guccho::commands
