// Applying a stream of commands, the primary's or an AOF's: they are dealt out to the workers by slot. A transaction of
// one worker is one stretch of its batch, which nothing interrupts; what is not of one worker begins a *joint*
// batch, which runs after everything before it was applied. The commands behind it share that batch. One worker applies
// it with the partitions of its keys, or the exclusive section does if a command has no keys. A long command or
// transaction takes a section too, where it runs from the bytes that hold it, so that no batch needs a copy.
//
// A primary's stream may leave database 0 only inside a transaction. So it is in database 0 wherever it can be cut: by
// a lost link, a promotion, or a new file.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "node/commands/command.h"
#include "node/commands/text.h"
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
  // The stream was lost: forgets a transaction whose end has not come, and goes back to database 0.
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
    Place place = {};
    std::optional<uint16_t> worker = {};  // that has all its keys
    bool has_keys = false;
    size_t key = 0;                       // index of the first one
  };
  struct Queued {
    Command command;
    size_t argc = 0;
  };

  bool is_to_be_applied(Command& command, std::span<const std::string_view> args);
  void apply_transaction();
  bool refuse(uint64_t position, std::string_view command, std::string_view why);
  void select(uint64_t position, std::string_view number);
  void take_note(uint64_t position, std::string_view text);
  void take_commit_record(uint64_t position, std::string_view record);
  void find_place(Command& command, std::span<const std::string_view> args);
  // Puts the command into the joint batch if there is one, or if `is_joint`.
  Batch& add(const Command& command, std::span<const std::string_view> args, bool is_joint);
  void pass_on_if_full(const Batch& batch);
  void apply_joint();
  void in_section(const std::function<void()>& work);
  // Inside the section.
  void apply_now(const Command& command, std::span<const std::string_view> args);
  void clear_transaction();

  Host& node_;
  Dealer& dealer_;
  int64_t read_offset_;
  bool in_transaction_ = false;
  std::vector<Queued> transaction_;
  resp::Buffer queued_bytes_;  // its arguments, one behind the other
  std::vector<size_t> queued_sizes_;
  std::optional<std::pair<uint64_t, std::string>> queued_catalog_;  // with its position
  std::string queued_checkpoints_;
  std::vector<std::pair<uint64_t, std::string>> queued_records_;  // of commits, with their positions
  Database db_;
  std::unique_ptr<Batch> joint_;
  bool joint_needs_section_ = false;
  std::vector<std::string_view> args_;       // scratch
  std::vector<commands::KeyPosition> keys_;  // scratch
  bool acknowledgement_requested_ = false;
  const commands::CommandSpec* last_command_ = nullptr;
};

}  // namespace guccho::dataset
