// Checks the text of an IP address by inet_pton().
#include "node/cluster/membership/ip_address.h"

#include <arpa/inet.h>

#include <string>

namespace guccho::cluster {

bool is_ip_address(std::string_view text) {
  if (text.contains('\0')) return false;  // inet_pton() would ignore the rest
  in6_addr address{};
  return inet_pton(text.contains(':') ? AF_INET6 : AF_INET, std::string(text).c_str(), &address) == 1;
}

}  // namespace guccho::cluster
