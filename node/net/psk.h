// TLS 1.3 with a pre-shared key: both ends prove that they know the key, and neither needs a certificate.
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

using SSL = struct ssl_st;
using SSL_CTX = struct ssl_ctx_st;

namespace guccho::net {

struct NamedKey {
  std::string name;  // crosses the network in plain text
  std::string key;
  friend bool operator==(const NamedKey&, const NamedKey&) = default;
};

// One end of one connection. It must outlive the handshake.
class Psk {
 public:
  // Returns the keys that this end accepts under a name.
  using Finder = std::function<std::vector<std::string>(std::string_view name)>;

  explicit Psk(NamedKey offered) : used_(std::move(offered)) {}
  explicit Psk(Finder find) : find_(std::move(find)) {}

  // It has no certificate and trusts no CA, so only a key can complete its handshakes.
  static SSL_CTX* context();
  void attach(SSL* ssl);
  // After the handshake. It is empty if the peer has shown a certificate instead.
  const NamedKey& used() const { return used_; }

 private:
  static unsigned offer(SSL* ssl, const char* hint, char* identity, unsigned identity_room, unsigned char* psk,
                        unsigned psk_room);
  static unsigned accept(SSL* ssl, const char* identity, unsigned char* psk, unsigned psk_room);

  NamedKey used_;
  Finder find_;
};

// 256 random bits, as hexadecimal digits.
std::string make_secret();

}  // namespace guccho::net
