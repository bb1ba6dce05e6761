// Which cluster a backup belongs to, and which backups precede a loss. Pure. docs/internals/retention.md has the rules.
#pragma once

#include <span>

#include "operator/transfer/backups/catalog.h"

namespace guccho::transfer {

// All lists of backups have the oldest first.

// The ID that this cluster has in its backups. Empty: it has none.
std::string cluster_id_of(std::span<const Backup> backups, const ClusterIdentity& cluster);
// Completes a new manifest that has its time, its nodes, its files and its present losses, and perhaps its cluster.
void link_to_predecessors(Manifest& manifest, std::span<const Backup> backups);

// Sets Backup::cluster.
void assign_clusters(std::span<Backup> backups);
// Sets Backup::hold.
void assign_holds(std::span<Backup> backups);
bool is_sharp_fall(uint64_t before, uint64_t after);

// Whether the last state of `earlier` is newer than that of `later`, which follows it in the list. A chain's last state
// is its tip.
bool outlasts(const Backup& earlier, const Backup& later);
// Likewise, but only if the log shows it.
bool has_later_writes(const Backup& earlier, const Backup& later);
// The backup or chain with the newest state among those for which `counts` holds. Null: there is none.
const Backup* newest_state(std::span<const Backup> backups, const std::function<bool(const Backup&)>& counts);
// Whether the nodes and the data of both are known to have nothing in common.
bool are_strangers(const Manifest& one, const Manifest& other);

}  // namespace guccho::transfer
