// Lets a part reach the same part of the other workers, and nothing else of them.
#pragma once

#include <cstdint>
#include <vector>

namespace guccho::runtime {

template <class Part>
class PerWorker {
 public:
  // `all` is ordered by the workers' indexes. Call it before any worker's thread runs.
  void connect(std::vector<Part*> all) { all_ = std::move(all); }
  Part& at_worker(uint16_t index) const { return *all_[index]; }

 private:
  friend Part;
  PerWorker() = default;

  std::vector<Part*> all_;
};

}  // namespace guccho::runtime
