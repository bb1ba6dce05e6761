// One HTTP request and its answer, both in memory.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <stop_token>
#include <string>
#include <string_view>

#include "node/base/result.h"
#include "node/base/time.h"

namespace guccho::transfer {

// The names are in lower case.
using Headers = std::map<std::string, std::string>;

struct HttpRequest {
  std::string method = "GET";
  std::string url;
  Headers headers = {};
  std::string_view body = {};
  bool is_slow = false;  // the server may work for minutes before it answers
};

struct HttpReply {
  long status = 0;
  std::string body;
  std::string etag;
  std::string region;  // of the bucket, if the server names it
};

// It keeps its connection between requests. One thread at a time.
class Http {
 public:
  static constexpr size_t kMostReplyBytes = size_t{16} << 20;
  static constexpr long kLeastBytesPerSecond = 1024;
  static constexpr long kSlowSeconds = 30;

  // `authorities` is a file in PEM; empty: the system's.
  Http(std::string authorities, std::stop_token stop, Millis patience);

  // Makes the request again after a failure that may pass, until the server has failed for `patience`.
  // An answer of any status is no error.
  // `failed` gets the outcome of each request that is repeated.
  Result<HttpReply> call(const std::function<Result<HttpRequest>()>& make_request,
                         const std::function<void(const Result<HttpReply>&)>& failed = {});

 private:
  Result<HttpReply> call_once(const HttpRequest& request, bool& may_pass);

  const std::string authorities_;
  const std::stop_token stop_;
  const Millis patience_;
  std::optional<Instant> failing_since_;  // over several calls, so that a dead server is waited for once
  std::unique_ptr<void, void (*)(void*)> handle_;
};

}  // namespace guccho::transfer
