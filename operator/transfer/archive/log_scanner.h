// Finds the writes, flushes and deletions in a node's log. It holds no value, so a command may have any size. Pure.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "node/base/result.h"
#include "node/commands/command.h"

namespace guccho::transfer {

struct LoggedFlush {
  int64_t offset = 0;                               // inside the command
  std::optional<uint64_t> database = std::nullopt;  // nullopt: all
};

// DEL and UNLINK in one database, from `first` to `last`.
struct LoggedDeletions {
  int64_t first = 0;
  int64_t last = 0;
  uint64_t database = 0;
  uint64_t keys = 0;
};

class LogScanner {
 public:
  // A command begins at `offset`, in database 0. That holds between any two units of a node's log.
  explicit LogScanner(int64_t offset = 0) : offset_(offset) {}

  Status feed(std::string_view bytes);
  // Forgets the log from `offset` on, where a unit begins.
  void rewind(int64_t offset);
  // False: no command from that offset on changes data.
  bool has_write_from(int64_t offset) const { return last_write_ > offset; }
  std::vector<LoggedFlush> take_flushes_before(int64_t offset);
  // One that reaches beyond the offset is also returned the next time.
  std::vector<LoggedDeletions> take_deletions_before(int64_t offset);

 private:
  enum class Word : uint8_t { kOther, kName, kDatabase, kNote };

  bool take_header_byte(char byte);
  void end_word();
  void note_command();
  void note_deletion();

  int64_t offset_;
  int64_t last_write_ = -1;  // inside the command
  uint64_t database_ = 0;
  std::vector<LoggedFlush> flushes_;
  std::vector<LoggedDeletions> deletions_;

  struct Place {
    bool is_in_header = false;  // "*3" or "$5"
    uint64_t number = 0;
    uint64_t words_left = 0;
    uint64_t bytes_left = 0;  // of a word, with its line end
    Word word = Word::kOther;
  };
  Place at_;
  std::string word_;
  std::string last_name_;
  const commands::CommandSpec* last_spec_ = nullptr;
};

}  // namespace guccho::transfer
