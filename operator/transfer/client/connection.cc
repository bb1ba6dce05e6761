// Sockets, TLS, and waiting for both.
#include "operator/transfer/client/connection.h"

#include <fmt/format.h>
#include <netdb.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <openssl/err.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>
#include <poll.h>
#include <sys/socket.h>

#include <algorithm>
#include <charconv>
#include <condition_variable>
#include <cstring>
#include <mutex>
#include <system_error>

#include "node/base/clock.h"
#include "node/resp/reply_reader.h"
#include "node/resp/writer.h"

namespace guccho::transfer {
namespace {

constexpr size_t kReadBytes = size_t{128} << 10;
constexpr size_t kKeptBytes = size_t{4} << 20;
constexpr Millis kLookAtStop{50};
constexpr Millis kLongestConnect{5000};

std::string system_reason(int number) {
  return std::generic_category().message(number);
}

std::string tls_reason() {
  const unsigned long code = ERR_get_error();
  ERR_clear_error();
  if (ERR_SYSTEM_ERROR(code)) return system_reason(ERR_GET_REASON(code));
  const char* text = ERR_reason_error_string(code);
  return text != nullptr ? text : "an error of TLS";
}

using TlsContext = std::unique_ptr<SSL_CTX, decltype(&SSL_CTX_free)>;

Result<TlsContext> context_of(const TlsFiles& files) {
  TlsContext context(SSL_CTX_new(TLS_client_method()), SSL_CTX_free);
  if (!context) return fail(tls_reason());
  SSL_CTX* raw = context.get();
  SSL_CTX_set_min_proto_version(raw, TLS1_2_VERSION);
  SSL_CTX_set_mode(raw, SSL_MODE_ENABLE_PARTIAL_WRITE | SSL_MODE_ACCEPT_MOVING_WRITE_BUFFER);
  SSL_CTX_set_verify(raw, SSL_VERIFY_PEER, nullptr);
  const int trusted = files.authorities.empty() ? SSL_CTX_set_default_verify_paths(raw)
                                                : SSL_CTX_load_verify_file(raw, files.authorities.c_str());
  if (trusted != 1) return fail(fmt::format("{}: {}", files.authorities, tls_reason()));
  if (files.certificate.empty()) return context;
  if (SSL_CTX_use_certificate_chain_file(raw, files.certificate.c_str()) != 1) {
    return fail(fmt::format("{}: {}", files.certificate, tls_reason()));
  }
  if (SSL_CTX_use_PrivateKey_file(raw, files.key.c_str(), SSL_FILETYPE_PEM) != 1) {
    return fail(fmt::format("{}: {}", files.key, tls_reason()));
  }
  return context;
}

bool is_ip(const std::string& host) {
  return host.contains(':') || host.find_first_not_of("0123456789.") == std::string::npos;
}

bool certifies(X509* certificate, const std::string& name) {
  if (name.empty()) return false;
  return (is_ip(name) ? X509_check_ip_asc(certificate, name.c_str(), 0)
                      : X509_check_host(certificate, name.c_str(), name.size(), 0, nullptr)) == 1;
}

}  // namespace

void Connection::TlsDeleter::operator()(SSL* tls) const {
  SSL_free(tls);
}

Result<Connection> Connection::open(const Server& server, std::stop_token stop, Millis patience) {
  Connection connection(server.address.str(), std::move(stop), patience);
  Status opened = connection.connect(server.address);
  if (opened && server.tls) opened = connection.begin_tls(server);
  if (opened) opened = connection.log_in(server);
  if (!opened) return std::unexpected(opened.error());
  return connection;
}

Status Connection::connect(const Address& address) {
  const addrinfo wishes{.ai_socktype = SOCK_STREAM};
  addrinfo* found = nullptr;
  const int error = ::getaddrinfo(address.host.c_str(), std::to_string(address.port).c_str(), &wishes, &found);
  if (error != 0) return break_off(::gai_strerror(error));
  const std::unique_ptr<addrinfo, decltype(&::freeaddrinfo)> owner(found, ::freeaddrinfo);
  int reason = 0;
  for (const addrinfo* each = found; each != nullptr && !broken_; each = each->ai_next) {
    socket_ = Descriptor(::socket(each->ai_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0));
    reason = socket_ && ::connect(socket_.get(), each->ai_addr, each->ai_addrlen) == 0 ? 0 : errno;
    if (reason == EINPROGRESS) {
      reason = ETIMEDOUT;
      socklen_t size = sizeof reason;
      if (wait_for(true, std::min(patience_, kLongestConnect))) {
        ::getsockopt(socket_.get(), SOL_SOCKET, SO_ERROR, &reason, &size);
      }
    }
    if (reason != 0) continue;
    const int on = 1;
    ::setsockopt(socket_.get(), IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
    return {};
  }
  return break_off(system_reason(reason));
}

Status Connection::begin_tls(const Server& server) {
  const Result<TlsContext> context = context_of(*server.tls);
  if (!context) return break_off(context.error().text);
  tls_.reset(SSL_new(context->get()));
  if (!tls_ || SSL_set_fd(tls_.get(), socket_.get()) != 1) return break_off(tls_reason());
  const std::string& given = server.tls->server_name;
  const std::string& announced = server.announced_name.empty() ? server.address.host : server.announced_name;
  std::string name = given.empty() ? announced : given;
  if (!is_ip(name)) SSL_ctrl(tls_.get(), SSL_CTRL_SET_TLSEXT_HOSTNAME, TLSEXT_NAMETYPE_host_name, name.data());
  for (Io io = Io::kWantsRoom; io != Io::kDone; io = outcome_of(SSL_connect(tls_.get()))) {
    if (io == Io::kFailed || !wait_for(io == Io::kWantsRoom, patience_)) return silent();
  }
  X509* shown = SSL_get0_peer_certificate(tls_.get());
  const bool by_other_name =
      given.empty() && (certifies(shown, server.address.host) || certifies(shown, server.cluster_name));
  if (certifies(shown, name) || by_other_name) return {};
  return break_off(fmt::format("its certificate is not for the name {}", name));
}

Status Connection::log_in(const Server& server) {
  if (server.password.empty()) return {};
  const auto reply =
      server.user.empty() ? call({"AUTH", server.password}) : call({"AUTH", server.user, server.password});
  return reply ? Status() : std::unexpected(reply.error());
}

std::unexpected<Error> Connection::break_off(std::string_view why) {
  if (!broken_) broken_ = Error{fmt::format("{}: {}", name_, why)};
  return std::unexpected(*broken_);
}

std::unexpected<Error> Connection::silent() {
  return break_off(fmt::format("no answer within {} ms", patience_.count()));
}

Connection::Io Connection::outcome_of(long result) {
  if (result > 0) return Io::kDone;
  const int number = errno;
  const int error = tls_ ? SSL_get_error(tls_.get(), static_cast<int>(result)) : SSL_ERROR_SYSCALL;
  if (error == SSL_ERROR_WANT_WRITE) return Io::kWantsRoom;
  if (error == SSL_ERROR_WANT_READ || (!tls_ && result < 0 && (number == EAGAIN || number == EINTR))) {
    return Io::kWantsInput;
  }
  if (error != SSL_ERROR_SSL) {
    break_off(result == 0 ? "the server closed the connection" : system_reason(number));
  } else if (const long verdict = SSL_get_verify_result(tls_.get()); verdict != X509_V_OK) {
    break_off(fmt::format("its certificate: {}", X509_verify_cert_error_string(verdict)));
  } else {
    break_off("TLS: " + tls_reason());
  }
  return Io::kFailed;
}

Connection::Io Connection::read_now() {
  if (broken_) return Io::kFailed;
  char* into = input().reserve(kReadBytes);
  ERR_clear_error();
  const long count = tls_ ? SSL_read(tls_.get(), into, kReadBytes) : ::recv(socket_.get(), into, kReadBytes, 0);
  if (count > 0) in_.commit(static_cast<size_t>(count));
  return outcome_of(count);
}

Connection::Io Connection::write_now(std::string_view& bytes) {
  if (broken_) return Io::kFailed;
  const size_t size = std::min(bytes.size(), kKeptBytes);
  ERR_clear_error();
  const long count = tls_ ? SSL_write(tls_.get(), bytes.data(), static_cast<int>(size))
                          : ::send(socket_.get(), bytes.data(), size, MSG_NOSIGNAL);
  if (count > 0) bytes.remove_prefix(static_cast<size_t>(count));
  const Io io = outcome_of(count);
  return !tls_ && io == Io::kWantsInput ? Io::kWantsRoom : io;
}

bool Connection::wait_for(bool room, Millis longest) {
  const Instant end = monotonic_now() + longest;
  pollfd events{.fd = socket_.get(), .events = static_cast<short>(POLLIN | (room ? POLLOUT : 0)), .revents = 0};
  do {
    if (stop_.stop_requested()) break_off(kStopped);
    if (broken_) return false;
    const Millis left = std::clamp(std::chrono::ceil<Millis>(end - monotonic_now()), Millis(0), kLookAtStop);
    if (::poll(&events, 1, static_cast<int>(left.count())) > 0) return true;
  } while (monotonic_now() < end);
  return false;
}

Status Connection::write(std::string_view bytes) {
  while (!bytes.empty()) {
    const Io io = write_now(bytes);
    if (io == Io::kDone || (io != Io::kFailed && read_now() == Io::kDone)) continue;
    if (!wait_for(io == Io::kWantsRoom, patience_)) return silent();
  }
  return {};
}

Status Connection::send(Arguments request) {
  resp::Buffer bytes;
  resp::append_request(bytes, request);
  return write(bytes.view());
}

resp::Buffer& Connection::input() {
  in_.consume(std::exchange(returned_, 0));
  in_.shrink(kKeptBytes);
  return in_;
}

Result<bool> Connection::read_within(Millis wait) {
  if (stop_.stop_requested()) return break_off(kStopped);
  for (Io io = read_now(); io != Io::kDone; io = read_now()) {
    if (wait_for(io == Io::kWantsRoom, wait)) continue;
    if (broken_) return std::unexpected(*broken_);
    return false;
  }
  return true;
}

Status Connection::read_more() {
  const Result<bool> came = read_within(patience_);
  return came && *came ? Status() : silent();
}

Result<std::string> Connection::line() {
  constexpr size_t kLongestLine = 4096;
  for (;;) {
    const size_t end = input().view().find('\n');
    if (end == std::string_view::npos) {
      if (in_.size() > kLongestLine) return break_off("its answer is not RESP");
      if (const Status read = read_more(); !read) return std::unexpected(read.error());
      continue;
    }
    std::string text(in_.view().substr(0, end));
    in_.consume(end + 1);
    if (text.ends_with('\r')) text.pop_back();
    if (text.starts_with('-')) return fail(fmt::format("{} answers: {}", name_, text.substr(1)));
    if (!text.empty()) return text;
  }
}

Result<std::string_view> Connection::any_reply() {
  for (;;) {
    const resp::FrameStatus status = framer_.next(input().view());
    if (status == resp::FrameStatus::kError) return break_off("its answer is not RESP. Does it want TLS (rediss://)?");
    if (status == resp::FrameStatus::kReply) return in_.view().substr(0, returned_ = framer_.size());
    if (const Status read = read_more(); !read) return std::unexpected(read.error());
  }
}

Result<std::string_view> Connection::reply() {
  Result<std::string_view> whole = any_reply();
  if (whole && whole->starts_with('-')) return fail(fmt::format("{} answers: {}", name_, resp::text_of(*whole)));
  return whole;
}

Result<std::string_view> Connection::call(Arguments request) {
  if (const Status sent = send(request); !sent) return std::unexpected(sent.error());
  return reply();
}

bool is_reply(const Error& error, std::string_view code) {
  return error.text.contains(fmt::format(" answers: {}", code));
}

bool is_login_refusal(const Error& error) {
  return is_reply(error, "WRONGPASS") || is_reply(error, "NOAUTH") || is_reply(error, "ERR AUTH") ||
         is_reply(error, "NOPERM");
}

std::string_view info_field(std::string_view info, std::string_view name) {
  const size_t line = info.find(fmt::format("\n{}:", name));
  if (line == info.npos) return {};
  info.remove_prefix(line + name.size() + 2);
  return info.substr(0, info.find_first_of("\r\n"));
}

int64_t number_in(std::string_view text) {
  int64_t number = 0;
  std::from_chars(text.data(), text.data() + text.size(), number);
  return number;
}

bool pause_for(const std::stop_token& stop, Micros time) {
  std::mutex mutex;
  std::unique_lock lock(mutex);
  std::condition_variable_any().wait_for(lock, stop, time, [] { return false; });
  return !stop.stop_requested();
}

}  // namespace guccho::transfer
