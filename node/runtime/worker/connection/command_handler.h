// Where a connection hands its commands. The dispatcher implements it.
#pragma once

#include <array>
#include <optional>

#include "node/commands/command.h"
#include "node/resp/batch.h"
#include "node/resp/buffer.h"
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
    uint16_t partition = 0;                       // of that
    // What is being fetched for it (read_ahead.h).
    bool is_displaced = false;
    std::string_view element;
    const store::Structure* structure = nullptr;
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
  // Runs a command of one slot that the router has kept back, and writes its reply to `out`. The connection was plain
  // when the command came. False: the command has not run, since it needs more than the fast path.
  virtual bool run_out_of_turn(Connection& c, const commands::CommandSpec& spec, std::span<const std::string_view> args,
                               Slot slot, resp::Buffer& out) = 0;
  // The client has closed its side while its last command may be blocked, here or at another node.
  virtual void end_wait(Connection& c) = 0;
};

}  // namespace guccho::runtime
