// The fake world's live settings. To store a record, to show it and to give it to a node are acts, so faults hit each.
#include "tests/sim/whole/fake_world.h"

namespace guccho::ops {
namespace {

std::optional<std::string> published_for(const std::optional<SettingsRecord>& record, const std::string& user) {
  return record && record->logins.contains(user) ? record->logins.at(user).published : std::nullopt;
}

bool shows_same(const std::optional<SettingsRecord>& shown, const std::optional<SettingsRecord>& stored,
                const std::string& user) {
  if (!stored || !shown) return !stored;
  return published_for(shown, user) == published_for(stored, user) && shown->publishes_tls == stored->publishes_tls &&
         shown->published_authorities == stored->published_authorities;
}

}  // namespace

Result<std::optional<SettingsRecord>> FakeWorld::stored_settings(const RedisCluster&, FencingTerm, const CallContext&) {
  if (dead()) return fail("this operator is dead");
  return stored;
}

SettingsSources FakeWorld::settings_sources(const RedisCluster&, const CallContext&) {
  SettingsSources out = sources;
  out.password.shown = shows_same(shown, stored, kDefaultLogin);
  if (shown) out.shown_authorities = bundle_of(shown->published_authorities);
  if (!out.users) return out;
  for (UserSource& user : *out.users) {
    user.password.shown = shows_same(shown, stored, user.user.login());
    user.password.former = published_for(shown, user.user.login()).value_or("");
  }
  return out;
}

Answer FakeWorld::store_settings(const RedisCluster&, const SettingsRecord& record, const CallContext&) {
  return perform("store_settings", [&] {
    // Through its text, so that a field which is not stored is lost here too.
    stored = parse_record(config::print_live_settings(record.live), print_memory(record)).value();
    return Answer::accepted();
  });
}

Answer FakeWorld::show_settings() {
  if (!stored) return Answer::accepted();
  SettingsRecord wanted = *stored;
  // As in the real worlds, a user's Secret stays until the record has a password to put there.
  for (const auto& [user, unused] : stored->live.users) {
    if (!published_for(stored, user) && published_for(shown, user)) wanted.logins[user] = shown->logins.at(user);
  }
  if (shown == wanted) return Answer::accepted();
  return perform("show_settings", [&] {
    shown = wanted;
    return Answer::accepted();
  });
}

Answer FakeWorld::set_live_settings(const NodeRef& ref, const std::string& text, bool only_check, const CallContext&) {
  return on_node(ref, only_check ? "check_settings" : "set_settings", [&](SimNode& node) {
    auto settings = config::parse_live_settings(text);
    const auto loaded = settings ? config::with_live_settings({}, *settings) : fail(settings.error().text);
    if (!loaded) return Answer::refused(loaded.error().text);
    const std::string refusal = settings_refusal ? settings_refusal(node.place, *settings) : "";
    if (!refusal.empty()) return Answer::refused(refusal);
    if (!only_check) node.take_live_settings(std::move(*settings));
    return Answer::accepted();
  });
}

Result<std::string> FakeWorld::live_settings(const NodeRef& ref, const CallContext&) {
  const SimNode* node = nodes_.find(place_of(ref.admin));
  if (dead() || node == nullptr || !node->answers()) return fail("no answer in time");
  return config::print_live_settings(node->live);
}

}  // namespace guccho::ops
