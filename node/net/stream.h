// A non-blocking byte stream over a socket, plain or TLS: what connections, bus links and replication links read and
// write, so that TLS is a property of the stream and of nothing else.
#pragma once

#include <sys/types.h>

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "node/base/result.h"
#include "node/config/config.h"
#include "node/net/psk.h"
#include "node/net/tls.h"

using SSL = struct ssl_st;

namespace guccho::net {

enum class IoStatus : uint8_t {
  kDone,        // `bytes` were read or written (for write: maybe fewer than asked)
  kWouldBlock,  // nothing now; wait for what wants() says
  kClosed,      // the peer ended the stream in order
  kFailed,      // reset or TLS error; reason() tells
};

struct IoResult {
  IoStatus status;
  size_t bytes = 0;
};

// How a node speaks to a peer: with the certificates of the tls-* directives, or with those of the live settings.
enum class Transport : uint8_t { kPlain, kTls, kNodeTls };

// A port that takes both TLS and plain text. The first byte decides: a TLS hello begins with 0x16, and no request or bus
// message does.
struct SharedPort {
  std::shared_ptr<const TlsContexts> contexts;
  bool for_clients = false;  // otherwise TLS is for nodes only
  config::TlsAuthClients client_certificates = config::TlsAuthClients::kNo;
  bool takes_plaintext = true;
  Psk::Finder find_keys = {};  // with it, a node may prove a key instead of a certificate, and `contexts` may be null
};

// TLS handshakes of this process that ended in an error of TLS: of the protocol, a certificate, a refusal.
uint64_t failed_tls_handshakes();

class Stream {
 public:
  Stream() = default;
  Stream(Stream&& o) noexcept { *this = std::move(o); }
  Stream& operator=(Stream&& o) noexcept;
  ~Stream() { close(); }

  // Takes the descriptor, which must be non-blocking.
  static Stream plain(int fd);
  static Stream tls_server(int fd, const TlsContexts& contexts, config::TlsAuthClients auth);
  // The peer speaks first. Nothing can be written before.
  static Stream accepted(int fd, SharedPort port);
  // `contexts` may be null for plain text.
  static Stream dialled(int fd, Transport transport, const TlsContexts* contexts);

  // These turn a plain stream into TLS before its first byte. A `server_name` that is empty or an address is not sent.
  void begin_as_client(SSL_CTX* context, const std::string& server_name);
  void begin_as_peer(Transport transport, const TlsContexts* contexts);
  void begin_with_key(NamedKey key);
  // For a client that checks the server's name before it sends anything.
  IoResult handshake();
  // After the handshake: whether the peer's certificate is for this host name or address.
  bool is_certified_for(const std::string& name) const;
  // Before a read or write, in a thread where another library may have left errors of OpenSSL.
  void forget_other_errors() const;

  // Whether this end has a key, and the handshake has not succeeded.
  bool awaits_key() const;
  // Null unless the peer has proved a key.
  const NamedKey* proven_key() const { return psk_ && !awaits_key() && !psk_->used().key.empty() ? &psk_->used() : nullptr; }

  int fd() const { return fd_; }
  bool is_open() const { return fd_ >= 0; }
  bool is_tls() const { return ssl_ != nullptr; }
  // The stream of a shared port has not read its first byte.
  bool is_undecided() const { return undecided_; }

  // The TLS handshake is done inside the first reads and writes.
  IoResult read(char* into, size_t room);
  IoResult write(std::string_view bytes);
  // Three parts in one call. Not for TLS.
  IoResult write(std::string_view first, std::string_view second, std::string_view third);
  // TLS may hold bytes that epoll does not know of; read again until kWouldBlock when this is so.
  bool has_buffered_input() const;
  // TLS may need the opposite direction to go on: a read that waits for writability.
  bool wants_write() const { return wants_write_; }
  // Whether to wait for writability. Unsent bytes are no reason while TLS waits for the peer's part of a handshake:
  // the socket is writable all that time. Ask again after each read.
  bool waits_for_room(bool unsent) const { return wants_write_ || (unsent && !(is_tls() && awaits_handshake())); }
  const std::string& reason() const { return reason_; }
  // The same without OpenSSL's codes, and with the flaw of a refused certificate.
  std::string reason_for_user() const;
  // Tells the peer that no more bytes follow. Both sides can still use the other direction.
  void end_output();
  void close();

 private:
  void begin_as_server(SSL_CTX* context, config::TlsAuthClients auth);
  // kDone: the stream is plain or TLS now.
  IoResult decide();
  IoResult received(ssize_t n);
  IoResult written(ssize_t n);
  IoResult tls_outcome(int result);
  bool awaits_handshake() const;

  int fd_ = -1;
  SSL* ssl_ = nullptr;
  bool wants_write_ = false;
  bool undecided_ = false;
  std::unique_ptr<SharedPort> port_;  // keeps the contexts that a handshake chooses from
  std::unique_ptr<Psk> psk_;
  std::string reason_;
};

}  // namespace guccho::net
