// The command whose handler runs on this thread. In the exclusive section, one thread runs the commands of any worker.
#pragma once

#include <utility>

#include "node/commands/context.h"
#include "node/resp/buffer.h"
#include "node/store/keyspace.h"

namespace guccho::runtime {

class RunningHandler {
 public:
  RunningHandler(const commands::CommandSpec& its_spec, const commands::Caller& its_caller, const resp::Buffer& its_out,
                 const store::Keyspace* data)
      : caller(its_caller),
        spec(its_spec),
        out(its_out),
        reply_start(its_out.size()),
        outer_(std::exchange(innermost_, this)),
        data_(data),
        changes_(data != nullptr ? data->change_count() : 0) {}
  ~RunningHandler() { innermost_ = outer_; }
  RunningHandler(const RunningHandler&) = delete;
  RunningHandler& operator=(const RunningHandler&) = delete;

  // Null between commands.
  static RunningHandler* innermost() { return innermost_; }
  bool has_changed_data() const { return data_ != nullptr && data_->change_count() != changes_; }

  const commands::Caller& caller;
  const commands::CommandSpec& spec;
  const resp::Buffer& out;
  const size_t reply_start;
  uint8_t replaced_features = 0;  // a bit for each store::Feature whose last value it has removed

 private:
  static inline thread_local RunningHandler* innermost_ = nullptr;
  RunningHandler* const outer_;
  const store::Keyspace* const data_;  // null: the command has no keys
  const uint64_t changes_;
};

}  // namespace guccho::runtime
