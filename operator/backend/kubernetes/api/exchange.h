// One HTTP request and its answer: the border to cpprestsdk, whose types and exceptions stay behind it.
// Each request has a connection of its own. On a kept one that the server closed meanwhile, cpprestsdk sends a request
// again by itself, also one that creates or deletes.
#pragma once

#include <expected>
#include <memory>
#include <mutex>
#include <optional>
#include <stop_token>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "node/base/result.h"
#include "node/base/time.h"
#include "operator/backend/kubernetes/api/config.h"

namespace guccho::ops::kube {

// The system's monotonic clock.
Instant now();

struct Outgoing {
  std::string_view method;  // "GET"
  std::string target;       // path and query, encoded
  std::vector<std::pair<std::string, std::string>> headers;
  std::string body;
};

struct Head {
  int status = 0;
  std::optional<Millis> retry_after;
  std::string warnings;  // the values of all headers "Warning", joined by commas
};

struct Broken {
  enum class Kind {
    kCut,   // no connection, or it ended too early, or what came is not HTTP
    kLate,  // the deadline passed
    kStopped,
  };
  Kind kind = Kind::kCut;
  bool sent = true;  // the request may have reached the server
  std::string text;
};

// The address and the certificates of a server, checked.
class Endpoint {
 public:
  static Result<Endpoint> make(const Config& config);

 private:
  friend class Exchange;
  struct Parts;
  explicit Endpoint(std::shared_ptr<const Parts> parts) : parts_(std::move(parts)) {}
  std::shared_ptr<const Parts> parts_;
};

struct ExchangeState;

class Exchange {
 public:
  // How many bytes of the answer wait here at most before the connection is read on. (A chunk is read whole.)
  static constexpr size_t kMostWaiting = size_t{1} << 20;

  // Sends the request. The answer must be complete at the deadline.
  Exchange(const Endpoint& endpoint, Outgoing request, Instant deadline, std::stop_token stop);
  ~Exchange();  // cuts the connection if the answer is not complete
  Exchange(const Exchange&) = delete;
  Exchange& operator=(const Exchange&) = delete;

  // Waits for the status.
  std::expected<Head, Broken> head();
  // Waits for the next bytes of the body; none: it is complete.
  std::expected<std::string, Broken> read();

 private:
  template <class Ready>
  std::optional<Broken> wait(std::unique_lock<std::mutex>& lock, Ready ready);

  const Instant deadline_;
  const std::stop_token stop_;
  const std::shared_ptr<ExchangeState> state_;  // shared with the threads of cpprestsdk, which may be behind
};

}  // namespace guccho::ops::kube
