// The parts of a pass that follow the record of the live settings, and the NetworkPolicy.
#pragma once

#include "operator/backend/kubernetes/upkeep/upkeep.h"

namespace guccho::ops::kubernetes {

// live_settings.cc. Reads the record into the memory, unless that was done in this term.
Status read_record(Upkeep& upkeep, FencingTerm term);
// Into its Secret, and then into the memory.
bool store_record(Upkeep& upkeep, const SettingsRecord& record);
// The record's own Secret, and the two with the default user's password.
void keep_live_settings(Upkeep& upkeep);

// access.cc
void keep_listeners(Upkeep& upkeep);
void keep_network_policy(Upkeep& upkeep);

// users.cc: the Secret and the status of each RedisUser.
void keep_users(Upkeep& upkeep);
// The RedisUser with the status NoCluster. Returns nullopt if it has that status already.
std::optional<json> user_without_cluster(const json& user);

}  // namespace guccho::ops::kubernetes
