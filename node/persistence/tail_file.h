// The commands of a diverged copy after its fork, as a file that `redis-cli --pipe` reads. PINGs are left out.
#pragma once

#include <functional>
#include <span>
#include <string>
#include <string_view>

#include "node/dataset/loader.h"
#include "node/files/new_file.h"
#include "node/oplog/replication_log.h"
#include "node/persistence/aof_files.h"
#include "node/resp/buffer.h"

namespace guccho::persistence {

class TailFile final : private dataset::LoadTarget {
 public:
  // `between` is called after each manifest or chunk that was read.
  TailFile(files::Disk& disk, const std::string& directory, std::function<void()> between)
      : file_(disk, directory, "temp-tail"), between_(std::move(between)) {}

  // These two return false, and add nothing, if their source does not have the log from `fork` to its end. Only the
  // thread that trims the log may read from it.
  Result<bool> take_from(const oplog::ReplicationLog& log, int64_t fork);
  Result<bool> take_from(const AofNames& aof, int64_t fork);

  uint64_t commands() const { return commands_; }
  Status commit(const std::string& name);

 private:
  void command(uint64_t position, std::span<const std::string_view> args) override;
  Status pace() override;
  Status finish_file() override { return pace(); }
  // An incremental file of an AOF has none of these.
  Status select(uint64_t /*database*/) override { return {}; }
  void record(uint64_t /*position*/, rdb::Record&& /*record*/, size_t /*size*/) override {}
  Status library(std::string_view /*code*/) override { return {}; }

  files::NewFile file_;
  const std::function<void()> between_;
  resp::Buffer pending_;
  uint64_t commands_ = 0;
};

}  // namespace guccho::persistence
