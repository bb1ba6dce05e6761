// COMMANDLOG and SLOWLOG: the newest commands that were slow, large, or had a large reply.
#pragma once

#include <array>
#include <cstdint>
#include <deque>
#include <mutex>
#include <span>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "node/base/time.h"
#include "node/config/config.h"

namespace guccho::commands {

struct CommandSpec;

enum class CommandLog : uint8_t { kSlow, kLargeRequest, kLargeReply };

struct CommandCost {
  uint64_t micros = 0;
  uint64_t reply_bytes = 0;
};

struct LoggedCommand {
  uint64_t id = 0;  // counts all that its log ever had
  UnixMillis when{};
  uint64_t amount = 0;            // microseconds or bytes
  std::vector<std::string> args;  // shortened, passwords left out
  uint64_t client_id = 0;
  // Of a client that has closed its connection. Empty while it is connected.
  std::string client_address = {};
  std::string client_name = {};
};

// Asked after every command, so it only bounds the request's size. A threshold of -1 is above all amounts.
inline bool may_be_logged(const config::Config& config, size_t arguments, size_t argument_bytes, CommandCost cost) {
  constexpr size_t kMostFraming = 32;
  const size_t request_bytes = kMostFraming * arguments + argument_bytes;
  return cost.micros >= static_cast<uint64_t>(config.slowlog_log_slower_than) ||
         request_bytes >= static_cast<uint64_t>(config.commandlog_request_larger_than) ||
         cost.reply_bytes >= static_cast<uint64_t>(config.commandlog_reply_larger_than);
}

// Any thread. Of the commands, only those that reach a threshold take the lock.
class CommandLogs {
 public:
  // Commands that the table excludes (EXEC, whose parts are noted) are not kept.
  void note(const config::Config& config, const CommandSpec& spec, std::span<const std::string_view> args,
            CommandCost cost, UnixMillis when, uint64_t client_id);
  // A command may run on another worker than its connection's, where the client's address and name are out of reach. So
  // the logs learn them when the connection ends.
  void client_closed(uint64_t client_id, std::string_view address, std::string_view name);
  // The newest first, at most `count`.
  std::vector<LoggedCommand> newest(CommandLog log, size_t count) const;
  size_t size(CommandLog log) const;
  void clear(CommandLog log);

 private:
  struct Log {
    std::deque<LoggedCommand> entries;  // the newest in front
    uint64_t next_id = 0;
  };
  struct Client {
    size_t entries = 0;
    std::string address;
    std::string name;
  };
  void shorten(Log& log, size_t length);

  mutable std::mutex mutex_;
  std::array<Log, 3> logs_;
  std::unordered_map<uint64_t, Client> clients_;  // that the entries name
};

}  // namespace guccho::commands
