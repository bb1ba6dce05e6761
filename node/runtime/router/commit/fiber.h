// A function with a stack of its own, which takes turns with its caller on one thread.
#pragma once

#include <ucontext.h>

#include <cstddef>
#include <functional>

namespace guccho::runtime {

class Fiber {
 public:
  // resume() runs `body` from its start whenever it has ended.
  explicit Fiber(std::function<void()> body);
  // The body must have ended.
  ~Fiber();
  Fiber(const Fiber&) = delete;
  Fiber& operator=(const Fiber&) = delete;

  // False: the system gave no stack.
  bool is_usable() const { return stack_ != nullptr; }
  // Returns when the body suspends itself or ends.
  void resume();
  void suspend();

 private:
  static void enter();

  const std::function<void()> body_;
  void* stack_ = nullptr;
  ucontext_t own_{};
  ucontext_t caller_{};
  // For the sanitizers.
  [[maybe_unused]] const void* caller_stack_ = nullptr;
  [[maybe_unused]] size_t caller_stack_bytes_ = 0;
  [[maybe_unused]] void* own_state_ = nullptr;
  [[maybe_unused]] void* caller_state_ = nullptr;
};

}  // namespace guccho::runtime
