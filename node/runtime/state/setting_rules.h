// Which directives and users the nodes share, and which of them belong to the operator's resource.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "node/acl/users.h"
#include "node/commands/command.h"
#include "node/config/directives.h"
#include "node/settings/table.h"

namespace guccho::runtime {

// Its value is an address, a file, a rank or a limit of the machine, which differ from node to node.
bool is_about_one_node(const config::Directive& directive);

// The settings that change with this directive. A password is also a part of the default user.
std::vector<std::string> settings_of_directive(std::string_view directive);
// Likewise for a CONFIG SET, ACL SETUSER or ACL DELUSER.
std::vector<std::string> settings_of_command(const commands::CommandSpec& spec, std::span<const std::string_view> args);
// The value of a directive or user.
std::string value_of(std::string_view setting, const config::Config& config, const acl::Users& users);
// Returns the place that an administrator must edit to change this setting, or "" if clients may change it.
std::string owner_of(std::string_view setting, const config::Config& config);

// Such a command, tried on copies.
struct SettingChange {
  std::vector<std::string> settings;
  config::Config config;
  acl::Users users;
};
// The error is a whole reply.
Result<SettingChange> try_change(const commands::CommandSpec& spec, std::span<const std::string_view> args,
                                 const config::Config& config, const acl::Users& users);
// Fails if the resource would undo the change at the next restart. At the cluster port, which is about one running
// node, only passwords are refused.
Status check_owners(const SettingChange& change, const config::Config& config, const acl::Users& users,
                    bool is_for_cluster);

// For the status: the settings that clients have made, without deleted users and directives with their default.
std::vector<std::string> names_to_show(const settings::Table& table, const config::Config& config);

// Nodes of 0.5.0 pass settings by CLUSTER ROUTER SETTINGS, as a name, a stamp and a value. They pass no secrets.
void append_words(std::vector<std::string>& words, const settings::Setting& setting);
void merge_words(settings::Table& table, std::span<const std::string_view> words);

}  // namespace guccho::runtime
