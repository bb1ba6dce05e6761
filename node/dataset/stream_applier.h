// Applying a stream of commands, the primary's or an AOF's: they are dealt out to the workers by slot. A transaction of
// one worker is one stretch of its batch, which nothing interrupts; what is not of one worker takes the exclusive
// section, after everything before it was applied.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "node/commands/command.h"
#include "node/dataset/dealer.h"

namespace guccho::dataset {

class StreamApplier {
 public:
  // The stream begins at `offset`.
  StreamApplier(Host& node, Dealer& dealer, int64_t offset) : node_(node), dealer_(dealer), read_offset_(offset) {}

  // One command of the stream. The dealer's feedback hears, with this `position`, when it cannot be applied.
  void take(std::span<const std::string_view> args, uint64_t position = 0);
  // Between MULTI and EXEC nothing of the transaction is applied yet.
  bool in_transaction() const { return in_transaction_; }
  // Forgets a transaction whose end has not come: the stream was lost.
  void drop_transaction();

  // What was taken reaches to this many bytes more: hands the batches over.
  void advance(int64_t bytes);
  // Hands over all that was taken; blocks until the workers have applied it.
  void settle();
  // The stream goes on at this offset with another data set; all that was handed over is applied.
  void restart(int64_t offset) { read_offset_ = offset; }

  // Received and cut into commands; the contiguous prefix of it that all workers applied.
  int64_t read_offset() const { return read_offset_; }
  int64_t applied_offset() const { return dealer_.applied_until(read_offset_); }

  // The primary asked for an acknowledgement (REPLCONF GETACK) that acknowledged() has not followed yet.
  bool acknowledgement_requested() const { return acknowledgement_requested_; }
  void acknowledged() { acknowledgement_requested_ = false; }

  // For CLIENT LIST; null: none, or one that is not known.
  const commands::CommandSpec* last_command() const { return last_command_; }
  void reset_last_command() { last_command_ = nullptr; }

 private:
  struct Command {
    uint64_t position = 0;
    const commands::CommandSpec* spec = nullptr;
    std::optional<Slot> slot;  // nothing: it has no keys
    size_t key = 0;            // index of the first one
  };
  struct Queued {
    Command command;
    std::vector<std::string> args;
  };

  bool is_to_be_applied(Command& command, std::span<const std::string_view> args);
  void apply_transaction();
  void apply_everywhere(std::span<const Queued> queue);

  Host& node_;
  Dealer& dealer_;
  int64_t read_offset_;
  bool in_transaction_ = false;
  std::vector<Queued> transaction_;
  std::vector<commands::KeyPosition> keys_;  // scratch
  bool acknowledgement_requested_ = false;
  const commands::CommandSpec* last_command_ = nullptr;
};

}  // namespace guccho::dataset
