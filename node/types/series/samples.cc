// Any change but an append packs the blocks at its two ends again.
#include "node/types/series/samples.h"

#include <vector>

#include "node/base/copy.h"

namespace guccho::series {

using store::SlabAllocator;

size_t Samples::block_from(Time time) const {
  if (chunks().empty() || chunks().back().last < time) return chunks_.size();
  return static_cast<size_t>(std::ranges::lower_bound(chunks(), time, {}, &Chunk::last) - chunks().begin());
}

Run Samples::block(size_t index, RunBuffer& buffer) const {
  return index == chunks_.size() ? tail() : unpack(chunks()[index].bytes(), buffer);
}

size_t Samples::count_between(Time from, Time to) const {
  RunBuffer buffer;
  size_t count = 0;
  for (size_t i = block_from(from), last = block_from(to); i <= last; ++i) {
    const bool is_inside = i < chunks_.size() && from <= chunks()[i].first && chunks()[i].last <= to;
    count += is_inside ? chunks()[i].count : part_between(block(i, buffer), from, to).size();
  }
  return count;
}

Chunk Samples::make_chunk(Run run, SlabAllocator& alloc) {
  const PackedRun packed(run);
  const size_t size = packed.bytes().size();
  const Chunk chunk{.first = run.front().time,
                    .last = run.back().time,
                    .data = static_cast<char*>(alloc.allocate(size)),
                    .size = static_cast<uint16_t>(size),
                    .count = static_cast<uint16_t>(run.size()),
                    .is_new = true};
  copy_bytes(packed.bytes(), chunk.data);
  chunk_footprints_ += SlabAllocator::footprint(size);
  return chunk;
}

void Samples::free_chunk(const Chunk& chunk, SlabAllocator& alloc) {
  alloc.free(chunk.data, chunk.size);
  chunk_footprints_ -= SlabAllocator::footprint(chunk.size);
}

bool Samples::append(Sample sample, const Means& means) {
  const bool is_full = tail_.size() >= means.block_capacity;
  if (is_full) [[unlikely]] {
    chunks_.push_back(make_chunk(tail(), means.alloc), means.alloc);
    tail_.clear();
  }
  tail_.push_back(sample, means.alloc);
  return is_full;
}

void Samples::splice(Time from, Time to, Run replacement, const Means& means) {
  size_t first = block_from(from);
  size_t last = block_from(to);
  // That block may begin after `to`.
  if (last > first && to < (last == chunks_.size() ? tail().front().time : chunks()[last].first)) --last;
  const bool has_tail = last == chunks_.size();
  RunBuffer buffer;
  std::vector<Sample> kept;
  kept.append_range(part_between(block(first, buffer), 0, from - 1));
  kept.append_range(replacement);
  if (to != kLatestTime) kept.append_range(part_between(block(last, buffer), to + 1, kLatestTime));
  if (has_tail && kept.empty() && first != 0) kept.append_range(block(--first, buffer));

  const size_t end = has_tail ? last : last + 1;
  for (const Chunk& chunk : chunks().subspan(first, end - first)) {
    if (means.observer != nullptr) means.observer->before_removal(chunk);
    free_chunk(chunk, means.alloc);
  }
  size_t blocks = (kept.size() + means.block_capacity - 1) / means.block_capacity;
  const size_t new_chunks = has_tail && blocks != 0 ? blocks - 1 : blocks;
  chunks_.open_gap(first, end, new_chunks, means.alloc);
  Run rest = kept;
  for (Chunk& chunk : chunks().subspan(first, new_chunks)) {
    chunk = make_chunk(rest.first(rest.size() / blocks--), means.alloc);
    rest = rest.subspan(chunk.count);
  }
  if (has_tail) tail_.assign(std::as_bytes(rest), means.alloc);
}

void Samples::copy_from(const Samples& other, SlabAllocator& alloc) {
  tail_.assign(std::as_bytes(other.tail()), alloc);
  chunks_.assign(std::as_bytes(other.chunks()), alloc);
  for (Chunk& chunk : chunks()) {
    const std::string_view bytes = chunk.bytes();
    chunk.data = static_cast<char*>(alloc.allocate(chunk.size));
    copy_bytes(bytes, chunk.data);
  }
  chunk_footprints_ = other.chunk_footprints_;
}

bool Samples::drain(size_t& budget, SlabAllocator& alloc) {
  size_t left = chunks_.size();
  for (; left != 0 && budget != 0; --budget) free_chunk(chunks()[--left], alloc);
  chunks_.resize(left, alloc);
  if (left == 0) tail_.resize(0, alloc);
  return left != 0;
}

void Samples::defragment(const store::Structure::Move& move) {
  tail_.defragment(move);
  chunks_.defragment(move);
  for (Chunk& chunk : chunks()) chunk.data = static_cast<char*>(move(chunk.data, chunk.size));
}

}  // namespace guccho::series
