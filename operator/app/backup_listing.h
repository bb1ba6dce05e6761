// The lines and the JSON that describe a backup and its chain.
#pragma once

#include <map>

#include "operator/app/transfer_commands.h"
#include "operator/transfer/backups/catalog.h"

namespace guccho::ops::app {

OrderedJson summary_of(const transfer::Backup& backup);
OrderedJson list_entry_of(const transfer::Backup& backup);
std::string contents_of(const transfer::Manifest& manifest);
std::string list_line_of(const transfer::Backup& backup);

// The windows of each cluster.
using ClusterWindows = std::map<std::string, transfer::Windows>;
ClusterWindows windows_of(std::span<const transfer::Backup> backups);
// Adds the chain's windows and events, and each gap that one of its windows ends.
void add_chain_lines(TransferResult& out, const transfer::Backup& base, const ClusterWindows& all);

}  // namespace guccho::ops::app
