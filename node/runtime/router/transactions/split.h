// A command that is cut into parts by its keys, and runs without locks.
#pragma once

#include "node/runtime/router/forwarding/job.h"

namespace guccho::runtime {

class Split {
 public:
  // `command` must last until answer(). With `only_looks`, the parts of a DEL or UNLINK ask whether the keys exist.
  Split(Job& job, const JobCommand& command, bool only_looks = false);

  std::span<Call> newest_calls() { return std::span(calls_).subspan(first_new_); }
  // Cuts the parts finer that a node could not take whole, since a slot moves. False: there are none.
  bool refine();
  // It must be the job's command by now.
  void answer();

 private:
  enum class Grain : uint8_t { kNode, kSlot, kKey };
  struct Part {
    Grain grain;
    size_t keys = 0;
  };

  std::string_view key(size_t i) const { return args_[1 + i * step_]; }
  // Argument `i` as it stands in the request, and as many behind it.
  std::string_view encoded(size_t i, size_t count) const {
    return {args_[i - 1].end() + 2, args_[i + count - 1].end() + 2};
  }
  void assign(size_t i, Slot slot, std::optional<uint32_t>& part, Grain grain);
  void write_requests(size_t first);
  void answer_values();
  void answer_failure(const Call& failed, size_t done);

  Job& job_;
  const commands::CommandSpec& spec_;
  const bool only_looks_;
  const size_t request_bytes_;
  const std::span<const std::string_view> args_;
  const size_t step_;              // arguments for each key
  std::vector<uint32_t> part_of_;  // by key
  std::vector<Part> parts_;
  std::vector<Call> calls_;  // by part
  size_t first_new_ = 0;
};

}  // namespace guccho::runtime
