// CLUSTER SETASIDE, by which `guccho recover` reaches the files that a node has set aside.
#include <string>

#include "node/commands/cluster/cluster_request.h"
#include "node/commands/cluster/handlers.h"
#include "node/commands/help.h"
#include "node/commands/host.h"
#include "node/commands/numbers.h"
#include "node/commands/text.h"

namespace guccho::commands::handlers {

void cluster_setaside(Context& c) {
  const auto is_step = [&c](std::string_view name, size_t argc) {
    return c.argc() == argc && equals_ignore_case(name, c.arg(2));
  };
  if (is_step("list", 3)) return c.host.set_aside.list_set_aside(c.defer());
  if (is_step("discard", 4)) return c.host.set_aside.discard_set_aside(std::string(c.arg(3)), c.defer());
  if (!is_step("read", 5)) return subcommand_syntax_error(c);
  const int64_t offset = parse_integer(c.arg(4)).value_or(-1);
  if (offset < 0) return c.not_an_integer();
  c.host.set_aside.read_set_aside(std::string(c.arg(3)), static_cast<uint64_t>(offset), c.defer());
}

}  // namespace guccho::commands::handlers
