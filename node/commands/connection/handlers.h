// The records and the handlers of this folder. Each handler is explained by its record.
#pragma once

#include "node/commands/command.h"

namespace guccho::commands {

namespace records {
std::span<const CommandSpec> connection();
std::span<const CommandSpec> pubsub();
std::span<const CommandSpec> transaction();
}  // namespace records

namespace handlers {
void auth(Context& c);
void client_caching(Context& c);
void client_capa(Context& c);
void client_getname(Context& c);
void client_getredir(Context& c);
void client_help(Context& c);
void client_id(Context& c);
void client_import_source(Context& c);
void client_info(Context& c);
void client_kill(Context& c);
void client_list(Context& c);
void client_maint_notifications(Context& c);
void client_no_evict(Context& c);
void client_no_touch(Context& c);
void client_pause(Context& c);
void client_reply(Context& c);
void client_setinfo(Context& c);
void client_setname(Context& c);
void client_tracking(Context& c);
void client_trackinginfo(Context& c);
void client_unblock(Context& c);
void client_unpause(Context& c);
void discard(Context& c);
void echo(Context& c);
void hello(Context& c);
void multi(Context& c);
void ping(Context& c);
void psubscribe(Context& c);
void publish(Context& c);
void pubsub_channels(Context& c);
void pubsub_help(Context& c);
void pubsub_numpat(Context& c);
void pubsub_numsub(Context& c);
void pubsub_shardchannels(Context& c);
void pubsub_shardnumsub(Context& c);
void punsubscribe(Context& c);
void quit(Context& c);
void reset(Context& c);
void sentinel(Context& c);
void spublish(Context& c);
void ssubscribe(Context& c);
void subscribe(Context& c);
void sunsubscribe(Context& c);
void unsubscribe(Context& c);
void unwatch(Context& c);
}  // namespace handlers

}  // namespace guccho::commands
