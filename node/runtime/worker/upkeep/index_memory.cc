// The reservations of builds and large documents, and the lines for indexes.
#include "node/runtime/worker/upkeep/index_memory.h"

namespace guccho::runtime {

// The keyspace counts the memory once the index has it.
Grant IndexMemory::Growth::reserve(uint64_t bytes) {
  memory_.hold(0);
  const Grant grant = memory_.reserve(bytes);
  waits_ = grant == Grant::kWait;
  return grant;
}

void IndexMemory::Growth::end_turn() {
  if (!std::exchange(waits_, false)) memory_.release();
}

Grant IndexMemory::reserve_for_build(uint64_t bytes) {
  return eviction_.delays_growth() ? Grant::kWait : build_.reserve(bytes);
}

void IndexMemory::end_turn() {
  build_.end_turn();
  document_.end_turn();
}

bool IndexMemory::is_above_data_limit() const {
  const uint64_t limit = node_.memory_keeper.data_limit(worker_.config());
  return limit != 0 && node_.workers.data_memory() > limit && !eviction_.can_evict();
}

bool IndexMemory::is_being_filled() const {
  return node_.loading() || node_.intake.is_partial();
}

// A restore may fill a node up to the line `evict`. No reservation passes the higher line.
bool IndexMemory::must_give_way() const {
  if (memory_pressure() == Pressure::kNone) return false;
  const MemoryLines lines = memory_lines();
  const uint64_t line = is_being_filled() ? lines.evict + lines.band / 4 : lines.stop - lines.band / 4;
  const uint64_t data = node_.workers.data_memory();
  const uint64_t resident = data - std::min(data, node_.workers.claimed_memory());
  return node_.memory_keeper.overhead() + resident > line && !eviction_.can_evict();
}

}  // namespace guccho::runtime
