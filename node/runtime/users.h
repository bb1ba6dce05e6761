// Loading, saving and changing the users, and applying a change to the connections.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "node/acl/users.h"
#include "node/commands/host.h"
#include "node/config/config.h"

namespace guccho::runtime {

class Node;
class NodeState;

class Users final : public commands::UsersHost {
 public:
  Users(Node& node, NodeState& state) : node_(node), state_(state) {}

  // At the start: the users of the aclfile or of the configuration.
  Status load_users();
  // Inside the exclusive section: CONFIG SET has changed it.
  void set_requirepass(const config::Config& config);
  // The users as they would be with the live settings of `config`.
  Result<acl::Users> with_live_users(const config::Config& config) const;
  // Inside the exclusive section. Only the connections of a user that is gone are closed.
  void replace(acl::Users users);
  // For CONFIG REWRITE: none while `requirepass` says it all, and none of the live settings.
  std::vector<std::string> config_lines() const;

  std::shared_ptr<const acl::Users> users() const override;
  Status load_users(commands::Session& asking) override;
  void set_users(acl::Users users, commands::Session& asking) override;
  Status save_users() override;
  void note_denial(commands::Session& session, acl::LogEntry entry) override;
  std::vector<acl::LogEntry> denials(size_t count) const override;
  void forget_denials() override;

 private:
  Result<acl::Users> read_aclfile(const config::Config& config) const;
  // Inside the exclusive section: connections follow the users that are in force.
  void update_sessions(commands::Session* asking, const acl::Users* closes_changed_since);
  void note_changes_since(const acl::Users& old);
  void rebind_blocked(const commands::Session& session);

  Node& node_;
  NodeState& state_;
};

}  // namespace guccho::runtime
