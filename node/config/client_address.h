// Checks the IP addresses that a node announces to clients.
#pragma once

#include "node/config/directives.h"

namespace guccho::config {

// Fails, in Valkey's words, if the directive is cluster-announce-client-ipv4 or -ipv6 and its value is neither empty
// nor such an address.
Status check_client_address(const Directive& directive, const Config& config);

}  // namespace guccho::config
