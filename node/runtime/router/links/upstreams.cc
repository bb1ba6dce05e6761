// Making, reusing and closing the router's connections.
#include "node/runtime/router/links/upstreams.h"

#include <algorithm>

#include "node/base/clock.h"
#include "node/config/live_settings.h"

namespace guccho::runtime {

Lease::~Lease() {
  pool_.give_back(upstream_, !spoiled_ && upstream_.idle());
}

uint32_t Upstreams::number_of(const NodeId& node) {
  const auto number = static_cast<uint32_t>(std::ranges::find(nodes_, node) - nodes_.begin());
  if (number == nodes_.size()) nodes_.push_back(node);
  return number;
}

Upstream& Upstreams::make(const NodeId& node, UpstreamKind kind) {
  auto upstream = std::make_unique<Upstream>(worker_, *this, node, number_of(node), kind);
  Upstream& made = *upstream;
  all_[&made] = std::move(upstream);
  return made;
}

Upstream& Upstreams::shared(const cluster::NodeView& node, UpstreamKind kind) {
  const auto index = static_cast<size_t>(&node - worker_.routes().view->nodes.data());
  if (index >= recent_.size()) recent_.resize(index + 1);
  Upstream*& recent = recent_[index];
  if (recent != nullptr && recent->kind() == kind && recent->node() == node.id) return *recent;
  Upstream*& found = shared_[{node.id, kind}];
  if (found == nullptr) found = &make(node.id, kind);
  recent = found;
  return *found;
}

// The connection that came back last goes first, so those that a burst has left behind grow old.
std::unique_ptr<Lease> Upstreams::lease(const NodeId& node, UpstreamKind kind) {
  const auto idle = std::find_if(idle_.rbegin(), idle_.rend(), [&](const Idle& each) {
    return each.upstream->kind() == kind && each.upstream->node() == node;
  });
  if (idle == idle_.rend()) return std::make_unique<Lease>(*this, make(node, kind));
  auto lease = std::make_unique<Lease>(*this, *idle->upstream);
  idle_.erase(std::next(idle).base());
  return lease;
}

void Upstreams::give_back(Upstream& upstream, bool reusable) {
  if (!reusable) return close(upstream);
  upstream.free_large_buffers();
  idle_.push_back({&upstream, now()});
}

// What waits at the other node must take nothing more.
void Upstreams::close(Upstream& upstream) {
  if (!upstream.is_closed()) upstream.hang_up();
  upstream.listen([](std::string_view) {});
  dead_.push_back(&upstream);
}

void Upstreams::close_unused() {
  const Millis kept = memory_pressure() >= Pressure::kHold ? Millis(0) : kIdleTime;
  for (; idle_.size() > kAlwaysKept && now() - idle_.front().since >= kept; idle_.pop_front())
    close(*idle_.front().upstream);
}

bool Upstreams::retries_writes() const {
  return worker_.config().router_retry_writes && !worker_.routes().has_other_server;
}

bool Upstreams::is_given_up(Slot slot) {
  return outages_.has_lasted(worker_.view(), slot, worker_.config().router_max_wait, now());
}

// A node answers pings on a thread of its own, while its workers run long commands.
bool Upstreams::shows_life(const NodeId& id) {
  constexpr Millis kPingPeriod{200};
  constexpr Millis kOldestPong{700};
  const cluster::NodeView* node = worker_.view().find(id);
  if (node == nullptr || node == &worker_.view().self()) return node != nullptr;
  if (Instant& due = pings_due_[number_of(id)]; now() >= due) {
    due = now() + kPingPeriod;
    worker_.node().host.tell_core(cluster::SignOfLifeWanted{id});
  }
  return wall_now() - node->pong_received < kOldestPong;
}

Instant Upstreams::now() {
  if (!now_) now_ = monotonic_now();
  return *now_;
}

// An idle worker's next turn comes after a millisecond.
void Upstreams::delay(Upstream& upstream) {
  if (delayed_.empty()) delayed_until_ = now() + kLeastDelay;
  if (!std::ranges::contains(delayed_, &upstream)) delayed_.push_back(&upstream);
}

void Upstreams::end_delays() {
  for (const auto& [key, upstream] : shared_) upstream->hurry();
}

bool Upstreams::flush() {
  std::erase_if(delayed_, [this](Upstream* upstream) {
    const bool is_due = now() >= delayed_until_ || std::ranges::contains(dirty_, upstream->node(), &Upstream::node);
    if (is_due) upstream->flush_later();
    return is_due;
  });
  const bool any = !dirty_.empty();
  // Sending may fail, which may answer clients, whose next commands may be sent.
  while (!dirty_.empty()) {
    Upstream* upstream = dirty_.back();
    dirty_.pop_back();
    upstream->flush();
  }
  return any;
}

void Upstreams::end_turn() {
  for (Upstream* upstream : dead_) all_.erase(upstream);
  dead_.clear();
  now_.reset();
}

// A connection that is leased for WATCH or a blocking command has state at its node, so it waits for its lease's end.
void Upstreams::end_plain_links() {
  for (const auto& [key, upstream] : shared_) upstream->end_if_plain();
  for (const Idle& idle : idle_) idle.upstream->end_if_plain();
  for (const auto& [upstream, owned] : all_) {
    if (upstream->listens()) upstream->end_if_plain();
  }
}

void Upstreams::check() {
  const cluster::View& view = worker_.view();
  outages_.observe(view, now());
  std::vector<Upstream*> upstreams;
  for (const auto& [upstream, owned] : all_) upstreams.push_back(upstream);
  for (Upstream* upstream : upstreams) upstream->check(now(), view.find(upstream->node()));
  if (config::live_of(worker_.config()).links_tls) end_plain_links();
  for (const auto& [key, upstream] : shared_) upstream->end_if_misnumbered(view.find(upstream->node()));
  close_unused();
  for (const Idle& idle : idle_) idle.upstream->end_if_misnumbered(view.find(idle.upstream->node()));
  inquiries_.step();
  const auto drop_if_forgotten = [&](Upstream* upstream) {
    if (view.find(upstream->node()) != nullptr) return false;
    dead_.push_back(upstream);
    recent_.clear();
    std::erase(delayed_, upstream);
    return true;
  };
  std::erase_if(idle_, [&](const Idle& idle) { return drop_if_forgotten(idle.upstream); });
  std::erase_if(shared_, [&](const auto& entry) { return drop_if_forgotten(entry.second); });
}

}  // namespace guccho::runtime
