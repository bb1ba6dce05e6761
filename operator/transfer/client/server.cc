// Reading a URI.
#include "operator/transfer/client/server.h"

#include <fmt/format.h>

#include <charconv>

namespace guccho::transfer {
namespace {

constexpr uint16_t kDefaultPort = 6379;

// A percent sign without two digits stands for itself.
std::string unescaped(std::string_view text) {
  std::string out;
  for (size_t i = 0; i < text.size(); ++i) {
    uint8_t byte = 0;
    const bool is_escape = text[i] == '%' && i + 2 < text.size() &&
                           std::from_chars(&text[i + 1], &text[i + 2] + 1, byte, 16).ptr == &text[i + 2] + 1;
    out += is_escape ? static_cast<char>(byte) : text[i];
    i += is_escape ? 2 : 0;
  }
  return out;
}

Result<Address> parse_address(std::string_view text) {
  const bool in_brackets = text.starts_with('[') && text.contains(']');
  const size_t host_end = in_brackets ? text.find(']') + 1 : std::min(text.find(':'), text.size());
  Address out{std::string(in_brackets ? text.substr(1, host_end - 2) : text.substr(0, host_end)), kDefaultPort};
  if (out.host.empty()) return fail("it names no host");
  const std::string_view rest = text.substr(host_end);
  if (rest.empty()) return out;
  const char* const end = rest.data() + rest.size();
  const auto [stop, error] = std::from_chars(rest.data() + 1, end, out.port);
  if (rest[0] != ':' || error != std::errc() || stop != end || out.port == 0) {
    return fail("its port is no number from 1 to 65535");
  }
  return out;
}

}  // namespace

std::string Address::str() const {
  return host.contains(':') ? fmt::format("[{}]:{}", host, port) : fmt::format("{}:{}", host, port);
}

Result<Server> parse_server(std::string_view uri) {
  Server out;
  if (const size_t end = uri.find("://"); end != uri.npos) {
    const std::string_view scheme = uri.substr(0, end);
    if (scheme == "rediss" || scheme == "valkeys") out.tls.emplace();
    if (!out.tls && scheme != "redis" && scheme != "valkey") return fail("it must begin with redis:// or rediss://");
    uri.remove_prefix(end + 3);
  }
  if (const size_t at = uri.rfind('@'); at != uri.npos) {
    const std::string_view login = uri.substr(0, at);
    const size_t colon = login.find(':');
    if (colon != login.npos) out.user = unescaped(login.substr(0, colon));
    out.password = unescaped(login.substr(colon + 1));  // as redis-cli: a single word is the password
    uri.remove_prefix(at + 1);
  }
  const std::string_view path = uri.substr(std::min(uri.find_first_of("/?"), uri.size()));
  if (!path.empty() && path != "/" && path != "/0") return fail("it must end with the port: all databases take part");
  Result<Address> address = parse_address(uri.substr(0, uri.size() - path.size()));
  if (!address) return fail(address.error().text);
  out.address = std::move(*address);
  return out;
}

}  // namespace guccho::transfer
