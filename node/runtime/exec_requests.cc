// One collector a thread: a worker runs one transaction at a time.
#include "node/runtime/exec_requests.h"

#include <memory>
#include <string_view>
#include <utility>

#include "node/resp/writer.h"
#include "node/runtime/worker/worker.h"

namespace guccho::runtime {
namespace {

thread_local ExecRequests* running = nullptr;

// The reply while answers come in, on the control thread, in their order.
struct Assembly {
  std::string reply;
  size_t inserted = 0;  // bytes of earlier answers
  size_t missing = 0;
};

}  // namespace

std::string core_reply(const Result<std::string>& result, bool integer) {
  resp::Buffer out;
  resp::ReplyWriter reply(out, resp::Version::kResp2);
  if (!result) {
    reply.error(result.error().text);
  } else if (integer) {
    out.append(":" + *result + "\r\n");
  } else {
    reply.simple(*result);
  }
  return std::string(out.view());
}

ExecRequests::ExecRequests(const resp::Buffer& reply) : reply_(reply) {
  running = this;
}

ExecRequests::~ExecRequests() {
  running = nullptr;
}

ExecRequests* ExecRequests::current() {
  return running;
}

void ExecRequests::add(cluster::Request request) {
  parts_.push_back({.request = std::move(request), .place = reply_.size()});
}

void ExecRequests::submit(NodeState& node, commands::Deferred reply_to) {
  const auto assembly =
      std::make_shared<Assembly>(Assembly{.reply = std::string(reply_.view()), .missing = parts_.size()});
  std::vector<CoreRequest> requests;
  for (Part& part : parts_) {
    const auto done = [&node, reply_to, assembly, place = part.place](const Result<std::string>& result, bool integer) {
      const std::string answer = core_reply(result, integer);
      assembly->reply.insert(place + assembly->inserted, answer);
      assembly->inserted += answer.size();
      if (--assembly->missing == 0) node.workers.complete(reply_to, std::move(assembly->reply));
    };
    requests.emplace_back(std::move(part.request), done);
  }
  node.host.submit_together(std::move(requests));
}

}  // namespace guccho::runtime
