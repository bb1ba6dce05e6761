// A blocking connection to a RESP server, plain or with TLS, for a thread that may wait. MIGRATE, slot moves, a
// hand-over, backups, restores and imports all use it.
#pragma once

#include <optional>
#include <span>
#include <stop_token>
#include <string>

#include "node/base/result.h"
#include "node/base/time.h"
#include "node/base/wakeup.h"
#include "node/net/peer_login.h"
#include "node/net/stream.h"
#include "node/resp/buffer.h"
#include "node/resp/reply_framer.h"

namespace guccho::net {

inline constexpr std::string_view kStopped = "stopped by a signal";

class Client {
 public:
  using Arguments = std::span<const std::string_view>;
  using Words = std::initializer_list<std::string_view>;

  struct Options {
    std::string name = {};                // each error begins with it
    Millis patience{};                    // a step fails when the server is silent for so long
    Instant deadline = Instant::max();    // of all steps together
    size_t most_input = size_t{1} << 20;  // a longer reply breaks the connection
    // Either of these ends all waiting.
    std::stop_token stop = {};
    const Wakeup* node_stops = nullptr;
  };
  // The step that broke the connection. As in Redis' MIGRATE, a refused connection is a failure to write.
  enum class Failure : uint8_t { kNone, kConnect, kWrite, kRead };

  explicit Client(Options options) : options_(std::move(options)) {}

  const std::string& name() const { return options_.name; }
  void set_patience(Millis patience) { options_.patience = patience; }

  // ---- connecting ----
  // Tries each address of the host. An empty `source_ip` lets the system choose.
  Status connect(const std::string& host, uint16_t port, const std::string& source_ip = {});
  // Runs the handshake. The caller checks the certificate's name.
  Status begin_tls(SSL_CTX* context, const std::string& server_name);
  // Connects as a node does, and leaves AUTH to the caller. `tls` may be null for a plain link.
  Status connect_to_peer(const std::string& host, const PeerLogin& login, const TlsContexts* tls);
  const Stream& stream() const { return stream_; }

  // Every further step fails then.
  bool is_broken() const { return failure_ != Failure::kNone; }
  Failure failure() const { return failure_; }
  const std::string& reason() const { return reason_; }

  // ---- requests and replies ----
  // It reads into input() meanwhile, so a long pipeline cannot block both sides.
  Status write(std::string_view bytes);
  Status send(Arguments request);
  Status send(Words request) { return send(Arguments(request)); }
  // The next whole reply, which may be an error reply. It is valid until the next call.
  Result<std::string_view> any_reply();
  // Likewise, but an error reply is an error.
  Result<std::string_view> reply();
  // These send the request, and then are any_reply() and reply().
  Result<std::string_view> ask(Arguments request);
  Result<std::string_view> call(Arguments request);
  Result<std::string_view> call(Words request) { return call(Arguments(request)); }

  // ---- for a caller that judges silence itself ----
  // Writes from the front of `out`, and reads. Returns true when either has made progress, and false at `until`.
  Result<bool> exchange(std::string_view& out, Instant until);
  // As any_reply(), without reading. Empty: no reply is whole yet.
  Result<std::string_view> buffered_reply();

  // ---- input that is no reply ----
  // False: nothing came within `wait`.
  Result<bool> read_within(Millis wait);
  Status read_more();
  resp::Buffer& input();
  // The next line that is not empty, without its end. An error reply is an error.
  Result<std::string> line();

 private:
  // These return whether bytes were moved.
  bool read_now(Failure kind);
  bool write_now(std::string_view& bytes);
  bool is_done(IoResult result, Failure kind);
  // Waits for these events of poll(). False: the time is up, or the connection is broken.
  bool wait_for(int events, Instant until, Failure kind);
  Instant end_of_patience() const;
  std::unexpected<Error> break_off(Failure kind, std::string_view why);
  std::unexpected<Error> silent(Failure kind);

  Options options_;
  Stream stream_;
  resp::Buffer in_;
  resp::ReplyFramer framer_{resp::kAnyReply};
  size_t returned_ = 0;  // bytes at the head of in_ that the caller may still look at
  Failure failure_ = Failure::kNone;
  std::string reason_;
};

// Whether an error of a Client is a reply with this code, such as "NOPERM".
bool is_reply(const Error& error, std::string_view code);
// The value of a field of INFO; empty: there is none.
std::string_view info_field(std::string_view info, std::string_view name);

}  // namespace guccho::net
