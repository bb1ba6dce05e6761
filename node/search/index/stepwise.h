// Work on one document that pauses, so that a long document does not hold its worker.
#pragma once

#include <generator>
#include <memory_resource>

namespace guccho::search {

struct Pause {};
// Each element is a pause. The arguments of such a function must outlive its work.
using Stepwise = std::generator<Pause>;

inline void run_to_end(Stepwise work) {
  for ([[maybe_unused]] const Pause pause : work) {
  }
}

// Decides when the work pauses.
class Pace {
 public:
  // The work never pauses.
  Pace() = default;
  // It pauses about every 0.2 ms, and takes its temporary memory from `scratch`.
  explicit Pace(std::pmr::memory_resource& scratch) : scratch_(&scratch), pauses_(true) {}

  bool pauses() const { return pauses_; }
  std::pmr::memory_resource* scratch() const { return scratch_; }
  // `cost` is in units of about 10 ns.
  bool is_due_after(size_t cost) {
    spent_ += cost;
    if (spent_ < kCostPerStep || !pauses_) [[likely]]
      return false;
    spent_ = 0;
    return true;
  }

 private:
  static constexpr size_t kCostPerStep = 20'000;

  std::pmr::memory_resource* scratch_ = std::pmr::new_delete_resource();
  bool pauses_ = false;
  size_t spent_ = 0;
};

}  // namespace guccho::search
