// The job that sends one client's invalidations.
#include "node/runtime/router/pubsub/remote_redirects.h"

#include "node/resp/reply_reader.h"
#include "node/runtime/router/fanout/procedures.h"

namespace guccho::runtime {

void RemoteRedirects::send(const Connection& c, std::span<const std::string> keys) {
  const Way way{.from = c.id, .to = c.tracking->redirect, .node = c.tracking->redirect_node};
  const auto [entry, is_new] = waiting_.try_emplace(way);
  if (is_new) jobs_.start([&](Job& job) { return keep_sending(job, way); }, nullptr, 0);
  Batch& batch = entry->second;
  for (const std::string& key : keys) batch.bytes += sizeof(std::string) + key.size();
  if (batch.is_all || keys.empty() || batch.bytes > kMostWaitingBytes) {
    batch = {.keys = {}, .is_all = true};
  } else {
    batch.keys.insert(batch.keys.end(), keys.begin(), keys.end());
  }
}

std::string RemoteRedirects::request_for(const Way& way, const Batch& batch) {
  const std::string to = std::to_string(way.to);
  std::vector<std::string_view> words{"CLUSTER", "ROUTER", "INVALIDATE", to, batch.is_all ? "ALL" : "KEYS"};
  words.insert(words.end(), batch.keys.begin(), batch.keys.end());
  return encode(words);
}

// A silent node may still have the connection. So the job tries until the node answers or is forgotten, or the tracking
// client is gone. When the node is marked as failed, that client learns that its cache gets no invalidations.
Steps RemoteRedirects::keep_sending(Job& job, Way way) {
  Batch& batch = waiting_[way];
  bool has_warned = false;
  while (batch.is_all || !batch.keys.empty()) {
    Call call{.message = {.request = request_for(way, std::exchange(batch, {}))},
              .purpose = Purpose::kQuestions,
              .node = way.node};
    co_await job.at_node(call, job.worker.config().router_max_wait + procedures::kNodePatience);
    if (call.ok() && resp::integer_of(call.reply) != 0) continue;
    const cluster::NodeView* node = job.view().find(way.node);
    if (call.ok() || node == nullptr || job.uses.connections.find(way.from) == nullptr) {
      job.uses.tracker.redirection_broke(way.from, way.to);
      break;
    }
    if (node->has(bus::kFlagFail) && !std::exchange(has_warned, true))
      job.uses.tracker.redirection_broke(way.from, way.to);
    batch = {.keys = {}, .is_all = true};
    co_await job.sleep();
  }
  waiting_.erase(way);
}

}  // namespace guccho::runtime
