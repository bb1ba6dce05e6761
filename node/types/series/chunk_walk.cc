// Delivers the chunks that the series had at the cut, whether it still has them or not.
#include "node/types/series/chunk_walk.h"

namespace guccho::series {

ChunkWalk::ChunkWalk(uint64_t id, Slot slot, const store::Entry& entry, store::SnapshotSink& sink)
    : ValueWalk(id, slot, entry, sink),
      samples_(series_of(entry).samples()),
      is_compressed_(series_of(entry).settings().is_compressed),
      tail_(std::from_range, samples_.tail()),
      next_(series_of(entry).horizon()) {
  for (Chunk& chunk : samples_.chunks()) chunk.is_new = false;
}

void ChunkWalk::before_removal(const Chunk& chunk) {
  if (chunk.is_new || chunk.last < next_) return;
  kept_.emplace(chunk.last, chunk.bytes());
  kept_bytes_ += chunk.size + kOverheadOfCopy;
}

Run ChunkWalk::take_next_chunk(RunBuffer& buffer) {
  const std::span<const Chunk> ahead = samples_.chunks().subspan(samples_.block_from(next_));
  const Time next_kept = kept_.empty() ? kLatestTime : kept_.begin()->first;
  const auto old =
      std::ranges::find_if(ahead, [&](const Chunk& each) { return !each.is_new || each.last > next_kept; });
  if (old != ahead.end() && old->last < next_kept) return unpack(old->bytes(), buffer);
  if (kept_.empty()) return {};
  const auto copy = kept_.extract(kept_.begin());
  kept_bytes_ -= copy.mapped().size() + kOverheadOfCopy;
  return unpack(copy.mapped(), buffer);
}

size_t ChunkWalk::step(size_t budget_bytes) {
  // A sample costs as much time as so many bytes of other values.
  constexpr size_t kCostOfSample = 16;
  RunBuffer buffer;
  size_t spent = 0;
  for (bool is_first = true; !done() && (is_first || spent < budget_bytes); is_first = false) {
    const Run chunk = take_next_chunk(buffer);
    const WalkedRun item{part_between(chunk.empty() ? Run(tail_) : chunk, next_, kLatestTime), is_compressed_};
    deliver_one(store::Type::kSeries, &item);
    spent += kCostOfSample * (1 + item.samples.size());
    chunk.empty() ? finish() : void(next_ = chunk.back().time + 1);
  }
  reported_bytes_ = kept_bytes_;
  return spent;
}

}  // namespace guccho::series
