// Reads the commands that a diverged copy has after its fork, as often as needed.
#pragma once

#include <functional>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include "node/oplog/replication_log.h"
#include "node/persistence/aof_files.h"
#include "node/slots/slots.h"

namespace guccho::persistence {

// Gets no PINGs, and no SELECT.
class TailVisitor {
 public:
  using Arguments = std::span<const std::string_view>;

  virtual ~TailVisitor() = default;
  virtual void write(Database db, Arguments command) = 0;
  // The node has deleted keys of this slot, because the slot belongs to another node.
  virtual void clean_up(Slot /*slot*/) {}
  virtual void transaction(bool /*begins*/) {}
  // After each piece of the tail.
  virtual Status pace() = 0;
};

class TailReader {
 public:
  // These two return nullopt if their source does not have the log from `fork` to its end. Only the thread that trims
  // the log may read from it. `between` is called after each manifest that was read.
  static std::optional<TailReader> of_log(const oplog::ReplicationLog& log, int64_t fork);
  static std::optional<TailReader> of_aof(const AofNames& aof, int64_t fork, const std::function<void()>& between);

  Status read(TailVisitor& visitor) const;

 private:
  struct Part {
    files::Readable file;
    int64_t offset = 0;
  };

  explicit TailReader(int64_t fork) : fork_(fork) {}
  // Returns false if a listed file is gone.
  bool open_parts(const AofNames& aof, const Manifest& manifest);

  int64_t fork_;
  const oplog::ReplicationLog* log_ = nullptr;  // null: the parts have the tail
  std::vector<Part> parts_;
};

}  // namespace guccho::persistence
