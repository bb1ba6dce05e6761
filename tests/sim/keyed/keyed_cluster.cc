// The directory of nodes, and the client.
#include "tests/sim/keyed/keyed_cluster.h"

#include <fmt/core.h>

#include <algorithm>
#include <stdexcept>

#include "node/timelines/history_text.h"

namespace guccho::sim {
namespace {

constexpr int kClockErrorPpm = 200;
constexpr Millis kWallClockError{500};

}  // namespace

KeyedCluster::KeyedCluster(uint64_t seed, bool prints_trace)
    : Simulation({.seed = seed, .most_nodes = kMostNodes, .prints_trace = prints_trace}) {}

KeyedNode& KeyedCluster::add_node() {
  if (nodes_.size() == kMostNodes) throw std::length_error("the simulation has no room for another node");
  const NodeClock clock(rng, kClockErrorPpm, kWallClockError);
  owned_nodes_.push_back(std::make_unique<KeyedNode>(*this, static_cast<int>(nodes_.size()), clock));
  return *nodes_.emplace_back(owned_nodes_.back().get());
}

KeyedNode* KeyedCluster::dial(const KeyedNode& from, const NodeId& id) {
  const cluster::NodeView* known = from.view()->find(id);
  const int index = known == nullptr ? -1 : node_at(known->ip);
  if (index < 0) return nullptr;
  KeyedNode& peer = process(index);
  return reaches(from, peer) && peer.view() != nullptr && peer.id() == id ? &peer : nullptr;
}

std::string KeyedCluster::new_address() {
  constexpr int kHostsInNetwork = 250;
  const int number = last_address_++;
  return fmt::format("10.0.{}.{}", number / kHostsInNetwork, number % kHostsInNetwork + 1);
}

// A replaced primary takes writes until it hears of its successor.
void KeyedCluster::write_key() {
  const Key key = Key::numbered(++last_key_);
  std::vector<KeyedNode*> takers = nodes_;
  std::erase_if(takers, [&](const KeyedNode* node) { return !node->takes_write(key.slot); });
  if (!takers.empty()) takers[rng.below(takers.size())]->write(KeySet({key}));
}

void KeyedCluster::write_at_each_primary(size_t keys, int more_times) {
  int times = 1;
  for (KeyedNode* node : nodes_) {
    if (SlotSet::where([&](Slot slot) { return node->takes_write(slot); }).empty()) continue;
    std::vector<Key> chosen;
    while (chosen.size() < keys) {
      const Key key = Key::numbered(++last_key_);
      if (node->takes_write(key.slot)) chosen.push_back(key);
    }
    const KeySet written(std::move(chosen));
    for (int i = 0; i < times; ++i) node->write(written);
    times += more_times;
  }
}

void KeyedCluster::write_every(Millis period) {
  ++last_writer_;
  if (period != Millis(0)) write_on(last_writer_, period);
}

void KeyedCluster::write_on(uint64_t writer, Millis period) {
  if (writer != last_writer_) return;
  write_key();
  after(up_to(2 * period), [this, writer, period] { write_on(writer, period); });
}

KeySet KeyedCluster::served_keys() const {
  KeySet served;
  for (const KeyedNode* node : nodes_) {
    served |= node->data().keys().where([node](const Key& key) { return node->serves(key.slot); });
  }
  return served;
}

KeyLedger::Holdings KeyedCluster::holdings() const {
  KeyLedger::Holdings held;
  for (const KeyedNode* node : nodes_) {
    if (forgotten_.contains(node->id())) continue;
    held.anywhere[node->data().lineage()] |= node->data().keys();
    held.current[node->data().lineage()] |= node->data().keys();
    const std::optional<StoredData> stored = node->files.written();
    if (!stored) continue;
    held.anywhere[stored->copy.lineage()] |= stored->copy.keys();
    if (node->settings().persistence == Persistence::kAlways)
      held.current[stored->copy.lineage()] |= stored->copy.keys();
  }
  return held;
}

void KeyedCluster::as_fault(const std::function<void()>& action) {
  const KeyLedger::Holdings before = holdings();
  last_fault_ = now();
  has_hit_report_ |= std::ranges::any_of(nodes_, [](const KeyedNode* node) {
    return node->view() != nullptr && node->view()->loss.kind != cluster::DataLoss::Kind::kNone;
  });
  action();
  ledger.note_fault(before, holdings());
}

void KeyedCluster::as_stop(Instant decided, const std::function<void()>& action) {
  if (!last_fault_ || *last_fault_ + node_timeout() < decided) return action();
  const KeyLedger::Holdings before = holdings();
  action();
  ledger.note_fault(before, holdings());
}

void KeyedCluster::note_forgotten(const NodeId& node) {
  if (!last_fault_) {
    forgotten_.insert(node);
    return;
  }
  const KeyLedger::Holdings before = holdings();
  forgotten_.insert(node);
  ledger.note_fault(before, holdings());
}

void KeyedCluster::note_step(KeyedNode& node, const char* what) {
  trace_event(what, node.index(), -1, node.data().keys().size(), static_cast<uint64_t>(node.data().end().value));
  if (on_step) on_step(node, what);
}

std::string KeyedCluster::describe() const {
  std::string text;
  for (const KeyedNode* node : nodes_) {
    const cluster::View* view = node->view();
    if (view == nullptr) continue;
    text += fmt::format(
        "n{} {:.8}: {} slots, primary {:.8}, epoch {}, down reason {}, link {}, {} keys, history {} {}\n",
        node->index(), node->id().view(), view->self().slot_count, view->self().primary_id.view(),
        view->self().config_epoch.value, static_cast<int>(view->down_reason), static_cast<int>(node->link.state()),
        node->data().keys().size(), timelines::print_history(node->history()), view->shard_waits);
  }
  return text;
}

}  // namespace guccho::sim
