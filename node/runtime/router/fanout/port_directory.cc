// Asks the members for their ports, and sends Sentinel's events.
#include "node/runtime/router/fanout/port_directory.h"

#include <algorithm>

#include "node/commands/connection/sentinel_port.h"
#include "node/resp/reply_reader.h"
#include "node/runtime/router/fanout/procedures.h"

namespace guccho::runtime {
namespace {

using commands::MemberPorts;

constexpr Millis kPortsLifetime{2000};
// Libraries give a sentinel half a second.
constexpr Millis kPortsPatience{200};

MemberPorts read_ports(std::string_view reply) {
  resp::Elements numbers(reply);
  MemberPorts ports{.started = resp::integer_of(numbers.next())};
  for (uint16_t* port : {&ports.router, &ports.reader, &ports.sentinel})
    *port = static_cast<uint16_t>(resp::integer_of(numbers.next()));
  return ports;
}

}  // namespace

bool PortDirectory::is_current(Instant now) const {
  return members_ && refreshed_view_ == worker_.view().version && now - refreshed_ < kPortsLifetime;
}

// A member that is only slow keeps its entry, or clients would change their primary for nothing.
Steps PortDirectory::refresh(Job& job) {
  const uint64_t asked_view = job.view().version;
  std::vector<Call> calls = procedures::for_all_nodes(job, encode({"CLUSTER", "ROUTER", "PORTS"}));
  co_await job.at_nodes(calls, kPortsPatience);
  const std::span<const MemberPorts> known = members_ ? *members_ : std::span<const MemberPorts>();
  std::vector<MemberPorts> fresh;
  for (const Call& call : calls) {
    const cluster::NodeView* node = job.view().find(call.node);
    const auto old = std::ranges::find(known, call.node, &MemberPorts::node);
    if (node == nullptr || !is_reachable(*node) || (!call.ok() && old == known.end())) continue;
    MemberPorts& ports = fresh.emplace_back(call.ok() ? read_ports(call.reply) : *old);
    ports.node = node->id;
    ports.ip = node->ip;
    ports.hostname = node->hostname;
  }
  std::ranges::sort(fresh);
  if (!members_ || fresh != *members_) members_ = std::make_shared<const std::vector<MemberPorts>>(std::move(fresh));
  refreshed_ = job.upstreams.now();
  refreshed_view_ = asked_view;
}

Steps PortDirectory::prepare(Job& job) {
  co_await refresh(job);
  job.proceed();
}

Steps PortDirectory::refresh_and_announce(Job& job) {
  co_await refresh(job);
  is_announcing_ = may_have_subscribers_ = false;
  announced_ = members_;
  for (const auto& [id, c] : connections_.all()) {
    if (c->port_role != PortRole::kSentinel || !c->subscriptions || c->closing()) continue;
    may_have_subscribers_ = true;
    if (c->member_ports == members_) continue;
    const std::string events = commands::sentinel_events(*c, worker_.config(), job.view(), *members_);
    c->member_ports = members_;
    if (!events.empty()) c->push_message(events);
  }
}

void PortDirectory::step(Instant now) {
  const bool is_due = !is_current(now) || announced_ != members_;
  if (!may_have_subscribers_ || !is_due || std::exchange(is_announcing_, true)) return;
  jobs_.start([this](Job& job) { return refresh_and_announce(job); }, nullptr, 0);
}

void PortDirectory::inform(Connection& c) {
  may_have_subscribers_ = true;
  if (!c.subscriptions) c.member_ports = members_;  // a subscriber learns of changes by events
}

}  // namespace guccho::runtime
