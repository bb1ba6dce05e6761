// Makes commands, and measures them.
#include "node/runtime/router/forwarding/job_command.h"

#include "node/runtime/router/links/message.h"

namespace guccho::runtime {

JobCommand::Ptr JobCommand::of(const commands::CommandSpec& spec, std::span<const std::string_view> words, Slot slot) {
  auto command = std::make_unique<JobCommand>(&spec, encode(words), std::vector<std::string_view>(), slot);
  command->args.reserve(words.size());
  // Each word follows the line of its length, which follows a line end.
  const std::string_view request = command->request;
  size_t line_end = request.find('\r');
  for (const std::string_view word : words) {
    const size_t begin = request.find('\n', line_end + 2) + 1;
    command->args.push_back(request.substr(begin, word.size()));
    line_end = begin + word.size();
  }
  return command;
}

JobCommand::Ptr JobCommand::of(std::unique_ptr<ExecJob> exec, Slot slot, bool spans_primaries) {
  return std::make_unique<JobCommand>(JobCommand{.spec = &commands::exec_command(),
                                                 .request = {},
                                                 .args = {},
                                                 .slot = slot,
                                                 .exec = std::move(exec),
                                                 .spans_primaries = spans_primaries});
}

uint64_t JobCommand::long_bytes() const {
  uint64_t bytes = request.capacity() + (args.capacity() * sizeof(std::string_view));
  for (const commands::QueuedCommand& queued : exec ? exec->queue : std::span<const commands::QueuedCommand>())
    bytes += sizeof queued + std::span(queued.args).size_bytes() + queued.args.bytes();
  return bytes > kUncountedBytes ? bytes : 0;
}

}  // namespace guccho::runtime
