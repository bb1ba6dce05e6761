// From the lines of live settings to users.
#include "node/acl/live_users.h"

#include <ranges>
#include <string>
#include <vector>

namespace guccho::acl {
namespace {

Status set_live_user(const Rules& rules, Users& users, const std::string& name, const config::LiveUser& user) {
  std::vector<std::string> words = {"reset", "on"};
  for (const std::string& hash : user.hashes) words.push_back("#" + hash);
  for (const auto word : std::views::split(user.rules, ' ')) words.emplace_back(word.begin(), word.end());
  const std::vector<std::string_view> views(words.begin(), words.end());
  return users.set(rules, name, views);
}

}  // namespace

Result<Users> with_live_users(const Rules& rules, Users users, const config::LiveSettings& before,
                              const config::LiveSettings& settings) {
  for (const auto& [name, user] : before.users) {
    if (!settings.users.contains(name)) users.remove(name);
  }
  users.set_node_passwords(rules, settings.node_passwords);
  for (const auto& [name, user] : settings.users) {
    const Status set = name == kDefaultUser ? users.set_default_passwords(rules, user.hashes, settings.open)
                                            : set_live_user(rules, users, name, user);
    if (!set) return fail(set.error().text);
  }
  return users;
}

}  // namespace guccho::acl
