// Which connections CLIENT LIST and CLIENT KILL mean.
#pragma once

#include <functional>
#include <optional>
#include <vector>

#include "node/commands/context.h"

namespace guccho::commands {

class ClientFilter {
 public:
  using Test = std::function<bool(const Session&)>;

  // From the third argument on. `skip_me`: what holds without SKIPME. Nothing after an error reply.
  static std::optional<ClientFilter> read(Context& c, bool skip_me);
  bool operator()(const Session& session) const;
  // It has an ID, an address, or a user other than the default one.
  bool names_clients() const { return names_clients_; }

 private:
  bool names_clients_ = false;
  std::vector<Test> tests_;
};

}  // namespace guccho::commands
