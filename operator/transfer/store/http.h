// One HTTP request and its answer, both in memory.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <stop_token>
#include <string>
#include <string_view>

#include "node/base/result.h"

namespace guccho::transfer {

// The names are in lower case.
using Headers = std::map<std::string, std::string>;

struct HttpRequest {
  std::string method = "GET";
  std::string url;
  Headers headers = {};
  std::string_view body = {};
};

struct HttpReply {
  long status = 0;
  std::string body;
  std::string etag;
};

// It keeps its connection between requests. One thread at a time.
class Http {
 public:
  static constexpr size_t kMostReplyBytes = size_t{16} << 20;
  static constexpr long kLeastBytesPerSecond = 1024;
  static constexpr long kSlowSeconds = 30;

  // `authorities` is a file in PEM; empty: the system's.
  Http(std::string authorities, std::stop_token stop);

  // Makes the request again, up to five times, after a failure that may pass. An answer of any status is no error.
  Result<HttpReply> call(const std::function<Result<HttpRequest>()>& make_request);

 private:
  Result<HttpReply> call_once(const HttpRequest& request, bool& may_pass);

  const std::string authorities_;
  const std::stop_token stop_;
  std::unique_ptr<void, void (*)(void*)> handle_;
};

}  // namespace guccho::transfer
