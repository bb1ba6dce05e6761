// Passwords and users. A new password is accepted, then published, then shown. The old one ends a grace time later.
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <ranges>

#include "node/acl/catalog.h"
#include "node/acl/password.h"
#include "node/base/encoding.h"
#include "operator/settings/step.h"

namespace guccho::ops {
namespace {

// With the longest rules they take half of a Secret's megabyte.
constexpr size_t kMostUsers = 200;

// Empty: not known.
Result<std::vector<std::string>> wanted_passwords(Login& login, const PasswordSource& source,
                                                  const std::string& rotate) {
  if (source.kind == PasswordSource::Kind::kUnknown) return std::vector<std::string>();
  const bool asked = std::exchange(login.rotated, rotate) != rotate && !rotate.empty();
  if (source.kind == PasswordSource::Kind::kGiven) {
    login.generated.clear();
    return source.given;
  }
  if (login.generated.empty() && !login.published) login.generated = source.former;
  if (login.generated.empty() || asked) {
    const Result<std::string> made = make_password();
    if (!made) return std::unexpected(made.error());
    login.generated = *made;
  }
  return std::vector{login.generated};
}

// `may_publish`: every node that clients reach has the stored record.
void rotate_password(SettingsStep& step, const std::string& name, const std::vector<std::string>& passwords,
                     bool may_publish, bool shown) {
  std::vector<std::string> wanted;
  for (const std::string& password : passwords) wanted.push_back(accepted_form(password));
  const std::vector<std::string> before = accepted_by(step.stored.live, name);
  const auto was_accepted = [&](const std::string& form) { return std::ranges::count(before, form) != 0; };
  const bool works = may_publish && std::ranges::all_of(wanted, was_accepted);

  Login& login = step.next.logins[name];
  const bool superseded = works && shown && login.published == passwords.front();
  if (works) login.published = passwords.front();
  // The published one stays until another is published, also if it was replaced once before.
  if (login.published) wanted.push_back(accepted_form(*login.published));

  std::vector<std::string> accepted = before;
  step.overlap(timers_of_user(name), accepted, wanted, superseded, step.grace);
  const bool open = std::erase(accepted, "") != 0;
  if (name == kDefaultLogin) step.next.live.open = open;
  step.next.live.users[name].hashes = std::move(accepted);
}

// With single blanks. An error names a rule that would give, take or bypass a password.
Result<std::string> checked_rules(std::string_view text) {
  constexpr std::array<std::string_view, 3> kForbidden = {"nopass", "resetpass", "reset"};
  std::string blanks_only(text);
  std::ranges::replace(blanks_only, '\t', ' ');
  std::string out;
  int number = 0;
  for (const auto part : std::views::split(blanks_only, ' ')) {
    const std::string_view word(part.begin(), part.end());
    if (word.empty()) continue;
    ++number;
    const auto is_word = [&](std::string_view forbidden) { return acl::same_ignoring_case(word, forbidden); };
    if (std::string_view("><#!").contains(word.front()) || std::ranges::any_of(kForbidden, is_word)) {
      return fail(fmt::format("rule {} is about passwords: these come from a Secret", number));
    }
    out += fmt::format("{}{}", out.empty() ? "" : " ", word);
  }
  return out;
}

// A user with refused rules keeps those that it had.
std::optional<Trouble> advance_rules(SettingsStep& step, const RedisUser& user) {
  const auto invalid = [](const std::string& why) {
    return Trouble{.reason = "RulesInvalid", .message = "spec.rules: " + printable(why)};
  };
  const Result<std::string> rules = checked_rules(user.rules);
  if (!rules) return invalid(rules.error().text);
  auto& users = step.next.live.users;
  const auto known = users.find(user.login());
  if (known != users.end() && known->second.rules == *rules) return std::nullopt;
  if (known == users.end() && users.size() > kMostUsers) {
    return Trouble{.reason = "TooManyUsers", .message = fmt::format("a cluster has at most {} users", kMostUsers)};
  }
  const Judgement judgement = step.situation.judge({.users = {{user.login(), {.rules = *rules}}}});
  if (judgement.kind == Judgement::Kind::kRefused) return invalid(judgement.reason);
  if (judgement.kind == Judgement::Kind::kNobodyAnswers) {
    return Trouble{.reason = "Pending", .message = "no node has checked the rules yet"};
  }
  users[user.login()].rules = *rules;
  return std::nullopt;
}

bool is_taken(const SettingsRecord& record, const RedisUser& user) {
  return record.logins.contains(user.login()) && !record.has_login_of(user);
}

Status advance_user(SettingsStep& step, const UserSource& source) {
  const RedisUser& user = source.user;
  auto& problems = step.out.user_problems;
  const std::string& name = user.login();
  if (name == kDefaultLogin) {
    problems[user.name] = {.reason = "NameReserved", .message = "spec.auth of the RedisCluster has the default user"};
    return {};
  }
  // The stored record counts too, so that a new owner inherits none of the former one's passwords.
  if (is_taken(step.stored, user) || is_taken(step.next, user)) {
    problems[user.name] = {.reason = "UsernameTaken",
                           .message = "another RedisUser of this cluster is the user " + name};
    return {};
  }
  if (auto problem = advance_rules(step, user)) problems[user.name] = std::move(*problem);
  if (source.problem) problems[user.name] = *source.problem;
  if (!step.next.live.users.contains(name)) return {};
  const Login first{.rotated = user.rotate_password, .owner = name == user.name ? "" : user.name};
  Login& login = step.next.logins.try_emplace(name, first).first->second;
  const auto passwords = wanted_passwords(login, source.password, user.rotate_password);
  if (!passwords) return std::unexpected(passwords.error());
  if (!passwords->empty()) rotate_password(step, name, *passwords, step.situation.agreed, source.password.shown);
  return {};
}

// A person who has asked for a password or for users believes that the cluster is closed.
void warn_if_open(SettingsStep& step) {
  if (!step.next.live.open) return;
  const PasswordSource& source = step.sources.password;
  if (source.kind == PasswordSource::Kind::kGenerated || (!source.given.empty() && !source.given.front().empty())) {
    step.trouble({"PasswordNotRequired", "GraceTime",
                  fmt::format("clients without a password still have all rights, for a grace time of {} s after the "
                              "password was added. spec.rotationGraceSeconds: 0 ends it",
                              std::chrono::duration_cast<std::chrono::seconds>(step.grace).count())});
  } else if (step.sources.users && !step.sources.users->empty()) {
    step.trouble({"PasswordNotRequired", "DefaultUserOpen",
                  "the cluster has RedisUsers, but a client that does not log in has all rights. Set a password in "
                  "spec.auth"});
  }
}

}  // namespace

std::string timers_of_user(const std::string& name) {
  return "password/" + name;
}

std::string accepted_form(const std::string& password) {
  return password.empty() ? password : acl::hash_password(password);
}

std::vector<std::string> accepted_by(const config::LiveSettings& live, const std::string& user) {
  const auto found = live.users.find(user);
  std::vector<std::string> out = found == live.users.end() ? std::vector<std::string>() : found->second.hashes;
  if (user == kDefaultLogin && live.open) out.emplace_back();
  return out;
}

Status advance_default_login(SettingsStep& step) {
  Login& login = step.next.logins.at(kDefaultLogin);
  // The cluster keeps its password when its resource stops naming a Secret. A RedisUser does not: its author could
  // read that Secret so.
  if (login.generated.empty() && step.sources.password.kind == PasswordSource::Kind::kGenerated)
    login.generated = *login.published;
  auto passwords = wanted_passwords(login, step.sources.password, step.situation.cluster.rotate_password);
  if (!passwords) return std::unexpected(passwords.error());
  const bool opens = !passwords->empty() && passwords->front().empty();
  if (opens && step.sources.listeners && !step.spec.listeners.empty()) {
    step.trouble({"ListenerRefused", "NoPassword",
                  "spec.listeners: a cluster without a password is not opened to the outside, and one with listeners "
                  "keeps its password. Remove protected-mode from spec.config, or name a Secret in spec.auth"});
    passwords->clear();
  }
  if (passwords->empty()) passwords->push_back(*login.published);
  // Foreign members would be locked out while they log in with this password.
  if (passwords->front() != *login.published && step.situation.has_strangers) {
    step.trouble({"PasswordChangePending", "NodesRun",
                  "the password stays until every member of the cluster is a node of the operator"});
    *passwords = {*login.published};
  }
  const bool unchanged = passwords->front() == *login.published;
  const bool may_publish = step.situation.agreed && (unchanged || step.stored.live.logs_in_as_node);
  rotate_password(step, kDefaultLogin, *passwords, may_publish, step.sources.password.shown);
  warn_if_open(step);
  return {};
}

Status advance_users(SettingsStep& step) {
  if (!step.sources.users) return {};
  const std::vector<UserSource>& wanted = *step.sources.users;
  std::erase_if(step.next.live.users, [&](const auto& entry) {
    const auto is_it = [&](const UserSource& source) {
      return source.user.login() == entry.first && !is_taken(step.stored, source.user);
    };
    if (entry.first == kDefaultLogin || std::ranges::any_of(wanted, is_it)) return false;
    step.next.logins.erase(entry.first);
    step.drop_timers(timers_of_user(entry.first));
    return true;
  });
  // Of two that ask for a free name, the RedisUser of that name gets it.
  for (const bool is_namesake : {true, false}) {
    for (const UserSource& source : wanted) {
      if ((source.user.login() == source.user.name) != is_namesake) continue;
      if (Status done = advance_user(step, source); !done) return done;
    }
  }
  return {};
}

}  // namespace guccho::ops
