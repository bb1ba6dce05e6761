// Commands about files, and about modules, which cannot be loaded.
#include <string>

#include "node/commands/help.h"
#include "node/commands/host.h"
#include "node/commands/modules.h"
#include "node/commands/server/handlers.h"
#include "node/commands/text.h"

namespace guccho::commands::handlers {
namespace {

void no_modules(Context& c) {
  c.reply.error("ERR MODULE command not allowed. This server has no modules, whatever enable-module-command says.");
}

}  // namespace

void bgrewriteaof(Context& c) {
  const FileOrder order = c.host.files.rewrite_aof();
  if (order == FileOrder::kAlreadyRuns)
    return c.reply.error("ERR Background append only file rewriting already in progress");
  const bool later = order == FileOrder::kScheduled || c.caller.in_exec;
  c.reply.simple(later ? "Background append only file rewriting scheduled"
                       : "Background append only file rewriting started");
}

// During a rewrite it is scheduled also without SCHEDULE.
void bgsave(Context& c) {
  if (c.argc() == 2 && equals_ignore_case("cancel", c.arg(1))) {
    if (c.host.files.cancel_save()) return c.reply.simple("Background saving cancelled");
    return c.reply.error("ERR Background saving is currently not in progress or scheduled");
  }
  if (c.argc() > 2 || (c.argc() == 2 && !equals_ignore_case("schedule", c.arg(1)))) return c.syntax_error();
  const FileOrder order = c.host.files.save_in_background();
  if (order == FileOrder::kAlreadyRuns) return c.reply.error("ERR Background save already in progress");
  const bool later = order == FileOrder::kScheduled || c.caller.in_exec;
  c.reply.simple(later ? "Background saving scheduled" : "Background saving started");
}

void save(Context& c) {
  c.host.files.save(false, c.defer());
}

void lastsave(Context& c) {
  c.reply.integer(c.host.files.last_save());
}

void module_help(Context& c) {
  reply_help(c, {"LIST",
                 "    Lists the built-in JSON, search and Bloom features as modules.",
                 "LOAD <path> [<arg> ...]",
                 "    Always refused: Guccho cannot load modules.",
                 "LOADEX <path> [[CONFIG NAME VALUE] [CONFIG NAME VALUE]] [ARGS ...]",
                 "    Always refused: Guccho cannot load modules.",
                 "UNLOAD <name>",
                 "    Always refused: Guccho has no module that could be unloaded."});
}

void module_list(Context& c) {
  reply_modules(c.reply);
}

void module_load(Context& c) {
  no_modules(c);
}
void module_loadex(Context& c) {
  no_modules(c);
}
void module_unload(Context& c) {
  no_modules(c);
}

}  // namespace guccho::commands::handlers
