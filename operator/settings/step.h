// One call of advance(), for its parts: logins.cc, node_trust.cc and client_tls.cc.
#pragma once

#include <string>
#include <vector>

#include "operator/settings/advance.h"

namespace guccho::ops {

class SettingsStep {
 public:
  SettingsStep(const SettingsRecord& from, const Situation& in) : stored(from), situation(in), out{.record = from} {}

  const SettingsRecord& stored;
  const Situation& situation;
  Advanced out;
  SettingsRecord& next = out.record;
  const RedisClusterSpec& spec = situation.cluster.spec;
  const SettingsSources& sources = situation.sources;
  const Millis grace = grace_of(spec);

  void trouble(Trouble trouble) { out.troubles.push_back(std::move(trouble)); }

  // Starts the timer unless it runs. True when `time` has passed; the timer is gone then.
  bool has_waited(const std::string& timer, Millis time);
  // Adds `wanted` to `accepted`. Once `superseded`, each other value stays for `time`, and is then removed.
  void overlap(const std::string& list, std::vector<std::string>& accepted, const std::vector<std::string>& wanted,
               bool superseded, Millis time);
  void drop_timers(const std::string& list);
};

std::string timers_of_user(const std::string& name);
// The hashes of a user's passwords, and an empty text if it needs none.
std::vector<std::string> accepted_by(const config::LiveSettings& live, const std::string& user);
std::string accepted_form(const std::string& password);

Status advance_default_login(SettingsStep& step);
Status advance_users(SettingsStep& step);
Status advance_node_trust(SettingsStep& step);
Status advance_client_tls(SettingsStep& step);
// The only part for a paused cluster.
Status renew_issued_certificate(SettingsStep& step);

}  // namespace guccho::ops
