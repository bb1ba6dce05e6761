// A blocking connection to a RESP server, plain or with TLS. Each error begins with the server's address.
#pragma once

#include <initializer_list>
#include <memory>
#include <optional>
#include <span>
#include <stop_token>
#include <string>
#include <string_view>

#include "node/base/descriptor.h"
#include "node/base/result.h"
#include "node/base/time.h"
#include "node/resp/buffer.h"
#include "node/resp/reply_framer.h"
#include "operator/transfer/client/server.h"

using SSL = struct ssl_st;

namespace guccho::transfer {

using Words = std::initializer_list<std::string_view>;
using Arguments = std::span<const std::string_view>;

inline constexpr std::string_view kStopped = "stopped by a signal";

class Connection {
 public:
  static constexpr Millis kUsualPatience{30'000};

  // Connects and logs in. A step fails when the server is silent for `patience`, or when a stop is requested.
  static Result<Connection> open(const Server& server, std::stop_token stop, Millis patience = kUsualPatience);

  const std::string& name() const { return name_; }
  void set_patience(Millis patience) { patience_ = patience; }
  // The connection has failed, and every further step fails.
  bool is_broken() const { return broken_.has_value(); }

  // It reads into input() meanwhile, so a long pipeline cannot block both sides.
  Status write(std::string_view bytes);
  Status send(Arguments request);
  Status send(Words request) { return send(Arguments(request.begin(), request.size())); }

  // The next whole reply, which may be an error reply. It is valid until the next call.
  Result<std::string_view> any_reply();
  // Likewise, but an error reply is an error.
  Result<std::string_view> reply();
  Result<std::string_view> call(Arguments request);
  Result<std::string_view> call(Words request) { return call(Arguments(request)); }

  // For input that is no reply. False: nothing came within `wait`.
  Result<bool> read_within(Millis wait);
  Status read_more();
  resp::Buffer& input();
  // The next line that is not empty, without its end. An error reply is an error.
  Result<std::string> line();

 private:
  struct TlsDeleter {
    void operator()(SSL* tls) const;
  };
  enum class Io : uint8_t { kDone, kWantsInput, kWantsRoom, kFailed };

  Connection(std::string name, std::stop_token stop, Millis patience)
      : name_(std::move(name)), stop_(std::move(stop)), patience_(patience) {}

  Status connect(const Address& address);
  Status begin_tls(const Server& server);
  Status log_in(const Server& server);
  Io read_now();
  Io write_now(std::string_view& bytes);
  Io outcome_of(long result);
  // False: the time is up, or the connection is broken.
  bool wait_for(bool room, Millis longest);
  std::unexpected<Error> break_off(std::string_view why);
  std::unexpected<Error> silent();

  std::string name_;
  std::stop_token stop_;
  Millis patience_;
  Descriptor socket_;
  std::unique_ptr<SSL, TlsDeleter> tls_;
  resp::Buffer in_;
  resp::ReplyFramer framer_{resp::kAnyReply};
  size_t returned_ = 0;  // bytes at the head of in_ that the caller may still look at
  std::optional<Error> broken_;
};

// Whether an error of a Connection is a reply with this code, such as "NOPERM".
bool is_reply(const Error& error, std::string_view code);
// Another attempt with the same login would fail too.
bool is_login_refusal(const Error& error);

// The value of a field of INFO; empty: there is none.
std::string_view info_field(std::string_view info, std::string_view name);
// 0 for a text that begins with no number.
int64_t number_in(std::string_view text);

// False: a stop was requested.
bool pause_for(const std::stop_token& stop, Micros time);

}  // namespace guccho::transfer
