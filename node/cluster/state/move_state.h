// The slots that move to or from this node's shard.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "node/cluster/persisted.h"

namespace guccho::cluster {

// Slots that move as a whole, and from or to whom (whole_slots.cc).
struct WholeSlots {
  SlotSet slots;
  NodeId peer;
};

// The part of OwnState::arrival that a restart may forget (arrival.cc).
struct ArrivalState {
  bool offered = false;  // the source may have a claim
  uint64_t query = 0;    // numbers the questions about the last offer
  Instant query_at{};
};

// What a primary told its replicas of slots that move (shard_moves.cc).
struct ShardMoves {
  std::map<uint16_t, NodeId> migrating;
  std::map<uint16_t, NodeId> importing;
  SlotSet useless;                         // what is here of them is a copy or a remainder
  SlotSet taken;                           // another shard has claimed them, and no move is known
  std::map<std::string, SlotSet> imports;  // of a Valkey primary, by name: what is here of them is a copy
};

// An answer that waits until our replicas know which slots are ours now (whole_slots.cc).
struct AwaitedAnswer {
  RequestId request;
  std::string text;
  Instant until{};
};

// The slots that leave this node or arrive here.
struct MoveState {
  std::map<uint16_t, NodeId> migrating;  // key by key
  std::map<uint16_t, NodeId> importing;
  WholeSlots leaving;
  WholeSlots receiving;
  ArrivalState arrival;
  SlotSet remains;  // given away as a whole, and not emptied yet
  SlotSet spare;    // lost to a node of this shard or before the start, and not emptied (ownership.cc)
  Instant spare_until{};
  std::optional<SlotSet> to_drop;  // once this primary knows that its copy is the one to serve (leftovers.cc)
  ShardMoves of_primary;           // as this replica's primary told them
  WholeSlots claim_of_primary;     // the last one for which it has asked
  Instant told_at{};
  bool told_any = false;  // the last message to the replicas listed a move
  std::vector<AwaitedAnswer> awaited;
  std::vector<PersistedNode::Moving> dropped;  // of nodes.conf, with nodes that it does not know
};

}  // namespace guccho::cluster
