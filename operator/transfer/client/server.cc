// Reading a URI, by libcurl. The login is cut off first, since a password may hold bytes such as / and @ unescaped.
#include "operator/transfer/client/server.h"

#include <curl/curl.h>
#include <fmt/format.h>

#include <memory>
#include <new>

namespace guccho::transfer {
namespace {

constexpr uint16_t kDefaultPort = 6379;

using CurlText = std::unique_ptr<char, decltype(&curl_free)>;

// A percent sign without two digits stands for itself.
std::string unescaped(std::string_view text) {
  int size = 0;
  const CurlText bytes(curl_easy_unescape(nullptr, std::string(text).c_str(), 0, &size), curl_free);
  if (!bytes) throw std::bad_alloc();
  return {bytes.get(), static_cast<size_t>(size)};
}

// Empty: the URL has no such part.
std::string part_of(CURLU* url, CURLUPart part) {
  char* text = nullptr;
  return curl_url_get(url, part, &text, 0) == CURLUE_OK ? CurlText(text, curl_free).get() : "";
}

Result<Address> parse_address(std::string text) {
  // A Job has its Service's address in brackets, whatever the family. libcurl takes them only around IPv6.
  if (const size_t end = text.find(']'); text.starts_with('[') && end < text.find(':')) text.erase(end, 1).erase(0, 1);
  const std::unique_ptr<CURLU, decltype(&curl_url_cleanup)> url(curl_url(), curl_url_cleanup);
  const CURLUcode code =
      curl_url_set(url.get(), CURLUPART_URL, fmt::format("redis://{}", text).c_str(), CURLU_NON_SUPPORT_SCHEME);
  const std::string port = part_of(url.get(), CURLUPART_PORT);
  if (code == CURLUE_NO_HOST) return fail("it names no host");
  if (code == CURLUE_BAD_PORT_NUMBER || port == "0" || text.ends_with(':'))
    return fail("its port is no number from 1 to 65535");
  if (code != CURLUE_OK) return fail(curl_url_strerror(code));
  std::string host = part_of(url.get(), CURLUPART_HOST);
  if (host.starts_with('[')) host = host.substr(1, host.size() - 2);
  if (const std::string zone = part_of(url.get(), CURLUPART_ZONEID); !zone.empty()) host += "%" + zone;
  return Address{host, port.empty() ? kDefaultPort : static_cast<uint16_t>(std::stoi(port))};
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
  const std::string_view path = uri.substr(std::min(uri.find_first_of("/?#"), uri.size()));
  if (!path.empty() && path != "/" && path != "/0") return fail("it must end with the port: all databases take part");
  Result<Address> address = parse_address(std::string(uri.substr(0, uri.size() - path.size())));
  if (!address) return fail(address.error().text);
  out.address = std::move(*address);
  return out;
}

}  // namespace guccho::transfer
