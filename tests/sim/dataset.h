// What data a simulated node holds, as a position in a tree of histories: enough to say who has which writes, who must
// full sync from whom, and what is lost, without keeping any write.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

namespace guccho::sim {

// A history begins empty (a first start, a start that lost its data) or as a fork of another one (a promotion).
using HistoryId = uint32_t;

// The first `offset` bytes of a history. Offset 0 of any history is the empty data set.
struct Position {
  HistoryId history = 0;
  int64_t offset = 0;
  bool empty() const { return offset == 0; }
  friend bool operator==(const Position&, const Position&) = default;
};

// A cell is the content of one slot that moves. Its version names the last write to it; 0: it has no keys.
inline constexpr size_t kCells = 12;
using Version = uint32_t;
using Cells = std::array<Version, kCells>;

class Histories {
 public:
  Histories() { begin(-1); }

  // An empty history of the given shard; -1: of none.
  Position begin(int shard);
  // A new history that starts as a copy of `from`.
  Position fork(const Position& from);
  int shard(const Position& p) const { return nodes_[p.history].shard; }

  // Does data at `a` hold every write of `b`? O(depth of forks).
  bool contains(const Position& a, const Position& b) const;
  // The longest data that both hold.
  Position common(const Position& a, const Position& b) const;

  // The cells at a position. record() gives them from there on, at the end of a history.
  Cells cells(const Position& p) const;
  void record(const Position& p, const Cells& cells) { nodes_[p.history].cells.emplace_back(p.offset, cells); }

  // Records of the log that change no cell. note() adds one at the end of a history.
  void note(const Position& p, std::string text) { nodes_[p.history].notes.emplace_back(p.offset, std::move(text)); }
  // Those of `to` behind that offset, in order.
  std::vector<std::string> notes(int64_t after, const Position& to) const;

 private:
  struct Node {
    HistoryId parent = 0;
    int64_t forked_at = 0;  // offset in the parent; 0 for a root
    int shard = -1;
    uint32_t depth = 0;
    std::vector<std::pair<int64_t, Cells>> cells = {};  // ascending by offset
    std::vector<std::pair<int64_t, std::string>> notes = {};
  };
  Position up(const Position& p) const { return {nodes_[p.history].parent, nodes_[p.history].forked_at}; }

  std::vector<Node> nodes_;
};

}  // namespace guccho::sim
