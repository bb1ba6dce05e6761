// The commands of a tail as a file for a person to read. It has neither PINGs nor the clean-up of a slot move.
#pragma once

#include <functional>
#include <utility>

#include "node/files/new_file.h"
#include "node/persistence/tail_reader.h"
#include "node/resp/buffer.h"

namespace guccho::persistence {

class TailRecord final : public TailVisitor {
 public:
  TailRecord(files::NewFile& file, std::function<void()> between) : file_(file), between_(std::move(between)) {}

  void write(Database db, Arguments command) override;
  void transaction(bool begins) override;
  Status pace() override;

 private:
  void select(Database db);

  files::NewFile& file_;
  const std::function<void()> between_;
  resp::Buffer pending_;
  Database db_;
  // MULTI is written with the first write of its transaction.
  enum class Transaction : uint8_t { kNone, kEmpty, kWritten } transaction_ = Transaction::kNone;
};

}  // namespace guccho::persistence
