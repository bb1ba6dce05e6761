// The samples of one series: packed chunks in the order of their times, and then the newest ones as a plain array.
//
// A *block* is a chunk or that tail. The tail is empty only if there is no sample.
#pragma once

#include "node/types/series/packing.h"
#include "node/types/series/slab_array.h"

namespace guccho::series {

// Its bytes never change.
struct Chunk {
  Time first;
  Time last;
  char* data;
  uint16_t size;
  uint16_t count;
  bool is_new;  // since the last walk began

  std::string_view bytes() const { return {data, size}; }
};

class ChunkObserver {
 public:
  virtual void before_removal(const Chunk& chunk) = 0;

 protected:
  ~ChunkObserver() = default;
};

class Samples {
 public:
  // The resources that a change needs.
  struct Means {
    store::SlabAllocator& alloc;
    size_t block_capacity;
    ChunkObserver* observer;  // may be null
  };

  bool empty() const { return tail_.size() == 0; }
  const Sample& last() const { return tail_.items().back(); }
  std::span<Chunk> chunks() const { return chunks_.items(); }
  Run tail() const { return tail_.items(); }
  size_t footprint() const { return chunk_footprints_ + chunks_.footprint() + tail_.footprint(); }

  // The first block that ends at this time or later. The tail's index is the number of chunks, and it never ends.
  size_t block_from(Time time) const;
  Run block(size_t index, RunBuffer& buffer) const;
  // Calls visit(Run) with the samples between these times, block by block.
  template <class Visit>
  void for_each_run(Time from, Time to, const Visit& visit) const {
    RunBuffer buffer;
    for (size_t i = block_from(from), last = block_from(to); i <= last; ++i) {
      if (const Run run = part_between(block(i, buffer), from, to); !run.empty()) visit(run);
    }
  }
  size_t count_between(Time from, Time to) const;

  // The sample is later than all others. Returns whether the tail was full and has become a chunk.
  bool append(Sample sample, const Means& means);
  // Replaces all samples between these times. The new ones lie between them too.
  void splice(Time from, Time to, Run replacement, const Means& means);

  // For an empty object.
  void copy_from(const Samples& other, store::SlabAllocator& alloc);
  // As Structure::drain().
  bool drain(size_t& budget, store::SlabAllocator& alloc);
  void defragment(const store::Structure::Move& move);

 private:
  Chunk make_chunk(Run run, store::SlabAllocator& alloc);
  void free_chunk(const Chunk& chunk, store::SlabAllocator& alloc);

  SlabArray<Sample> tail_;
  SlabArray<Chunk> chunks_;
  size_t chunk_footprints_ = 0;
};

}  // namespace guccho::series
