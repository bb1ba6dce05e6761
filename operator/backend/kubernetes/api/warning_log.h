// Logs the warnings in the API server's answers, such as those of Pod Security and of admission policies.
#pragma once

#include <mutex>
#include <set>
#include <string>
#include <string_view>

namespace guccho::ops::kube {

// Safe to call from several threads.
class WarningLog {
 public:
  // The operator repeats its requests, so it logs each warning about a request once. It forgets all of them when it
  // remembers this many.
  static constexpr size_t kMostRemembered = 1000;

  // `header` is a list as in RFC 7234: `299 - "first", 299 - "second"`.
  void add(std::string_view method, std::string_view path, const std::string& header);

 private:
  std::mutex mutex_;
  std::set<std::string> logged_;
};

}  // namespace guccho::ops::kube
