// Replication, snapshots, restarts and failovers.
#include "tests/sim/commit/shard.h"

#include "tests/sim/commit/world.h"

namespace guccho::sim::commit {

Shard::Shard(World& world, size_t replicas)
    : id(world.rng().node_id()), nodes(1 + replicas), world_(world), primary_(&nodes.front()) {
  for (Node& node : nodes) {
    node.id = world.rng().node_id();
    node.shard = this;
  }
  primary_->leads = true;
}

Node& Shard::route() {
  Node& node = world_.any_of(nodes);
  return node.leads && node.is_up ? node : *primary_;
}

void Shard::append(Node& node, Entry entry) {
  ++node.head;
  if (&node != primary_) {
    node.diverged = true;
    return world_.count(Path::kReplacedPrimaryLogs);
  }
  log_.push_back(std::move(entry));
  replicate_soon(world_.has_faults && world_.one_in(30) ? 600ms : 6ms);
}

void Shard::when_safe(Node& node, Event event) {
  if (node.safe >= node.head) return event();
  node.held_replies.emplace_back(node.head, std::move(event));
}

void Shard::switch_slot(const Entry& entry) {
  if (entry.lost) primary_->store->cut(world_.now());
  primary_->store->apply(entry, world_.now());
  append(*primary_, entry);
  replicate(true);
  last_switch_ = log_.size();
}

bool Shard::is_level() const {
  return primary_->safe == log_.size() && std::ranges::all_of(nodes, [this](const Node& node) {
           return node.is_up && !node.diverged && node.head == log_.size();
         });
}

void Shard::compare_replicas() {
  const Entry expected = primary_->store->snapshot();
  for (const Node& node : nodes) {
    if (node.leads || node.diverged || node.head != log_.size()) continue;
    const Entry found = node.store->snapshot();
    world_.check(found.gained == expected.gained && found.records == expected.records, "replicas_equal");
  }
}

void Shard::replicate_soon(Micros time) {
  if (std::exchange(is_replicating_, true)) return;
  world_.after(world_.up_to(time), [this] {
    is_replicating_ = false;
    if (!world_.runs(*primary_)) return;
    replicate(false);
    if (primary_->safe < log_.size()) replicate_soon(6ms);
  });
}

// The primary does not wait for a replica that it cannot reach. That replica then cannot succeed it without a loss.
void Shard::replicate(bool at_once) {
  size_t safe = log_.size();
  for (Node& node : nodes) {
    if (node.leads || !world_.runs(node) || !world_.connects(node, *primary_)) continue;
    if (node.diverged) full_sync(node);
    follow(node, !at_once && world_.one_in(4) ? std::min(node.head + 1, log_.size()) : log_.size());
    safe = std::min(safe, node.head);
  }
  primary_->safe = std::max(primary_->safe, safe);
  for (auto& held = primary_->held_replies; !held.empty() && held.front().first <= primary_->safe; held.pop_front())
    held.front().second();
}

void Shard::follow(Node& node, size_t end) {
  while (node.head < end) node.store->apply(log_[node.head++], world_.now());
}

void Shard::rewrite(Node& node) {
  node.store->cut(world_.now());
  node.saved = node.store->snapshot();
  node.saved_at = node.head;
  if (!node.store->table.locks().empty()) world_.count(Path::kSnapshotWithPrepare);
  if (&node == primary_) compare_replicas();
}

void Shard::full_sync(Node& node) {
  rewrite(*primary_);
  node.saved = primary_->saved;
  node.head = node.saved_at = log_.size();
  node.diverged = false;
  node.store->load(node.saved, world_.now());
  world_.count(Path::kFullSync);
}

void Shard::truncate(size_t size) {
  if (size < primary_->safe) world_.note_loss(*this);
  log_.resize(size);
  for (Node& node : nodes) node.diverged = node.diverged || node.head > size;
  replicate_soon(6ms);
}

void Shard::restart(Node& node, bool loses) {
  node.is_up = true;
  node.leads = &node == primary_;
  node.held_replies.clear();
  node.waiters.clear();
  if (node.leads) {
    const size_t kept = std::max({node.saved_at, last_switch_, loses ? 0 : node.safe});
    node.head -= world_.rng().below(std::min<size_t>(node.head - kept, 8) + 1);
    truncate(node.head);
    node.safe = std::min(node.safe, node.head);
  }
  node.store = std::make_unique<Store>();
  node.store->load(node.saved, world_.now());
  if (!node.diverged) follow(node, std::exchange(node.head, node.saved_at));
  if (node.leads && !node.store->table.locks().empty()) world_.count(Path::kRestartWithPrepare);
}

void Shard::fail_over(Node& successor, bool loses) {
  if (successor.leads || successor.diverged || !world_.runs(successor)) return;
  if (successor.head < (loses ? last_switch_ : primary_->safe)) return;
  truncate(successor.head);
  successor.safe = std::min(primary_->safe, successor.head);
  successor.leads = true;
  Node& replaced = *std::exchange(primary_, &successor);
  world_.after(replaced, world_.up_to(5s), [this, &replaced] { demote(replaced); });
  if (!successor.store->table.locks().empty()) world_.count(Path::kFailoverWithPrepare);
}

void Shard::demote(Node& node) {
  if (&node == primary_) return;
  node.leads = false;
  node.held_replies.clear();
  node.waiters.clear();
  node.store->cut(world_.now());
  node.store->table.drop_locks(world_.now());
}

void Shard::lose_all_data() {
  world_.note_loss(*this);
  Node& node = *primary_;
  world_.lost_lineages.insert(node.store->participant.lineage());
  node.saved = {};
  for (const Slot slot : world_.slots_of(*this)) node.saved.gained[slot] = {};
  node.store->load(node.saved, world_.now());
  node.held_replies.clear();
  node.head = node.safe = node.saved_at = last_switch_ = 0;
  log_.clear();
  for (Node& other : nodes) other.diverged = &other != primary_;
}

}  // namespace guccho::sim::commit
