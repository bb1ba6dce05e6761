// Which cluster a backup belongs to, and which backups precede a loss. Pure. docs/internals/retention.md has the rules.
#pragma once

#include <span>

#include "operator/transfer/backups/catalog.h"

namespace guccho::transfer {

// All lists of backups have the oldest first.

// The cluster of the backups that these nodes made. Empty: there is none.
std::string cluster_of_nodes(std::span<const Backup> backups, const NodeIds& nodes);
// Completes a new manifest that has its time, its nodes and its present losses, and perhaps its cluster.
void link_to_predecessors(Manifest& manifest, std::span<const Backup> backups);

// Sets Backup::cluster.
void assign_clusters(std::span<Backup> backups);
// Sets Backup::hold.
void assign_holds(std::span<Backup> backups);
bool is_sharp_fall(uint64_t before, uint64_t after);

}  // namespace guccho::transfer
