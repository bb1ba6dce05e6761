// Dials a server, and waits for its non-blocking stream.
#include "node/net/client.h"

#include <fmt/format.h>
#include <poll.h>

#include <algorithm>
#include <cerrno>
#include <system_error>

#include "node/base/clock.h"
#include "node/net/resolver.h"
#include "node/net/sockets.h"
#include "node/resp/reply_reader.h"
#include "node/resp/writer.h"

namespace guccho::net {
namespace {

constexpr size_t kReadBytes = size_t{128} << 10;
constexpr size_t kKeptBytes = size_t{4} << 20;
constexpr Millis kLookAtStop{50};

}  // namespace

// ---- connecting ----

Status Client::connect(const std::string& host, uint16_t port, const std::string& source_ip) {
  *this = Client(options_);
  const Result<std::vector<std::string>> ips = resolve(host);
  if (!ips) return break_off(Failure::kConnect, ips.error().text);
  Failure kind = Failure::kConnect;
  std::string why;
  for (const std::string& ip : *ips) {
    errno = 0;
    const Result<int> fd = connect_tcp(ip, port, source_ip);
    if (!fd) {
      kind = errno == ECONNREFUSED ? Failure::kWrite : Failure::kConnect;
      why = fd.error().text;
      continue;
    }
    stream_ = Stream::plain(*fd);
    const bool answered = wait_for(POLLOUT, end_of_patience(), Failure::kConnect);
    const int error = answered ? connect_error(*fd) : ETIMEDOUT;
    if (error == 0) {
      set_no_delay(*fd);
      return {};
    }
    kind = answered ? Failure::kWrite : Failure::kConnect;
    why = std::generic_category().message(error);
  }
  return break_off(kind, why);
}

Status Client::begin_tls(SSL_CTX* context, const std::string& server_name) {
  stream_.begin_as_client(context, server_name);
  while (!is_done(stream_.handshake(), Failure::kConnect)) {
    if (!wait_for(stream_.wants_write() ? POLLOUT : POLLIN, end_of_patience(), Failure::kConnect))
      return silent(Failure::kConnect);
  }
  return {};
}

Status Client::connect_to_peer(const std::string& host, const PeerLogin& login, const TlsContexts* tls) {
  if (login.transport != Transport::kPlain && tls == nullptr)
    return break_off(Failure::kConnect, "this node has no certificates");
  Status connected = connect(host, login.port, login.source_ip);
  if (connected) stream_.begin_as_peer(login.transport, tls);
  return connected;
}

// ---- moving bytes ----

std::unexpected<Error> Client::break_off(Failure kind, std::string_view why) {
  if (!is_broken()) {
    failure_ = kind;
    reason_ = name().empty() ? std::string(why) : fmt::format("{}: {}", name(), why);
  }
  return fail(reason_);
}

std::unexpected<Error> Client::silent(Failure kind) {
  return break_off(kind, fmt::format("no answer within {} ms", options_.patience.count()));
}

// A client of MIGRATE may give a timeout beyond the clock's range.
Instant Client::end_of_patience() const {
  constexpr Millis kLongest = std::chrono::hours(24 * 365);
  return std::min<Instant>(options_.deadline, monotonic_now() + std::min(options_.patience, kLongest));
}

bool Client::is_done(IoResult result, Failure kind) {
  if (result.status == IoStatus::kClosed) break_off(kind, "the server closed the connection");
  if (result.status == IoStatus::kFailed) break_off(kind, stream_.reason_for_user());
  return result.status == IoStatus::kDone;
}

bool Client::read_now(Failure kind) {
  if (is_broken()) return false;
  stream_.forget_other_errors();
  const IoResult got = stream_.read(input().reserve(kReadBytes), kReadBytes);
  in_.commit(got.bytes);
  return is_done(got, kind);
}

bool Client::write_now(std::string_view& bytes) {
  if (is_broken() || bytes.empty()) return false;
  stream_.forget_other_errors();
  const IoResult put = stream_.write(bytes.substr(0, kKeptBytes));
  bytes.remove_prefix(put.bytes);
  return is_done(put, Failure::kWrite);
}

bool Client::wait_for(int events, Instant until, Failure kind) {
  pollfd waits[] = {{.fd = stream_.fd(), .events = static_cast<short>(events)},
                    {.fd = options_.node_stops != nullptr ? options_.node_stops->fd() : -1, .events = POLLIN}};
  do {
    if (options_.stop.stop_requested()) break_off(kind, kStopped);
    if (is_broken()) return false;
    const auto left = std::clamp<std::chrono::nanoseconds>(until - monotonic_now(), Millis(0), kLookAtStop);
    const timespec timeout{.tv_sec = 0, .tv_nsec = left.count()};
    if (::ppoll(waits, std::size(waits), &timeout, nullptr) <= 0) continue;
    if (waits[1].revents != 0) break_off(kind, "this node stops");
    return !is_broken();
  } while (monotonic_now() < until);
  return false;
}

Status Client::write(std::string_view bytes) {
  while (!bytes.empty()) {
    const bool reads = in_.size() < options_.most_input;
    if (write_now(bytes) || (reads && read_now(Failure::kWrite))) continue;
    const int events = (reads ? POLLIN : 0) | (stream_.waits_for_room(true) ? POLLOUT : 0);
    if (!wait_for(events, end_of_patience(), Failure::kWrite)) return silent(Failure::kWrite);
  }
  return is_broken() ? fail(reason_) : Status();
}

// It reads first, since the server's last words tell why a write would fail.
Result<bool> Client::exchange(std::string_view& out, Instant until) {
  do {
    const bool has_read = read_now(Failure::kRead);
    if (write_now(out) || has_read) return true;
  } while (monotonic_now() < until &&
           wait_for(POLLIN | (stream_.waits_for_room(!out.empty()) ? POLLOUT : 0), until, Failure::kRead));
  if (is_broken()) return fail(reason_);
  return false;
}

Result<bool> Client::read_within(Millis wait) {
  if (options_.stop.stop_requested()) return break_off(Failure::kRead, kStopped);
  std::string_view nothing;
  return exchange(nothing, monotonic_now() + wait);
}

Status Client::read_more() {
  const Result<bool> came = read_within(std::chrono::ceil<Millis>(end_of_patience() - monotonic_now()));
  return came && *came ? Status() : silent(Failure::kRead);
}

resp::Buffer& Client::input() {
  in_.consume(std::exchange(returned_, 0));
  in_.shrink(kKeptBytes);
  return in_;
}

// ---- requests and replies ----

Status Client::send(Arguments request) {
  resp::Buffer bytes;
  resp::append_request(bytes, request);
  return write(bytes.view());
}

Result<std::string_view> Client::buffered_reply() {
  const resp::FrameStatus status = framer_.next(input().view());
  if (status == resp::FrameStatus::kReply) return in_.view().substr(0, returned_ = framer_.size());
  if (status == resp::FrameStatus::kError)
    return break_off(Failure::kRead, "its answer is not RESP. Does it want TLS (rediss://)?");
  if (in_.size() > options_.most_input) return break_off(Failure::kRead, "its answer is too long");
  return std::string_view();
}

Result<std::string_view> Client::any_reply() {
  for (;;) {
    if (Result<std::string_view> whole = buffered_reply(); !whole || !whole->empty()) return whole;
    if (const Status read = read_more(); !read) return std::unexpected(read.error());
  }
}

Result<std::string_view> Client::reply() {
  Result<std::string_view> whole = any_reply();
  if (whole && whole->starts_with('-')) return fail(fmt::format("{} answers: {}", name(), resp::text_of(*whole)));
  return whole;
}

Result<std::string_view> Client::ask(Arguments request) {
  if (const Status sent = send(request); !sent) return std::unexpected(sent.error());
  return any_reply();
}

Result<std::string_view> Client::call(Arguments request) {
  if (const Status sent = send(request); !sent) return std::unexpected(sent.error());
  return reply();
}

Result<std::string> Client::line() {
  constexpr size_t kLongestLine = 4096;
  for (;;) {
    const size_t end = input().view().find('\n');
    if (end == std::string_view::npos) {
      if (in_.size() > kLongestLine) return break_off(Failure::kRead, "its answer is not RESP");
      if (const Status read = read_more(); !read) return std::unexpected(read.error());
      continue;
    }
    std::string text(in_.view().substr(0, end));
    in_.consume(end + 1);
    if (text.ends_with('\r')) text.pop_back();
    if (text.starts_with('-')) return fail(fmt::format("{} answers: {}", name(), text.substr(1)));
    if (!text.empty()) return text;
  }
}

bool is_reply(const Error& error, std::string_view code) {
  return error.text.contains(fmt::format(" answers: {}", code));
}

std::string_view info_field(std::string_view info, std::string_view name) {
  const size_t line = info.find(fmt::format("\n{}:", name));
  if (line == info.npos) return {};
  info.remove_prefix(line + name.size() + 2);
  return info.substr(0, info.find_first_of("\r\n"));
}

}  // namespace guccho::net
