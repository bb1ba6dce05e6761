// The files of users, the sessions that follow them, and ACL LOG.
#include "node/runtime/users.h"

#include <algorithm>

#include "node/acl/live_users.h"
#include "node/base/log.h"
#include "node/commands/permission.h"
#include "node/runtime/node.h"
#include "node/runtime/worker/connection/rights.h"

namespace guccho::runtime {

using commands::Session;

namespace {

// Whether the session is subscribed to something that its user may not receive (any more).
bool overhears(const Session& session) {
  if (session.subscriptions == nullptr || session.user->unrestricted()) return false;
  const auto denied = [&](const auto& names, bool pattern) {
    return std::any_of(names.begin(), names.end(),
                       [&](const std::string& name) { return !session.user->may_receive(name, pattern); });
  };
  const commands::Subscriptions& s = *session.subscriptions;
  return denied(s.channels, false) || denied(s.patterns, true) || denied(s.shard_channels, false);
}

}  // namespace

// ---- loading and saving ----

Result<acl::Users> Users::read_aclfile(const config::Config& config) const {
  const Result<std::string> text = node_.data_dir().read(config.aclfile);
  if (!text) return fail("Error loading ACLs, opening file '" + config.aclfile + "': " + text.error().text);
  Result<acl::Users> users = acl::Users::parse(commands::acl_rules(config), *text, config.aclfile);
  if (users && !config.requirepass.empty() && !users->password_required()) {
    return fail("'" + config.aclfile +
                "' overrides requirepass, and lets everybody in without a password. Write the line "
                "'user default on >PASSWORD ~* &* +@all' there, or remove requirepass");
  }
  return users;
}

Status Users::load_users() {
  const auto config = state_.config();
  if (!config->aclfile.empty()) {
    Result<acl::Users> users = read_aclfile(*config);
    if (!users) return fail("aclfile: " + users.error().text);
    state_.users.replace(std::move(*users));
    return {};
  }
  acl::Users users = *state_.users.current();
  for (const config::UserLine& line : config->users) {
    if (acl::has_blanks(line.name)) return fail(line.where + ": user: a name cannot hold blanks or zero bytes");
    std::vector<std::string_view> rules = {"reset"};
    rules.insert(rules.end(), line.rules.begin(), line.rules.end());
    if (Status s = users.set(commands::acl_rules(*config), line.name, rules); !s) {
      return fail(line.where + ": user: " + s.error().text);
    }
  }
  Result<acl::Users> all = acl::with_live_users(commands::acl_rules(*config), users, {}, config::live_of(*config));
  if (!all) return fail("live-settings-file: " + all.error().text);
  state_.users.replace(std::move(*all));
  return {};
}

Status Users::load_users(Session& asking) {
  Result<acl::Users> users = read_aclfile(*state_.config());
  if (!users) return fail(users.error().text);
  const auto old = state_.users.current();
  state_.users.replace(std::move(*users));
  note_changes_since(*old);
  node_.setting_keeper().note_written(false, true);
  update_sessions(&asking, old.get());
  return {};
}

Status Users::save_users() {
  const auto config = state_.config();
  std::string text;
  for (const std::string& line : state_.users.current()->lines()) text += line + "\n";
  Status saved = node_.data_dir().replace(config->aclfile, text);
  if (!saved) log::warning("ACL SAVE failed: '{}': {}", config->aclfile, saved.error().text);
  if (saved) node_.setting_keeper().note_written(false, true);
  return saved;
}

std::vector<std::string> Users::config_lines() const {
  const auto config = state_.config();
  std::vector<std::string> lines = users()->lines();
  for (const auto& [name, user] : config::live_of(*config).users) {
    std::erase_if(lines, [&](const std::string& line) { return line.starts_with("user " + name + " "); });
  }
  return lines == default_users(*config).lines() ? std::vector<std::string>() : lines;
}

// ---- changes ----

std::shared_ptr<const acl::Users> Users::users() const {
  return state_.users.current();
}

void Users::set_requirepass(const config::Config& config) {
  acl::Users changed = *users();
  changed.set_default_password(commands::acl_rules(config), config.requirepass);
  replace(std::move(changed));
}

Result<acl::Users> Users::with_live_users(const config::Config& config) const {
  const auto running = state_.config();
  return acl::with_live_users(commands::acl_rules(config), *users(), config::live_of(*running), config::live_of(config));
}

void Users::replace(acl::Users users) {
  state_.users.replace(std::move(users));
  update_sessions(nullptr, nullptr);
}

void Users::set_users(acl::Users users, Session& asking) {
  const auto old = state_.users.current();
  state_.users.replace(std::move(users));
  note_changes_since(*old);
  update_sessions(&asking, nullptr);
}

void Users::note_changes_since(const acl::Users& old) {
  const auto now = state_.users.current();
  std::vector<std::string> names = now->replaced_since(old);
  std::ranges::move(old.replaced_since(*now), std::back_inserter(names));  // the new users
  for (std::string& name : names) name = settings::name_of_user(name);
  node_.setting_keeper().note_local_change(names);
}

void Users::update_sessions(Session* asking, const acl::Users* closes_changed_since) {
  const auto now = state_.users.current();
  const auto is_changed = [&](const acl::User& user) {
    if (closes_changed_since == nullptr || user.name() == acl::kDefaultUser) return false;
    const acl::UserRef before = closes_changed_since->find(user.name());
    return before == nullptr || before->describe() != user.describe();
  };
  node_.sessions().for_each_session([&](Session& session) {
    if (session.user == nullptr) return;
    acl::UserRef user = now->find_login(session.user->name());
    const bool gone = user == nullptr || is_changed(*user);
    if (user != session.user) {
      // The waiting commands of a deleted user are allowed nothing.
      session.user = user != nullptr ? std::move(user) : std::make_shared<const acl::User>(session.user->name(), false);
      rebind_blocked(session);
    }
    if (!gone && !overhears(session)) return;
    session.authenticated = false;
    node_.sessions().close_session(session, &session == asking);
  });
}

// A command that waits was allowed by the rules as they were.
void Users::rebind_blocked(const Session& session) {
  if (session.kind == commands::SessionKind::kReplica || session.kind == commands::SessionKind::kPrimary) return;
  for (auto& w : state_.workers.all()) w->clients().rebind_waiting(static_cast<const Connection&>(session));
}

// ---- the log ----

void Users::note_denial(Session& session, acl::LogEntry entry) {
  runtime::note_denial(static_cast<Connection&>(session), std::move(entry));
}

std::vector<acl::LogEntry> Users::denials(size_t count) const {
  return state_.users.denials(count);
}

void Users::forget_denials() {
  state_.users.forget_denials();
}

}  // namespace guccho::runtime
