// The command or the transaction that a job runs. It never changes, so views of its words last as long as it does.
#pragma once

#include <memory>
#include <span>
#include <string>
#include <vector>

#include "node/runtime/worker/core/exec_job.h"

namespace guccho::runtime {

struct JobCommand {
  using Ptr = std::unique_ptr<const JobCommand>;
  static constexpr size_t kUncountedBytes = 4096;

  static Ptr of(const commands::CommandSpec& spec, std::span<const std::string_view> words, Slot slot);
  static Ptr of(std::unique_ptr<ExecJob> exec, Slot slot, bool spans_primaries);

  // Its memory, or 0 if it is short.
  uint64_t long_bytes() const;

  const commands::CommandSpec* spec = nullptr;
  std::string request;
  std::vector<std::string_view> args;  // into `request`
  Slot slot;                           // of its first key
  std::unique_ptr<const ExecJob> exec;
  bool spans_primaries = false;  // the keys of `exec`
};

}  // namespace guccho::runtime
