// Plain HTTP pages on a port: metrics, and what probes ask. One thread serves all connections and waits for none, so
// that clients who send nothing delay nobody.
//
// Limits: a connection has one request and 10 s. Of more than 16 connections the oldest is closed.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <span>
#include <string>
#include <string_view>

#include "node/base/result.h"

namespace guccho::metrics {

struct Page {
  bool ok = true;  // else 503
  std::string text;
  std::string type = "text/plain";
};

class HttpPages {
 public:
  // By path. The server's thread calls them, one at a time.
  using Makers = std::map<std::string, std::function<Page()>, std::less<>>;

  // Stops; waits for a page that is being made.
  virtual ~HttpPages() = default;

  // `bind` as the directive. IPv6 addresses may be missing, as those with a leading '-'. The error begins with `name`.
  static Result<std::unique_ptr<HttpPages>> serve(std::span<const std::string> bind, uint16_t port,
                                                  std::string_view name, Makers pages);
};

}  // namespace guccho::metrics
