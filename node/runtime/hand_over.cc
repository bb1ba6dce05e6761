// A manual failover, asked for by the primary.
#include "node/runtime/hand_over.h"

#include <unistd.h>

#include <algorithm>

#include "node/base/clock.h"
#include "node/base/log.h"
#include "node/net/client.h"
#include "node/replication/replication.h"
#include "node/resp/reply_reader.h"
#include "node/runtime/node.h"

namespace guccho::runtime {
namespace {

// Returns the replica's reply, or its refusal of the login, as one line. The address may belong to another node by now,
// and that node is asked for nothing.
Result<std::string> ask_to_take_over(const cluster::NodeView& replica, const net::PeerLogin& login,
                                     const net::TlsContexts* tls) {
  constexpr Millis kTimeout{2000};
  net::Client client({.patience = kTimeout, .deadline = monotonic_now() + kTimeout});
  if (!client.connect_to_peer(replica.ip, login, tls)) return fail(client.reason());
  Result<std::string_view> reply;
  const auto passes = [&](const std::vector<std::string_view>& request) {
    if (!request.empty()) reply = client.ask(request);
    return reply && !reply->starts_with('-');
  };
  if (passes(login.credentials.auth_request()) && passes({"CLUSTER", "MYID"})) {
    const std::string id(resp::text_of(*reply));
    if (id != replica.id.view()) return fail("another node answers there: " + id);
    passes({"CLUSTER", "FAILOVER"});
  }
  if (!reply) return std::unexpected(reply.error());
  return std::string(reply->substr(0, reply->find('\r')));
}

}  // namespace

// Asks the most advanced replica to take over by a manual failover, which loses no write, and waits for it. The next
// one is asked only when this one refuses, as one does that stops: without an answer it may have begun.
Result<std::string> HandOver::run(Instant deadline, const std::function<bool()>& go_on) {
  std::lock_guard lock(mutex_);
  const std::shared_ptr<const cluster::View> v = state_.routes.view();
  if (!v->self().is_primary() || v->self().slot_count == 0) return std::string("nothing to hand over");
  std::vector<const cluster::NodeView*> heirs;
  for (const NodeId& id : synced_replicas()) {
    const cluster::NodeView* n = v->find(id);
    if (!n->has(bus::kFlagFail) && !n->has(bus::kFlagPfail)) heirs.push_back(n);
  }
  if (heirs.empty()) return fail("ERR no replica is in sync");
  std::ranges::sort(heirs, std::greater(), &cluster::NodeView::offset);
  const auto config = state_.config();
  const cluster::NodeView* chosen = nullptr;
  std::string refusal;
  for (const cluster::NodeView* heir : heirs) {
    log::notice("Handing the primary role over to {}", heir->id.view());
    const auto login = net::peer_login(*config, net::LinkPurpose::kReplication, {heir->tcp_port, heir->tls_port});
    if (!login) return fail("ERR the replica cannot be asked: " + login.error().text);
    const Result<std::string> answer = ask_to_take_over(*heir, *login, state_.tls().get());
    if (!answer) return fail("ERR the replica cannot be asked: " + answer.error().text);
    if (answer->starts_with('+')) {
      chosen = heir;
      break;
    }
    refusal = *answer;
  }
  if (chosen == nullptr) return fail("ERR the replica refused: " + refusal);
  while (go_on() && state_.routes.view()->self().is_primary()) {
    if (monotonic_now() >= deadline) return fail("ERR the replica did not take over in time");
    const std::shared_ptr<const cluster::View> now = state_.routes.view();
    const cluster::NodeView* heir = now->find(chosen->id);
    if (heir == nullptr || (!heir->link_up && heir->has(bus::kFlagPfail | bus::kFlagFail))) {
      return fail("ERR the replica is gone");
    }
    if (now->down_reason == cluster::DownReason::kMinority) return fail("ERR no majority is left to elect the replica");
    usleep(5000);  // the view is replaced by the control thread; there is nothing to be woken by
  }
  if (state_.routes.view()->self().is_primary()) return fail("ERR aborted");
  return std::string("handed over to ") + chosen->id.str();
}

void HandOver::begin(const std::function<void(Result<std::string>)>& done) {
  const auto outcome = std::make_shared<Result<std::string>>(std::string());
  const auto work = [this, outcome] {
    *outcome =
        run(monotonic_now() + state_.config()->shutdown_timeout, [this] { return !state_.shutdown.is_ending(); });
  };
  const bool begun = job_.begin(work, [outcome, done] { done(std::move(*outcome)); });
  if (!begun) done(fail("ERR the primary role is being handed over already, or the node stops or can start no thread"));
}

std::vector<NodeId> HandOver::synced_replicas() const {
  std::vector<NodeId> out;
  const std::shared_ptr<const cluster::View> v = state_.routes.view();
  for (const commands::ReplicaLink& link : node_.replication().status().replicas) {
    if (!link.online) continue;
    for (const cluster::NodeView& n : v->nodes) {
      const bool same_address = n.ip == link.ip && (n.tcp_port == link.port || n.tls_port == link.port);
      const bool may_stand = !v->members || std::ranges::count(*v->members, n.id) != 0;
      if (n.is_replica() && n.primary_id == v->self().id && same_address && may_stand) out.push_back(n.id);
    }
  }
  return out;
}

}  // namespace guccho::runtime
