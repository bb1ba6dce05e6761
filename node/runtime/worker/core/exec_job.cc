// A queued transaction as the bytes that another node is sent, and back.
#include "node/runtime/worker/core/exec_job.h"

#include <algorithm>
#include <limits>

#include "node/resp/parser.h"
#include "node/resp/writer.h"
#include "node/runtime/worker/core/exec_plan.h"

namespace guccho::runtime {

std::string request_of(const ExecJob& job) {
  resp::Buffer out;
  out.append(resp::kMultiRequest);
  for (const commands::QueuedCommand& q : job.queue) resp::append_request(out, q.args);
  out.append(resp::kExecRequest);
  return std::string(out.view());
}

std::unique_ptr<ExecJob> exec_job_of(std::string_view request) {
  if (!request.starts_with(resp::kMultiRequest)) return nullptr;
  request.remove_prefix(resp::kMultiRequest.size());
  auto job = std::make_unique<ExecJob>();
  while (request != resp::kExecRequest) {
    resp::CommandParser parser;
    parser.next(request, {.max_bulk_length = std::numeric_limits<size_t>::max() / 2});
    const std::span<const std::string_view> args = parser.args();
    job->queue.push_back({commands::resolve(args), OwnedWords(args)});
    request.remove_prefix(parser.consumed());
  }
  job->effect = std::ranges::any_of(job->queue, [](const auto& q) { return has_effect(q.spec->flags); });
  return job;
}

}  // namespace guccho::runtime
