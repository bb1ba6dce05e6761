// The live settings of a local cluster, in files of its state directory:
//
//   settings.json    the record
//   live-settings    the nodes' part of it, which they read at their start
//   users.json       the RedisUsers of the last `guccho up -f`
//   logins/USER/     uri, password and ca.crt, for applications
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "operator/backend/local/state_dir.h"
#include "operator/settings/sources.h"

namespace guccho::ops::local {

std::string live_settings_path(const StateDir& state);
bool has_live_settings_file(const StateDir& state);

// Also writes the nodes' file again if it differs.
Result<std::optional<SettingsRecord>> read_settings(const StateDir& state);
// Empty: the record has none.
std::string stored_hash_seed(const StateDir& state);
Status write_settings(const StateDir& state, const SettingsRecord& record);

Status write_users(const StateDir& state, const std::vector<RedisUser>& users);

// `stored` may be null.
SettingsSources read_sources(const StateDir& state, const RedisCluster& cluster, const SettingsRecord* stored);
// Makes the folder `logins` as the record says.
Status publish_logins(const StateDir& state, const SettingsRecord& record);

// The name under which a client must verify the nodes, if their certificate lacks their address. Otherwise empty.
std::string certified_name(const StateDir& state, const std::string& host);

// The files of spec.tls.
Result<TlsSource> read_tls_files(const TlsSpec& tls);

}  // namespace guccho::ops::local
