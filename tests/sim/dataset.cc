// The tree of histories.
#include "tests/sim/dataset.h"

#include <algorithm>

namespace guccho::sim {

Position Histories::begin(int shard) {
  const auto id = static_cast<HistoryId>(nodes_.size());
  nodes_.push_back({.parent = id, .forked_at = 0, .shard = shard, .depth = 0});
  return {id, 0};
}

Position Histories::fork(const Position& from) {
  const Node& parent = nodes_[from.history];
  nodes_.push_back(
      {.parent = from.history, .forked_at = from.offset, .shard = parent.shard, .depth = parent.depth + 1});
  return {static_cast<HistoryId>(nodes_.size() - 1), from.offset};
}

Position Histories::common(const Position& a, const Position& b) const {
  Position x = a;
  Position y = b;
  // Climb from the deeper one; a climb may only shorten the data.
  while (x.history != y.history) {
    Position& deeper = nodes_[x.history].depth >= nodes_[y.history].depth ? x : y;
    const bool at_root = nodes_[deeper.history].parent == deeper.history;
    if (at_root) return {deeper.history, 0};
    const Position fork_point = up(deeper);
    deeper = {fork_point.history, std::min(deeper.offset, fork_point.offset)};
  }
  return {x.history, std::min(x.offset, y.offset)};
}

Cells Histories::cells(const Position& p) const {
  for (Position at = p;; at = {up(at).history, std::min(at.offset, up(at).offset)}) {
    const auto& records = nodes_[at.history].cells;
    const auto after = std::ranges::upper_bound(records, at.offset, {}, &std::pair<int64_t, Cells>::first);
    if (after != records.begin()) return std::prev(after)->second;
    if (nodes_[at.history].parent == at.history) return {};
  }
}

std::vector<std::string> Histories::notes(int64_t after, const Position& to) const {
  std::vector<std::string> out;
  const Node& node = nodes_[to.history];
  if (node.parent != to.history && after < node.forked_at) {
    out = notes(after, {node.parent, std::min(to.offset, node.forked_at)});
  }
  auto next = std::ranges::upper_bound(node.notes, after, {}, &std::pair<int64_t, std::string>::first);
  for (; next != node.notes.end() && next->first <= to.offset; ++next) out.push_back(next->second);
  return out;
}

bool Histories::contains(const Position& a, const Position& b) const {
  return b.empty() || common(a, b).offset == b.offset;
}

}  // namespace guccho::sim
