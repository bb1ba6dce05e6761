// Runs a handler so that it cannot take more memory than the node has left, whether or not it asks for room.
// docs/internals/memory.md has the design.
//
// The meter interrupts a command on keys only where it can leave the data as it was:
//
//   before the first change   at any allocation of the heap or of a buffer
//   after it                  between two changes, if a journal can undo the earlier ones
//   after an announcement     never, since replicas and subscribers have heard of the write
#pragma once

#include <cstdint>
#include <new>
#include <string_view>

#include "node/base/growth.h"
#include "node/commands/context.h"
#include "node/store/keyspace.h"

namespace guccho::commands {

inline constexpr std::string_view kNoRoomForCommand = "OOM the command needs more memory than the node has left";

class Meter final : private GrowthMeter {
 public:
  // Leaves run(). The caller replaces the reply by kNoRoomForCommand. The data is unchanged, unless the caller's
  // EffectSink has said that it undoes the command.
  struct Interruption : std::bad_alloc {};

  explicit Meter(Context& c) : c_(c) {}

  void run() {
    if (c_.spec.has(kDenyOom) && (c_.argc() > kFewArguments || !c_.spec.plain)) [[unlikely]]
      return run_large_write();
    c_.spec.handler(c_);
  }
  bool has_changed_data() const { return store::Keyspace::changes_of_thread != changes_; }

  // For a change that is complete and replicated by itself, and that the command's refusal need not take back.
  class SideEffect {
   public:
    SideEffect() = default;
    ~SideEffect() { store::Keyspace::changes_of_thread = changes_; }

   private:
    const Pause pause_;
    const uint64_t changes_ = store::Keyspace::changes_of_thread;
  };

  // A command without keys may be changing the node's state at any allocation. While this object lives, it is not.
  class PureSection {
   public:
    PureSection() { set(true); }
    ~PureSection() { set(false); }
    PureSection(const PureSection&) = delete;
    PureSection& operator=(const PureSection&) = delete;

   private:
    static void set(bool is_pure);
  };

 private:
  static constexpr size_t kFewArguments = 16;

  static Meter* current() { return static_cast<Meter*>(innermost()); }
  static bool admit_journal_steps(size_t bytes, size_t more);
  static void stop_if_overdrawn();

  void run_large_write();
  void note_step(const Step& step) override;
  void note_promise(uint64_t bytes) override;
  bool may_be_interrupted() const;
  bool can_be_undone() const;
  bool has_room(uint64_t bytes) const;

  Context& c_;
  const uint64_t changes_ = store::Keyspace::changes_of_thread;
  uint64_t grown_ = 0;    // freed bytes are not subtracted
  uint64_t granted_ = 0;  // the value of grown_ up to which the node has promised room
  bool has_own_journal_ = false;
  bool is_pure_ = false;
  bool is_overdrawn_ = false;
};

}  // namespace guccho::commands
