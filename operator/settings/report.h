// The words of the statuses about a record.
#pragma once

#include <set>

#include "operator/settings/advance.h"

namespace guccho::ops {

// Of the settings that every node has.
LiveStatus live_status(const SettingsRecord& stored, const Situation& situation);
// The changed directives that the nodes take only at their start.
std::vector<std::string> directives_that_wait(const SettingsRecord& stored, const RedisClusterSpec& spec);

UserVerdicts user_verdicts(const SettingsRecord& stored, const Advanced& advanced, const Situation& situation);

// Shards with a node that has no address yet at a listener that works. Clients of that listener cannot be sent there.
std::set<int> shards_without_address(const SettingsRecord& stored, const SettingsSources& sources);

}  // namespace guccho::ops
