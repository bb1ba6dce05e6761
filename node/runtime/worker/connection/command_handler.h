// Where a connection hands its commands. The dispatcher implements it.
#pragma once

#include <array>
#include <optional>

#include "node/commands/command.h"
#include "node/resp/batch.h"
#include "node/runtime/worker/core/dispatched.h"
#include "node/store/keyspace.h"

namespace guccho::runtime {

class Connection;

// Commands that were parsed together and are dispatched one by one.
struct Ahead {
  struct Command {
    const commands::CommandSpec* spec = nullptr;  // null: there is none of that name
    std::optional<store::KeyRef> key;             // the first argument, which most often is one
    const store::Keyspace* data = nullptr;        // to fetch it from
    bool here = false;                            // the slot of that is this worker's
    // What is being fetched for it (read_ahead.h).
    std::string_view element;
    const store::TableCore* elements = nullptr;
    uint64_t element_hash = 0;
  };
  resp::CommandBatch commands;
  std::array<Command, resp::CommandBatch::kMaxCommands> known;
  size_t next = 0;  // the command to be dispatched
};

class CommandHandler {
 public:
  virtual ~CommandHandler() = default;

  // The command is complete in the query buffer.
  virtual Dispatched dispatch(Connection& c, std::span<const std::string_view> args, const Ahead::Command& known) = 0;
  // The connection is in the middle of a command, and gets the message after commands_ended().
  virtual void defer_message(const Connection& c, std::string_view bytes) = 0;
  virtual void commands_ended() = 0;
  // The client has read its replies, or is gone. So its commands that wait at that worker go on.
  virtual void resume_at(uint16_t worker, uint64_t client) = 0;
  // The client has closed its side while its last command may wait at a worker or at another node.
  virtual void end_wait(Connection& c) = 0;
};

}  // namespace guccho::runtime
