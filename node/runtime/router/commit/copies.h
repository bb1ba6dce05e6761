// A span's copies of small locked values, which tell a command's reply without a round trip. The owner runs the command
// later. If a write gets another reply there, the span begins again without copies.
#pragma once

#include <optional>
#include <string>
#include <unordered_map>
#include <unordered_set>
#include <vector>

#include "node/commands/command.h"
#include "node/runtime/router/commit/scratch.h"
#include "node/store/name_hash.h"

namespace guccho::runtime {

class Copies {
 public:
  // They are of the caller's database.
  Copies(const Job& job, const commands::Caller& caller);

  void set_time(UnixMillis now) { scratch_.now = now; }
  // `reply` has an element for each key (OwnerSteps::write_copies).
  void take(std::span<const std::string> keys, std::string_view reply);
  // `keys` is an array of names. Beyond a limit they are ignored.
  void note_existing(std::string_view keys);
  // Returns nullopt if the copies cannot tell the reply. They then lack the command's keys, which keys() names.
  std::optional<std::string> run(const commands::CommandSpec& spec, std::span<const std::string_view> args, Database db,
                                 resp::Version version);
  std::span<const commands::KeyPosition> keys() const { return keys_; }

 private:
  bool prepare(std::string_view key, bool is_replaced);
  std::optional<std::string> forget_existing(const commands::CommandSpec& spec, std::span<const std::string_view> args,
                                             Database db);

  Scratch scratch_;
  // The owner's element for each key. It is empty once the scratch keyspace has the key's state.
  std::unordered_map<std::string, std::string, store::NameHash, std::equal_to<>> known_;
  // Keys of which only the existence is known.
  std::unordered_set<std::string, store::NameHash, std::equal_to<>> existing_;
  size_t existing_bytes_ = 0;
  std::vector<commands::KeyPosition> keys_;
};

}  // namespace guccho::runtime
