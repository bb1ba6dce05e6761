// The command whose handler runs on this thread. In the exclusive section, one thread runs the commands of any worker.
#pragma once

#include <utility>

#include "node/commands/context.h"
#include "node/commands/meter.h"
#include "node/resp/buffer.h"

namespace guccho::runtime {

class RunningHandler {
 public:
  RunningHandler(const commands::CommandSpec& its_spec, const commands::Caller& its_caller, const resp::Buffer& its_out,
                 const commands::Meter& its_meter)
      : caller(its_caller),
        spec(its_spec),
        out(its_out),
        reply_start(its_out.size()),
        meter(its_meter),
        outer_(std::exchange(innermost_, this)) {}
  ~RunningHandler() { innermost_ = outer_; }
  RunningHandler(const RunningHandler&) = delete;
  RunningHandler& operator=(const RunningHandler&) = delete;

  // Null between commands.
  static RunningHandler* innermost() { return innermost_; }

  const commands::Caller& caller;
  const commands::CommandSpec& spec;
  const resp::Buffer& out;
  const size_t reply_start;
  const commands::Meter& meter;
  uint8_t replaced_features = 0;  // a bit for each store::Feature whose last value it has removed

 private:
  static inline thread_local RunningHandler* innermost_ = nullptr;
  RunningHandler* const outer_;
};

}  // namespace guccho::runtime
