// Requests, the gate, and inquiries as in node/runtime/router/links/inquiries.cc.
#include "tests/sim/routers.h"

#include <fmt/core.h>

#include <algorithm>
#include <utility>

namespace guccho::sim {
namespace {

constexpr Millis kRouterPeriod{30};
// A router sends no more on one link before it has replies.
constexpr size_t kMostUnderWay = 40;

}  // namespace

Routers::Routers(World& world, Clients& clients) : world_(world), clients_(clients) {
  tick();
}

std::string Routers::stuck_cell() const {
  const auto* const stuck = std::ranges::find(written_, false);
  return stuck == written_.end() ? "" : fmt::format("cell {} takes no write", stuck - written_.begin());
}

void Routers::tick() {
  for (int node = 0; node < world_.size(); ++node) use(node);
  std::erase_if(inquiries_, [this](Inquiry& inquiry) { return pursue(inquiry); });
  world_.after(kRouterPeriod, [this] { tick(); });
}

void Routers::use(int node) {
  Process& p = world_.process(node);
  if (const auto link = links_.find(node); link != links_.end()) {
    const bool ended = !p.alive() || link->second.losses != p.data.gate.losses() || !p.data.following().is_null();
    if (ended || world_.rng.below(p.frozen() || world_.has_idle_phases ? 30 : 300) == 0) return break_link(node);
    pass_replies(node);
  }
  if (!p.data.serves() || world_.is_idle(node) || link_to(node).replies.size() >= kMostUnderWay) return;
  std::erase_if(again_, [&](const Write& write) {
    if (!clients_.takes_write(node, write.cell)) return false;
    send(node, write);
    return true;
  });
  const size_t cell = world_.rng.below(kCells);
  if (world_.rng.below(3) == 0 && clients_.serves(node, cell)) {
    const Version least = world_.now() > world_.stale_reads_until ? seen_[cell] : 0;
    links_[node].replies.push_back({{.cell = cell}, p.data.cells()[cell], p.data.position().offset, least});
  } else if (clients_.takes_write(node, cell)) {
    send(node, {.id = ++last_write_, .cell = cell});
  }
}

Routers::Link& Routers::link_to(int node) {
  if (!links_.contains(node)) {
    GateModel& gate = world_.process(node).data.gate;
    const uint64_t session = gate.outcomes().open_session();
    links_[node] = {.losses = gate.losses(), .lineage = gate.outcomes().lineage(), .last = {.session = session}};
  }
  return links_[node];
}

void Routers::send(int node, Write write) {
  ReplicationModel& data = world_.process(node).data;
  Link& link = links_[node];
  write.number = ++link.last.number;
  const Version version = clients_.write(node, write.cell);
  write_of_[version] = write.id;
  outcomes::Entries entries;
  // Some replies are long, so that others have to make room.
  entries.add(link.last, std::to_string(version) + std::string(world_.rng.below(200) == 0 ? 60'000 : 0, ' '));
  data.gate.outcomes().add(entries.bytes());
  std::string record;
  outcomes::print_batch(record, {.lineage = data.gate.outcomes().lineage(), .entries = entries.bytes()});
  data.append_note(std::move(record), true);
  link.replies.push_back({write, version, data.position().offset});
}

void Routers::pass_replies(int node) {
  const Process& p = world_.process(node);
  if (!p.running() || p.fenced()) return;
  std::erase_if(links_[node].replies, [&](const Reply& reply) {
    if (!p.data.gate.releases(reply.position)) return false;
    counts_.acknowledged += reply.write.id != 0 ? 1 : 0;
    written_[reply.write.cell] |= reply.write.id != 0;
    see(reply.write.cell, reply.version);
    if (reply.write.id != 0) check_predecessors(node);
    if (!clients_.includes(reply.version, reply.least)) {
      world_.broken("read_is_fresh", fmt::format("n{} shows cell {} at {}, after a reply has shown {}", node,
                                                 reply.write.cell, reply.version, reply.least));
    }
    return true;
  });
}

// A replaced primary that has taken a write shows no old value, since its replies wait. An idle one would.
void Routers::check_predecessors(int node) {
  if (world_.now() <= world_.stale_reads_until || clients_.leader_of(clients_.shard_of(node)) != node) return;
  for (int other = 0; other < world_.size(); ++other) {
    const Process& p = world_.process(other);
    if (other == node || clients_.shard_of(other) != clients_.shard_of(node)) continue;
    if (p.data.serves() && !p.view()->member_rule.closed)
      world_.broken("lease_ends_first", fmt::format("n{} serves, and n{} has acknowledged a write", other, node));
  }
}

void Routers::break_link(int node) {
  const Link link = std::move(links_.extract(node).mapped());
  Process& p = world_.process(node);
  if (p.alive() && p.data.gate.outcomes().lineage() == link.lineage) {
    p.data.gate.outcomes().close_session(link.last.session, 0);
  }
  Inquiry inquiry{.shard = clients_.shard_of(node), .lineage = link.lineage, .session = link.last.session};
  for (const Reply& reply : link.replies) {
    if (reply.write.id != 0) inquiry.writes.push_back(reply.write);
  }
  if (!inquiry.writes.empty()) inquiries_.push_back(std::move(inquiry));
}

bool Routers::pursue(Inquiry& inquiry) {
  if (inquiry.node >= 0) {
    const Process& p = world_.process(inquiry.node);
    if (!p.alive() || p.data.gate.losses() != inquiry.losses || world_.rng.below(100) == 0) {
      inquiry.node = -1;
    } else if (p.running() && !p.fenced() && p.data.gate.releases(inquiry.position)) {
      conclude(inquiry);
      return true;
    }
    return false;
  }
  const auto node = static_cast<int>(world_.rng.below(static_cast<uint64_t>(world_.size())));
  Process& p = world_.process(node);
  if (clients_.shard_of(node) != inquiry.shard || !p.data.serves()) return false;
  inquiry.node = node;
  inquiry.losses = p.data.gate.losses();
  inquiry.position = p.data.position().offset;
  inquiry.findings = p.data.gate.outcomes().find(inquiry.lineage, {inquiry.session, inquiry.writes.front().number});
  return false;
}

void Routers::conclude(const Inquiry& inquiry) {
  for (const Write& write : inquiry.writes) {
    const auto found = std::ranges::find(inquiry.findings.found, write.number, &outcomes::Findings::Found::number);
    if (found != inquiry.findings.found.end()) {
      ++counts_.replayed;
      see(write.cell, static_cast<Version>(std::stoul(found->reply.value_or("0"))));
    } else if (write.number > inquiry.findings.unknown_up_to) {
      ++counts_.repeated;
      again_.push_back(write);
    } else {
      ++counts_.uncertain;
    }
  }
}

void Routers::see(size_t cell, Version version) {
  Version& newest = seen_[cell];
  if (clients_.includes(newest, version)) return;
  if (!clients_.includes(version, newest)) {
    return world_.broken("acknowledged_kept",
                         fmt::format("replies show cell {} at {} and at {}, and one is lost", cell, newest, version));
  }
  for (Version each = version; each != newest; each = clients_.parent_of(each)) {
    const auto [first, is_new] = seen_writes_.emplace(write_of_[each], each);
    if (is_new) continue;
    world_.broken("write_done_once", fmt::format("cell {} has one write as {} and as {}", cell, first->second, each));
  }
  newest = version;
}

}  // namespace guccho::sim
