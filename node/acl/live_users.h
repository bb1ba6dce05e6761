// The users that live settings give.
#pragma once

#include "node/acl/users.h"
#include "node/config/live_settings.h"

namespace guccho::acl {

// `users` without those that only `before` has, and with those of `settings`. Users of ACL SETUSER stay.
Result<Users> with_live_users(const Rules& rules, Users users, const config::LiveSettings& before,
                              const config::LiveSettings& settings);

}  // namespace guccho::acl
