// The fence keeps all replies back while this node cannot know that its slots are still its own. Any thread.
//
// It goes up when the process did not run for a while (availability/presence.cc). Peers take a silent control thread
// for dead, so that thread says until when it sleeps, and all threads check whether it is overdue. The control thread
// checks when it wakes. A worker checks before it takes commands and again before replies leave, since it may be the
// first thread to run again, and may have stood still in between.
//
// It also goes up when such a check finds that this primary's lease has ended (cluster/leases).
#pragma once

#include <atomic>
#include <cstdint>
#include <optional>

#include "node/base/time.h"
#include "node/cluster/events.h"

namespace guccho::runtime {

class Fence {
 public:
  bool is_up() const {
    return absence_.load(std::memory_order_acquire) != confirmed_absence_.load(std::memory_order_acquire) ||
           loss_pending_.load(std::memory_order_acquire) ||
           ended_lease_.load(std::memory_order_acquire) == lease_.load(std::memory_order_acquire);
  }

  // True: the fence was up for the former lease.
  bool set_lease(Instant until) { return lease_.exchange(until) == ended_lease_.load(); }
  // A lease that is renewed meanwhile has another end, so the fence stays down.
  void check_lease(Instant now) {
    if (const Instant until = lease_.load(std::memory_order_acquire); now >= until) [[unlikely]]
      ended_lease_.store(until);
  }

  // The latest moment at which the control thread runs again by itself. While it runs: the moment when it woke.
  void control_sleeps_until(Instant latest) { control_due_.store(latest, std::memory_order_release); }
  // The control thread's delay, if it is long enough to matter with any node timeout.
  std::optional<cluster::WasAbsent> overdue(Instant now) const {
    const Instant due = control_due_.load(std::memory_order_acquire);
    if (now - kLeastAbsence <= due) return std::nullopt;
    return cluster::WasAbsent{.number = static_cast<uint64_t>(due.time_since_epoch().count()),
                              .duration = std::chrono::duration_cast<Millis>(now - due)};
  }
  // False: another thread has raised the fence for this absence.
  bool raise(const cluster::WasAbsent& absence) {
    return absence_.exchange(absence.number, std::memory_order_acq_rel) != absence.number;
  }
  // A majority has confirmed our slots after the absence with this number.
  void confirm(uint64_t number) { confirmed_absence_.store(number, std::memory_order_release); }
  // The fence is also up while a view that takes slots away cannot be put in force. False: nothing has changed.
  bool set_loss_pending(bool pending) { return loss_pending_.exchange(pending, std::memory_order_acq_rel) != pending; }

 private:
  static constexpr Millis kLeastAbsence{100};

  std::atomic<Instant> control_due_{Instant::max()};
  std::atomic<uint64_t> absence_{0};
  std::atomic<uint64_t> confirmed_absence_{0};
  std::atomic<bool> loss_pending_{false};
  std::atomic<Instant> lease_{Instant::max()};
  std::atomic<Instant> ended_lease_{Instant::min()};
};

}  // namespace guccho::runtime
