// Looks through one shard's commands before they are replayed. Pure.
//
// A command such as RENAME *links* its keys: none of them can be replayed without the others. The history of any other
// key is its own commands.
#pragma once

#include <map>

#include "node/commands/command.h"
#include "operator/transfer/client/connection.h"
#include "operator/transfer/keys/key_sink.h"

namespace guccho::transfer {

class LogSurvey {
 public:
  using IsWanted = std::function<bool(std::string_view key)>;

  // `can_swap`: the replay has its target to itself, so it can run a SWAPDB.
  // `written`, if given, gets the bytes that commands write to the wanted keys, by slot.
  LogSurvey(IsWanted is_wanted, bool can_swap, std::span<uint64_t> written = {})
      : is_wanted_(std::move(is_wanted)), can_swap_(can_swap), written_(written) {}

  // Wants all keys, and also notes them for is_named().
  static LogSurvey with_names();

  // Fails for a command that this program does not know.
  Status add(Arguments command);

  // Whether a wanted key depends on one that is not wanted, or that a command does not name.
  bool needs_other_keys() const { return needs_other_keys_; }
  // A target may have the keys of such a command at several primaries.
  uint64_t links_over_slots() const { return links_over_slots_; }
  // True for each linked key, and for a few others.
  bool is_linked(std::string_view key) const;
  // True for each key that a command names, and for some others.
  bool is_named(std::string_view key) const;
  // Frees the memory of is_linked(), unless a link may matter.
  void finish();
  // Whether a command names a wanted key, or concerns all keys.
  bool changes_wanted_keys() const { return changes_wanted_keys_; }

  uint64_t command_count() const { return commands_; }
  // Adds all but keys and their bytes.
  void raise(Need& need) const { need.raise_to(need_); }
  // One shortened request of each command with keys.
  const std::map<uint16_t, std::vector<std::string>>& samples() const { return samples_; }

 private:
  void add_keys(const commands::CommandSpec& spec, Arguments command);
  void add_link(const commands::CommandSpec& spec, Arguments command, size_t wanted);

  IsWanted is_wanted_;
  bool can_swap_;
  std::span<uint64_t> written_;
  bool needs_other_keys_ = false;
  bool changes_wanted_keys_ = false;
  uint64_t links_over_slots_ = 0;
  bool links_all_ = false;
  SlotSet linked_slots_;
  std::vector<bool> linked_hashes_;
  std::vector<bool> named_hashes_;  // empty: they are not noted
  uint64_t commands_ = 0;
  Need need_;
  std::map<uint16_t, std::vector<std::string>> samples_;  // by the command's ID
  std::vector<commands::KeyPosition> keys_;
};

}  // namespace guccho::transfer
