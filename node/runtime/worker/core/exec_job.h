// A transaction that has left its connection.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "node/commands/command.h"
#include "node/commands/session.h"
#include "node/runtime/worker/core/watch_table.h"

namespace guccho::runtime {

// EXEC, to be run as a unit.
struct ExecJob {
  std::vector<commands::QueuedCommand> queue;
  std::shared_ptr<Watch> watch;  // null: nothing was watched
  bool effect = false;           // has_effect() of any: a pause of writes holds it back
  // Whose rights bind the scripts in it (proxy_exec.h); null: those of the connection.
  std::shared_ptr<const acl::User> on_behalf_of = {};
  // For MONITOR, while somebody does: whose it is, and the word EXEC as it was sent.
  struct Shown {
    std::string client;
    std::string word;
  };
  std::optional<Shown> shown = {};
  std::vector<commands::WatchedKey> watched = {};
  commands::Part part = {};
  std::vector<commands::QueuedSearch> searches = {};
};

// The queue as another node is sent it, from MULTI to EXEC; and back, null for what does not begin with MULTI.
std::string request_of(const ExecJob& job);
std::unique_ptr<ExecJob> exec_job_of(std::string_view request);

}  // namespace guccho::runtime
