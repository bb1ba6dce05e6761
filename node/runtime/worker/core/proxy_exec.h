// How the router takes a client's rights to another node, where it is logged in as masteruser. It ends the transaction
//
//   EXEC ON-BEHALF-OF name selector [selector ...]
//
// and scripts and SORT in it may then do what both that user and the connection's own may. So the words give nobody a
// right. A server that does not know them discards the transaction for its number of arguments.
#pragma once

#include <span>
#include <string>
#include <string_view>

#include "node/acl/users.h"
#include "node/config/config.h"

namespace guccho::runtime {

// The whole request.
std::string proxy_exec_request(const acl::User& user);

// Whether these arguments of EXEC have that form.
bool is_proxy_exec(std::span<const std::string_view> args);
// The user that they describe. The error names a rule that this node does not know.
Result<acl::UserRef> user_of_proxy_exec(std::span<const std::string_view> args, const config::Config& config,
                                        const acl::UserRef& proxy);

}  // namespace guccho::runtime
