// Addresses of host names. The system's resolver may take seconds, so that it has a thread of its own, and nobody waits
// for that thread, not even at the end.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "node/base/result.h"

namespace guccho::net {

// At least one address, as text and in the system's order. The calling thread waits. The error does not name the host.
Result<std::vector<std::string>> resolve(const std::string& host);

class Resolver {
 public:
  // Called on the resolver's thread, once for each request that was taken and not dropped; never after the destructor.
  using Answer = std::function<void(uint64_t request, Result<std::string> ip)>;

  explicit Resolver(Answer answer);
  ~Resolver();
  Resolver(const Resolver&) = delete;
  Resolver& operator=(const Resolver&) = delete;

  // False: too many wait already.
  [[nodiscard]] bool ask(uint64_t request, std::string name);
  // The answer is not wanted any more.
  void drop(uint64_t request);

 private:
  static constexpr size_t kMostWaiting = 1000;
  struct State;
  static void run(const std::shared_ptr<State>& state);

  std::shared_ptr<State> state_;
};

}  // namespace guccho::net
