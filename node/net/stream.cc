// Reads and writes with and without TLS.
#include "node/net/stream.h"

#include <openssl/err.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <cerrno>
#include <climits>
#include <cstring>
#include <utility>

#include "node/config/live_settings.h"

namespace guccho::net {
namespace {

std::atomic<uint64_t> failed_handshakes{0};

constexpr char kTlsHandshakeRecord = 0x16;
constexpr std::string_view kTlsRequired = "-ERR This port takes only TLS\r\n";

bool is_ip(const std::string& host) {
  return host.contains(':') || host.find_first_not_of("0123456789.") == std::string::npos;
}

// A thread may choose TLS by one configuration, and then get the contexts of a later one that has no TLS. Its
// connection then gets a context that has no certificate and trusts nobody, so the handshake fails.
SSL* new_connection(SSL_CTX* context) {
  // It is never freed, since threads may outlive the cleanup of OpenSSL.
  static SSL_CTX* const refusing = [] {
    SSL_CTX* made = SSL_CTX_new(TLS_method());
    if (made != nullptr) SSL_CTX_set_verify(made, SSL_VERIFY_PEER, nullptr);
    return made;
  }();
  SSL* ssl = SSL_new(context != nullptr ? context : refusing);
  if (ssl == nullptr) throw std::bad_alloc();  // the stream must not go on in plain text
  return ssl;
}

}  // namespace

uint64_t failed_tls_handshakes() {
  return failed_handshakes.load(std::memory_order_relaxed);
}

Stream& Stream::operator=(Stream&& o) noexcept {
  std::swap(fd_, o.fd_);
  std::swap(ssl_, o.ssl_);
  std::swap(wants_write_, o.wants_write_);
  std::swap(undecided_, o.undecided_);
  port_.swap(o.port_);
  psk_.swap(o.psk_);
  reason_.swap(o.reason_);
  return *this;
}

Stream Stream::plain(int fd) {
  Stream s;
  s.fd_ = fd;
  return s;
}

Stream Stream::tls_server(int fd, const TlsContexts& contexts, config::TlsAuthClients auth) {
  Stream s = plain(fd);
  s.begin_as_server(contexts.server.get(), auth);
  return s;
}

Stream Stream::accepted(int fd, SharedPort port) {
  Stream s = plain(fd);
  s.port_ = std::make_unique<SharedPort>(std::move(port));
  s.undecided_ = true;
  return s;
}

IoResult Stream::decide() {
  char first = 0;
  if (const IoResult peeked = received(::recv(fd_, &first, 1, MSG_PEEK)); peeked.status != IoStatus::kDone) return peeked;
  static const TlsContexts kNone;
  const TlsContexts& contexts = port_->contexts ? *port_->contexts : kNone;
  if (first == kTlsHandshakeRecord && port_->for_clients && contexts.for_clients) {
    begin_as_server(contexts.for_clients.get(), port_->client_certificates);
  } else if (first == kTlsHandshakeRecord && (contexts.node_server || port_->find_keys)) {
    begin_as_server(contexts.node_server ? contexts.node_server.get() : Psk::context(), config::TlsAuthClients::kYes);
    if (port_->find_keys) (psk_ = std::make_unique<Psk>(port_->find_keys))->attach(ssl_);
  } else if (!port_->takes_plaintext) {
    // Unread input would turn the close into a reset, and the client would not see the reason.
    (void)::recv(fd_, nullptr, INT_MAX, MSG_TRUNC);
    if (port_->for_clients) (void)::send(fd_, kTlsRequired.data(), kTlsRequired.size(), MSG_NOSIGNAL);
    failed_handshakes.fetch_add(1, std::memory_order_relaxed);
    reason_ = "plain text is refused";
    return {IoStatus::kFailed};
  }
  undecided_ = false;
  return {IoStatus::kDone};
}

void Stream::begin_as_server(SSL_CTX* context, config::TlsAuthClients auth) {
  ssl_ = new_connection(context);
  int verify = SSL_VERIFY_NONE;
  if (auth == config::TlsAuthClients::kYes) verify = SSL_VERIFY_PEER | SSL_VERIFY_FAIL_IF_NO_PEER_CERT;
  if (auth == config::TlsAuthClients::kOptional) verify = SSL_VERIFY_PEER;
  SSL_set_verify(ssl_, verify, nullptr);
  // A resumed session shows no certificate: it is good only where the same was demanded when it began.
  const unsigned char demanded[] = {static_cast<unsigned char>(auth)};
  SSL_set_session_id_context(ssl_, demanded, sizeof demanded);
  SSL_set_fd(ssl_, fd_);
  SSL_set_accept_state(ssl_);
}

Stream Stream::dialled(int fd, Transport transport, const TlsContexts* contexts) {
  Stream s = plain(fd);
  s.begin_as_peer(transport, contexts);
  return s;
}

void Stream::begin_as_peer(Transport transport, const TlsContexts* contexts) {
  if (transport == Transport::kTls) begin_as_client(contexts->client.get(), {});
  if (transport == Transport::kNodeTls) begin_as_client(contexts->node_client.get(), config::kNodeServerName);
}

void Stream::begin_as_client(SSL_CTX* context, const std::string& server_name) {
  ssl_ = new_connection(context);
  if (!server_name.empty() && !is_ip(server_name)) SSL_set_tlsext_host_name(ssl_, server_name.c_str());
  SSL_set_fd(ssl_, fd_);
  SSL_set_connect_state(ssl_);
}

void Stream::begin_with_key(NamedKey key) {
  begin_as_client(Psk::context(), {});
  (psk_ = std::make_unique<Psk>(std::move(key)))->attach(ssl_);
}

// After a fatal alert, OpenSSL calls a finished handshake unfinished again. The peer's Finished message stays.
bool Stream::awaits_key() const {
  char first = 0;
  return psk_ && (ssl_ == nullptr || SSL_get_peer_finished(ssl_, &first, 1) == 0);
}

IoResult Stream::handshake() {
  forget_other_errors();
  wants_write_ = false;
  errno = 0;
  const int result = SSL_do_handshake(ssl_);
  return result > 0 ? IoResult{IoStatus::kDone} : tls_outcome(result);
}

bool Stream::is_certified_for(const std::string& name) const {
  X509* certificate = SSL_get0_peer_certificate(ssl_);
  if (certificate == nullptr || name.empty()) return false;
  return (is_ip(name) ? X509_check_ip_asc(certificate, name.c_str(), 0)
                      : X509_check_host(certificate, name.c_str(), name.size(), 0, nullptr)) == 1;
}

void Stream::forget_other_errors() const {
  if (ssl_ != nullptr) ERR_clear_error();
}

// OpenSSL's text is "error:CODE:LIBRARY::REASON".
std::string Stream::reason_for_user() const {
  if (ssl_ == nullptr || !reason_.starts_with("error:")) return reason_;
  const long verdict = SSL_get_verify_result(ssl_);
  if (verdict != X509_V_OK) return std::string("its certificate: ") + X509_verify_cert_error_string(verdict);
  return "TLS: " + reason_.substr(reason_.rfind(':') + 1);
}

void Stream::end_output() {
  // Without close_notify the peer's TLS fails, and sends nothing more.
  if (ssl_ != nullptr && (SSL_get_shutdown(ssl_) & SSL_SENT_SHUTDOWN) == 0) {
    SSL_shutdown(ssl_);
    ERR_clear_error();
  }
  ::shutdown(fd_, SHUT_WR);
}

void Stream::close() {
  if (ssl_ != nullptr) {
    SSL_shutdown(ssl_);
    SSL_free(ssl_);
    ssl_ = nullptr;
    ERR_clear_error();
  }
  if (fd_ >= 0) ::close(fd_);
  fd_ = -1;
}

bool Stream::has_buffered_input() const {
  return ssl_ != nullptr && SSL_pending(ssl_) > 0;
}

bool Stream::awaits_handshake() const {
  return SSL_is_init_finished(ssl_) == 0 && SSL_want_read(ssl_);
}

IoResult Stream::tls_outcome(int result) {
  switch (SSL_get_error(ssl_, result)) {
    case SSL_ERROR_WANT_READ:
      return {IoStatus::kWouldBlock};
    case SSL_ERROR_WANT_WRITE:
      wants_write_ = true;
      return {IoStatus::kWouldBlock};
    case SSL_ERROR_ZERO_RETURN:
      return {IoStatus::kClosed};
    case SSL_ERROR_SYSCALL:
      if (errno == 0) return {IoStatus::kClosed};
      reason_ = std::strerror(errno);
      break;
    default: {
      char text[256] = "TLS error";
      const unsigned long code = ERR_get_error();
      if (code != 0) ERR_error_string_n(code, text, sizeof text);
      reason_ = text;
      // Who only looks whether the port is open ends the stream.
      const bool failed = SSL_is_init_finished(ssl_) == 0 && ERR_GET_REASON(code) != SSL_R_UNEXPECTED_EOF_WHILE_READING;
      if (failed) failed_handshakes.fetch_add(1, std::memory_order_relaxed);
    }
  }
  ERR_clear_error();
  return {IoStatus::kFailed};
}

IoResult Stream::read(char* into, size_t room) {
  if (undecided_) [[unlikely]] {
    if (const IoResult decided = decide(); decided.status != IoStatus::kDone) return decided;
  }
  if (ssl_ != nullptr) {
    wants_write_ = false;
    errno = 0;
    const int n = SSL_read(ssl_, into, static_cast<int>(std::min<size_t>(room, INT_MAX)));
    return n > 0 ? IoResult{IoStatus::kDone, static_cast<size_t>(n)} : tls_outcome(n);
  }
  return received(::recv(fd_, into, room, 0));
}

IoResult Stream::received(ssize_t n) {
  if (n > 0) return {IoStatus::kDone, static_cast<size_t>(n)};
  if (n == 0) return {IoStatus::kClosed};
  if (errno == EAGAIN || errno == EINTR) return {IoStatus::kWouldBlock};
  reason_ = std::strerror(errno);
  return {IoStatus::kFailed};
}

IoResult Stream::write(std::string_view bytes) {
  if (bytes.empty()) return {IoStatus::kDone};
  if (undecided_) [[unlikely]] {
    reason_ = "the peer has not spoken";
    return {IoStatus::kFailed};
  }
  if (ssl_ != nullptr) {
    wants_write_ = false;
    errno = 0;
    const int n = SSL_write(ssl_, bytes.data(), static_cast<int>(std::min<size_t>(bytes.size(), INT_MAX)));
    return n > 0 ? IoResult{IoStatus::kDone, static_cast<size_t>(n)} : tls_outcome(n);
  }
  return written(::send(fd_, bytes.data(), bytes.size(), MSG_NOSIGNAL));
}

IoResult Stream::write(std::string_view first, std::string_view second, std::string_view third) {
  const auto part = [](std::string_view bytes) { return iovec{const_cast<char*>(bytes.data()), bytes.size()}; };
  iovec parts[] = {part(first), part(second), part(third)};
  const msghdr message{.msg_iov = parts, .msg_iovlen = std::size(parts)};
  return written(::sendmsg(fd_, &message, MSG_NOSIGNAL));
}

IoResult Stream::written(ssize_t n) {
  if (n >= 0) return {IoStatus::kDone, static_cast<size_t>(n)};
  if (errno == EAGAIN || errno == EINTR) return {IoStatus::kWouldBlock};
  reason_ = std::strerror(errno);
  return {IoStatus::kFailed};
}

}  // namespace guccho::net
