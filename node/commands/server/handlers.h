// The records and the handlers of this folder. Each handler is explained by its record.
#pragma once

#include "node/commands/command.h"

namespace guccho::commands {

namespace records {
std::span<const CommandSpec> acl();
std::span<const CommandSpec> hot_keys();
std::span<const CommandSpec> introspection();
std::span<const CommandSpec> memory();
std::span<const CommandSpec> persistence();
std::span<const CommandSpec> server();
}  // namespace records

namespace handlers {
void acl_cat(Context& c);
void acl_deluser(Context& c);
void acl_dryrun(Context& c);
void acl_genpass(Context& c);
void acl_getuser(Context& c);
void acl_help(Context& c);
void acl_list(Context& c);
void acl_load(Context& c);
void acl_log(Context& c);
void acl_save(Context& c);
void acl_setuser(Context& c);
void acl_users(Context& c);
void acl_whoami(Context& c);
void bgrewriteaof(Context& c);
void bgsave(Context& c);
void command(Context& c);
void command_count(Context& c);
void command_docs(Context& c);
void command_getkeys(Context& c);
void command_getkeysandflags(Context& c);
void command_help(Context& c);
void command_info(Context& c);
void command_list(Context& c);
void commandlog_get(Context& c);
void commandlog_help(Context& c);
void commandlog_len(Context& c);
void commandlog_reset(Context& c);
void config_get(Context& c);
void config_help(Context& c);
void config_resetstat(Context& c);
void config_rewrite(Context& c);
void config_set(Context& c);
void debug(Context& c);
void failover(Context& c);
void hotkeys_get(Context& c);
void hotkeys_help(Context& c);
void hotkeys_reset(Context& c);
void hotkeys_start(Context& c);
void hotkeys_stop(Context& c);
void hotkeys_top(Context& c);
void info(Context& c);
void lastsave(Context& c);
void latency_doctor(Context& c);
void latency_graph(Context& c);
void latency_help(Context& c);
void latency_histogram(Context& c);
void latency_history(Context& c);
void latency_latest(Context& c);
void latency_reset(Context& c);
void lolwut(Context& c);
void memory_doctor(Context& c);
void memory_help(Context& c);
void memory_malloc_stats(Context& c);
void memory_purge(Context& c);
void memory_stats(Context& c);
void memory_usage(Context& c);
void module_help(Context& c);
void module_list(Context& c);
void module_load(Context& c);
void module_loadex(Context& c);
void module_unload(Context& c);
void monitor(Context& c);
void psync(Context& c);
void replconf(Context& c);
void replicaof(Context& c);
void role(Context& c);
void save(Context& c);
void shutdown(Context& c);
void slaveof(Context& c);
void slowlog_get(Context& c);
void slowlog_help(Context& c);
void slowlog_len(Context& c);
void slowlog_reset(Context& c);
void sync(Context& c);
void time(Context& c);
}  // namespace handlers

}  // namespace guccho::commands
