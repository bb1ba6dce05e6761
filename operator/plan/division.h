// The division that the spec asks for: which primaries give slots, which take them, and which slots those are.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "operator/plan/balance.h"
#include "operator/plan/picture.h"

namespace guccho::ops {

// The primary of a shard that stays, or another node of ours that owns slots.
struct Party {
  int shard = 0;
  const Member* member = nullptr;  // null: no node there can take slots yet
  bool stays = false;
  int owned = 0;
  int size = 0;  // once the running migration has ended; in a division by memory the same as `owned`
  int goal = 0;
  SlotSet slots = {};
};

class Division {
 public:
  // `receivers` are the shards that have received slots in this division.
  Division(const Picture& picture, const std::vector<int>& receivers);

  const std::vector<Party>& parties() const { return parties_; }
  const Party* party_of(const NodeId& id) const;  // null: none
  // In the order in which they are served.
  std::vector<const Party*> givers() const;
  std::vector<const Party*> takers() const;
  // A party whose slots cannot be weighed now. A division by memory moves nothing then.
  const Party* unweighed() const { return unweighed_ ? &parties_[*unweighed_] : nullptr; }
  int slots_left() const;

  // The next slots for this pair, at most `most` and none that is open.
  SlotSet choose(const Party& giver, const Party& taker, const SlotSet& open, size_t most) const;
  // For each party, the bytes that it gets until the division is complete.
  std::vector<uint64_t> bytes_to_come() const;

 private:
  void list_parties(const Picture& picture);
  void divide_by_slots();
  void divide_by_memory(const std::vector<int>& receivers);
  size_t index_of(const Party& party) const { return static_cast<size_t>(&party - parties_.data()); }

  std::vector<Party> parties_;
  std::optional<Transfers> transfers_;  // of a division by memory
  std::optional<size_t> unweighed_;
};

}  // namespace guccho::ops
