// Sends the steps, and counts those of each client.
#include "node/runtime/router/commit/finishes.h"

#include "node/runtime/router/forwarding/client.h"

namespace guccho::runtime {

void Finishes::send(Jobs& jobs, std::vector<Call> calls, std::vector<uint64_t> clients) {
  for (const uint64_t client : clients) ++open_[client];
  jobs.start([&](Job& own) { return deliver(own, std::move(calls), std::move(clients)); }, nullptr, 0);
}

Steps Finishes::deliver(Job& job, std::vector<Call> calls, std::vector<uint64_t> clients) {
  co_await job.at_owners(calls);
  for (const uint64_t client : clients) {
    // WAIT cannot vouch for an owner that has not finished.
    if (Connection* c = job.uses.connections.find(client)) {
      for (const Call& call : calls)
        call.ok() ? note_write(*c, job.upstreams, call.upstream) : void(c->routed.lost_writes = true);
    }
    if (--open_[client] != 0) continue;
    open_.erase(client);
    if (const Job* waiting = job.jobs.of_client(client)) job.jobs.wake(waiting->id());
  }
}

Steps Finishes::await(Job& job) const {
  for (; are_open_for(job.client->id); co_await job.sleep()) job.upstreams.end_delays();
  job.answer("");
}

}  // namespace guccho::runtime
