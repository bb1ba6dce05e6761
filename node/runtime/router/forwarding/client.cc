// Errors, rights and writes of the router's clients.
#include "node/runtime/router/forwarding/client.h"

#include <algorithm>

#include "node/runtime/router/links/upstreams.h"
#include "node/runtime/worker/core/proxy_exec.h"
#include "node/runtime/worker/core/worker_state.h"

namespace guccho::runtime {

void answer_error(Connection& c, uint64_t sequence, std::string_view text) {
  WorkerState& worker = c.home();
  if (fault_of_error(text) == Fault::kUncertain) {
    worker.stats().router_uncertain.add();
    if (worker.config().router_uncertain == config::RouterUncertain::kClose) return c.close_soon();
  }
  worker.stats().errors.record(text.substr(0, text.find(' ')));
  resp::Buffer reply;
  resp::ReplyWriter(reply, c.resp).error(text);
  c.fill_reply(sequence, reply.view());
}

void attach_rights(Message& message, const Connection& c) {
  if (message.checks_rights) message.proxy_exec = c.user->unrestricted() ? "" : proxy_exec_request(*c.user);
}

void note_write(Connection& c, const Upstreams& upstreams, uint32_t node) {
  auto& nodes = c.routed.wrote_at;
  if (std::ranges::find(nodes, node, &Connection::Routed::Written::node) != nodes.end()) return;
  const cluster::NodeView* known = c.home().view().find(upstreams.node_of(node));
  nodes.push_back({node, known != nullptr ? known->generation.generation : DataGeneration()});
}

}  // namespace guccho::runtime
