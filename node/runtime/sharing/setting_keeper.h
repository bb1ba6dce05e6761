// Keeps the node's directives and users in step with its table of shared settings, in both directions.
#pragma once

#include <atomic>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>

#include "node/acl/users.h"
#include "node/config/config.h"
#include "node/runtime/sharing/setting_file.h"

namespace guccho::runtime {

class Node;
class NodeState;

class SettingKeeper {
 public:
  SettingKeeper(Node& node, NodeState& state) : node_(node), state_(state) {}

  // At the start, after the configured users are loaded and before any other part reads the configuration.
  Status load();
  // Saves the last changes.
  void stop() {
    if (file_) file_->stop();
  }

  // ---- for the control thread ----
  // Has the table's changes saved and put in force. It does not wait for either.
  void catch_up();
  void save_whole() { file_->save_whole(); }
  // Whether the node's own configuration has this user. If so, the table must remember that the user was deleted.
  bool is_configured(std::string_view setting) const { return describe(setting) != settings::Configured(); }

  // ---- inside the exclusive section, after a change ----
  // A client of a router port has made it, so it is for all nodes.
  void share(std::span<const std::string> settings);
  // It was made at this node only.
  void note_local_change(std::span<const std::string> settings);
  // The resource may have taken settings over.
  void note_live_settings();
  // The configuration file or the ACL file now has what is in force.
  void note_written(bool has_directives, bool has_users);

 private:
  struct Values {
    std::shared_ptr<const config::Config> config;
    std::shared_ptr<const acl::Users> users;
  };
  using Pending = std::vector<settings::Setting>;

  Values in_force() const;
  uint64_t hash_of(std::string_view setting, const Values& values) const;
  settings::Configured describe(std::string_view setting) const;
  void restore(std::vector<settings::Record> records);
  void apply_pending(bool is_starting);
  void apply_directives(const Pending& directives, bool is_starting);
  void apply_users(const Pending& users, bool is_starting);
  void settle(const settings::Setting& setting, const Status& outcome);

  Node& node_;
  NodeState& state_;
  Values defaults_;
  Values at_start_;
  std::atomic<std::shared_ptr<const Values>> as_written_;
  std::atomic<bool> is_applying_{false};
  std::set<std::string> refused_;  // the log has named these
  std::optional<SettingFile> file_;
};

}  // namespace guccho::runtime
