// A snapshot's walk through a big series, block by block. Each item is a WalkedRun.
//
// Chunks never change, so the walk only copies those that are removed ahead of it, and the tail.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "node/store/value_walk.h"
#include "node/types/series/series.h"

namespace guccho::series {

struct WalkedRun {
  Run samples;  // empty only for a series without samples
  bool is_compressed;
};

class ChunkWalk final : public store::ValueWalk, public ChunkObserver {
 public:
  ChunkWalk(uint64_t id, Slot slot, const store::Entry& entry, store::SnapshotSink& sink);

  void before_removal(const Chunk& chunk) override;
  size_t step(size_t budget_bytes) override;
  // The snapshot expects copied_bytes() to change only in this call and in step().
  void before_bytes_change(const void* /*data*/, size_t /*offset*/, size_t /*length*/) override {
    reported_bytes_ = kept_bytes_;
  }
  size_t copied_bytes() const override { return reported_bytes_; }

 private:
  static constexpr size_t kOverheadOfCopy = 80;

  // Empty if only the tail is left.
  Run take_next_chunk(RunBuffer& buffer);

  const Samples& samples_;
  const bool is_compressed_;
  const std::vector<Sample> tail_;
  Time next_;                         // all earlier samples are delivered or hidden
  std::map<Time, std::string> kept_;  // by the time of the last sample
  size_t kept_bytes_ = 0;
  size_t reported_bytes_ = 0;
};

}  // namespace guccho::series
