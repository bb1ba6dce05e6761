// Checks an address as inet_pton() does, which is what redis-server uses for CLUSTER MEET.
#pragma once

#include <string_view>

namespace guccho::cluster {

bool is_ip_address(std::string_view text);

}  // namespace guccho::cluster
