// The directives and users that clients have set for the whole cluster, through any router port. Any thread.
//
// They are only in memory, as on one server. A node that starts copies them from the others (settings_copier.h).
#pragma once

#include <map>
#include <mutex>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "node/acl/users.h"
#include "node/base/time.h"
#include "node/config/config.h"

namespace guccho::runtime {

struct SharedSetting {
  static constexpr std::string_view kUserPrefix = "user ";

  std::string name;   // of a directive, or the prefix and a user's name
  int64_t stamp = 0;  // the greater one wins
  std::string value;  // as CONFIG GET or ACL LIST shows it. A deleted user has none

  std::optional<std::string_view> user() const;
  // Whether the operator's resource says otherwise.
  bool is_ruled_by_resource(const config::Config& config) const;
};

// Three words for each.
std::vector<std::string> words_of(std::span<const SharedSetting> settings);
std::vector<SharedSetting> settings_in(std::span<const std::string_view> words);

class SharedSettings {
 public:
  // Beyond it the oldest setting is forgotten, so a new node lacks it.
  static constexpr size_t kMaxSettings = 4096;

  // Gives them a stamp above all that this node knows, whatever its clock says.
  void add_newest(std::span<SharedSetting> settings, UnixMillis now);
  // False: this node has a newer one.
  bool merge(const SharedSetting& setting);
  std::optional<SharedSetting> find(const std::string& name) const;
  // Those that this node has now. A later change on the cluster port, by ACL LOAD or by the resource ends a setting.
  std::vector<SharedSetting> in_effect(const config::Config& config, const acl::Users& users) const;
  // Of these, without deleted users and directives that are back at their default.
  std::vector<std::string> names_to_show(const config::Config& config, const acl::Users& users) const;

 private:
  mutable std::mutex mutex_;
  std::map<std::string, SharedSetting> by_name_;
  int64_t newest_ = 0;
};

}  // namespace guccho::runtime
