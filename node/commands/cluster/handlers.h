// The records and the handlers of this folder. Each handler is explained by its record.
#pragma once

#include "node/commands/command.h"

namespace guccho::commands {

namespace records {
std::span<const CommandSpec> cluster();
}  // namespace records

namespace handlers {
void asking(Context& c);
void cluster_addslots(Context& c);
void cluster_addslotsrange(Context& c);
void cluster_setaside(Context& c);
void cluster_archive(Context& c);
void cluster_backup(Context& c);
void cluster_bumpepoch(Context& c);
void cluster_cancelslotmigrations(Context& c);
void cluster_count_failure_reports(Context& c);
void cluster_countkeysinslot(Context& c);
void cluster_delslots(Context& c);
void cluster_delslotsrange(Context& c);
void cluster_failover(Context& c);
void cluster_flushslot(Context& c);
void cluster_flushslots(Context& c);
void cluster_forget(Context& c);
void cluster_getkeysinslot(Context& c);
void cluster_getslotmigrations(Context& c);
void cluster_help(Context& c);
void cluster_importslots(Context& c);
void cluster_info(Context& c);
void cluster_intake(Context& c);
void cluster_intakemark(Context& c);
void cluster_keyslot(Context& c);
void cluster_links(Context& c);
void cluster_meet(Context& c);
void cluster_migrateslots(Context& c);
void cluster_myid(Context& c);
void cluster_myshardid(Context& c);
void cluster_nodes(Context& c);
void cluster_renewsecret(Context& c);
void cluster_replicas(Context& c);
void cluster_replicate(Context& c);
void cluster_reset(Context& c);
void cluster_transactions(Context& c);
void cluster_router(Context& c);
void cluster_saveconfig(Context& c);
void cluster_set_config_epoch(Context& c);
void cluster_setslot(Context& c);
void cluster_shards(Context& c);
void cluster_slaves(Context& c);
void cluster_slot_stats(Context& c);
void cluster_slots(Context& c);
void readonly(Context& c);
void readwrite(Context& c);
}  // namespace handlers

}  // namespace guccho::commands
