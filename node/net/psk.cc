// A name may have several keys, as a user has several passwords. So the identity in the TLS hello is a nonce, an HMAC
// of that nonce under the key, and the name. The HMAC only selects the key: the handshake proves it.
#include "node/net/psk.h"

#include <fmt/format.h>
#include <openssl/crypto.h>
#include <openssl/hmac.h>
#include <openssl/sha.h>
#include <openssl/ssl.h>

#include <algorithm>
#include <array>
#include <new>

#include "node/base/random.h"

namespace guccho::net {
namespace {

using Digest = std::array<unsigned char, SHA256_DIGEST_LENGTH>;

constexpr size_t kNonceLength = 16;
constexpr size_t kSelectorLength = 32;  // the nonce, and as many digits of the HMAC

Digest hmac(std::string_view key, std::string_view text) {
  Digest digest{};
  // A digest of zeros would be a key that everybody knows.
  if (HMAC(EVP_sha256(), key.data(), static_cast<int>(key.size()), reinterpret_cast<const unsigned char*>(text.data()),
           text.size(), digest.data(), nullptr) == nullptr) {
    throw std::bad_alloc();
  }
  return digest;
}

std::string selector_of(std::string_view key, std::string_view nonce) {
  const Digest digest = hmac(key, fmt::format("guccho bus selector {}", nonce));
  return fmt::format("{}{:02x}", nonce, fmt::join(digest, "")).substr(0, kSelectorLength);
}

// Returns the length, as OpenSSL's callbacks do. 0 means that there is no key.
unsigned give_key(std::string_view key, unsigned char* psk, unsigned room) {
  const Digest digest = hmac(key, "guccho bus key");
  if (room < digest.size()) return 0;
  std::copy(digest.begin(), digest.end(), psk);
  return digest.size();
}

}  // namespace

SSL_CTX* Psk::context() {
  // It is never freed, since threads may outlive the cleanup of OpenSSL.
  static SSL_CTX* const shared = [] {
    SSL_CTX* made = SSL_CTX_new(TLS_method());
    // OpenSSL binds the keys of these callbacks to SHA-256.
    if (made == nullptr || SSL_CTX_set_ciphersuites(made, "TLS_AES_128_GCM_SHA256") != 1) throw std::bad_alloc();
    SSL_CTX_set_mode(made,
                     SSL_MODE_ENABLE_PARTIAL_WRITE | SSL_MODE_ACCEPT_MOVING_WRITE_BUFFER | SSL_MODE_RELEASE_BUFFERS);
    SSL_CTX_set_verify(made, SSL_VERIFY_PEER, nullptr);
    SSL_CTX_set_session_cache_mode(made, SSL_SESS_CACHE_OFF);
    SSL_CTX_set_num_tickets(made, 0);
    return made;
  }();
  return shared;
}

void Psk::attach(SSL* ssl) {
  SSL_set_app_data(ssl, this);
  SSL_set_min_proto_version(ssl, TLS1_3_VERSION);
  find_ ? SSL_set_psk_server_callback(ssl, accept) : SSL_set_psk_client_callback(ssl, offer);
}

unsigned Psk::offer(SSL* ssl, const char* /*hint*/, char* identity, unsigned identity_room, unsigned char* psk,
                    unsigned psk_room) {
  const NamedKey& offered = static_cast<Psk*>(SSL_get_app_data(ssl))->used_;
  const std::string text = selector_of(offered.key, fmt::format("{:016x}", random_seed())) + offered.name;
  if (text.size() >= identity_room) return 0;
  identity[text.copy(identity, text.size())] = '\0';
  return give_key(offered.key, psk, psk_room);
}

unsigned Psk::accept(SSL* ssl, const char* identity, unsigned char* psk, unsigned psk_room) {
  Psk& self = *static_cast<Psk*>(SSL_get_app_data(ssl));
  const std::string_view text = identity != nullptr ? identity : "";
  if (text.size() < kSelectorLength) return 0;
  const std::string_view name = text.substr(kSelectorLength);
  for (const std::string& key : self.find_(name)) {
    const std::string selector = selector_of(key, text.substr(0, kNonceLength));
    if (CRYPTO_memcmp(selector.data(), text.data(), kSelectorLength) != 0) continue;
    self.used_ = {std::string(name), key};
    return give_key(key, psk, psk_room);
  }
  return 0;
}

std::string make_secret() {
  return fmt::format("{:016x}{:016x}{:016x}{:016x}", random_seed(), random_seed(), random_seed(), random_seed());
}

}  // namespace guccho::net
